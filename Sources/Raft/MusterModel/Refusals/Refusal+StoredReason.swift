// The decoder from a stored refusal to its reason.

extension Refusal {
    /// Journals store a code, and released programs read no further field. So where reasons share a code, a
    /// word in `text` or the shape of the values tells them apart. Only this property knows how.
    var reason: any AnyRefusalReason {
        switch code {
        case .quorumAfter where text == "held": Self.quorumBesidesHeld
        case .quorumAfter where text == "apart": Self.votersApart
        case .floor where text == "nodes": Self.tooFewNodes
        case .stillInContact where nodes.count < 2: Self.inContactAgain
        case .storeChanged where text == "data": Self.storeWithData
        case .storeChanged where text == "leader": Self.storeChangedByLeader
        case .storeRegressed where text == "leader": Self.storeRegressedByLeader
        case .storeChanged where !text.isEmpty: Self.otherStore
        case .identityConflict where group != nil: Self.twoLeaders
        case .foreign where text.isEmpty: Self.earlierData
        case .foreign where nodes.count > 1: Self.foreignToMajority
        case .learnerSlot where text == "readonly": Self.lastLearnerSlot
        case .learnerSlot where text == "queue": Self.learnerQueue
        case .stray where text == "votes": Self.votesInStray
        case .stray where text == "works": Self.strayBesideLeader
        case .notSeeded where !text.isEmpty: Self.cannotStart
        case .catchUpTimeout where text == "start": Self.hasNotAddedItself
        case .alreadyMember where text == "address": Self.addressTaken
        case .superseded where !text.isEmpty: Self.supersededBy
        case .superseded where !numbers.isEmpty: Self.ended
        case .disputed where text == "removal": Self.removalContradicted
        case .blind where text == Blindness.Kind.lag.rawValue: Self.behindTheLog
        case .outOfRange where !text.isEmpty: Self.tooLarge
        case .notGone where text == "member": Self.stillMember
        case .notGone where text == "unseen": Self.maybeMember
        case .nothingToCancel where nodes.isEmpty && group != nil: Self.noMove
        case .unsupported where numbers.count == 3: Self.diskTooFull
        case .quorumAfter where text == "down": Self.neededWhenBack
        case .changeNotPermitted where text == "reconciles": Self.reconciled
        case .protectedQuorum where numbers == [0]: Self.shortOfCopies
        case .protectedQuorum where !numbers.isEmpty: Self.losesMajority
        case .protectedCopy where numbers == [1]: Self.missesCopy
        case .protectedCopy where !numbers.isEmpty: Self.losesCopy
        case .wrongPermit where text == "boot": Self.bootUnknown
        case .wrongPermit where numbers == [1]: Self.anothersPermit
        case .wrongPermit where !numbers.isEmpty: Self.severalPermits
        default: code.reason
        }
    }
}

extension Refusal.Code {
    /// The reason with this code. If there are several, it is the one that is not described more exactly.
    fileprivate var reason: any AnyRefusalReason {
        switch self {
        case .quorumNow: Refusal.quorumNow
        case .quorumLost: Refusal.quorumLost
        case .quorumAfter: Refusal.quorumAfter
        case .criticalNewcomer: Refusal.criticalNewcomer
        case .floor: Refusal.floor
        case .votersMax: Refusal.votersMax
        case .lastVoter: Refusal.lastVoter
        case .stale: Refusal.stale
        case .unconfirmed: Refusal.unconfirmed
        case .noLeader: Refusal.noLeader
        case .newTerm: Refusal.newTerm
        case .changeNotPermitted: Refusal.changeNotPermitted
        case .changeInFlight: Refusal.changeInFlight
        case .inDoubt: Refusal.inDoubt
        case .closed: Refusal.closed
        case .disputed: Refusal.disputed
        case .stray: Refusal.stray
        case .stillInContact: Refusal.stillInContact
        case .notCaughtUp: Refusal.notCaughtUp
        case .notHealthy: Refusal.notHealthy
        case .noTransferTarget: Refusal.noTransferTarget
        case .isLeader: Refusal.isLeader
        case .storeChanged: Refusal.storeChanged
        case .storeRegressed: Refusal.storeRegressed
        case .identityConflict: Refusal.identityConflict
        case .foreign: Refusal.foreign
        case .tombstoned: Refusal.tombstoned
        case .notListed: Refusal.notListed
        case .nodeDown: Refusal.nodeDown
        case .notSeeded: Refusal.notSeeded
        case .returning: Refusal.returning
        case .learnerSlot: Refusal.learnerSlot
        case .syncSlot: Refusal.syncSlot
        case .busy: Refusal.busy
        case .slotTaken: Refusal.slotTaken
        case .allVotersNeeded: Refusal.allVotersNeeded
        case .waitingForPartner: Refusal.waitingForPartner
        case .noSpare: Refusal.noSpare
        case .frozen: Refusal.frozen
        case .blind: Refusal.blind
        case .damped: Refusal.damped
        case .held: Refusal.held
        case .paused: Refusal.paused
        case .standalone: Refusal.standalone
        case .observing: Refusal.observing
        case .backlog: Refusal.backlog
        case .evidenceTooShort: Refusal.evidenceTooShort
        case .expired: Refusal.expired
        case .changed: Refusal.changed
        case .duplicate: Refusal.duplicate
        case .unknownNode: Refusal.unknownNode
        case .unknownGroup: Refusal.unknownGroup
        case .notMember: Refusal.notMember
        case .alreadyMember: Refusal.alreadyMember
        case .invalidPolicy: Refusal.invalidPolicy
        case .nothingToCancel: Refusal.nothingToCancel
        case .tooLate: Refusal.tooLate
        case .unsupported: Refusal.unsupported
        case .notHeld: Refusal.notHeld
        case .notStalled: Refusal.notStalled
        case .outOfRange: Refusal.outOfRange
        case .noProposal: Refusal.noProposal
        case .notGone: Refusal.stillUp
        case .attemptsUsedUp: Refusal.attemptsUsedUp
        case .logCompactedDuringSync: Refusal.logCompactedDuringSync
        case .catchUpTimeout: Refusal.catchUpTimeout
        case .copyStalled: Refusal.copyStalled
        case .commandRejected: Refusal.commandRejected
        case .superseded: Refusal.superseded
        case .nodeReplaced: Refusal.nodeReplaced
        case .noReplacement: Refusal.noReplacement
        case .othersUnhealthy: Refusal.othersUnhealthy
        case .lapsed: Refusal.lapsed
        case .otherLeader: Refusal.otherLeader
        case .evidenceMissing: Refusal.evidenceMissing
        case .protectedQuorum: Refusal.protectedQuorum
        case .protectedCopy: Refusal.protectedCopy
        case .copiesPending: Refusal.copiesPending
        case .copiesMissing: Refusal.copiesMissing
        case .vetoed: Refusal.vetoed
        case .notReported: Refusal.notReported
        case .permitEnded: Refusal.permitEnded
        case .wrongPermit: Refusal.noPermit
        case .unfit: Refusal.unfit
        case .nameTaken: Refusal.nameTaken
        case .unclearClaim: Refusal.unclearClaim
        case .noSource: Refusal.noSource
        case .ownData: Refusal.ownData
        case .otherData: Refusal.otherData
        case .outage: Refusal.outage
        case .lastCopy: Refusal.lastCopy
        case .excluded: Refusal.excluded
        case .restored: Refusal.restored
        case .raftReported: Refusal.raftReported
        case .copyFailed: Refusal.copyFailed
        case .onlyForRaft: Refusal.onlyForRaft
        case .otherKind: Refusal.otherKind
        case .newestData: Refusal.newestData
        case .beingReplaced: Refusal.beingReplaced
        }
    }
}
