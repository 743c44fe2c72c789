package import MusterModel

/// Rule 8.7: how far placement relies on a node that has failed to take replicas or to keep
/// leaderships.
package enum PlacementTrust: Hashable, Sendable {
    case full
    /// A move to the node has failed recently, and the node gets nothing until its backoff ends.
    case backingOff
    /// The node's backoff has ended, so it may get one move as a test.
    case readyForProbation
    /// The node is being tested with one move, and gets no other until that has succeeded.
    case onProbation

    package var allowsNewMove: Bool { self == .full || self == .readyForProbation }
}

extension PlacementFailures {
    /// How far placement trusts the node at `moment`. Replica copies in progress are not
    /// considered.
    package func trust(at moment: Timestamp, _ policy: Policy) -> PlacementTrust {
        if let end = endOfProbation(policy) { return moment < end ? .onProbation : .full }
        return moment < until ? .backingOff : .readyForProbation
    }
}
