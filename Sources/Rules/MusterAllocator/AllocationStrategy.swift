package import MusterModel
package import MusterVerdicts

/// What the allocation of replicas means for the change of a node. `Allocator` describes the two strategies.
package protocol AllocationStrategy {
    /// Whether the change asks for seats in groups itself. Otherwise moves do that for it.
    func asksForSeats(_ change: Change) -> Bool

    /// The refusal if a node cannot join in that role.
    func refusalToJoin(_ node: NodeID, as role: Role) -> Refusal?
    /// The refusal if no join may begin yet, because a group has no usable view.
    var refusalIfViewsAreUnusable: Refusal? { get }
    /// Whether a join with these seats has nothing to do.
    func isNeedless(_ join: Change, wanting seats: [Seat]) -> Bool
    /// The verdict on a node without a change, if it has joined for good. Nil if it may need another join.
    func verdict(onJoined known: NodeState) -> Verdict?

    /// The refusal if the other nodes are too few for the replicas of this one.
    func refusalIfTooFewNodes(without node: NodeID, overrides: [Request.Override]) -> Refusal?
    /// The refusal if the removal may not begin. The request is nil for automation.
    func refusalToBegin(removal: Change, for request: Request?) -> Refusal?
    /// The groups that a removal takes the node out of itself. Each needs a proof before the removal begins.
    func groupsLeft(byRemovalOf node: NodeID) -> [GroupID]
    /// The wait of a removal whose node is still a member; nil if nothing else will take it out.
    func waitForReplicas(toLeave node: NodeID) -> Verdict?
    /// The refusal if a removal may not stop the node, although it has left all groups.
    func refusalToFinish(removal: Change) -> Refusal?
    /// Whether the node may be a member of a group that it lists, and whose members nobody has reported.
    func mayBeMember(_ known: NodeState, ofUnreported group: GroupID) -> Bool

    /// The refusal if nodes are not replaced by a change of their own.
    func refusalToReplace(_ node: NodeID) -> Refusal?
    /// The refusal if members cannot be promoted or demoted.
    func refusalToChangeRole(of node: NodeID) -> Refusal?
}
