import MusterCommandLine
import MusterJournal
import MusterLog
import MusterModel
import MusterReading
import MusterRuntime
import MusterState
import MusterViews

enum AtCommand {
    static let command = Command(
        "at", "show the state of a cluster at a point in the past",
        discussion: PastState.discussion
            + """


            In a Raft cluster, the past health of voters is not shown, because heartbeats are \
            not stored.
            """,
        examples: [
            .init("at 41", "show the state after decision 41"),
            .init("at 2026-03-01T14:03:00Z", "show the state at this time"),
            .init("at 14:03", "show the state at the last 14:03 in UTC"),
            .init("at 10m -o json", "show the state of ten minutes ago"),
            .init(
                "at now --file journal-0.txt",
                "show the state at the end of an exported copy of the journal"),
        ],
        arguments: [CommandArgument("MOMENT", .text, PastState.summary)],
        options: [CommonOptions.cluster, CommonOptions.copies],
        exitCodes: [.altered, .notFound, .notPermitted],
        result: .page(PastCluster.self, rows: "nodes", name: "node", isOfPast: true)
    ) { call in
        let moment = try Moment(call.argument("MOMENT") ?? "", call)
        return try await call.withPast(until: moment.time) { log in
            let past = try await PastState.find([moment], call, log)[0]
            try call.show(PastCluster(past: past, askedTime: moment.time))
            return .ok
        }
    }
}

private struct PastCluster: ResultObject {
    let past: PastState
    /// Nil if the question names a decision.
    let askedTime: Timestamp?

    private var state: ClusterState { past.state }
    private var snapshot: ClusterSnapshot { ClusterSnapshot(past.state, now: askedTime) }

    static let form = ResultForm<PastCluster>([
        .init("cluster", "the cluster's name") { $0.state.id },
        .init("seq", "the number of the decision", title: "decision") { $0.state.head.sequence },
        .init("at", "the time of the decision", title: "decided") { $0.state.at },
        .init("appended", "the same as at", .hidden) { $0.state.at },
        .listVersion { $0.state.listVersion },
        .init("membershipVersion", "a counter of the changes of members, roles, sizes and policy") {
            $0.state.membershipVersion
        },
        .init(
            "mode", "the mode; standalone: the cluster had no policy, so Muster issued no commands",
            labels: ClusterView.Mode.labels
        ) {
            $0.state.mode
        }.onlyForRaft,
        .init("frozen", "the reason why no node was removed at that time") {
            $0.state.refusalIfRemovalsAreSuspended.map(Messages.sentence)
        },
        .init("pausedUntil", "the end of the pause of automation") { $0.state.pause?.until },
        .init("hash", "the hash of the decision's record", .wide) { $0.state.head.hash },
        .init(
            "nodes", "the nodes, by name", .table("nodes", empty: "no nodes", without: ["finding"])
        ) {
            NodeView.all($0.state)
        },
        .init(
            "groups", "the groups, by name",
            .table(
                "groups", empty: "no groups",
                without: ["working", "workingSpare", "spareLabel", "observed", "unusable.code"])
        ) { GroupView.all($0.snapshot) }.onlyForRaft,
        .init("changes", "the changes in progress, by node", .table("changes")) {
            $0.state.nodeChangeViews
        },
        .init(
            "removals", "the removals, by node",
            .table("removals", without: ["unreached", "finding"])
        ) {
            RemovalView.all($0.snapshot)
        },
    ])
}

enum DiffCommand {
    static let command = Command(
        "diff", "show the differences between two past states of a cluster",
        discussion: PastState.discussion
            + " A may be later than B. A time before the first decision selects that one.",
        examples: [
            .init("diff 41 57", "compare the states after two decisions"),
            .init("diff 1h now", "show the changes of the last hour"),
            .init(
                "diff 2026-03-01 2026-03-02 -o json", "print the changes of one day for a program"),
        ],
        arguments: [
            CommandArgument("A", .text, PastState.summary),
            CommandArgument("B", .text, "the second point, in the same forms"),
        ],
        options: [CommonOptions.cluster, CommonOptions.copies],
        exitCodes: [.altered, .notFound, .notPermitted],
        result: .page(Difference.self, rows: "changes", name: "name", isOfPast: true)
    ) { call in
        let moments = try ["A", "B"].map { try Moment(call.argument($0) ?? "", call) }
        return try await call.withPast(until: moments.compactMap(\.time).max()) { log in
            let found = try await PastState.find(moments, fromFirst: true, call, log)
            try call.show(Difference(from: found[0], to: found[1]))
            return .ok
        }
    }
}

private struct Difference: ResultObject {
    let from: PastState
    let to: PastState

    static let form = ResultForm<Difference>([
        .init("cluster", "the cluster's name") { $0.to.state.id },
        .init("from", "the first point", .facts("from")) { $0.from },
        .init("to", "the second point", .facts("to")) { $0.to },
        .init("decisions", "number of decisions between the two points", title: "decisions between")
        {
            let numbers = [$0.from, $0.to].map(\.state.head.sequence.value)
            return max(numbers[0], numbers[1]) - min(numbers[0], numbers[1])
        },
        .init(
            "changes", "the differences; removed items come last",
            .table(nil, empty: "nothing changed")
        ) { StateChange.all(from: $0.from.state, to: $0.to.state, isBrief: false) },
    ])
}

/// A past state of a cluster, with the decision that led to it.
struct PastState: ResultObject {
    let state: ClusterState
    let entry: HistoryEntry

    static let form = ResultForm<PastState>([
        .init("seq", "the number of the decision", title: "decision") { $0.state.head.sequence },
        .init("at", "the time of the decision", title: "decided") { $0.state.at },
        .init("appended", "the same as at", .hidden) { $0.state.at },
        .init("offset", "the offset of the decision's record", .hidden) {
            $0.entry.position.offset
        },
        .init("hash", "the hash of the decision's record", .wide) { $0.entry.hash },
    ])

    static let summary = "the number of a decision, a time, offset:OFFSET, or a head: SEQ:HASH"
    static let discussion = """
        A point in the past is the number of a decision, a time, an offset of the journal \
        partition (offset:120), or a head that `muster verify` has printed (SEQ:HASH). The head \
        must exist. A time selects the last decision until then. A time \
        without a zone is in UTC.
        """

    /// The state of the cluster at each point, read in one pass.
    ///
    /// - Parameter fromFirst: whether a time before the first decision selects that one.
    /// - Throws: an error that explains why there is no decision at a point.
    static func find(
        _ moments: [Moment], fromFirst: Bool = false, _ call: Invocation, _ log: any EventLog
    ) async throws -> [PastState] {
        let id = try await Query.clusterID(call, log)
        var found: [PastState?] = moments.map { _ in nil }
        var first: PastState?
        var isOver = moments.map { _ in false }
        var last: HistoryEntry?
        // A state is kept only once the next decision is known to be past a point.
        func keepIfLast(_ cluster: AnyCluster, before decision: AnyDecision, at offset: Offset) {
            guard cluster.id == id else { return }
            let next = decision.described
            for (index, moment) in moments.enumerated()
            where !isOver[index]
                && !moment.includes(next, numbered: cluster.head.sequence.next, at: offset)
            {
                found[index] = last.map { last in
                    // Before a decision that skips damaged ones, the head is already that of the skipped.
                    var state = cluster.described
                    state.head = Head(sequence: last.sequence, hash: last.hash)
                    return PastState(state: state, entry: last)
                }
                isOver[index] = true
            }
        }
        struct Stop: Error {}
        do {
            let query = try await Query.history(call, log, beforeApplying: keepIfLast) {
                entry, cluster in
                guard entry.cluster == id else { return }
                first = first ?? PastState(state: cluster.described, entry: entry)
                last = entry
                if !isOver.contains(false) { throw Stop() }
            }
            query.sayTroubles()
            if let last, let state = query.decided(id) {
                for index in moments.indices where !isOver[index] {
                    found[index] = PastState(state: state, entry: last)
                }
            }
        } catch is Stop {
            // Records after the last point are not needed.
        }
        return try zip(moments, found).map { moment, past in
            if fromFirst, past == nil, case .time = moment.point, let first,
                found.contains(where: { $0 != nil })
            {
                call.output.note(
                    "the first decision was made at \(Messages.moment(first.entry.decision.at)); "
                        + "the comparison starts there")
                return first
            }
            return try moment.check(past, first: first?.entry)
        }
    }
}

/// A point in the history of a cluster, as an argument of `at` and `diff`.
struct Moment {
    fileprivate enum Point {
        /// A decision by its number. If there is a hash, its record must have it.
        case decision(SequenceNumber, Hash?)
        case offset(Offset)
        case time(Timestamp)
    }

    private let text: String
    fileprivate let point: Point

    /// Nil if the point is a decision.
    var time: Timestamp? { if case .time(let time) = point { time } else { nil } }

    init(_ text: String, _ call: Invocation) throws(CommandError) {
        self.text = text
        let now = call.context.now()
        if let number = UInt64(text), number > 0 {
            point = .decision(SequenceNumber(number), nil)
        } else if let head = ExpectedHeads.head(text) {
            // The hash shows if the head is of another cluster.
            point = .decision(head.head.sequence, head.head.hash)
        } else if text.hasPrefix("offset:"), let offset = UInt64(text.dropFirst(7)) {
            point = .offset(Offset(offset))
        } else if text != "0", let time = TimeText.milliseconds(text, now: now) {
            // Zero is not valid: the first decision is 1, and a duration of 0 would mean now.
            if let note = TimeText.assumption(text, now: now) { call.output.note(note) }
            point = .time(Timestamp(milliseconds: time))
        } else {
            throw CommandError.usage(
                "\"\(text)\" is not a valid point in the past",
                advice: "use for example 41, 2026-03-01T14:03:00Z, \"2026-03-01 14:03\", 14:03, "
                    + "10m (ago), offset:120, or a head from `muster verify`")
        }
    }

    /// Whether a decision is at this point or before.
    func includes(_ decision: Decision, numbered sequence: SequenceNumber, at offset: Offset)
        -> Bool
    {
        switch point {
        case .decision(let last, _): sequence <= last
        case .offset(let last): offset <= last
        case .time(let last): decision.at <= last
        }
    }

    /// - Parameters:
    ///   - past: the state after the last included decision; nil if there is none.
    ///   - first: the first decision of the cluster.
    fileprivate func check(_ past: PastState?, first: HistoryEntry?) throws -> PastState {
        var isReached = true
        if case .decision(let number, _) = point { isReached = past?.entry.sequence == number }
        guard let past, isReached else {
            let nearest = past.map { ("newest", $0.entry) } ?? first.map { ("first", $0) }
            throw CommandError(
                .notFound, "the cluster has no decision at \"\(text)\"",
                advice: nearest.map { which, entry in
                    """
                    its \(which) decision is \(entry.sequence), of \
                    \(Messages.moment(entry.decision.at)); `muster log` lists the decisions
                    """
                } ?? "`muster log` lists the decisions")
        }
        if case .decision(let number, let hash?) = point, hash != past.entry.hash {
            throw CommandError(
                .altered, "decision \(number) has the hash \(past.entry.hash), not \(hash)",
                advice: "`muster verify --expect HEAD` gives more details")
        }
        return past
    }
}
