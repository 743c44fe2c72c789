package import MusterModel

/// The snapshot of a Raft cluster.
package typealias Snapshot = StateSnapshot<ClusterState>

extension ClusterState: SnapshotState {
    package mutating func visitInSnapshot<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        var (rest, lists) = withoutLongLists
        try field("state", &rest, "The state.")
        try field(
            "lists", &lists, default: [],
            "Long lists of groups with the same capabilities. Their nodes have none in the state.")
        field.set(&self, to: rest.completed(by: lists))
    }
}

/// The groups of a node, which state their capabilities once.
private struct LongList: WireObject, Equatable {
    var node: NodeID
    var listed: ListedGroups

    static var zero: Self { Self(node: .zero, listed: .zero) }

    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&node)
        try listed.visit(&field)
    }
}

extension ClusterState {
    /// The capabilities in each entry of these lists would be most of a snapshot.
    fileprivate var withoutLongLists: (ClusterState, [LongList]) {
        var (rest, lists) = (self, [LongList]())
        for (node, known) in nodes where known.groups.count >= RepeatedReport.groupsMin {
            let capabilities = known.groups[0].capabilities
            guard known.groups.allSatisfy({ $0.capabilities == capabilities }) else { continue }
            let entries = known.groups.map {
                ListedGroups.Entry(group: $0.group, applied: $0.applied, last: $0.last)
            }
            lists.append(
                LongList(
                    node: node, listed: ListedGroups(capabilities: capabilities, groups: entries)))
            rest.nodes.update(node) { $0.groups = [] }
        }
        return (rest, lists)
    }

    /// The state with these lists, and with its index.
    fileprivate func completed(by lists: [LongList]) -> ClusterState {
        var state = self
        for list in lists { state.nodes.update(list.node) { $0.groups = list.listed.entries } }
        state.index = GroupIndex(groups)
        return state
    }
}
