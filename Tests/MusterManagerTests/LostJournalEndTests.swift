import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterTesting
import MusterWire
import Testing

/// The journal has lost its last records, or was restored from an older copy, while the inputs and
/// the snapshots are still there.
@Suite struct LostJournalEndTests {
    /// How the log looks afterwards.
    enum Loss: CaseIterable {
        case shorter
        /// Other records have taken the place of the lost ones.
        case regrown
        /// An earlier release has written the checkpoints.
        case earlierRelease
    }

    /// A world whose first manager has decided three inputs, written a checkpoint and died.
    private func world() async throws -> JournalWorld {
        var world = try await JournalWorld.calm()
        for start in 1...3 {
            world.start(0, start)
            try world.rest(0)
        }
        world.now = world.now + .milliseconds(300)
        try world.tell(0, [])
        try world.rest(0)
        let home = world.home(0)
        try #require(try world.checkpoint(home.partition)?.positions[home] == world.end(of: home))
        world.managers[0] = nil
        world.audit.unfollowed = [world.fleets[0].cluster]
        return world
    }

    private func forgetMarks(_ world: inout JournalWorld) {
        for partition in 0..<Int32(JournalWorld.partitions) {
            let place = TopicPartition(.snapshots, partition)
            world.records[place] = world.records[place]?.map { record in
                var record = record
                record.headers = []
                return record
            }
        }
    }

    @Test(arguments: Loss.allCases)
    func `inputs are decided again if their decisions are lost`(_ loss: Loss) async throws {
        var world = try await world()
        let home = world.home(0)
        let journal = TopicPartition(.journal, home.partition)
        world.records[journal]?.removeLast(2)
        switch loss {
        case .shorter: break
        case .regrown:
            for _ in 0..<2 { _ = world.append(NewRecord(journal, key: nil, value: [0x78])) }
        case .earlierRelease: forgetMarks(&world)
        }
        try await world.begin(1)
        try world.tell(1, [.assigned([0, 1])])
        try world.rest(1)
        let state = try #require(world.managers[1]?.loop.reader.state(of: world.fleets[0].cluster))
        #expect(state.nodes.values.map(\.identity.start) == [Incarnation(3)])
        #expect(state.next[home] == world.end(of: home))
    }

    @Test(arguments: [false, true], [0, 4])
    func `checkpoints and snapshots are used if the journal is whole, also if they arrive late`(
        isOld: Bool, late: Int
    ) async throws {
        var world = try await world()
        if isOld { forgetMarks(&world) }
        let log = FaultyLog(try world.memoryLog())
        log.delayReads(late)
        let projection = try await ProjectionLoader().load(log)
        #expect(projection.checkpoints.count == Int(JournalWorld.partitions))
        #expect(projection.snapshotCount == 1)
    }

    @Test func `a snapshot hides no decisions that took the place of lost records`() async throws {
        var world = try await JournalWorld.calm()
        let journal = TopicPartition(.journal, world.home(0).partition)
        world.start(0, 1)
        try world.rest(0)
        // The snapshot covers these records, which have no effect.
        for _ in 0..<5 { _ = world.append(NewRecord(journal, key: nil, value: [0x78])) }
        try world.rest(0)
        world.now = world.now + .milliseconds(300)
        try world.tell(0, [])
        try world.rest(0)
        world.managers[0] = nil
        world.records[journal]?.removeLast(5)
        world.checkpointInterval = .seconds(3600)
        try await world.begin(1)
        try world.tell(1, [.assigned([0, 1])])
        for start in 2...9 { world.start(0, start) }
        try world.rest(1)
        let cluster = world.fleets[0].cluster
        let state = try #require(world.managers[1]?.loop.reader.state(of: cluster))
        #expect(state.nodes.values.map(\.identity.start) == [Incarnation(9)])
        let loaded = try await ProjectionLoader().load(world.memoryLog())
        #expect(loaded.reader.state(of: cluster) == state)
    }
}
