package import MusterModel
package import MusterSafety

/// What the owner of a seat allows and demands. This is all that the planner learns about the owner.
package struct SeatTerms {
    /// The disk that the owner is about, with the losses that a person has accepted for it.
    var departureOfOwner: Departure
    /// The same for the change that the seat's own node has. It differs if a move takes a replica from a node
    /// that is being removed.
    package var departureOfNode: Departure
    /// The policies that a request has set aside.
    package var overrides: [Request.Override] = []
    /// Whether clearing the disk may delete data that is not known to be useless.
    package var wipesDisk = false
    /// Whether the seat waits while automation is paused.
    package var obeysPause = false

    /// Whether the node is new to the group, so that its identity is checked and its server may need a start.
    package var bringsNewcomer = true
    /// Whether a group of one waits with the promotion until a third voter is ready too.
    package var waitsForThirdVoter = false
    /// The request to propose if the mode does not let automation promote; nil if a person has asked already.
    package var requestForPromotion: Request.Action?

    /// The disk that comes in for a member that leaves.
    package var successorStore: StoreID?
    /// Whether the successor is the member's own node.
    package var isReplacedInPlace = false
    /// Whether the old member leaves before its successor votes. A silent member may return, and would then be
    /// one voter too many.
    package var oldMemberLeavesFirst = false
    /// Whether the member leaves only while it is silent.
    package var needsSilence = false
    /// The steps after which the group wants one voter less: `remove`, `demote`, or none.
    package var stepsThatShrinkGroup: [Step.Name] = []

    package init(departure: Departure) {
        departureOfOwner = departure
        departureOfNode = departure
    }

    /// When the owner began. Of two seats with equal rank, the earlier one goes first.
    var began: Timestamp { departureOfOwner.began }
}
