internal import MusterCore
package import MusterModel
internal import MusterState

/// What would keep a new member out, although managers accept the request for it?
///
/// A dry run asks this before the change exists. Once the change runs, `Diagnosis` has a symptom
/// for the same cause.
package enum JoinObstacle: Sendable {
    /// The node's agent reports that it could not start the server. That refuses a request only if it
    /// would cost a working member (rule 6.14).
    case serverCannotStart(NodeID, NodeProblem)
    /// Learners that no running work will promote or remove have all learner slots of a group.
    case noLearnerSlot(NodeID, Refusal)
    /// The engine adds no member while a voter is away.
    case voterIsAway(NodeID, Refusal)

    /// Nil if the change adds no member, or if nothing is in its way.
    package init?(of change: Change, in state: ClusterState, _ evidence: Evidence) {
        let node = change.joiningNode.node
        if let problem = Self.problemPreventingStart(in: change, state) {
            self = .serverCannotStart(node, problem)
            return
        }
        guard state.policy != nil else { return nil }
        let inspection = state.inspection(evidence: evidence, at: state.at)
        let refusals = Self.groups(joinedBy: change, state).compactMap { id in
            inspection.refusalToAddLearner(
                node, to: id, beside: Self.learnersStaying(in: id, beside: change, state),
                without: Self.votersAway(from: id, during: change, state, evidence))
        }
        // An engine without learners adds voters directly.
        if let refusal = refusals.first(where: { $0.code == .learnerSlot && !$0.nodes.isEmpty }) {
            self = .noLearnerSlot(node, refusal)
        } else if let refusal = refusals.first(where: { $0.code == .allVotersNeeded }) {
            self = .voterIsAway(node, refusal)
        } else {
            return nil
        }
    }

    /// The same for a node that a request admits without a change, so that it gets replicas later.
    package init?(ofAdmitted node: NodeID, in state: ClusterState) {
        guard let problem = state.nodes[node]?.problems.first(where: \.preventsStart) else {
            return nil
        }
        self = .serverCannotStart(node, problem)
    }

    private static func groups(joinedBy change: Change, _ state: ClusterState) -> [GroupID] {
        if change.kind == .replace { return state.groups(of: change.node) }
        guard change.kind == .join, !state.isPlaced else { return [] }
        let wanted =
            switch change.groups {
            case .all: state.groups.keys
            case .list(let groups): groups
            }
        return wanted.filter { state.groups[$0]?.has(change.node) == false }
    }

    private static func problemPreventingStart(in change: Change, _ state: ClusterState)
        -> NodeProblem?
    {
        let node = change.joiningNode.node
        guard change.kind == .join || change.kind == .replace, let known = state.nodes[node] else {
            return nil
        }
        let checked =
            node == change.node
            ? known.problems.first(where: \.preventsStart)
            : state.nodes.problemPreventingStart(of: node, insteadOf: change.node)
        let wasRemoved = state.tombstones[known.identity.store] != nil
        let clearsDisk =
            wasRemoved || change.wipes || change.kind == .replace && node == change.node
        // Only the agent of a blank node checks the start. Other agents name their missing programs.
        return checked ?? (clearsDisk ? known.missingStartHook : nil)
    }

    /// A voter that a change is taking out is no obstacle.
    private static func votersAway(
        from id: GroupID, during change: Change, _ state: ClusterState, _ evidence: Evidence
    ) -> [NodeID] {
        guard change.kind == .join, let group = state.groups[id] else { return [] }
        return group.voters.filter { voter in
            switch VoterTrouble(of: voter, in: id, state, evidence) {
            case .serverStopped, .outOfContact: state.changes[voter] == nil
            case .behind, .campaigning, nil: false
            }
        }
    }

    private static func learnersStaying(
        in id: GroupID, beside change: Change, _ state: ClusterState
    )
        -> [NodeID]
    {
        let learners = (state.groups[id]?.configuration?.members ?? []).filter {
            $0.role == .learner
        }
        return learners.map(\.node).filter { learner in
            let isChanging = state.seats[learner, id].map(state.isInProgress) ?? false
            return !isChanging && learner != change.node && learner != change.joiningNode.node
        }
    }
}
