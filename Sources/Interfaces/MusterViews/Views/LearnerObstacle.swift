internal import MusterModel
internal import MusterState

/// The learners that keep the new node of a replacement out of a group.
///
/// Managers accept the request, and its change waits for a free learner slot. That wait does not end
/// unless one of the learners is promoted or removed, so a dry run warns of it.
struct LearnerObstacle {
    private let node: NodeID
    private let refusal: Refusal

    /// Nil if each group has a slot that is free, or that running work will free.
    init?(of change: Change, in state: ClusterState) {
        guard change.kind == .replace else { return nil }
        let refusals = state.groups(of: change.node).compactMap {
            Self.refusal(of: change, in: $0, state)
        }
        guard let first = refusals.first else { return nil }
        (node, refusal) = (change.joiningNode.node, first)
    }

    var sentence: String {
        "\(node) cannot join until another learner is promoted or removed: \(refusal.sentence)"
    }

    private static func refusal(of change: Change, in id: GroupID, _ state: ClusterState)
        -> Refusal?
    {
        guard let policy = state.policy, let group = state.groups[id], let leader = group.leader,
            let capabilities = state.nodes[leader]?.listed(id)?.capabilities
        else { return nil }
        let slots = Int(min(policy.learnersMax, capabilities.learnersMax))
        let learners = (group.configuration?.members ?? []).filter { $0.role == .learner }.map(
            \.node)
        let staying = learners.filter { learner in
            let isChanging = state.seats[learner, id].map(state.isInProgress) ?? false
            return !isChanging && learner != change.node && learner != change.joiningNode.node
        }
        guard slots > 0, staying.count >= slots else { return nil }
        return Refusal.learnerSlot(in: id, staying, slots)
    }
}
