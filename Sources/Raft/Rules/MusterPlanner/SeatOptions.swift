package import MusterModel
package import MusterSafety

/// The options with which a change or a move wants its seat to be carried out. The planner knows
/// nothing else about that change or move.
package struct SeatOptions {
    /// The disk that the owning change is about, with the data losses that an operator has accepted
    /// for that change.
    var diskOfOwningChange: DepartingDisk
    /// Like `diskOfOwningChange`, but taken from the node's own change, if the node has one. The
    /// two differ if a move takes a replica off a node that is being removed.
    package var diskOfNodeChange: DepartingDisk
    /// The policy checks that an operator has chosen to skip.
    package var overrides: [Request.Override] = []
    /// Whether an operator has allowed clearing the disk even if it may have useful data.
    package var wipesDisk = false
    /// Whether the seat waits while automation is paused.
    package var waitsWhileAutomationIsPaused = false
    /// Whether the refusal after a failed command keeps what the agent has said about the failure.
    package var recordsAgentMessage = false
    /// Whether a removal takes the whole node out of the cluster, and not only one of its replicas.
    package var removesWholeNode = true
    /// Whether the `stop` step fails, instead of waiting, if the node is still a member or its
    /// agent cannot receive the command.
    package var mayAbandonStop = false

    /// Whether the node is new to the group, so that its identity is checked and its server may
    /// need a start.
    package var addsNewMember = true
    /// Whether a group of one waits with the promotion until a third voter is ready too.
    package var waitsForThirdVoter = false
    /// The request to propose to an operator if automation may not promote the node; nil if the
    /// promotion needs no approval.
    package var promotionRequestToPropose: Request.Action?

    /// The disk of the successor, if the seat belongs to a replacement.
    package var successorDisk: StoreID?
    /// Whether the node replaces itself, by rejoining with a new or cleared disk.
    package var isReplacedInPlace = false
    /// Whether the old member leaves before its successor is promoted. This applies to a silent
    /// member: if it returned after the promotion, the group would have one voter too many.
    package var oldMemberLeavesFirst = false
    /// Whether the removal has to wait if the leader regains contact with the member.
    package var removesOnlyWhileSilent = false
    /// The steps that lower the group's target size when they finish: `remove`,
    /// `demote`, both or neither.
    package var stepsThatShrinkGroup: [Step.Name] = []

    package init(departingDisk: DepartingDisk) {
        diskOfOwningChange = departingDisk
        diskOfNodeChange = departingDisk
    }

    /// When the owning change began. Among seats of equal priority, the oldest goes first.
    var changeStartTime: Timestamp { diskOfOwningChange.changeStartTime }
}
