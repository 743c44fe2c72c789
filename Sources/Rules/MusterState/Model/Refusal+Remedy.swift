package import MusterModel

extension Refusal.Code {
    /// What ends a refusal.
    package enum Remedy {
        case time
        /// Another change has to make its step.
        case turn
        /// A member has to come or to go. A person is needed unless a change does that already.
        case room
        /// Nodes and groups have to report something else.
        case evidence
        case person
    }

    package var remedy: Remedy {
        switch self {
        case .held, .paused, .damped, .returning: .time
        case .changeInFlight, .inDoubt, .syncSlot, .busy, .slotTaken, .waitingForPartner: .turn
        case .floor, .votersMax, .lastVoter, .learnerSlot: .room
        case .quorumNow, .quorumAfter, .criticalNewcomer, .allVotersNeeded, .noSpare,
            .othersUnhealthy, .stale, .unconfirmed, .noLeader, .newTerm, .changeNotPermitted,
            .closed, .disputed, .stillInContact, .notCaughtUp, .notHealthy, .noTransferTarget,
            .isLeader, .nodeDown, .notSeeded, .frozen, .blind, .evidenceTooShort,
            .notMember, .alreadyMember, .nodeReplaced, .storeChanged, .otherLeader,
            .protectedQuorum, .copiesPending:
            .evidence
        case .quorumLost, .stray, .storeRegressed, .identityConflict, .foreign, .tombstoned,
            .notListed, .standalone, .observing, .unsupported, .noReplacement, .unknownNode,
            .unknownGroup, .evidenceMissing, .protectedCopy:
            .person
        // The others end a request or a change. If something waits for one, a person has to look.
        default: .person
        }
    }

    /// Whether later views may end the refusal: the view is missing or old, the leader has not watched for long
    /// enough, or a change is in flight.
    package var mayEndWithLaterView: Bool {
        switch self {
        case .stale, .unconfirmed, .noLeader, .newTerm, .evidenceTooShort: true
        default: isOnlyChangeInFlight
        }
    }

    /// Whether the view is fresh and confirmed, and only a change in progress prevents a proof.
    package var isOnlyChangeInFlight: Bool {
        switch self {
        case .changeInFlight, .closed, .inDoubt, .changeNotPermitted: true
        default: false
        }
    }
}
