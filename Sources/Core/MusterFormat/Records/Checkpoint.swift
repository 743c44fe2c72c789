package import MusterValues

/// The position from which a manager continues to read the inputs of a partition. Every checkpoint
/// stays valid; an old one only costs time.
package struct Checkpoint: Hashable, Sendable {
    package var partition: Int32
    /// The next offset of each of its input partitions. All earlier inputs are considered, of whichever cluster.
    package var positions: SortedMap<TopicPartition, Offset>
    /// For other input partitions: the inputs of this partition's clusters before that offset are considered.
    /// Their owners need that to move their own `positions`.
    package var receipts = SortedMap<TopicPartition, Offset>()
    /// An offset of the journal partition. Every cluster with a record before it has a snapshot.
    package var journalFloor: Offset
    /// The version of the fold of those snapshots.
    package var foldVersion: UInt32
    /// The clusters with a record before `journalFloor`, in order. If the snapshot of one is
    /// missing, the journal is read from its start.
    package var clusters: [ClusterID]
    /// Records that the log had at that time: the last one of each journal partition, and one before
    /// the position of each input partition. If the log has another record instead, or none in the
    /// journal, the checkpoint belongs to another log. Empty if an earlier release wrote it.
    package var marks: SortedMap<TopicPartition, RecordMark>
    /// What the state machines have concluded from old heartbeats, as JSON; nil if nothing. Summaries may be
    /// missing, which only costs time.
    package var summaries: [UInt8]?
    /// A digest of the snapshots that are older than `journalFloor`. It says that they are still true
    /// there. Nil if there are none.
    package var unchanged: [UInt8]?
    /// Each gap before this time has started the running removal delays of the partition again (rule 10.15). The
    /// next manager looks for gaps from here on. Nil if no delay runs.
    package var gapsCountedUntil: Timestamp?

    package init(
        partition: Int32, positions: SortedMap<TopicPartition, Offset>, journalFloor: Offset,
        foldVersion: UInt32, clusters: [ClusterID],
        marks: SortedMap<TopicPartition, RecordMark> = SortedMap()
    ) {
        self.partition = partition
        self.positions = positions
        self.journalFloor = journalFloor
        self.foldVersion = foldVersion
        self.clusters = clusters
        self.marks = marks
    }

    /// The version of this program's fold. Snapshots and checkpoints of other versions are ignored.
    package static let foldVersionOfProgram: UInt32 = 18

    /// The header with the marks. Earlier releases refuse unknown members of a checkpoint, but
    /// ignore headers.
    private static let marksHeader = Array("marks".utf8)
    private static let silencesHeader = Array("silences".utf8)
    private static let unchangedHeader = Array("unchanged".utf8)
    private static let gapsHeader = Array("gaps".utf8)
    private static let receiptsHeader = Array("receipts".utf8)
    /// Larger summaries are left out, so that the log never refuses a checkpoint for its size.
    private static let silencesBytesMax = 512 << 10

    /// Reads a record with its headers.
    package init(
        _ value: UnsafeRawBufferPointer, headers: [Header], reader: JSONReader
    ) throws(JSONReadError) {
        try self.init(value, reader: reader)
        summaries = headers.first { $0.name == Self.silencesHeader }?.value
        unchanged = headers.first { $0.name == Self.unchangedHeader }?.value
        if let time = headers.first(where: { $0.name == Self.gapsHeader })?.value {
            gapsCountedUntil = Int64(String(decoding: time, as: UTF8.self)).map(
                Timestamp.init(milliseconds:))
        }
        if let value = headers.first(where: { $0.name == Self.receiptsHeader })?.value {
            receipts = try reader.read(value, .input, SortedMap.init(reading:))
        }
        guard let header = headers.first(where: { $0.name == Self.marksHeader }) else { return }
        marks = try reader.read(header.value ?? [], .input, SortedMap.init(reading:))
    }

    /// The key of a partition's checkpoints.
    package static func key(of partition: Int32) -> [UInt8] { Array("p/\(partition)".utf8) }

    /// The record for the log. It belongs to `partition`.
    package func outgoing() -> OutgoingRecord {
        let value = json()
        var record = OutgoingRecord(
            .checkpoint, id: Array("p/\(partition)/\(contentID(value))".utf8),
            key: Self.key(of: partition), value: value)
        if !marks.isEmpty {
            record.headers.append(Header(name: Self.marksHeader, value: marks.json()))
        }
        if !receipts.isEmpty {
            record.headers.append(Header(name: Self.receiptsHeader, value: receipts.json()))
        }
        if let unchanged {
            record.headers.append(Header(name: Self.unchangedHeader, value: unchanged))
        }
        if let time = gapsCountedUntil?.milliseconds {
            record.headers.append(Header(name: Self.gapsHeader, value: Array(String(time).utf8)))
        }
        if let summaries, summaries.count <= Self.silencesBytesMax {
            record.headers.append(Header(name: Self.silencesHeader, value: summaries))
        }
        return record
    }

    /// The FNV-1a hash in hex, so that equal checkpoints are equal events.
    private func contentID(_ bytes: [UInt8]) -> String {
        var hash: UInt64 = 0xCBF2_9CE4_8422_2325
        for byte in bytes { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
        return String(hash, radix: 16)
    }
}

extension Checkpoint: WireObject {
    package static var zero: Checkpoint {
        Checkpoint(
            partition: 0, positions: .zero, journalFloor: .zero, foldVersion: 0, clusters: [])
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        field.kind(
            "checkpoint",
            "The position from which a manager continues to read the inputs of a partition. Key p/N, compacted. Every checkpoint stays valid; an old one only costs time."
        )
        try field("partition", &partition, "The partition.")
        try field("positions", &positions, "The next offset of each input partition, in order.")
        try field("journalFloor", &journalFloor, "All clusters have snapshots up to this offset.")
        try field("foldVersion", &foldVersion, "The version of the fold of those snapshots.")
        try field("clusters", &clusters, "The clusters with records before journalFloor.")
    }
}
