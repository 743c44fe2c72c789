/// An event about the whole cluster.
package enum ClusterEvent: Hashable, Sendable {
    indirect case policyConfigured(Policy)
    /// The engine's cluster id was observed for the first time.
    case identified(EngineIdentity)
    /// No node was heard for more than a lease. Pending removals start again in full.
    case timeGap(from: Timestamp, to: Timestamp, why: GapReason)
    /// So many members became silent that the manager may be blind.
    case frozen(silent: [NodeID])
    /// The condition of the guard is false. The freeze ends after one lease.
    case calmed
    case thawed
    /// The manager may be blind, whatever the cluster's own nodes say.
    case blinded(Blindness)
    /// The manager was not blind for a whole lease.
    case sighted
    /// Automation only observes until the end of the claim.
    indirect case paused(Claim)
    /// The pause without an id has ended.
    case resumed(why: Event.ReleaseReason)
    indirect case pauseEnded(RequestID, why: Event.ReleaseReason)
    /// Only the history of the cluster remains. A node that names it creates it again.
    case forgotten

    /// Why there is a gap.
    package enum GapReason: String, CaseIterable, Hashable, Sendable {
        case silence
        case clock
    }
}
