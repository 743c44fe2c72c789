internal import MusterChain
internal import MusterFormat
internal import MusterValues

/// Which old heartbeats must the new owner of some clusters read to rebuild their evidence?
struct NeededHeartbeats {
    /// The start of the evidence for the oldest pending removal; nil if no removal is pending.
    let since: Timestamp?
    /// How far to go back from the newest heartbeat in any case.
    let lookBack: Duration

    init<Listener: HeartbeatListener>(
        for clusters: [Listener.State], given checkpoint: Checkpoint?, _: Listener.Type
    ) {
        let leaseCount = DefaultTimes.downLeases + 1
        let longestLease =
            clusters.filter { $0.limits != nil }.map(\.lease).max() ?? DefaultTimes.lease
        lookBack = longestLease * leaseCount + (clusters.map(\.reportLookBack).max() ?? .zero)
        let summaries = checkpoint.map(Listener.summaries) ?? SortedMap()
        let forEvidence = clusters.compactMap { state in
            Listener.startOfEvidence(for: state, given: summaries[state.id]).map {
                $0 - state.reportLookBack
            }
        }
        let forGaps = clusters.compactMap(\.startOfOldestDelay).map {
            max($0, checkpoint?.gapsCountedUntil ?? .zero)
        }
        since = (forEvidence + forGaps).min()
    }
}
