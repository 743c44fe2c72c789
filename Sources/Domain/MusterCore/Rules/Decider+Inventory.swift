package import MusterModel

// Rule 1.12: the engine's ids of members.
extension Decider {
    func decideInventory(_ report: GroupsReport) -> [Event] {
        guard var stated = report.inventory, cluster.listens(to: report.observer),
            let known = current(report.observer)
        else { return [] }
        let (before, store) = (cluster.inventory(of: known) ?? Inventory(), known.identity.store)
        // The earlier disks come first: an id means its earlier disk until that has left.
        stated.ids =
            before.ids.filter { $0.store != store }
            + stated.ids.filter { $0.store == store }.prefix(1)
        return stated == before ? [] : [.node(.inventoryChanged(known.identity.node, stated))]
    }
}

extension ClusterState {
    /// The inventory of a node, without the ids of earlier disks that have left all groups.
    package func inventory(of known: NodeState) -> Inventory? {
        guard var inventory = known.inventory else { return nil }
        let node = known.identity.node
        inventory.ids.removeAll { each in
            each.store != known.identity.store && !groups.isEmpty
                && !groups(of: node).contains { groups[$0]?.has(node, on: each.store) == true }
        }
        return inventory
    }
}
