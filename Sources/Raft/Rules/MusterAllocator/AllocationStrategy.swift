package import MusterModel
package import MusterVerdicts

/// How joins, removals and other changes of nodes depend on the way in which replicas are
/// allocated. `Allocator` describes the two strategies.
package protocol AllocationStrategy {
    /// Whether the change itself adds the node to groups or removes it. Otherwise separate replica
    /// moves do that.
    func requestsSeatsDirectly(_ change: Change) -> Bool

    /// The refusal if a node cannot join in that role.
    func refusalToJoin(_ node: NodeID, as role: Role) -> Refusal?
    /// The refusal if no join may begin yet, because a group has no usable view.
    var refusalIfViewsAreUnusable: Refusal? { get }
    /// Whether a join with these seats has nothing to do.
    func isUnnecessary(_ join: Change, wanting seats: [Seat]) -> Bool
    /// The verdict on a node that has finished joining and has no running change. Nil if the caller
    /// should check whether the node needs another join.
    func verdict(onJoined nodeState: NodeState) -> Verdict?

    /// The refusal if too few other nodes would remain to take over the replicas of `node`.
    func refusalIfTooFewNodes(without node: NodeID, overrides: [Request.Override]) -> Refusal?
    /// The refusal if the removal may not begin. `request` is nil for an automatic removal.
    func refusalToBegin(removal: Change, for request: Request?) -> Refusal?
    /// The groups from which the removal itself takes the node, without replica moves. Each needs a
    /// quorum proof before the removal begins.
    func groupsNeedingProof(byRemovalOf node: NodeID) -> [GroupID]
    /// Waits for moves to take the remaining replicas off a node that is being removed; nil if this
    /// strategy has no moves.
    func waitForReplicas(toLeave node: NodeID) -> Verdict?
    /// The last check of a removal, after the node has left all groups: the refusal if its servers
    /// may not be stopped yet.
    func refusalToFinish(removal: Change) -> Refusal?
    /// Whether the node may be a member of a group for which no leader has reported the members
    /// yet. The node itself says that it hosts the group.
    func mayBeMember(_ nodeState: NodeState, ofUnreported group: GroupID) -> Bool

    /// The refusal if this strategy does not support replacing a whole node.
    func refusalToReplace(_ node: NodeID) -> Refusal?
    /// The refusal if members cannot be promoted or demoted.
    func refusalToChangeRole(of node: NodeID) -> Refusal?
}

extension AllocationStrategy {
    /// Whether one change can replace the node in all its groups, such as after the loss of its disk.
    /// Otherwise each group repairs its own replica with a move.
    package func replaces(_ node: NodeID) -> Bool { refusalToReplace(node) == nil }
}
