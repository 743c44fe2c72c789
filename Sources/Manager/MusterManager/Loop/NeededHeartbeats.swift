internal import MusterCore
internal import MusterModel
internal import MusterState

/// Which old heartbeats must the new owner of some clusters read to rebuild their evidence?
struct NeededHeartbeats {
    /// The start of the evidence for the oldest pending removal; nil if no removal is pending.
    private(set) var since: Timestamp?
    /// How far to go back from the newest heartbeat in any case.
    let lookBack: Duration

    init(for clusters: [ClusterState]) {
        let leaseCount = Policy.downLeases + 1
        let longestLease = clusters.compactMap { $0.policy?.lease }.max() ?? Policy().lease
        lookBack = longestLease * leaseCount + (clusters.map(\.reportLookBack).max() ?? .zero)
        for state in clusters {
            for node in state.nodes.values {
                guard let removal = node.removal else { continue }
                let start = removal.since - state.lease * leaseCount - state.reportLookBack
                since = min(since ?? start, start)
            }
        }
    }
}
