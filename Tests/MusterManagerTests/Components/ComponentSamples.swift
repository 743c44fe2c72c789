import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterWire

/// Values for the tests of single components: one cluster in a log with one partition.
enum ComponentSamples {
    static let cluster = ClusterID(unchecked: "orders")
    static let requests = TopicPartition(.requests, 0)
    static let state = ClusterState(id: cluster, genesis: hash(0))

    static func hash(_ number: UInt8) -> Hash { SHA256.hash(of: [number]) }

    static func request(at offset: UInt64) -> Position { Position(requests, Offset(offset)) }

    static func requests(upTo offset: UInt64) -> SortedMap<TopicPartition, Offset> {
        var offsets = SortedMap<TopicPartition, Offset>()
        offsets[requests] = Offset(offset)
        return offsets
    }

    /// A reader that knows the cluster, and is at offset 2 of the journal.
    static func reader(with state: ClusterState = state) throws -> JournalReader {
        var reader = JournalReader()
        let header = JournalHeader(log: Identifier(high: 0, low: 1), partitions: 1)
        try reader.take(header: header.bytes, of: 0)
        reader.take(AnyCluster(state), headOffset: Offset(1), from: Offset(2))
        reader.skip(to: Offset(2), of: 0)
        return reader
    }

    /// A partition that has begun to read the requests.
    static func partition(checkpoint: UInt64, end: UInt64) -> OwnedPartition {
        var partition = OwnedPartition(
            0, of: 1, beginToken: 1, checkpointOffsets: requests(upTo: checkpoint),
            decidedOffsets: SortedMap())
        let offsets = TakeoverOffsets(
            ask: 1, partition: 0, kept: [(requests, Offset(0)..<Offset(end))],
            heartbeats: SortedMap(), journalEnd: Offset(2))
        partition.beginReading(offsets)
        return partition
    }
}
