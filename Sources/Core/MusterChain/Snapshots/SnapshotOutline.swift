internal import MusterFormat
internal import MusterValues

/// The first fields of a snapshot: its cluster, its head and its offsets. Reading them costs the same for a
/// state of any size.
struct SnapshotOutline: SnapshotState {
    var id: ClusterID
    var head: Head

    static var zero: Self { Self(id: .zero, head: Head(sequence: .zero, hash: .zero)) }

    /// Enough for these fields, if each byte of the longest name is escaped.
    private static let bytesMax = 2048
    /// The last of them. No name contains these bytes, because its quotes are escaped.
    private static let lastField = Array(#","foldVersion":"#.utf8)

    mutating func visitInSnapshot<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {}

    /// These fields of a stored snapshot, as a document of their own; nil if the value is no snapshot.
    static func json(of value: UnsafeRawBufferPointer) -> [UInt8]? {
        let start = Zstd.start(of: value, count: bytesMax) ?? Array(value.prefix(bytesMax))
        guard let field = start.indices.first(where: { start[$0...].starts(with: lastField) }),
            let end = start[(field + 1)...].firstIndex(of: UInt8(ascii: ","))
        else { return nil }
        return start[..<end] + [UInt8(ascii: "}")]
    }
}

extension StateSnapshot where State: ClusterFold {
    /// Reads the result of `SnapshotOutline.json`. The state is empty, except for its name and its head.
    init?(outline: [UInt8], _ json: JSONReader) {
        // A damaged snapshot counts as missing.
        guard let found = try? StateSnapshot<SnapshotOutline>(outline, reader: json) else {
            return nil
        }
        var state = State(id: found.state.id, genesis: .zero)
        state.head = found.state.head
        self.init(
            journalOffset: found.journalOffset, headOffset: found.headOffset,
            foldVersion: found.foldVersion, state: state)
    }
}
