import MusterAPI
import MusterCommandLine
import MusterCore
import MusterFindings
import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterReading
import MusterRuntime
import MusterState
import MusterVerdicts
import MusterViews

enum StatusCommand {
    static let command = Command(
        "status", "show the health of the clusters and their problems",
        discussion: """
            Lists the clusters, and one finding for each cause: its effects, what is at risk, and \
            what to do. `muster help CODE` explains the code of a finding. The command always \
            reads the current log. It ends with exit code 3 if there is a problem, so scripts can \
            use it as a check.

            The health of a list is lost (it has no ready member), troubled (there is another \
            problem) or well.

            In a Raft cluster, the health is lost (a group has no majority), unknown (nobody is \
            heard who could tell whether a group works), frozen (half of the members are silent, \
            or the manager may be cut off, so no node is removed), troubled, degraded (a group has \
            fewer voters than before, or than the policy requires) or well.
            """,
        examples: [
            .init("status", "show all clusters"),
            .init("status --cluster orders -o json", "check one cluster in a script"),
        ],
        options: [CommonOptions.onlyCluster], exitCodes: [.unhealthy, .notFound],
        result: .page(Status.self, rows: "clusters", name: "cluster")
    ) { call in
        try await Query.run(call, describesLists: false) { query in
            let named: ClusterID? = try call.name(option: CommonOptions.cluster.name)
            // Agents that cannot announce their nodes may be all that is known of a cluster.
            let isNew = named.map { query.decidedFold($0) == nil } ?? false
            let views = isNew ? [] : try query.folds().map(ClusterView.init)
            let states = views.map(\.state)
            let partition = try await Query.partition(call, query.log)
            let backlog = try await Backlog.measure(query, only: partition)
            let agents = try await UnannouncedAgent.all(
                query, of: states, named: named, only: partition)
            let strays = try await StrayHeartbeats(
                query, states, backlog, named: named, only: partition
            ).problems()
            let rejected = try await RejectedInputs.problems(query, named: named)
            if let named, isNew, agents.isEmpty, strays.isEmpty,
                !rejected.contains(where: { $0.cluster == named })
            {
                throw Query.unknown(named)
            }
            let judgement = try await LogJudgement(
                of: query.log, query.projection, now: query.asked)
            var found = try await problems(query, states, backlog, agents)
            found.problems += strays + rejected
            // A log without clusters needs no manager yet.
            let ofLog = judgement.findings.filter {
                !states.isEmpty || $0.aspect != .managers || $0.weight == .warning
            }
            found.problems.insert(
                contentsOf: ofLog.map { Problem($0, seenFrom: partition) },
                at: found.problems.count(where: \.isLoss))
            let status = Status(
                query: query, views: views, backlog: backlog,
                problems: found.problems.filter { !$0.symptom.isInferred },
                findings: FindingView.all(among: found.problems),
                unknown: found.unknown, judgement: judgement,
                quarantined: try await quarantined(query.log),
                now: query.asked)
            try call.show(status)
            return status.isWell ? .ok : .unhealthy
        }
    }

    /// Nil if the user may read the journal and the inputs, but not the quarantine.
    private static func quarantined(_ log: any EventLog) async throws -> UInt64? {
        do {
            return try await log.quarantinedCount()
        } catch LogError.permission {
            return nil
        }
    }

    private static func problems(
        _ query: Query, _ states: [ClusterState], _ backlog: Backlog, _ agents: [UnannouncedAgent]
    ) async throws -> (problems: [Problem], unknown: Set<ClusterID>) {
        let now = query.asked
        var problems: [Problem] = []
        var unknown: Set<ClusterID> = []
        problems += backlog.problems(now: now)
        problems += JournalTrouble.all(in: query.projection).map {
            Problem(.journalDamaged, $0.sentence.text, cluster: $0.cluster)
        }
        problems += agents.map { $0.problem(in: query) }
        var clocks = ClockTrouble(query: query)
        // A server with many clusters keeps their problems.
        let survey = states.count >= HealthSurvey.clustersMin ? SharedLog.current?.survey : nil
        let known = await survey?.problems(of: states) ?? [:]
        // In a list, heartbeats only show the progress of copies.
        let open = states.filter {
            known[$0.id] == nil && (!$0.hasMemberList || !$0.openCopies.isEmpty)
        }
        let evidence = try await query.evidence(of: open, .present)
        let logTime = query.now
        for state in states {
            var found = known[state.id]
            if found == nil {
                let heard = evidence[state.id] ?? Evidence()
                found = try await ClusterProblems(
                    of: state, heard, now: logTime, isAlone: !query.hasSeveralClusters, query.log)
                if let found { await survey?.keep(found, of: state) }
            }
            problems += found.map { $0.problems + $0.inferred } ?? []
            if found?.isUnknown == true { unknown.insert(state.id) }
            if let behind = try await clocks.problem(state) { problems.append(behind) }
        }
        problems.removeAll { problem in agents.contains { $0.refutes(problem) } }
        // A group without a majority accepts no writes, so it comes first.
        return (problems.filter(\.isLoss) + problems.filter { !$0.isLoss }, unknown)
    }
}

private struct Status: ResultObject {
    let query: Query
    let views: [ClusterView]
    let backlog: Backlog
    let problems: [Problem]
    let findings: [FindingView]
    /// The clusters of which nobody is heard who could tell whether they work.
    let unknown: Set<ClusterID>
    let judgement: LogJudgement
    /// Nil if the user has no permission to read the quarantine.
    let quarantined: UInt64?
    let now: Timestamp

    var isWell: Bool { problems.allSatisfy { $0.weight == .notice } }

    private var healths: [ClusterHealth] {
        let problems = Dictionary(grouping: problems) { $0.cluster }
        return views.map { view in
            let state = view.state
            let partition = query.projection.reader.partition(of: state.id)
            let ofLog = judgement.findings.filter { $0.stopsWork && $0.concerns(partition) }
                .map { Problem($0, seenFrom: partition) }
            return ClusterHealth(
                view, problems: (problems[state.id] ?? []) + ofLog,
                isUnknown: unknown.contains(state.id))
        }
    }

    /// The worst health of all clusters, and of the log itself.
    private var worst: ClusterHealth.Word {
        var words = healths.map(\.word)
        if !isWell { words.append(.troubled) }
        return .worst(of: words)
    }

    static let form = ResultForm<Status>([
        .init("isWell", "whether there is no problem", .hidden) { $0.isWell },
        .init("health", "the worst health of all clusters", tones: ClusterHealth.Word.tones) {
            $0.worst
        },
        .init("log", "the log") { $0.query.log.url },
        .init("asOf", "the time of this answer") { $0.now },
        .init("lastDecision", "the time of the newest decision") { $0.query.lastDecision },
        .init("newest", "the time of the newest journal record", .hidden) { $0.query.newest },
        .init("age", "the age of the newest journal record", .hidden) { status in
            status.query.newest.map { max(.zero, status.now - $0) }
        },
        .init("waiting", "inputs that no manager has processed yet", title: "inputs waiting") {
            $0.backlog.count
        },
        .init("waitingSince", "the time of the oldest waiting input") { $0.backlog.oldest },
        .init("recordsRead", "number of journal records read for this answer", .wide) {
            $0.query.projection.recordCount
        },
        .init(
            "quarantined", "number of inputs in quarantine, as far as this user may see them",
            .hidden
        ) { $0.quarantined ?? 0 },
        .init("unsafeSettings", "number of settings of topics that put records at risk", .hidden) {
            $0.judgement.report.findings.count { $0.severity == .blocking }
        },
        .init("logFindings", "what is wrong with the log itself, the worst first", .hidden) {
            $0.judgement.findings
        },
        .init("quarantine", "a sentence about the inputs in quarantine") { status -> String? in
            guard let count = status.quarantined else { return "no permission to read it" }
            if count == 0 { return nil }
            return counted(count, "input")
                + " could not be read; `muster quarantine list` shows them"
        },
        .init("clusters", "the clusters, by name", .table(nil, empty: "no clusters")) {
            $0.healths
        },
        .init(
            "findings", "one for each cause, the most serious first",
            .blocks(labelledBy: "severity")
        ) { $0.findings },
        .init(
            "problems", "all causes and effects that are problems, the most serious first", .hidden
        ) {
            $0.problems.filter { $0.weight == .trouble }
        },
        .init("notices", "facts that are important, but no problems", .hidden) {
            $0.problems.filter { $0.weight == .notice }
        },
    ])
}

/// A log whose clock went back: new records are more than a lease older than a cluster's newest
/// decision. No deadline of this cluster passes until the clock has caught up.
struct ClockTrouble {
    let query: Query
    /// The time of the newest record of each checked partition; nil: it is empty.
    fileprivate var newest: [Int32: Timestamp?] = [:]

    mutating func problem(_ state: ClusterState) async throws -> Problem? {
        guard let lease = state.policy?.lease,
            let partition = query.projection.reader.partition(of: state.id)
        else { return nil }
        if newest[partition] == nil {
            let topics: [Topic] = [.journal, .heartbeats, .snapshots]
            newest[partition] = .some(
                try await query.log.newestTime(of: topics.map { TopicPartition($0, partition) }))
        }
        guard let newest = newest[partition] ?? nil, newest < state.at - lease else { return nil }
        return Problem(
            .clockBehind,
            "the clock of the log is \(Messages.length(state.at - newest)) behind decision "
                + "\(state.head.sequence); no deadline passes until it has caught up",
            steps: ["correct the clock of the machine with the log"], cluster: state.id)
    }
}

extension EventLog {
    /// When the newest record of some partitions was appended; nil if they are empty.
    func newestTime(of places: [TopicPartition]) async throws -> Timestamp? {
        var newest: Timestamp?
        for place in places {
            let range = try await range(of: place)
            if range.isEmpty { continue }
            let last = try await readOne(Position(place, Offset(range.upperBound.value - 1)))
            newest = [newest, last?.appended].compactMap { $0 }.max()
        }
        return newest
    }
}
