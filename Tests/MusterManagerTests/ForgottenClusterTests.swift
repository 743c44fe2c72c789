import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterTesting
import MusterWire
import Testing

/// One cluster is forgotten, and another one in the same partition has 100 decisions after that.
@Suite struct ForgottenClusterTests {
    private var world: JournalWorld
    private let forgotten = 0
    private let lasting = 1
    private let snapshots = TopicPartition(.snapshots, 0)

    init() async throws {
        let names = (0..<20).map { "c\($0)" }.filter {
            Partitioner.partition(of: ClusterID(unchecked: $0), count: JournalWorld.partitions) == 0
        }
        world = try await JournalWorld.calm(clusters: Array(names.prefix(3)))
        try liveAndForget(start: 1)
        try goOn(starts: 1...100)
    }

    private mutating func liveAndForget(start: Int) throws {
        world.start(forgotten, start)
        world.say(forgotten, .fact(.nodeStopping(WorldFleet.identity(0, UInt64(start)))))
        try world.rest(0)
        world.say(forgotten, .request(.ofOperator("forget-\(start)", .forget(node: nil))))
        try checkpoint()
        let state = world.managers[0]?.loop.reader.state(of: world.fleets[forgotten].cluster)
        try #require(state?.isKept == false)
    }

    private mutating func goOn(starts: ClosedRange<Int>) throws {
        for start in starts { world.start(lasting, start) }
        try checkpoint()
    }

    private mutating func checkpoint() throws {
        try world.rest(0)
        world.now = world.now + .milliseconds(300)
        try world.tell(0, [])
        try world.rest(0)
    }

    /// Checks that a reader gets the result of the whole journal, and returns how many records it has read.
    private func recordsOfReader() async throws -> UInt64 {
        var loader = ProjectionLoader()
        let quick = try await loader.load(world.memoryLog())
        loader.usesSnapshots = false
        let whole = try await loader.load(world.memoryLog())
        #expect(quick.clusters == whole.clusters)
        return quick.recordCount
    }

    @Test func `a reader does not go back to the end of a forgotten cluster`() async throws {
        #expect(try await recordsOfReader() < 20)
    }

    @Test mutating func `a reader does not go back to the snapshot of a quiet cluster`()
        async throws
    {
        world.start(forgotten, 2)
        try checkpoint()
        try goOn(starts: 101...200)
        #expect(try await recordsOfReader() < 20)
    }

    /// The cluster 0 is the forgotten one, and 2 is new.
    @Test(arguments: [0, 2])
    mutating func `a cluster that appears never sends readers back`(cluster: Int) async throws {
        world.start(cluster, 2)
        try world.rest(0)
        for _ in 0..<3 {
            #expect(try await recordsOfReader() < 20)
            try checkpoint()
        }
    }

    @Test mutating func `a checkpoint whose snapshot is missing hides no cluster`() async throws {
        world.start(2, 1)
        try goOn(starts: 101...200)
        damageSnapshots(of: 2, from: .zero)
        #expect(try await recordsOfReader() > 200)
    }

    @Test mutating func `an older snapshot does not pass for the one that the checkpoint means`()
        async throws
    {
        let earlierEnd = world.end(of: snapshots)
        try liveAndForget(start: 2)
        try goOn(starts: 101...200)
        damageSnapshots(of: forgotten, from: earlierEnd)
        #expect(try await recordsOfReader() > 200)
    }

    private mutating func damageSnapshots(of index: Int, from start: Offset) {
        let cluster = world.fleets[index].cluster
        world.records[snapshots] = world.records[snapshots]?.map { record in
            var record = record
            let snapshot = record.value.flatMap { Snapshot(stored: $0, JSONReader()) }
            if record.position.offset >= start, snapshot?.state.id == cluster {
                record.value = Array("damaged".utf8)
            }
            return record
        }
    }
}
