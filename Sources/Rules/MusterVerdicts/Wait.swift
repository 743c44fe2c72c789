package import MusterModel

/// Why a matter makes no progress now, and what ends that.
package struct Wait: Sendable {
    package let reason: Reason
    package let until: Wake
    /// Where the journal keeps the reason; nil if the state already shows it.
    package var entry: Entry?
    /// The proofs that the journal keeps with the reason.
    package var proofs: [Proof] = []

    package init(_ reason: Reason, until: Wake) {
        self.reason = reason
        self.until = until
    }

    /// Why it waits.
    package indirect enum Reason: Sendable {
        /// A rule forbids the next step.
        case refusal(Refusal)
        /// The command has no reported outcome, or its effect is not observed yet.
        case command(Outstanding)
        /// Nobody knows whether the command has had an effect.
        case doubt(Outstanding)
        /// A command has failed, and this attempt is next.
        case attempt(UInt32)
        /// The change has failed, and is tried again.
        case stalled(Refusal)
        /// It has begun so often without success that it pauses.
        case repeated(Repetition)
        case removalDelay
        /// The leader has not reported since the last step.
        case view(GroupID)
        /// This seat comes first, and perhaps others.
        case seat(Seat)
        /// So many copies may be in progress at the same time, and are.
        case turn(limit: UInt32)
        /// The same for the copies to one node.
        case turnOnNode(NodeID, limit: Int)
        /// Only this node could take the replica, and it has failed to take others.
        case distrust(NodeID, Distrust)
        /// The replicas of the node move to other nodes first.
        case replicas(NodeID)
        /// No node can take a replica of the group.
        case noTarget(GroupID)
        /// The last move of the group has failed.
        case setback(Setback)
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
    package enum Wake: Sendable {
        case time(Timestamp)
        /// A report. If it has not come by that time, a person has to look.
        case evidence(overdueAt: Timestamp)
        /// The progress of any of these matters.
        case others([Matter])
        /// Something is wrong that only a person can put right.
        case person
        /// Nothing is wrong. It happens if somebody asks for it.
        case request
    }

    /// A place of the state that keeps the last recorded reason.
    package enum Entry: Sendable {
        case step(NodeID, GroupID?)
        /// The removal or replacement of the node that automation wants to begin.
        case removal(NodeID)
        /// The join of the node.
        case admission(NodeID)
    }

    /// The refusal that it waits for; nil if it has another reason.
    package var refusal: Refusal? {
        if case .refusal(let refusal) = reason { refusal } else { nil }
    }

    /// Whether it only waits for another seat.
    package var isForSeat: Bool { if case .seat = reason { true } else { false } }

    /// The refusal, if it is the kind of obstacle that the journal records.
    package var obstacle: Refusal? { entry == nil ? nil : refusal }
}
