package import MusterValues

/// A change of how far a list relies on a node.
package enum StandingChange: Hashable, Sendable {
    /// Its running process has stated other labels or the like.
    case restated(NodeProfile)
    case watched(HeartbeatKind)
    case saidReady
    case saidUnready(reason: String)

    case rivalAppeared(Rival)
    case rivalRefused
    case rivalGone
    case displaced(Displacement)
    case reinstated

    case dataUnconfirmed
    case copyUnconfirmed
    case dataConfirmed
    case mayHaveNewestData

    case drained(Claim)
    case drainEnded(RequestID)
    case replacementRequested(Replacement)
    case replacementEnded
}
