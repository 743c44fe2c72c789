package import MusterModel

/// Which groups depend on the disk of a node? Muster never advises an operator to empty a disk on
/// which a group depends.
///
/// For example, g1 has the voters n1, n2 and n3, and n3 is down. Then g1 depends on the disks of n1
/// and n2, because it has no majority without either.
package struct DiskDependents {
    private let cluster: ClusterState

    package init(_ cluster: ClusterState) {
        self.cluster = cluster
    }

    /// Whether an operator may be told to empty the disk of the node.
    package func canClearDiskSafely(of node: NodeID) -> Bool {
        groupsRelying(on: node).isEmpty && unconfirmedGroups(of: node).isEmpty
            && groupsWithOnlyCopy(on: node).isEmpty
    }

    /// The groups that would lose their majority if the present disk of the node were emptied.
    package func groupsRelying(on node: NodeID) -> [GroupID] {
        guard let nodeState = cluster.nodes[node], cluster.refusalIfForeignData(nodeState) == nil
        else { return [] }
        let unreliable = unreliableNodes
        var splitGroups = SortedMap<GroupID, Bool>()
        for stray in nodeState.strays { splitGroups[stray.group] = true }
        return cluster.groups.compactMap { name, group in
            guard splitGroups[name] == nil, group.has(node, on: nodeState.identity.store),
                group.voters.contains(node)
            else { return nil }
            let others = group.voters.count { $0 != node && unreliable[$0] == nil }
            return others < Proof.quorum(of: group.voters.count) ? name : nil
        }
    }

    /// The groups that have data on the node, but whose current members no leader has reported.
    /// Muster cannot tell whether these groups need the node's disk.
    package func unconfirmedGroups(of node: NodeID) -> [GroupID] {
        guard let nodeState = cluster.nodes[node], cluster.refusalIfForeignData(nodeState) == nil
        else { return [] }
        let unseen =
            cluster.unreportedGroups(of: node)
            + (cluster.engineSince == nil
                ? [] : DataAdoption(cluster).groupsUnreportedSinceAdoption)
        return unseen.filter { nodeState.listed($0)?.applied != nil }
    }

    /// The protected groups of which only this node has a working copy.
    package func groupsWithOnlyCopy(on node: NodeID) -> [ProtectedGroups] {
        cluster.protectedGroups(on: node).filter { !$0.belongsToEngine && $0.copies == [node] }
    }

    /// The nodes that cannot be counted towards a majority, because they are down, their server has
    /// failed, or their disk has the wrong data.
    private var unreliableNodes: SortedMap<NodeID, Bool> {
        var nodeIDs = SortedMap<NodeID, Bool>()
        for (node, nodeState) in cluster.nodes {
            let isBroken = nodeState.agent == .down || nodeState.serverFailure != nil
            let hasWrongData =
                switch cluster.disk(of: nodeState) {
                case .lost, .lostEntries, .shortLog, .other, .foreign: true
                // A removed disk votes for as long as it is a member.
                case .removed, .empty, .works: !nodeState.strays.isEmpty
                }
            if isBroken || hasWrongData { nodeIDs[node] = true }
        }
        return nodeIDs
    }
}
