package import MusterModel
package import MusterState

/// A type that implements some of the rules. It holds no mutable state, so callers create an
/// instance wherever they need one.
///
/// The protocol only provides shorthands for the parts of the `Situation`. `Package.swift` limits
/// which components can call each other.
package protocol RuleComponent {
    /// The cluster state, the evidence and the time that the rules read.
    var situation: Situation { get }
}

extension RuleComponent {
    package var cluster: ClusterState { situation.cluster }
    package var nodes: SortedMap<NodeID, NodeState> { situation.cluster.nodes }
    package var groups: SortedMap<GroupID, GroupState> { situation.cluster.groups }
    package var changes: SortedMap<NodeID, Change> { situation.cluster.changes }
    package var seats: Seats { situation.cluster.seats }
    package var tombstones: SortedMap<StoreID, Tombstone> { situation.cluster.tombstones }
    package var evidence: EvidenceReader { situation.evidence }
    package var policy: Policy { _read { yield situation.policy } }
    package var now: Timestamp { situation.now }
    package var waitBuilder: WaitBuilder { WaitBuilder(situation) }
    package var automation: Automation { Automation(situation) }

    /// Throws the refusal, if there is one.
    package func throwIfRefused(_ refusal: Refusal?) throws(RefusalError) {
        if let refusal { throw RefusalError(refusal) }
    }
}
