package import MusterModel

/// Rule 1.12: which members without an agent are other disks of a known node?
///
/// If a group lists two disks of a node, it lists the present disk under the node's name. The other
/// disk is a *second member*, and is listed under a name that no node has. Its *owner* is the node
/// whose inventory contains that disk.
///
/// For example, n3 loses its volume, and rejoins on an empty disk with the engine's id 7. Then the
/// volume returns, and the server on it adds itself to the group again. The group now lists the
/// volume as n3, and the other disk as the second member `unknown-7`.
package struct SecondMembers {
    private let cluster: ClusterState

    package init(_ cluster: ClusterState) { self.cluster = cluster }

    /// The state of the node that owns the second member `name` on the disk `store`; nil if `name`
    /// is not a second member.
    package func owner(of name: NodeID, on store: StoreID?) -> NodeState? {
        guard let store, cluster.nodes.place(holding: name) == nil else { return nil }
        return cluster.nodes.values.first { nodeState in
            nodeState.inventory?.ids.contains { $0.store == store } == true
        }
    }

    /// Whether the member is a second member.
    package func contains(_ member: Member) -> Bool {
        owner(of: member.node, on: member.store) != nil
    }

    /// The node's second members. This includes a member that has left its groups, until the change
    /// that removes it has ended.
    package func all(of node: NodeID) -> [Change.NodeOnDisk] {
        let formerDisks = cluster.nodes.look(node) { nodeState in
            let present = nodeState.identity.store
            return (nodeState.inventory?.ids ?? []).map(\.store).filter { $0 != present }
        }
        return (formerDisks ?? []).compactMap { member(of: node, on: $0) }
    }

    private func member(of node: NodeID, on store: StoreID) -> Change.NodeOnDisk? {
        let listed = cluster.groups(of: node).compactMap { group in
            cluster.groups[group]?.configuration?.members.first { $0.store == store }?.node
        }
        let leaving = cluster.changes.values.filter { $0.store == store }.map(\.node)
        let name = (listed + leaving).first { cluster.nodes.place(holding: $0) == nil }
        return name.map { Change.NodeOnDisk(node: $0, store: store) }
    }
}
