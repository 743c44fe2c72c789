package import MusterModel

/// Why a work item makes no progress now, and what will let it continue.
package struct Wait: Sendable {
    package let reason: Reason
    package let until: EndCondition
    /// The field in which the journal records the reason; nil if the reason need not be recorded.
    package var journalField: JournalField?
    /// The quorum proofs to record together with the reason.
    package var proofs: [Proof] = []

    package init(_ reason: Reason, until: EndCondition) {
        self.reason = reason
        self.until = until
    }

    /// Why a work item waits.
    package indirect enum Reason: Sendable {
        /// A rule forbids the next step.
        case refusal(Refusal)
        /// The command has no reported outcome, or its effect is not observed yet.
        case command(IssuedCommand)
        /// Nobody knows whether the command has had an effect.
        case unknownOutcome(IssuedCommand)
        /// A command has failed and will be retried. The value is the number of the next attempt.
        case attempt(UInt32)
        /// The change has failed, and will be retried after a delay.
        case stalled(Refusal)
        /// The change or move has failed repeatedly, and is backing off.
        case repeated(AttemptSeries)
        case removalDelay
        /// The leader has not reported since the last step.
        case view(GroupID)
        /// The work on this seat has to finish first. Other seats may have to finish as well.
        case seat(Seat)
        /// The cluster has reached its limit of concurrent replica copies.
        case copyLimit(limit: UInt32)
        /// The target node has reached its limit of concurrent replica copies.
        case copyLimitOfNode(NodeID, limit: Int)
        /// Only this node could take the replica, but earlier copies to the node have failed.
        case targetHasFailures(NodeID, PlacementFailures)
        /// The replicas of the node move to other nodes first.
        case replicas(NodeID)
        /// No node can take a replica of the group.
        case noTarget(GroupID)
        /// The last move of the group has failed.
        case failedMove(FailedMove)
        /// Automation may only report or propose this kind of change.
        case mode(Rule)
        /// No leader has reported the members of these groups.
        case unreported([GroupID])
        /// These nodes are neither up nor removed.
        case away([NodeID])
        /// Moves are in progress.
        case moves
    }

    /// What ends a wait.
    package enum EndCondition: Sendable {
        case time(Timestamp)
        /// A report from an agent ends the wait. If none has come by `overdueAt`, an operator has
        /// to investigate.
        case evidence(overdueAt: Timestamp)
        /// The wait can end when any of these work items makes progress.
        case others([WorkItem])
        /// Something is wrong that only an operator can put right.
        case person
        /// Nothing is wrong, but the work starts only if an operator requests it.
        case request
    }

    /// A field of the state in which the journal records why a work item is blocked.
    package enum JournalField: Sendable {
        case step(NodeID, GroupID?)
        /// Records why the node's automatic removal or replacement cannot begin.
        case removal(NodeID)
        /// Records why the node cannot join.
        case admission(NodeID)
    }

    /// The refusal that causes the wait; nil if the wait has another kind of reason.
    package var refusal: Refusal? {
        if case .refusal(let refusal) = reason { refusal } else { nil }
    }

    /// Whether the reason of the wait is unfinished work on a seat.
    package var isWaitingForSeat: Bool { if case .seat = reason { true } else { false } }

    /// The refusal that causes the wait, if the journal records it; nil otherwise.
    package var recordedRefusal: Refusal? { journalField == nil ? nil : refusal }
}
