internal import MusterModel

/// What an agent knows of its node and its cluster.
package struct Surroundings: Sendable {
    /// Nil before the agent has told it.
    var own: NodeIdentity?
    /// The addresses of the members.
    var members = SortedMap<NodeID, String>()
    /// The engine's ids of each node's disks, the earliest first.
    var ids = SortedMap<NodeID, [Inventory.MemberID]>()
    /// The nodes whose ids may have gone to others.
    var removed: [NodeID] = []
    /// The disks of the nodes that are up, and whose agents report nothing against their servers.
    var serving = SortedMap<NodeID, StoreID>()
    /// For each node with several ids: the disk on which it has started last.
    var presentDisks = SortedMap<NodeID, StoreID>()
    /// Those of these nodes that the journal lists with their present disk in all their groups.
    var membersOnPresentDisk: [NodeID] = []
    /// The voters that have a permit to stop, or whose request for one is being checked.
    var permitted: [NodeID] = []

    /// The node and the disk for each of the engine's ids (rule 1.12). If several have an id, it means the
    /// member.
    ///
    /// - Parameter ownID: the id that the node's server has now.
    func owners(ownID: String?) -> [String: (node: NodeID, store: StoreID)] {
        var owners: [String: (node: NodeID, store: StoreID)] = [:]
        let others = ids.keys.filter { members[$0] == nil && !removed.contains($0) }
        for node in members.keys + others + removed {
            for each in ids[node] ?? [] where owners[each.id] == nil {
                owners[each.id] = (node, each.store)
            }
        }
        if let ownID, let own, owners[ownID] == nil { owners[ownID] = (own.node, own.store) }
        return owners
    }

    /// The name of a member whose agent was never heard.
    static func name(ofUnknown id: String) -> NodeID { NodeID(unchecked: unknownPrefix + id) }

    /// The id in such a name; nil for other names.
    static func id(inName node: NodeID) -> String? {
        node.text.hasPrefix(unknownPrefix) ? String(node.text.dropFirst(unknownPrefix.count)) : nil
    }

    private static let unknownPrefix = "unknown-"
}
