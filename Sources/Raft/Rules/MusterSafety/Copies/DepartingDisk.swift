package import MusterModel

/// A node's disk that is about to be removed from the cluster or cleared, or whose server is about
/// to be stopped.
package struct DepartingDisk {
    package var node: NodeID
    package var store: StoreID
    /// When the change began. If a group can spare only one of two leaving nodes, the node whose
    /// change began later waits.
    package var changeStartTime: Timestamp
    /// The data losses that an operator has accepted for this change.
    package var risks: AcceptedRisks

    /// Describes the disk of `change.node`.
    package init(_ change: Change) {
        (node, store, changeStartTime, risks) = (
            change.node, change.store, change.began, change.risks
        )
    }

    /// A copy of this value for another node and disk, with the same start time and accepted risks.
    package func withDisk(_ node: NodeID, on store: StoreID) -> DepartingDisk {
        var other = self
        (other.node, other.store) = (node, store)
        return other
    }
}
