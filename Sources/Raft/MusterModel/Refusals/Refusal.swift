/// The reason why something is not done: a code for programs, and the parts of a sentence for
/// people.
///
/// Dry runs, refusals and `muster why` show the same `sentence`.
package struct Refusal: Hashable, Sendable {
    package var code: Code
    package var group: GroupID?
    /// The nodes in the sentence. Their order depends on the code.
    package var nodes: [NodeID]
    /// The numbers in the sentence. Their order depends on the code. Durations are in milliseconds.
    package var numbers: [Int64]
    /// Additional text, for example the name of a command or the id of another request. It may be
    /// empty.
    package var text: String
    /// What an agent said about the failed command of a move; nil if there is none.
    @Boxed package var said: String?
    /// What else a refused stop would do, as `Harm` words it; nil if nothing.
    @Boxed package var besides: String?
    /// The settings of a newcomer that do not fit, each with what is demanded of it; nil if none.
    @Boxed package var settings: [EngineSetting]?

    package init(
        _ code: Code, group: GroupID? = nil, nodes: [NodeID] = [], numbers: [Int64] = [],
        text: String = ""
    ) {
        self.code = code
        self.group = group
        self.nodes = nodes
        self.numbers = numbers
        self.text = text
    }

    /// Whether the same refusal was reported before. Numbers may differ, except for the end of a
    /// hold or a pause. The text may differ, except for the reason why a server cannot start.
    /// Unfit settings have to have the same names.
    ///
    /// - Parameter anyGroup: whether the group may differ, too.
    package func hasSameReason(as old: Refusal?, anyGroup: Bool = false) -> Bool {
        guard let old, old.code == code, old.nodes == nodes, anyGroup || old.group == group else {
            return false
        }
        if code == .notSeeded { return old.text == text }
        if code == .unfit { return old.settings?.map(\.name) == settings?.map(\.name) }
        return code != .held && code != .paused || old.numbers == numbers
    }

    /// The reason.
    package enum Code: String, CaseIterable, Hashable, Sendable {
        // Quorum and its proof
        case quorumNow, quorumLost, quorumAfter, criticalNewcomer, floor, votersMax, lastVoter
        // The knowledge about the group
        case stale, unconfirmed, noLeader, newTerm, changeNotPermitted, changeInFlight, inDoubt
        case closed, disputed, stray
        // The node
        case stillInContact, notCaughtUp, notHealthy, noTransferTarget, isLeader
        case storeChanged, storeRegressed, identityConflict, foreign, tombstoned, notListed
        case nodeDown, notSeeded, returning
        // Queues and slots
        case learnerSlot, syncSlot, busy, slotTaken, allVotersNeeded, waitingForPartner, noSpare
        // Guards and modes
        case frozen, blind, damped, held, paused, standalone, observing, backlog, evidenceTooShort
        // Requests
        case expired, changed, duplicate, unknownNode, unknownGroup, notMember, alreadyMember
        case invalidPolicy, nothingToCancel, tooLate, unsupported
        case notHeld, notStalled, outOfRange, noProposal, notGone
        // Changes
        case attemptsUsedUp, logCompactedDuringSync, catchUpTimeout, copyStalled, commandRejected
        case superseded, nodeReplaced, noReplacement, othersUnhealthy, lapsed, otherLeader
        // The engine
        case evidenceMissing, protectedQuorum, protectedCopy, vetoed, copiesPending, unfit
        case copiesMissing
        // Permits
        case notReported, wrongPermit, permitEnded, nameTaken, unclearClaim
        // A list of members
        case noSource, ownData, otherData, outage, lastCopy, excluded, restored, raftReported
        case copyFailed, onlyForRaft, otherKind, newestData, beingReplaced
    }
}

extension [Int64] {
    /// The numbers of a refusal, from integers of any type.
    package static func of(_ numbers: any BinaryInteger...) -> Self {
        numbers.map { Int64(clamping: $0) }
    }
}
