internal import MusterCore
package import MusterModel
internal import MusterState

/// Everything that is wrong with a cluster, as far as its state and evidence show it. The health in
/// `status`, the metrics and the alerts follow from it.
package struct ClusterProblems {
    package var problems: [Problem] = []
    /// Whether nobody is heard who could tell whether a group works.
    package private(set) var isUnknown = false

    package init() {}

    /// - Parameters:
    ///   - now: the current time of the log.
    ///   - isAlone: whether the log contains no other cluster, so that commands need not name it.
    package init(
        of state: ClusterState, _ evidence: Evidence, now: Timestamp, isAlone: Bool
    ) {
        var snapshot = ClusterSnapshot(state, evidence, now: now)
        snapshot.computeHealth()
        let named = isAlone ? nil : state.id
        for id in state.groups.keys {
            guard let health = snapshot.provable(of: id), !health.voters.isEmpty else { continue }
            let name = "group \(id.text)"
            if let refusal = health.refusalIfReportIsUnusable, refusal.code == .foreign {
                add("\(name) cannot be changed: \(Messages.sentence(refusal))", state)
                problems[problems.count - 1].place = (id, "foreign")
            } else if health.condition == .lost {
                add("\(name) \(Self.loss(of: id, health, state, named))", state, isLoss: true)
                let away = health.voters.filter { !health.runningVoters.contains($0) }
                problems[problems.count - 1].place = (id, "lost \(away) \(health.recoveredVoters)")
                problems[problems.count - 1].handwork =
                    away.map(Handwork.checkServer) + [.recover(id)]
            } else if health.condition == .unknown, state.policy != nil {
                isUnknown = true
                add(Self.unknown(id, health, state), state)
                let silent = health.voters.filter { state.nodes[$0]?.liveness != .up }
                let idle = Self.withoutServer(health, state)
                problems[problems.count - 1].place = (id, "unknown \(silent) \(idle)")
                problems[problems.count - 1].handwork =
                    silent.map(Handwork.startAgent)
                    + idle.map(Handwork.checkServer)
            }
        }
        problems = Problem.merged(problems)
        problems += Problem.all(in: snapshot, isAlone: isAlone, withReports: true)
        problems += Self.drift(state, now)
        checkSilence(state)
    }

    /// A cluster without any node that is up is not well, even if it has no member that is missing.
    private mutating func checkSilence(_ state: ClusterState) {
        let nodes = state.nodes.keys.filter { state.membership(of: $0) != .removed }
        guard !nodes.isEmpty, nodes.allSatisfy({ state.nodes[$0]?.liveness != .up }),
            problems.allSatisfy({ $0.weight == .notice })
        else { return }
        isUnknown = true
        add("no node is up; start their agents", state)
    }

    private mutating func add(_ sentence: String, _ state: ClusterState, isLoss: Bool = false) {
        problems.append(Problem(cluster: state.id, sentence: sentence, isLoss: isLoss))
    }

    /// Why a group accepts no writes, and how to recover it. Nil if it has a majority, or if nobody
    /// knows.
    ///
    /// - Parameter cluster: the cluster that commands have to name; nil: none.
    package static func loss(
        of group: GroupID, in state: ClusterState, _ evidence: Evidence, now: Timestamp,
        _ cluster: ClusterID?
    ) -> String? {
        let health = ClusterSnapshot(state, evidence, now: now).provable(of: group)
        return health.flatMap { $0.condition == .lost ? loss(of: group, $0, state, cluster) : nil }
    }

    /// What is left of a group without a majority, and how to recover it.
    private static func loss(
        of group: GroupID, _ health: GroupHealth, _ state: ClusterState, _ cluster: ClusterID?
    ) -> String {
        // A leader without a majority runs, but it cannot confirm that it leads.
        let running = health.voters.filter {
            health.participatingVoters.contains($0) || health.runningVoters.contains($0)
        }
        func list(_ nodes: [NodeID]) -> String { nodes.map(\.text).joined(separator: " ") }
        if let first = health.recoveredVoters.first {
            return
                "may have lost writes: \(list(health.recoveredVoters)) came back without entries that "
                + "were acknowledged, and the other voters are no majority. It has a leader, but "
                + "Muster does not change it; check its data, then run "
                + "`\(CommandText(.adopt(node: first), of: cluster))`"
        }
        let source = running.first.map { " from \($0.text)" } ?? ""
        let recovery =
            "; if disks are lost, recover the group\(source) with the tools of the engine, then run "
            + "`\(CommandText(.adopt(node: nil), of: cluster))`"
        let start = "has lost its majority and accepts no writes: "
        let count = "\(running.count) of \(counted(health.voters.count, "voter"))"
        if running.count >= health.majoritySize {
            return start
                + "\(count) are running (\(list(running))), but they have no leader; check "
                + "the connections between them" + recovery
        }
        let away = health.voters.filter { !running.contains($0) }
        return start + "only \(count) are running, not \(list(away)); "
            + waysBack(of: away, to: group, state).joined(separator: "; ") + recovery
    }

    /// How the voters that do not run can return. A start helps only a server that is stopped and has its disk.
    private static func waysBack(of voters: [NodeID], to group: GroupID, _ state: ClusterState)
        -> [String]
    {
        var (ways, stopped) = ([String](), [String]())
        var reported: [NodeProblem] = []
        for voter in voters {
            guard let known = state.nodes[voter], known.liveness == .up else {
                stopped.append(voter.text)
                continue
            }
            if let problem = known.problems.first(where: { $0.group == group && !$0.advice.isEmpty }
            ) {
                if !reported.contains(where: problem.isSame) {
                    ways.append("\(voter.text): \(problem.sentence)")
                }
                reported.append(problem)
            } else if state.groups[group]?.member(voter)?.isOn(known.identity.store) == false {
                ways.append(
                    "\(voter.text) has another disk now; give it its earlier one if that still exists"
                )
            } else {
                stopped.append(voter.text)
            }
        }
        return ways + (stopped.isEmpty ? [] : ["start \(stopped.joined(separator: " ")) again"])
    }

    private static func unknown(
        _ id: GroupID, _ health: GroupHealth, _ state: ClusterState
    ) -> String {
        let silent = health.voters.filter { state.nodes[$0]?.liveness != .up }
        let since =
            health.lastReportTime.map { "; the last view of a leader is of \(Messages.moment($0))" }
            ?? ""
        let names = silent.map(\.text).joined(separator: " ")
        // An agent that cannot observe its server reports why, and sends no heartbeats.
        let isExplained = silent.contains { state.nodes[$0]?.problems.present.isEmpty == false }
        let advice =
            silent.isEmpty || isExplained
            ? "see what the agents of its voters report" : "start the agents of \(names) again"
        let idle = withoutServer(health, state)
        return "it is not known whether group \(id.text) works, because the agent of its leader is "
            + "not heard\(since); \(advice)"
            + (idle.isEmpty ? "" : "; " + Messages.checking(idle))
    }

    /// The voters whose agents are heard but see no running server, while others do see one.
    private static func withoutServer(_ health: GroupHealth, _ state: ClusterState) -> [NodeID] {
        let areAllHeard = health.voters.allSatisfy { state.nodes[$0]?.liveness == .up }
        guard areAllHeard, !health.runningVoters.isEmpty else { return [] }
        return health.voters.filter { !health.runningVoters.contains($0) }
    }

    /// Members that somebody else removed within the last day.
    private static func drift(_ state: ClusterState, _ now: Timestamp) -> [Problem] {
        state.tombstones.values.filter { tombstone in
            tombstone.reason == .external && now - tombstone.at < .seconds(24 * 3600)
                && !state.isMember(tombstone.node)
        }.map { tombstone in
            Problem(
                cluster: state.id,
                sentence: "\(tombstone.node.text) was removed outside of Muster at "
                    + "\(Messages.moment(tombstone.at)), and Muster accepts that", weight: .notice)
        }
    }
}
