package import MusterModel

/// The state of a cluster at an offset of the journal. Without a snapshot, the state is computed
/// from the journal.
package struct Snapshot: Equatable, Sendable {
    /// The state contains all records of the cluster before this offset.
    package var journalOffset: Offset
    /// The offset of the last record in the state, to check its hash; nil before the first record.
    package var headOffset: Offset?
    /// The version of the fold. Readers with another version ignore the snapshot.
    package var foldVersion: UInt32
    package var state: ClusterState

    package init(
        journalOffset: Offset, headOffset: Offset?, foldVersion: UInt32, state: ClusterState
    ) {
        self.journalOffset = journalOffset
        self.headOffset = headOffset
        self.foldVersion = foldVersion
        self.state = state
    }

    /// The maximum size of a snapshot's record. A larger snapshot is compressed.
    package static let bytesMax = JournalRecord.bytesMax

    /// The key of a cluster's snapshots.
    package static func key(of cluster: ClusterID) -> [UInt8] { Array("c/\(cluster)".utf8) }

    /// The snapshot as a record with JSON, whatever its size.
    package func outgoing() -> OutgoingRecord {
        let value = json(capacity: 16 << 10)
        return OutgoingRecord(
            .snapshot, id: Array("\(state.id)/\(state.head.sequence)/\(journalOffset)".utf8),
            cluster: state.id, subject: Array(state.id.text.utf8), key: Self.key(of: state.id),
            value: value)
    }
}

extension Snapshot: WireObject {
    package static var zero: Snapshot {
        Snapshot(journalOffset: .zero, headOffset: nil, foldVersion: 0, state: .zero)
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        field.kind(
            "snapshot",
            "The state of a cluster at an offset of the journal. Key c/CLUSTER, compacted. Without a snapshot, the state is computed from the journal."
        )
        var (id, head) = (state.id, state.head)
        try field("cluster", &id, "The cluster.")
        try field("journalOffset", &journalOffset, "The state contains all records before it.")
        try field("headOffset", &headOffset, "The offset of the last record; absent if none.")
        try field("seq", &head.sequence, "The seq of the last record; 0 if there is none.")
        try field("hash", &head.hash, "The hash of the last record, or else of the header.")
        try field("foldVersion", &foldVersion, "The version of the fold. Other readers ignore it.")
        var (rest, lists) = state.withoutLongLists
        try field("state", &rest, "The state.")
        try field(
            "lists", &lists, default: [],
            "Long lists of groups with the same capabilities. Their nodes have none in the state.")
        field.set(&state, to: rest.completed(by: lists))
        field.set(&state.id, to: id)
        field.set(&state.head, to: head)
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
