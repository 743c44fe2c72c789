import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterTesting
import MusterWire
import Testing

/// Heartbeats in any partition, and those from before a takeover. Leases are 200 ms, and heartbeats
/// come every 60 ms.
@Suite struct HearingTests {
    /// One cluster of four nodes. The first manager works on its partition, the second on the other.
    private func world() async throws -> JournalWorld {
        var world = try JournalWorld(seed: 1, managers: 2, clusters: ["a"])
        (world.isCalm, world.windowMax, world.readsOnlyRecent) = (true, 64, true)
        let home = world.home(0).partition
        for (index, partition) in [home, 1 - home].enumerated() {
            try await world.begin(index)
            try world.tell(index, [.assigned([partition])])
        }
        world.say(0, .request(WorldFleet.configuration("r")))
        for node in 0..<4 { world.start(0, 1, node: node) }
        try beat(&world, rounds: 10)
        return world
    }

    /// Node 0 writes to the cluster's partition, node 1 to both in turn, and the rest to the other one.
    private func beat(_ world: inout JournalWorld, rounds: Int, silent: [Int] = []) throws {
        let home = world.home(0).partition
        for round in 0..<rounds {
            world.now = world.now + .milliseconds(60)
            for node in 0..<4 where !silent.contains(node) {
                let isHome = node == 0 || node == 1 && round.isMultiple(of: 2)
                let place = TopicPartition(.heartbeats, isHome ? home : 1 - home)
                world.say(0, .heartbeat(WorldFleet.heartbeat(node, 1)), in: place)
            }
            for index in world.managers.indices where world.managers[index] != nil {
                try world.tell(index, [])
                try world.rest(index)
            }
        }
    }

    private func events(_ world: JournalWorld) throws -> [Event] {
        let records = world.records[TopicPartition(.journal, world.home(0).partition)] ?? []
        return try records.dropFirst().flatMap {
            try JournalRecordReader().decision(of: $0.value ?? []).events
        }
    }

    private func suspicions(_ world: JournalWorld) throws -> [(node: NodeID, heard: Timestamp)] {
        try events(world).compactMap {
            if case .node(.suspected(let node, let heard, _)) = $0 { (node, heard) } else { nil }
        }
    }

    @Test func `heartbeats count in the partition of another manager`() async throws {
        var world = try await world()
        try beat(&world, rounds: 30)
        #expect(try suspicions(world).isEmpty)
        let last = world.clock
        try beat(&world, rounds: 20, silent: [3])
        #expect(try suspicions(world).map(\.node) == [WorldFleet.identity(3, 1).node])
        #expect(try suspicions(world).map(\.heard) == [last])
        #expect(world.records.allSatisfy { $0.key.topic != .quarantine || $0.value.isEmpty })
    }

    @Test func `a manager that gets another partition reads its heartbeats again`() async throws {
        var world = try await world()
        try beat(&world, rounds: 30)
        world.managers[0] = nil
        try world.tell(1, [.assigned([0, 1])])
        try world.rest(1)
        try beat(&world, rounds: 30)
        #expect(try suspicions(world).isEmpty)
    }

    @Test func `a node that dies while no manager runs was last heard at its last heartbeat`()
        async throws
    {
        var world = try await world()
        world.managers = [nil, nil]
        try beat(&world, rounds: 10)
        let last = world.clock
        try beat(&world, rounds: 2500, silent: [3])
        try await world.begin(0)
        try world.tell(0, [.assigned([0, 1])])
        try world.rest(0)
        try beat(&world, rounds: 10, silent: [3])
        #expect(try suspicions(world).map(\.heard) == [last])
    }

    /// While no manager runs, all nodes write to these partitions for 300 ms each, or are silent.
    private func gaps(afterWritingTo turns: [Int32?]) async throws -> [Duration] {
        var world = try await world()
        world.managers = [nil, nil]
        for partition in turns {
            for _ in 0..<5 {
                world.now = world.now + .milliseconds(60)
                guard let partition else { continue }
                for node in 0..<4 {
                    let place = TopicPartition(.heartbeats, partition)
                    world.say(0, .heartbeat(WorldFleet.heartbeat(node, 1)), in: place)
                }
            }
        }
        try await world.begin(0)
        try world.tell(0, [.assigned([0, 1])])
        try world.rest(0)
        try beat(&world, rounds: 5)
        return try events(world).compactMap {
            if case .cluster(.timeGap(let from, let to, _)) = $0 { to - from } else { nil }
        }
    }

    @Test(arguments: [0, 1] as [Int32])
    func `a takeover finds exactly the times in which no partition has a heartbeat`(one: Int32)
        async throws
    {
        let other = 1 - one
        #expect(try await gaps(afterWritingTo: [one, other, one, other, one]) == [])
        #expect(try await gaps(afterWritingTo: [other, one, nil, other]) == [.milliseconds(360)])
    }

    @Test func `a takeover that reads for longer than a lease waits for the present ends`()
        async throws
    {
        var world = try await world()
        (world.managers, world.driverReportsPartitionEnds) = ([nil, nil], true)
        try await world.begin(0)
        try world.tell(0, [.assigned([0, 1])])
        let other = TopicPartition(.heartbeats, 1 - world.home(0).partition)
        let old = world.records[other] ?? []
        // The manager learns the ends, and then gets nothing of one partition for three leases.
        while world.managers[0]?.questions.isEmpty == false { world.lookUp(0, 0) }
        try world.tell(0, world.managers[0]?.answers ?? [])
        world.managers[0]?.answers = []
        world.managers[0]?.reads[other] = nil
        try beat(&world, rounds: 10)
        try world.tell(0, [.records(.copying(old, of: other))])
        try beat(&world, rounds: 2)
        world.managers[0]?.reads[other] = Offset(UInt64(old.count))
        try beat(&world, rounds: 1)
        try world.tell(0, [.heartbeatEnds(SortedMap())])
        try beat(&world, rounds: 20, silent: [3])
        #expect(try suspicions(world).map(\.node) == [WorldFleet.identity(3, 1).node])
    }

    @Test func `a manager that cannot see all heartbeats suspends removals`() async throws {
        var world = try await world()
        let place = TopicPartition(.heartbeats, 1 - world.home(0).partition)
        func isBlind() -> Bool {
            world.managers[0]?.loop.reader.state(of: world.fleets[0].cluster)?.blind != nil
        }
        func run(seconds: Int, isSeen: Bool) throws {
            for _ in 0..<seconds {
                var ends = SortedMap<TopicPartition, Offset>()
                ends[place] = world.end(of: place)
                try world.tell(0, [.heartbeatEnds(isSeen ? ends : nil)])
                try beat(&world, rounds: 17)
            }
        }
        try run(seconds: 25, isSeen: true)
        #expect(!isBlind())
        try run(seconds: 25, isSeen: false)
        #expect(isBlind())
        try run(seconds: 3, isSeen: true)
        #expect(!isBlind())
    }
}
