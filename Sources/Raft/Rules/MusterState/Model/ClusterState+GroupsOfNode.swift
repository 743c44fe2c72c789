package import MusterModel

// Looks up the groups and roles of a node. A cluster with many groups answers from an index.

extension ClusterState {
    /// The groups that have the node as a member, in order.
    package func groups(of node: NodeID) -> [GroupID] {
        if index.isKept { return index.nodes.look(node) { $0.groups.keys } ?? [] }
        return groups.keys.indices.filter { groups.look(at: $0) { $0.has(node) } }
            .map { groups.keys[$0] }
    }

    /// Whether a group has the node as a member.
    package func isInAnyGroup(_ node: NodeID) -> Bool {
        index.isKept ? roleCounts(of: node).seats > 0 : groups.hasValue { $0.has(node) }
    }

    /// The numbers of groups in which the node is a voter, a learner and the leader.
    package func roleCounts(of node: NodeID) -> GroupIndex.Tally {
        var tally = GroupIndex.Tally()
        if index.isKept { return index.nodes.look(node) { $0.tally } ?? tally }
        groups.eachValue { group in
            let role = group.member(node)?.role
            if role == .voter { tally.votes += 1 }
            if role == .learner { tally.learns += 1 }
            if group.leader == node { tally.leads += 1 }
        }
        return tally
    }

    /// Whether any group lists the node as a member on a disk other than `store`.
    package func isListedWithOtherDisk(_ node: NodeID, than store: StoreID) -> Bool {
        guard index.isKept else {
            return groups.hasValue { $0.member(node)?.isOn(store) == false }
        }
        return index.nodes.look(node) { $0.stores.keys.contains { $0 != store } } ?? false
    }

    /// The nodes that are members of any group, in order.
    package var nodesInGroups: [NodeID] {
        if index.isKept { return index.nodes.filter { $0.value.tally.seats > 0 }.map(\.key) }
        var nodeIDs = SortedMap<NodeID, Bool>()
        groups.eachValue { group in
            for member in group.configuration?.members ?? [] { nodeIDs[member.node] = true }
        }
        return nodeIDs.keys
    }

    /// The groups that satisfy `isWanted`, sorted by name.
    ///
    /// - Parameter isWanted: must match only groups in `index.unusual`, such as disputed or
    ///   unreported groups. A large cluster searches no others.
    @inline(__always)
    package func groupsInUnusualState(where isWanted: (borrowing GroupState) -> Bool) -> [GroupID] {
        if index.isKept { return index.unusual.keys.filter { groups.look($0, isWanted) ?? false } }
        var groupIDs: [GroupID] = []
        for position in 0..<groups.count where groups.look(at: position, isWanted) {
            groupIDs.append(groups.keys[position])
        }
        return groupIDs
    }
}
