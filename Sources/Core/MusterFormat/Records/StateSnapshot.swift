package import MusterValues

/// The state of a cluster, as far as a snapshot knows it.
package protocol SnapshotState: Sendable {
    /// The value from which reading starts.
    static var zero: Self { get }

    /// The cluster's name.
    var id: ClusterID { get set }
    /// The last decision in this state.
    var head: Head { get set }

    /// Visits the fields of a snapshot that hold the rest of the state.
    mutating func visitInSnapshot<V: FieldVisitor>(_ field: inout V) throws(V.Failure)
}

/// The state of a cluster at an offset of the journal. Without a snapshot, the state is computed
/// from the journal.
package struct StateSnapshot<State: SnapshotState>: Sendable {
    /// The state contains all records of the cluster before this offset.
    package var journalOffset: Offset
    /// The offset of the last record in the state, to check its hash; nil before the first record.
    package var headOffset: Offset?
    /// The version of the fold. Readers with another version ignore the snapshot.
    package var foldVersion: UInt32
    package var state: State

    package init(
        journalOffset: Offset, headOffset: Offset?, foldVersion: UInt32, state: State
    ) {
        self.journalOffset = journalOffset
        self.headOffset = headOffset
        self.foldVersion = foldVersion
        self.state = state
    }

    /// The maximum size of a snapshot's record. A larger snapshot is compressed.
    package static var bytesMax: Int { JournalEnvelope.recordBytesMax }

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

extension StateSnapshot: Equatable where State: Equatable {}

extension StateSnapshot: WireObject {
    package static var zero: Self {
        Self(journalOffset: .zero, headOffset: nil, foldVersion: 0, state: .zero)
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
        try state.visitInSnapshot(&field)
        field.set(&state.id, to: id)
        field.set(&state.head, to: head)
    }
}
