package import MusterModel

// Queries on the nodes' inventories. An inventory has the engine's own ids for a node, and the
// protected groups: those whose replicas the engine places without Muster.

extension ClusterState {
    /// The node's inventory, without the engine's ids for former disks that no group lists any
    /// more.
    package func inventory(of nodeState: NodeState) -> Inventory? {
        guard var inventory = nodeState.inventory else { return nil }
        let node = nodeState.identity.node
        let secondMembers = SecondMembers(self).all(of: node)
        inventory.ids.removeAll { each in
            each.store != nodeState.identity.store && !groups.isEmpty
                && !secondMembers.contains { $0.store == each.store }
                && !groups(of: node).contains { groups[$0]?.has(node, on: each.store) == true }
        }
        return inventory
    }

    /// Rule 8.2: whether protected groups wait for the node's server to start. That is so if the
    /// node is a member without data, replicas or a change, its server is down, and a protected
    /// group lists its copy as lagging.
    package func protectedGroupsAwaitServerStart(on node: NodeID) -> Bool {
        let isUnstarted = nodes.look(node) { nodeState in
            !nodeState.content.hasData && nodeState.serverFailure?.isStopped == true
        }
        guard isUnstarted == true, isMember(node), !isInAnyGroup(node), changes[node] == nil
        else { return false }
        return protectedGroups(on: node).contains { $0.behind.contains(node) }
    }

    /// The protected groups that have a copy on the node, according to the node itself and the
    /// other nodes of the cluster.
    ///
    /// - Parameter isStopped: tells whether a node's server is stopped, in which case its report
    ///   may be outdated.
    package func protectedGroups(on node: NodeID, isStopped: (NodeState) -> Bool = { _ in false })
        -> [ProtectedGroups]
    {
        var reports: [(by: NodeID, isDown: Bool, groups: ProtectedGroups)] = []
        nodes.eachValue { nodeState in
            guard let reported = nodeState.inventory?.protected else { return }
            let reporter = nodeState.identity.node
            if reporter != node,
                tombstones[nodeState.identity.store] != nil || !belongsToCluster(reporter)
            {
                return
            }
            for each in reported where each.isOn(node) {
                reports.append(
                    (
                        nodeState.identity.node,
                        nodeState.agent == .down || isStopped(copy nodeState), each
                    ))
            }
        }
        let reportsOfRunningNodes = reports.filter { !$0.isDown }.map(\.groups)
        return reports.filter { reporter, isDown, groups in
            if isDown, haveMovedAway(groups, from: node, isStopped: isStopped) { return false }
            // Prefer the reports of running nodes, which know better which copies have caught up.
            // The report of a down or stopped node counts only if no running node reports the same
            // groups, or if it lists at most one working copy.
            if isDown && groups.copies.count > 1 {
                return !reportsOfRunningNodes.contains(where: groups.mayBeSameGroups)
            }
            // A node that is cut off wrongly reports all other copies as lagging. Ignore such a
            // report if another node sees enough working copies, and says that the reporter is the
            // one that lags.
            return groups.hasEnoughCopies
                || !reportsOfRunningNodes.contains {
                    $0.mayBeSameGroups(as: groups) && $0.hasEnoughCopies
                        && $0.behind.contains(reporter)
                }
        }.map(\.groups)
    }

    /// Whether running nodes name each of these groups with enough copies, and without one on the node.
    private func haveMovedAway(
        _ groups: ProtectedGroups, from node: NodeID, isStopped: (NodeState) -> Bool
    ) -> Bool {
        // If the node had the only working copy, those elsewhere may belong to a new group of that name.
        guard !groups.belongsToEngine, groups.names.count == groups.count,
            groups.copies.contains(where: { $0 != node })
        else { return false }
        let elsewhere = nodes.values.filter {
            $0.agent == .works && $0.inventory != nil && belongsToCluster($0.identity.node)
                && tombstones[$0.identity.store] == nil && !isStopped($0)
        }
        .flatMap { $0.inventory?.protected ?? [] }
        .filter { $0.kind == groups.kind && $0.hasEnoughCopies && !$0.isOn(node) }
        return groups.names.allSatisfy(elsewhere.flatMap(\.names).contains)
    }
}

extension ProtectedGroups {
    fileprivate var hasEnoughCopies: Bool { copies.count >= needed }

    fileprivate func mayBeSameGroups(as other: ProtectedGroups) -> Bool {
        if belongsToEngine || other.belongsToEngine { return names == other.names }
        return (copies + behind).sorted() == (other.copies + other.behind).sorted()
    }
}
