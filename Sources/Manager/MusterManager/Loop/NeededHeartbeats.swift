internal import MusterCore
internal import MusterJournal
internal import MusterModel
internal import MusterState
internal import MusterWire

/// Which old heartbeats must the new owner of some clusters read to rebuild their evidence?
struct NeededHeartbeats {
    /// The start of the evidence for the oldest pending removal; nil if no removal is pending.
    let since: Timestamp?
    /// How far to go back from the newest heartbeat in any case.
    let lookBack: Duration

    init(for clusters: [ClusterState], given checkpoint: Checkpoint?) {
        let leaseCount = Policy.downLeases + 1
        let longestLease = clusters.compactMap { $0.policy?.lease }.max() ?? Policy().lease
        lookBack = longestLease * leaseCount + (clusters.map(\.reportLookBack).max() ?? .zero)
        since = clusters.compactMap { state in
            state.startOfRemovalEvidence(given: checkpoint?.silences[state.id]).map {
                $0 - state.reportLookBack
            }
        }.min()
    }
}
