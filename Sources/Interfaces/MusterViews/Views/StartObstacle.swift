internal import MusterModel
internal import MusterState

/// What keeps an agent from starting the server that a request needs.
///
/// Managers accept such a request unless it would cost a working member (rule 6.14). Its change then
/// fails at the start, so a dry run warns of it.
struct StartObstacle {
    let node: NodeID
    let problem: NodeProblem

    /// Nil if the change starts no server, or if the agent reports no obstacle.
    init?(of change: Change, in state: ClusterState) {
        node = change.joiningNode.node
        guard change.kind == .join || change.kind == .replace, let known = state.nodes[node] else {
            return nil
        }
        let checked =
            node == change.node
            ? known.problems.first(where: \.preventsStart)
            : state.nodes.problemPreventingStart(of: node, insteadOf: change.node)
        // Only the agent of a blank node checks the start. Other agents name their missing programs.
        let missingHook = known.problems.first {
            $0.code == .hookMissing && $0.text.contains("startMember")
        }
        let clearsDisk = change.wipes || change.kind == .replace && node == change.node
        guard let problem = checked ?? (clearsDisk ? missingHook : nil) else { return nil }
        self.problem = problem
    }

    /// The same for a node that a request admits without a change, so that it gets replicas later.
    init?(ofAdmitted node: NodeID, in state: ClusterState) {
        guard let problem = state.nodes[node]?.problems.first(where: \.preventsStart) else {
            return nil
        }
        (self.node, self.problem) = (node, problem)
    }

    var sentence: String { "\(node.text) cannot start its server: \(problem.sentence)" }
}
