import MusterCommandLine
import MusterCore
import MusterJournal
import MusterLog
import MusterLogChoice
import MusterModel
import MusterReading
import MusterRuntime
import MusterState
import MusterVerdicts
import MusterViews

enum WaitCommand {
    static let command = Command(
        "wait", "wait until a node, change, request or cluster has a given state",
        discussion: """
            The conditions are: node/NAME=joined, or =WORD with a membership (known, joining, \
            member, leaving, removing, removed) or a status (up, suspect, down); change/NODE=ended \
            if no change of the node is in progress (saga/NODE means the same); \
            request/ID=answered or =ended; cluster/NAME=configured, or =quiet if no change or \
            removal is in progress or due; seq=NUMBER for a decision.

            If there are several conditions, they must be met at the same time. A state counts \
            even if the next decision ends it. Only quiet is about the present. Clusters and nodes \
            need not exist yet. The command ends with exit code 8 at the time limit.

            In a Raft cluster, a node has joined if it has its role and has caught up in all its \
            groups, and quiet also waits for moves. Further conditions are: node/NAME=empty if it \
            has no replica; group/NAME=leader, or =healthy if all voters are healthy and no member \
            is on its way into the group; cluster/NAME=thawed. There, joined and healthy are about \
            the present too. Groups need not exist yet.
            """,
        examples: [
            .init("wait --for node/n4=joined --timeout 5m", "wait until n4 has joined"),
            .init(
                "wait --for node/n3=removed --for group/g1=healthy",
                "in a Raft cluster, wait until both conditions are met"),
            .init("wait --for change/n4=ended", "wait until the change of n4 has ended or failed"),
            .init("wait --for seq=41", "wait until decision 41 exists"),
        ],
        options: [
            CommonOptions.cluster,
            CommandOption(
                "for", value: "CONDITION", .text, "a condition, for example node/NAME=joined",
                repeats: true),
            CommonOptions.timeout,
        ],
        exitCodes: [.notFound, .notPermitted, .timedOut],
        result: .page(WaitResult.self, rows: "wishes", name: "wish")
    ) { call in
        let conditions = try call.texts("for").map { try WaitCondition($0, call) }
        if conditions.isEmpty {
            throw CommandError.usage(
                "--for is missing", advice: "name a condition, for example --for node/NAME=joined")
        }
        return try await call.withLog(for: .read) { log in
            let end = ContinuousClock.now + (call.duration("timeout") ?? .seconds(30))
            var loader = ProjectionLoader()
            // A condition may name another cluster than --cluster.
            loader.leavesOutOtherClusters = conditions.allSatisfy { $0.cluster == nil }
            var passed = PassedStates(
                conditions, in: try call.name(option: CommonOptions.cluster.name))
            // Decisions also arrive while the journal is loaded.
            let before = try await log.ranges(of: [.journal])
            loader.onAccepted = { entry, cluster in
                let isNew =
                    entry.position.offset >= before[entry.position.partition]?.upperBound ?? .zero
                if isNew { passed.note(entry, cluster) }
            }
            let query = try await Query(call, log, by: loader)
            let result = try await query.follow {
                try await wait(conditions, after: passed, until: end, query, $0)
            }
            try call.show(result)
            return result.isMet ? .ok : .timedOut
        }
    }

    private static func wait(
        _ conditions: [WaitCondition], after loaded: PassedStates,
        until end: ContinuousClock.Instant, _ query: Query,
        _ follower: JournalFollower
    ) async throws -> WaitResult {
        let live = LiveLines(query.context)
        defer { live.end() }
        let chosen = query.scope.cluster
        var passed = loaded
        while true {
            let states = follower.projection.keptClusters
            if chosen == nil, states.count > 1, conditions.contains(where: { $0.cluster == nil }) {
                // Explains that the cluster must be named.
                _ = try query.cluster()
            }
            if passed.result.isMet { return passed.result }
            var result = WaitResult(rows: [])
            for condition in conditions {
                var snapshot: ClusterSnapshot?
                if let cluster = condition.cluster ?? chosen ?? states.first?.id {
                    snapshot = try await query.snapshot(
                        of: cluster, follower, evidence: condition.needsEvidence ? .whole : nil)
                }
                result.rows.append(
                    .init(condition: condition.text, outcome: condition.outcome(snapshot)))
            }
            if result.isMet || ContinuousClock.now >= end { return result }
            live.show(
                result.rows.map { row in
                    let found = row.outcome.found.map(Messages.withCodeBeside).joined(
                        separator: ", ")
                    return .init(
                        "waiting for \(row.condition): \(found)",
                        row.outcome.isMet ? .good : .plain)
                })
            (passed.result, passed.usual) = (result, chosen ?? states.first?.id)
            try await follower.read(waitingUpTo: min(end - ContinuousClock.now, .seconds(1))) {
                passed.note($0, $1)
            }
        }
    }
}

/// Finds the first decision after which all conditions are met. Later ones may arrive together with it.
private struct PassedStates {
    private let conditions: [WaitCondition]
    /// The cluster of the conditions that name none; nil until it is known.
    var usual: ClusterID?
    /// The outcomes after that decision, or else after the last one.
    var result: WaitResult

    init(_ conditions: [WaitCondition], in usual: ClusterID?) {
        self.conditions = conditions
        self.usual = usual
        result = WaitResult(
            rows: conditions.map { .init(condition: $0.text, outcome: $0.outcome(nil)) })
    }

    mutating func note(_ entry: HistoryEntry, _ cluster: AnyCluster) {
        if result.isMet { return }
        usual = usual ?? entry.cluster
        for (index, condition) in conditions.enumerated()
        where condition.cluster ?? usual == entry.cluster {
            result.rows[index].outcome = condition.outcome(after: entry.decision, cluster)
        }
    }
}

private struct WaitResult: ResultObject {
    var rows: [Row]

    var isMet: Bool { rows.allSatisfy(\.outcome.isMet) }

    static let form = ResultForm<WaitResult>([
        .init("isMet", "whether all conditions are met", .hidden) { $0.isMet },
        .init("wishes", "the conditions, in the given order", .table(nil)) { $0.rows },
    ])

    struct Row: ResultObject {
        let condition: String
        var outcome: WaitCondition.Outcome

        static let form = ResultForm<Row>([
            .init("wish", "the condition", title: "condition") { $0.condition },
            .init(
                "holds", "whether it is met", title: "met", tones: ["yes": .good, "no": .warning]
            ) { $0.outcome.isMet },
            .init(
                "found", "the current values", title: "current",
                labels: ["standalone": "no policy"], codes: Messages.refusalCodes
            ) { $0.outcome.found },
        ])
    }
}

/// A condition of `wait`, such as `node/n4=joined`.
struct WaitCondition {
    /// Whether it is met, and the current values.
    typealias Outcome = (isMet: Bool, found: [String])

    let text: String
    /// The cluster of `cluster/NAME`; nil: the one that `--cluster` selects.
    private(set) var cluster: ClusterID?
    /// Whether heartbeats and observations must be read for it.
    let needsEvidence: Bool
    private let word: String
    private var node: NodeID?
    private let check: (ClusterSnapshot) -> Outcome

    func outcome(_ snapshot: ClusterSnapshot?) -> Outcome {
        snapshot.map(check) ?? (false, ["the cluster does not exist yet"])
    }

    /// The outcome just after a decision, which later ones may have followed. The reports of that moment are
    /// gone, and a quiet that is over is of no use.
    func outcome(after decision: Decision, _ cluster: AnyCluster) -> Outcome {
        if word == "quiet" || needsEvidence && cluster.raft != nil { return (false, []) }
        // One decision of a list can remove a node and forget it.
        for case .list(.memberRemoved(let command, _)) in decision.events
        where word == Membership.removed.rawValue && command.node == node {
            return (true, [word])
        }
        return check(ClusterSnapshot(cluster.described, Evidence()))
    }

    private static let forms: [(form: String, words: [String])] = [
        (
            "node/NAME",
            ["joined", "empty"] + Membership.allCases.map(\.rawValue)
                + NodeState.Liveness.allCases.map(\.rawValue)
        ),
        ("group/NAME", ["leader", "healthy"]), ("change/NODE", ["ended"]),
        ("request/ID", ["answered", "ended"]),
        ("cluster/NAME", ["configured", "thawed", "quiet"]),
    ]

    init(_ text: String, _ call: Invocation) throws {
        self.text = text
        let sides = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        let path = sides[0].split(separator: "/", maxSplits: 1).map(String.init)
        guard sides.count == 2, let first = path.first else { throw Self.error(text, nil) }
        let kind = first == "saga" ? "change" : first
        let word = String(sides[1])
        self.word = word
        needsEvidence = word == "healthy" || word == "joined"
        if path == ["seq"] {
            guard let number = UInt64(word), number > 0 else {
                throw CommandError.usage(
                    "--for \"\(text)\": \"\(word)\" is not the number of a decision",
                    advice: "use for example seq=41")
            }
            check = {
                let newest = $0.state.head.sequence
                return (newest.value >= number, ["\(newest)"])
            }
            return
        }
        guard path.count == 2, let form = Self.forms.first(where: { $0.form.hasPrefix(kind + "/") })
        else { throw Self.error(text, nil) }
        guard form.words.contains(word) else { throw Self.error(text, form) }
        switch kind {
        case "node":
            let node: NodeID = try call.name(path[1], "node")
            self.node = node
            check = { Self.check(node, word, $0) }
        case "group":
            let group: GroupID = try call.name(path[1], "group")
            check = { Self.check(group, word, $0) }
        case "change":
            let node: NodeID = try call.name(path[1], "node")
            check = { Self.checkChange(of: node, $0.state) }
        case "request":
            let request: RequestID = try call.name(path[1], "request")
            check = { Self.check(request, word, $0.state) }
        default:
            cluster = try call.name(path[1], "cluster")
            check = { Self.check(word, $0) }
        }
    }

    private static func error(
        _ text: String, _ form: (form: String, words: [String])?
    ) -> CommandError {
        if let form {
            let list = EscapedText.joined(form.words.map { "\($0)" }, by: ", ")
            return .usage(
                "--for \"\(text)\": this condition does not exist",
                advice: "\(form.form)= may be followed by \(list)")
        }
        let all = forms.map { EscapedText("\($0.form)=WORD") } + ["seq=NUMBER"]
        return .usage(
            "--for cannot be \"\(text)\"", advice: "use " + EscapedText.joined(all, by: ", "))
    }

    private static func check(
        _ node: NodeID, _ word: String, _ snapshot: ClusterSnapshot
    ) -> Outcome {
        let state = snapshot.state
        // A forgotten node is only known by the tombstone of its disk.
        var isOut: Bool { state.tombstones.contains { $0.value.node == node } }
        guard let membership = state.membership(of: node) ?? (isOut ? .removed : nil) else {
            return (false, ["unknown"])
        }
        let status = state.nodes[node]?.liveness ?? .unknown
        if word == "empty" {
            let count = state.groups(of: node).count + state.unreportedGroups(of: node).count
            return (count == 0, [counted(count, "replica")])
        }
        let found = [membership.rawValue, status.rawValue]
        guard word == "joined" else { return (found.contains(word), found) }
        guard membership == .member, state.changes[node]?.kind != .join else {
            return (false, found)
        }
        return lack(of: node, snapshot).map { (false, found + [$0]) } ?? (true, found)
    }

    /// What a member still lacks in one of its groups; nil if it has its role and has caught up.
    private static func lack(of node: NodeID, _ snapshot: ClusterSnapshot) -> String? {
        let (state, evidence) = (snapshot.state, snapshot.evidence ?? Evidence())
        if let group = state.seatsOfJoiningNodes.first(where: { $0.node == node })?.group {
            return "still joins \(group.text)"
        }
        for group in state.groups(of: node) {
            if state.nodes[node]?.role == .voter, !state.isVoter(node, in: group) {
                return "has no vote in \(group.text)"
            }
            if !state.inspection(evidence: evidence, at: snapshot.healthTime)
                .isHealthyMember(node, in: group)
            {
                return "has not caught up in \(group.text)"
            }
        }
        return nil
    }

    private static func check(
        _ id: GroupID, _ word: String, _ snapshot: ClusterSnapshot
    ) -> Outcome {
        guard let group = snapshot.state.groups[id] else { return (false, ["unknown"]) }
        guard word == "healthy", let health = snapshot.provable(of: id) else {
            return (group.leader != nil, [group.leader?.text ?? "no leader is known"])
        }
        if let refusal = health.refusalIfReportIsUnusable {
            return (false, [refusal.sentenceWithCode])
        }
        let (healthy, voters) = (health.healthy.count, health.voters.count)
        let coming = snapshot.state.seatsOfJoiningNodes.filter { $0.group == id }.map(\.node)
        return (
            voters > 0 && healthy == voters && coming.isEmpty,
            ["\(healthy) of \(voters) voters healthy"] + coming.map { "\($0.text) still joins" }
        )
    }

    private static func checkChange(of node: NodeID, _ state: ClusterState) -> Outcome {
        if let change = state.changes[node] {
            return (false, ["\(change.kind.rawValue) in progress"])
        }
        let isKnown = state.nodes[node] != nil
        return (isKnown, [isKnown ? "none in progress" : "unknown"])
    }

    private static func check(_ id: RequestID, _ word: String, _ state: ClusterState) -> Outcome {
        switch state.requests.last(where: { $0.id == id })?.outcome {
        case nil: (false, ["no decision yet"])
        case .accepted: (word == "answered", ["accepted"])
        case .completed: (true, ["done"])
        case .rejected(let refusal): (true, ["refused", refusal.sentenceWithCode])
        case .failed(let refusal): (true, ["failed", refusal.sentenceWithCode])
        }
    }

    private static func check(_ word: String, _ snapshot: ClusterSnapshot) -> Outcome {
        let state = snapshot.state
        switch word {
        case "configured":
            return (state.policy != nil, [state.policy == nil ? "standalone" : "configured"])
        case "thawed":
            guard let refusal = state.refusalIfRemovalsAreSuspended else {
                return (true, ["thawed"])
            }
            return (false, [refusal.code.rawValue, refusal.sentence])
        default:
            let removals = state.nodes.values.count { $0.removal != nil }
            let moves = state.moves.count + snapshot.verdicts.dueMoveCount
            return (
                state.changes.isEmpty && state.seats.all.isEmpty && removals == 0 && moves == 0,
                [counted(state.changes.count, "change"), counted(removals, "removal")]
                    + (moves == 0 ? [] : [counted(moves, "move")])
            )
        }
    }
}
