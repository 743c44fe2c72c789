package import MusterModel

/// The disk of each broker, as its agent has recorded it in a global parameter of RabbitMQ.
///
/// The record is a parameter that RabbitMQ does not export with its definitions, so no backup brings
/// an earlier one back. Agents of earlier versions read and write only a parameter that is exported.
/// It is kept while such an agent needs it, and may have come from a backup at any time.
package struct DiskRecords: Hashable, Sendable {
    package var hidden = SortedMap<NodeID, StoreID>()
    package var exported = SortedMap<NodeID, StoreID>()

    /// The store that Muster knows of a node now; nil if it does not know the node.
    package typealias Stores = (NodeID) -> StoreID?

    /// The two parameters. The names are those of the broker's module.
    package enum Kind: String, Sendable {
        case hidden, exported
    }

    /// A change of a parameter.
    package struct Edit: Hashable, Sendable {
        package var kind: Kind
        package var node: NodeID
        /// Nil deletes the parameter.
        package var store: StoreID?

        package init(_ kind: Kind, _ node: NodeID, _ store: StoreID?) {
            self.kind = kind
            self.node = node
            self.store = store
        }
    }

    package init() {}

    /// The disk on which each broker has its members of queues.
    package func disks(current: Stores) -> SortedMap<NodeID, StoreID> {
        var disks = hidden
        // Only the agent of the current store can have written that store.
        for (node, store) in credible(current) where hidden[node] == nil || store == current(node) {
            disks[node] = store
        }
        return disks
    }

    /// What has to be written so that all agents know this disk of a broker, in order.
    ///
    /// - Parameter brokers: all brokers of RabbitMQ's cluster.
    package func edits(
        recording store: StoreID, of own: NodeID, among brokers: [NodeID], current: Stores
    ) -> [Edit] {
        let kept = credible(current).filter { brokers.contains($0.key) }.map(\.key)
        var edits = exported.keys.filter { $0 != own && !kept.contains($0) }.map {
            Edit(.exported, $0, nil)
        }
        let hasEarlierAgent = kept.contains { $0 != own && hidden[$0] == nil }
        let copy = hasEarlierAgent ? store : nil
        if hidden[own] != store { edits.append(Edit(.hidden, own, store)) }
        if exported[own] != copy { edits.append(Edit(.exported, own, copy)) }
        return edits
    }

    /// The exported parameters, unless none names a current store. Then all are from a backup: the
    /// brokers cannot all have lost their disks and kept the parameters.
    private func credible(_ current: Stores) -> SortedMap<NodeID, StoreID> {
        exported.contains { current($0.key) == $0.value } ? exported : SortedMap()
    }
}
