package import MusterModel

// What all groups together say about a node. A large cluster has an index for that.

extension ClusterState {
    /// The groups that have the node as a member, in order.
    package func groups(of node: NodeID) -> [GroupID] {
        if index.isKept { return index.nodes.look(node) { $0.groups.keys } ?? [] }
        return groups.keys.indices.filter { groups.look(at: $0) { $0.has(node) } }
            .map { groups.keys[$0] }
    }

    /// Whether a group has the node as a member.
    package func isInAnyGroup(_ node: NodeID) -> Bool {
        index.isKept ? tally(of: node).seats > 0 : groups.hasValue { $0.has(node) }
    }

    /// In how many groups the node has each role.
    package func tally(of node: NodeID) -> GroupIndex.Tally {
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

    /// Whether a group has the node as a member on another disk.
    package func isOnOtherDisk(_ node: NodeID, than store: StoreID) -> Bool {
        guard index.isKept else {
            return groups.hasValue { $0.member(node)?.isOn(store) == false }
        }
        return index.nodes.look(node) { $0.stores.keys.contains { $0 != store } } ?? false
    }

    /// The nodes that are members of any group, in order.
    package var nodesInGroups: [NodeID] {
        if index.isKept { return index.nodes.filter { $0.value.tally.seats > 0 }.map(\.key) }
        var found = SortedMap<NodeID, Bool>()
        groups.eachValue { group in
            for member in group.configuration?.members ?? [] { found[member.node] = true }
        }
        return found.keys
    }

    /// The groups that match, in order.
    ///
    /// - Parameter isWanted: must be false for all groups outside of `index.unusual`. A large cluster searches only those.
    @inline(__always)
    package func unusualGroups(where isWanted: (borrowing GroupState) -> Bool) -> [GroupID] {
        if index.isKept { return index.unusual.keys.filter { groups.look($0, isWanted) ?? false } }
        var found: [GroupID] = []
        for place in 0..<groups.count where groups.look(at: place, isWanted) {
            found.append(groups.keys[place])
        }
        return found
    }
}
