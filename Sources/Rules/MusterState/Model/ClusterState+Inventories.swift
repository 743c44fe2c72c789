package import MusterModel

// What agents report about the engine beside its groups: its ids of members, and protected groups.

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

    /// The protected groups with a copy on the node, as it and the nodes of the cluster report them.
    ///
    /// - Parameter isStopped: whether the server of a node is known to be stopped, so that its report is old.
    package func protectedGroups(on node: NodeID, isStopped: (NodeState) -> Bool = { _ in false })
        -> [ProtectedGroups]
    {
        var reports: [(by: NodeID, isDown: Bool, groups: ProtectedGroups)] = []
        nodes.eachValue { known in
            guard let reported = known.inventory?.protected else { return }
            let reporter = known.identity.node
            if reporter != node,
                tombstones[known.identity.store] != nil || !belongsToCluster(reporter)
            {
                return
            }
            for each in reported where each.isOn(node) {
                reports.append(
                    (known.identity.node, known.liveness == .down || isStopped(copy known), each))
            }
        }
        let recent = reports.filter { !$0.isDown }.map(\.groups)
        return reports.filter { reporter, isDown, groups in
            // Running nodes know better which copies have caught up. The report of a dead node counts
            // only if no running node reports the same groups, or if it alone had the data.
            if isDown && groups.copies.count > 1 {
                return !recent.contains(where: groups.mayBeSameGroups)
            }
            // A node that is cut off sees all others as behind. The side with the majority is right.
            return groups.hasEnoughCopies
                || !recent.contains {
                    $0.mayBeSameGroups(as: groups) && $0.hasEnoughCopies
                        && $0.behind.contains(reporter)
                }
        }.map(\.groups)
    }
}

extension ProtectedGroups {
    fileprivate var hasEnoughCopies: Bool { copies.count >= needed }

    fileprivate func mayBeSameGroups(as other: ProtectedGroups) -> Bool {
        if belongsToEngine || other.belongsToEngine { return names == other.names }
        return (copies + behind).sorted() == (other.copies + other.behind).sorted()
    }
}
