internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// The strategy for etcd and most other engines: a member of the cluster is a member of all its groups.
struct EveryNodeInEveryGroup: AllocationStrategy, RuleComponent {
    let situation: Situation

    init(_ situation: Situation) { self.situation = situation }

    func asksForSeats(_ change: Change) -> Bool { true }

    func refusalToJoin(_ node: NodeID, as role: Role) -> Refusal? { nil }

    var refusalIfViewsAreUnusable: Refusal? {
        groups.keys.lazy.compactMap { ObservedGroup(situation, $0).refusalIfViewIsUnusable }
            .first { !$0.code.isOnlyChangeInFlight && $0.code != .newTerm }
    }

    func isNeedless(_ join: Change, wanting seats: [Seat]) -> Bool { seats.isEmpty }

    /// A learner that should vote is promoted by another join.
    func verdict(onJoined known: NodeState) -> Verdict? { nil }

    /// The proof for each group checks its minimum size instead.
    func refusalIfTooFewNodes(without node: NodeID, overrides: [Request.Override]) -> Refusal? {
        nil
    }

    func refusalToBegin(removal: Change, for request: Request?) -> Refusal? {
        ProtectedCopies(situation).refusal(for: Departure(removal))
    }

    func groupsLeft(byRemovalOf node: NodeID) -> [GroupID] { cluster.groups(of: node) }

    func waitForReplicas(toLeave node: NodeID) -> Verdict? { nil }

    /// Each command that took the node out of a group has checked the protected groups.
    func refusalToFinish(removal: Change) -> Refusal? { nil }

    /// Every node lists every group, so only data shows that it is a member.
    func mayBeMember(_ known: NodeState, ofUnreported group: GroupID) -> Bool {
        known.listed(group)?.applied != nil
    }

    func refusalToReplace(_ node: NodeID) -> Refusal? { nil }

    func refusalToChangeRole(of node: NodeID) -> Refusal? { nil }
}
