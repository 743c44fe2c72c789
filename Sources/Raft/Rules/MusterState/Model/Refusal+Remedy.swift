package import MusterModel

extension Refusal.Code {
    /// What has to happen before a refused step can proceed.
    package enum Remedy {
        case time
        /// Another change has to make progress first.
        case otherChange
        /// The group has to gain or lose a member. That needs an operator, unless a running change
        /// already does it.
        case memberCountChange
        /// New reports from agents have to show that the condition has cleared.
        case evidence
        case person
    }

    package var remedy: Remedy {
        switch self {
        case .held, .paused, .damped, .returning: .time
        case .changeInFlight, .inDoubt, .syncSlot, .busy, .slotTaken, .waitingForPartner:
            .otherChange
        case .floor, .votersMax, .lastVoter, .learnerSlot: .memberCountChange
        case .quorumNow, .quorumAfter, .criticalNewcomer, .allVotersNeeded, .noSpare,
            .othersUnhealthy, .stale, .unconfirmed, .noLeader, .newTerm, .changeNotPermitted,
            .closed, .disputed, .stillInContact, .notCaughtUp, .notHealthy, .noTransferTarget,
            .isLeader, .nodeDown, .notSeeded, .frozen, .blind, .evidenceTooShort,
            .notMember, .alreadyMember, .nodeReplaced, .storeChanged, .otherLeader,
            .protectedQuorum, .copiesPending:
            .evidence
        case .quorumLost, .stray, .storeRegressed, .identityConflict, .foreign, .tombstoned,
            .notListed, .standalone, .observing, .unsupported, .noReplacement, .unknownNode,
            .unknownGroup, .evidenceMissing, .protectedCopy, .unfit:
            .person
        // The remaining codes normally end a request or a change. A wait on such a code is
        // unexpected, so it needs an operator.
        default: .person
        }
    }

    /// Whether a later report of the leader may clear the refusal: reports are missing, outdated or
    /// too few so far, or a membership change is in flight.
    package var mayClearWithNextReport: Bool {
        switch self {
        case .stale, .unconfirmed, .noLeader, .newTerm, .evidenceTooShort: true
        default: isCausedByChangeInFlight
        }
    }

    /// Whether this code means only that another membership change is in progress, while the
    /// leader's report is fresh and confirmed.
    package var isCausedByChangeInFlight: Bool {
        switch self {
        case .changeInFlight, .closed, .inDoubt, .changeNotPermitted: true
        default: false
        }
    }

    /// Whether groups that the engine places itself need the copies on a node.
    package var isAboutProtectedGroups: Bool { self == .protectedQuorum || self == .protectedCopy }
}
