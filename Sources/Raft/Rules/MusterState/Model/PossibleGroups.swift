package import MusterModel

/// In which groups may a node have a server, whatever their recorded members say?
///
/// A node lists its groups itself. While its agent is away, that list grows old: the engine can
/// create a group on the node, and only the other members list it. So every group that a node which
/// is heard lists may be on this node too.
package struct PossibleGroups {
    private let cluster: ClusterState
    /// The groups, sorted by name.
    package let all: [GroupID]

    package init(of node: NodeID, in cluster: ClusterState) {
        self.cluster = cluster
        guard let nodeState = cluster.nodes[node], nodeState.agent != .works else {
            all = cluster.nodes[node]?.groups.map(\.group) ?? []
            return
        }
        let witnesses = [nodeState] + cluster.nodes.values.filter { $0.agent == .works }
        let listed = witnesses.flatMap { $0.groups.map(\.group) }.sorted()
        all = listed.indices.filter { $0 == 0 || listed[$0] != listed[$0 - 1] }.map { listed[$0] }
    }

    /// Those whose members no leader has reported yet.
    package var unreported: [GroupID] {
        all.filter { cluster.groups.look($0, { $0.configuration == nil }) ?? true }
    }
}
