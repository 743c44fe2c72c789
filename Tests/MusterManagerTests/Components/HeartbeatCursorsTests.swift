import MusterManager
import MusterModel
import Testing

struct HeartbeatCursorsTests {
    private var heartbeats = HeartbeatCursors()
    private let partitions = [TopicPartition(.heartbeats, 0), TopicPartition(.heartbeats, 1)]

    init() {
        for partition in partitions {
            _ = heartbeats.ensureReading(
                partition, from: Offset(500), kept: Offset(100)..<Offset(900), now: .zero)
        }
    }

    @Test mutating func `the manager is behind until every partition is read to its end`() {
        heartbeats.advance(partitions[0], to: Offset(900))
        heartbeats.advance(partitions[1], to: Offset(899))
        #expect(heartbeats.isBehind)
        heartbeats.advance(partitions[1], to: Offset(900))
        #expect(!heartbeats.isBehind)
    }

    @Test mutating func `a search goes back no further than the start of the log`() {
        for partition in partitions { heartbeats.advance(partition, to: Offset(900)) }
        #expect(heartbeats.rewindFurther().map(\.offset) == [Offset(100), Offset(100)])
        #expect(heartbeats.isBehind)
        #expect(heartbeats.rewindFurther() == [])
    }
}
