internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// The strategy for etcd and most other engines: a member of the cluster is a member of all its
/// groups.
struct EveryNodeInEveryGroup: AllocationStrategy, RuleComponent {
    let situation: Situation

    init(_ situation: Situation) { self.situation = situation }

    func requestsSeatsDirectly(_ change: Change) -> Bool { true }

    func refusalToJoin(_ node: NodeID, as role: Role) -> Refusal? { nil }

    var refusalIfViewsAreUnusable: Refusal? {
        groups.keys.lazy.compactMap { ObservedGroup(situation, $0).refusalIfViewIsUnusable }
            .first { !$0.code.isCausedByChangeInFlight && $0.code != .newTerm }
    }

    func isUnnecessary(_ join: Change, wanting seats: [Seat]) -> Bool { seats.isEmpty }

    /// Always nil, because even a member may need another join: that is how a learner gets
    /// promoted.
    func verdict(onJoined nodeState: NodeState) -> Verdict? { nil }

    /// Always nil, because the quorum proof of each group already checks its minimum size.
    func refusalIfTooFewNodes(without node: NodeID, overrides: [Request.Override]) -> Refusal? {
        nil
    }

    func refusalToBegin(removal: Change, for request: Request?) -> Refusal? {
        ProtectedCopies(situation).refusalToRemove(disk: DepartingDisk(removal))
    }

    func groupsNeedingProof(byRemovalOf node: NodeID) -> [GroupID] { cluster.groups(of: node) }

    func waitForReplicas(toLeave node: NodeID) -> Verdict? { nil }

    /// Always nil, because protected groups were checked before each command that removed the node
    /// from a group.
    func refusalToFinish(removal: Change) -> Refusal? { nil }

    /// With this strategy every node lists every group, so only a node with data of the group may
    /// be a member.
    func mayBeMember(_ nodeState: NodeState, ofUnreported group: GroupID) -> Bool {
        nodeState.listed(group)?.applied != nil
    }

    func refusalToReplace(_ node: NodeID) -> Refusal? { nil }

    func refusalToChangeRole(of node: NodeID) -> Refusal? { nil }
}
