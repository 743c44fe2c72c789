internal import MusterCore
internal import MusterModel
internal import MusterState

extension Problem {
    /// What agents report, each problem once with all its nodes, the most important first.
    ///
    /// - Parameters:
    ///   - cluster: the cluster that commands have to name; nil: none.
    ///   - advice: the requests that help if the server of a node cannot return.
    static func reported(
        in state: ClusterState, at now: Timestamp, _ cluster: ClusterID?,
        _ advice: (NodeID) -> [Advice]
    ) -> [Problem] {
        var found: [(problem: NodeProblem, nodes: [NodeID])] = []
        for code in NodeProblem.Code.allCases {
            for (node, known) in state.nodes {
                for problem in known.problems
                where problem.code == code && matters(problem, node, state) {
                    if let place = found.firstIndex(where: { mayShareLine($0.problem, problem) }) {
                        found[place].nodes.append(node)
                        let since = [found[place].problem.since, problem.since].compactMap { $0 }
                        found[place].problem.since = since.min()
                    } else {
                        found.append((problem, [node]))
                    }
                }
            }
        }
        return found.map { problem, nodes in
            // Somebody may stop the server of a held node.
            let isStopped = problem.code == .serverDown || problem.code == .serverSilent
            let isPlanned = isStopped && nodes.allSatisfy { state.isHeld($0, at: now) }
            var result = Problem(
                cluster: state.id,
                sentence: sentence(problem, nodes, state, cluster) { isPlanned ? [] : advice($0) },
                weight: problem.code.isTrouble && !isPlanned ? .trouble : .notice)
            result.isPlanned = isPlanned
            return result
        }
    }

    /// Measured values may differ between nodes. But the digits in a free warning may be part of a path
    /// or a name, which would be wrong for the other node.
    private static func mayShareLine(_ first: NodeProblem, _ second: NodeProblem) -> Bool {
        first.isSame(as: second) && (first.code != .other || first.sentence == second.sentence)
    }

    /// A node that was removed may be in any condition. But its agent may have something to say that
    /// is not about its server, for example where it keeps files.
    private static func matters(_ problem: NodeProblem, _ node: NodeID, _ state: ClusterState)
        -> Bool
    {
        if problem.code == .serverDown, waitsForFirstReplica(node, state) { return false }
        let isRemoved = state.membership(of: node) == .removed
        if problem.followsRemoval, !isRemoved {
            return state.nodes[node]?.removal != nil || state.changes[node]?.kind.isRemoval == true
        }
        return !isRemoved || problem.code == .other && state.nodes[node]?.liveness == .up
    }

    /// A server on a new disk is started when its first replica comes. Nobody should start it before.
    static func waitsForFirstReplica(_ node: NodeID, _ state: ClusterState) -> Bool {
        let hasFailedToStart = state.seats.all.contains {
            $0.node == node && $0.step.name == .start && $0.step.attempt > 1
        }
        guard state.isPlaced, let known = state.nodes[node], known.blank, !hasFailedToStart else {
            return false
        }
        return !state.groups(of: node).contains { group in
            state.isVoter(node, in: group)
                && state.groups[group]?.member(node)?.isOn(known.identity.store) == true
        }
    }

    private static func sentence(
        _ problem: NodeProblem, _ nodes: [NodeID], _ state: ClusterState, _ cluster: ClusterID?,
        _ advice: (NodeID) -> [Advice]
    ) -> String {
        let names = nodes.map(\.text).joined(separator: " ")
        let since = problem.since.map { " (since \(Messages.moment($0)))" } ?? ""
        let text = "\(names): \(problem.sentence)\(since)"
        if problem.addressChange != nil, let node = nodes.first {
            return text + Messages.help(advice(node), in: cluster)
        }
        guard let node = nodes.first(where: { !advice($0).isEmpty }),
            problem.code == .serverDown || state.isPlaced && problem.code == .serverSilent
        else { return text }
        return text
            + (state.isPlaced
                ? "; its replicas stay there while its agent is heard"
                : "; Muster removes no node whose agent is heard, and the following is only for a server that cannot return")
            + Messages.help(advice(node), in: cluster)
    }
}
