import MusterCommandLine
import MusterFindings
import MusterJournal
import MusterLog
import MusterModel
import MusterReading
import MusterState
import MusterViews
import MusterWire

/// An agent that runs, but cannot announce its node.
///
/// An announcement states the disk and the data of a node, so an agent that cannot observe them
/// makes none. It publishes only its problems, once a minute. Managers ignore reports of a disk that
/// they do not know, so these reports are read from the topic `events`, and no decision depends on
/// them.
struct UnannouncedAgent {
    let cluster: ClusterID
    let identity: NodeIdentity
    let problems: [NodeProblem]
    /// The append time of its last report.
    let heard: Timestamp

    /// Twice the interval in which an agent repeats problems that no manager has recorded.
    private static let ageMax: Duration = .seconds(120)

    /// The agents of these clusters, and of clusters without any decision.
    ///
    /// - Parameters:
    ///   - named: the one requested cluster; nil: all clusters.
    ///   - only: its journal partition.
    static func all(
        _ query: Query, of states: [ClusterState], named: ClusterID?, only: Int32?
    ) async throws -> [UnannouncedAgent] {
        // Agents belong to Raft clusters.
        if named != nil, states.first?.hasMemberList == true { return [] }
        let shown = Set(states.map(\.id))
        let found = try await lastReports(query, only: only).filter { agent in
            guard let state = query.decided(agent.cluster) else {
                return [nil, agent.cluster].contains(named)
            }
            return shown.contains(state.id) && agent.isUnknown(to: state)
        }
        if found.isEmpty { return [] }
        // An agent that is heard has announced itself, though no manager may have accepted it.
        let clusters = Set(found.map(\.cluster))
        let evidence = try await query.evidence(of: states.filter { clusters.contains($0.id) })
        return found.filter { agent in
            let known = evidence[agent.cluster]?.nodes[agent.identity.node]
            return ![known?.identity.store, known?.rival?.store].contains(agent.identity.store)
        }
    }

    /// The last recent report of each disk, if it has problems, in the order of the names.
    private static func lastReports(
        _ query: Query, only: Int32?
    ) async throws -> [UnannouncedAgent] {
        let since = Timestamp(milliseconds: query.context.now()) - ageMax
        let shares = query.shares
        let inputs = InputReader()
        var last: [Key: UnannouncedAgent] = [:]
        for number in try await query.log.partitions(of: .events)
        where only == nil || number % shares == only {
            let place = TopicPartition(.events, number)
            try await query.log.readInPlace(place, since: since) { batch, index in
                let record = batch[index]
                // Unreadable inputs are in quarantine.
                guard record.mayContain("problems"),
                    let message = try? inputs.read(batch, index).message,
                    case .fact(.groupObserved(let report)) = message.content,
                    let problems = report.problems
                else { return }
                let agent = UnannouncedAgent(
                    cluster: message.cluster, identity: report.observer,
                    problems: problems.present.limited, heard: record.appended)
                last[Key(cluster: agent.cluster, store: agent.identity.store)] = agent
            }
        }
        return last.values.filter { !$0.problems.isEmpty }.sorted {
            ($0.cluster, $0.identity.node, $0.heard) < ($1.cluster, $1.identity.node, $1.heard)
        }
    }

    private struct Key: Hashable {
        let cluster: ClusterID
        let store: StoreID
    }

    /// Whether the cluster does not know the disk, and the node has not started with another since.
    private func isUnknown(to state: ClusterState) -> Bool {
        guard let known = state.nodes[identity.node] else { return true }
        return known.identity.store != identity.store && known.started < heard
    }

    /// What the agent reports. It is only a notice if nobody expects the node to work.
    func problem(in query: Query) -> Problem {
        let (node, state) = (identity.node, query.decided(cluster))
        let isExcused = state.map {
            $0.isHeld(node, at: query.now) || $0.membership(of: node) == .removed
                || $0.forgotten.contains(node) && !$0.isMember(node)
        }
        let name = state == nil ? "\(node.text) in cluster \(cluster.text)" : node.text
        let what = state?.nodes[node] == nil ? "the node" : "its new disk"
        return Problem(
            .serverUnobserved,
            "the agent of \(name) runs, but cannot announce \(what): "
                + problems.map(\.text).joined(separator: "; "),
            steps: problems.map(\.advice).filter { !$0.isEmpty },
            weight: isExcused == true ? .notice : .trouble, cluster: state?.id, nodes: [node])
    }

    /// Whether the problem is the advice to start this agent, which the state alone suggests.
    func refutes(_ problem: Problem) -> Bool {
        guard case .node(identity.node, .neverHeard) = problem.symptom.condition else {
            return false
        }
        return problem.cluster == cluster
    }
}
