package import MusterModel

/// A disk that is to leave the engine, or whose server is to be stopped or cleared.
package struct Departure {
    package var node: NodeID
    package var store: StoreID
    /// When it was asked for. Of two nodes that leave, only the later one waits.
    package var began: Timestamp
    /// The losses that a person has accepted.
    package var risks: AcceptedRisks

    /// The departure of the change's own node.
    package init(_ change: Change) {
        (node, store, began, risks) = (change.node, change.store, change.began, change.risks)
    }

    /// The departure of another disk, with the same beginning and the same risks.
    package func of(_ node: NodeID, on store: StoreID) -> Departure {
        var other = self
        (other.node, other.store) = (node, store)
        return other
    }
}
