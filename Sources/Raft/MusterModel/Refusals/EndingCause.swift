/// Why automation has ended a change, a move or a proposal that has not failed.
///
/// The journal stores the number in a refusal with the code `superseded`. Releases that know no causes
/// can read that too. So a number never changes its meaning, and a new cause comes last.
package enum EndingCause: Int64, CaseIterable, RefusalNumber {
    /// The journal has no cause, or one that only a later release knows.
    case unrecorded = 0
    case nodeLeaves = 1
    case addedByOthers = 2
    case noLongerMember = 3
    case enoughVoters = 4
    case removalComesFirst = 5
    case drainEnded = 6
    case noMoveToPropose = 7
    case noPromotionToPropose = 8
    case noReplacementToPropose = 9
    case automationActs = 10
    case unfitToLead = 11
    case replicaStillNeeded = 12
    case repairComesFirst = 13
    case learnerLeavesFirst = 14
    case targetKeepsNoReplicas = 15
    case targetHeld = 16
    case targetReportsFailure = 17
    case targetFailedOtherCopy = 18
    case targetDiskFull = 19
    case slotPreempted = 20
    case sourceReturned = 21
    case enoughReplicas = 22
    case balancingSuspended = 23
    case nodeRestarted = 24

    package init(stored number: Int64) { self = Self(rawValue: number) ?? .unrecorded }

    package var stored: Int64 { rawValue }

    func sentence(_ node: NodeID, in place: Refusal.Place) -> String {
        switch self {
        case .unrecorded: "later events have overtaken it"
        case .nodeLeaves: "\(node) has announced that it leaves the cluster"
        case .addedByOthers: "\(node) was made a member outside of this change"
        case .noLongerMember: "\(node) is no member any more"
        case .enoughVoters: "the groups have enough voters without a successor of \(node)"
        case .removalComesFirst: "\(node) is removed or replaced instead"
        case .drainEnded: "the drain of \(node) was ended before the node was empty"
        case .noMoveToPropose: "no move waits for an approval any more"
        case .noPromotionToPropose: "the promotion of \(node) waits for no approval any more"
        case .noReplacementToPropose: "\(node) no longer waits for this replacement of its disk"
        case .automationActs: "the new policy lets Muster act by itself, after a new removal delay"
        case .unfitToLead: "\(node) cannot take over a leadership now"
        case .replicaStillNeeded: "\(place) would have too few replicas without the one on \(node)"
        case .repairComesFirst: "the failed replica of \(place) on \(node) has to be replaced first"
        case .learnerLeavesFirst: "the learner \(node) has to leave \(place) first"
        case .targetKeepsNoReplicas: "\(node) may keep no replicas any more"
        case .targetHeld: "\(node) was put on hold"
        case .targetReportsFailure: "\(node) reports a problem of its server"
        case .targetFailedOtherCopy: "another copy to \(node) has failed"
        case .targetDiskFull: "the disk of \(node) is too full"
        case .slotPreempted: "a more urgent copy goes first"
        case .sourceReturned: "\(node) can keep its replica after all"
        case .balancingSuspended:
            "balancing has to wait, and copies to the target have failed before"
        case .nodeRestarted: "\(node) has started again"
        case .enoughReplicas: "\(place) has enough replicas again"
        }
    }
}

extension Refusal {
    /// Nil unless automation has ended something that has not failed.
    package var endingCause: EndingCause? {
        code == .superseded && text.isEmpty ? EndingCause(stored: numbers.first ?? 0) : nil
    }
}
