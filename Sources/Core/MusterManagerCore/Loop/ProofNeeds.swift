/// Which clusters need a `LogProof`, and which of them wait for a newer one?
///
/// A cluster is named by its index. The loop asks for the shortest lease in every call, so that costs no search.
package struct ProofNeeds: Sendable {
    /// Nil if no cluster needs a proof.
    package private(set) var shortestLease: Duration?
    private var leases: [Duration?] = []
    private var clusterCounts: [Duration: Int] = [:]
    private var waiting: Set<Int> = []

    package init() {}

    /// - Parameter lease: nil if the cluster needs no proof.
    package mutating func note(_ lease: Duration?, of index: Int) {
        let before = index < leases.count ? leases[index] : nil
        if lease == before { return }
        while leases.count <= index { leases.append(nil) }
        leases[index] = lease
        if let before, let count = clusterCounts[before] {
            clusterCounts[before] = count > 1 ? count - 1 : nil
        }
        if let lease { clusterCounts[lease, default: 0] += 1 } else { waiting.remove(index) }
        shortestLease = clusterCounts.keys.min()
    }

    /// Notes that the rules of a cluster have run with a proof that was too old for them.
    package mutating func noteWaiting(_ index: Int) { waiting.insert(index) }

    /// Returns the clusters that wait for a newer proof, and forgets them.
    package mutating func takeWaiting() -> [Int] {
        defer { waiting = [] }
        return waiting.sorted()
    }

    /// The clusters for which a gap of this length counts.
    package func clusters(affectedByGapOf length: Duration) -> [Int] {
        guard let shortestLease, length > shortestLease / 2 else { return [] }
        return leases.indices.filter { index in leases[index].map { length > $0 / 2 } ?? false }
    }
}
