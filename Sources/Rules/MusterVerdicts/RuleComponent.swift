package import MusterModel
package import MusterState

/// A type with rules. It has no state of its own beside the situation, so it is made where it is needed.
///
/// The protocol only gives short names to the parts of the situation. Which other components one may
/// use follows from the imports of its module, which `Package.swift` limits.
package protocol RuleComponent {
    /// What the rules look at.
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
    package var waits: Waits { Waits(situation) }
    package var automation: Automation { Automation(situation) }

    /// Throws the refusal, if there is one.
    package func refuse(_ refusal: Refusal?) throws(Obstacle) {
        if let refusal { throw Obstacle(refusal) }
    }
}
