import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterTesting
import MusterWire
import Testing

/// A manager that may be blind. It reports this to its clusters, and reads the missed inputs after
/// it was suspended. Leases are 200 ms, and heartbeats come every 60 ms.
@Suite struct SightTests {
    /// Clusters of four nodes each. One manager owns all clusters and has heard their nodes for a
    /// while.
    private func world(_ clusters: [String] = ["a", "b", "c"]) async throws -> JournalWorld {
        var world = try JournalWorld(seed: 1, managers: 1, clusters: clusters)
        world.isCalm = true
        world.windowMax = 64
        try await world.begin(0)
        try world.tell(0, [.assigned([0, 1])])
        for fleet in world.fleets.indices {
            world.say(fleet, .request(WorldFleet.configuration("r")))
            for node in 0..<4 { world.start(fleet, 1, node: node) }
        }
        try world.rest(0)
        try beat(&world, rounds: 20)
        return world
    }

    /// Lets time pass with heartbeats of all nodes that are not silent. The manager reads them
    /// immediately or not at all.
    private func beat(
        _ world: inout JournalWorld, rounds: Int, silent: [Int] = [], isRead: Bool = true,
        isCalled: Bool = true
    ) throws {
        for _ in 0..<rounds {
            world.now = world.now + .milliseconds(60)
            for fleet in world.fleets.indices {
                for node in 0..<4 where !silent.contains(node) {
                    world.say(fleet, .heartbeat(WorldFleet.heartbeat(node, 1)))
                }
            }
            if isCalled { try world.tell(0, []) }
            if isRead && isCalled { try world.rest(0) }
        }
    }

    private func state(_ world: JournalWorld, _ fleet: Int) throws -> ClusterState {
        try #require(world.managers[0]?.loop.reader.state(of: world.fleets[fleet].cluster))
    }

    @Test func `the silence of many nodes at once is reported as blindness in every cluster`()
        async throws
    {
        var world = try await world()
        try beat(&world, rounds: 6, silent: [3, 2])
        for fleet in 0..<3 {
            let blind = try #require(try state(world, fleet).blind, "cluster \(fleet)")
            #expect(blind.why == Blindness(kind: .fleet, count: 6, of: 12))
        }
        try beat(&world, rounds: 3)
        #expect(try state(world, 0).blind != nil, "the blindness ends only after a complete lease")
        try beat(&world, rounds: 8)
        for fleet in 0..<3 { #expect(try state(world, fleet).blind == nil) }
    }

    @Test func `a few silent nodes are down, and the manager is not blind`() async throws {
        var world = try await world()
        try beat(&world, rounds: 20, silent: [3])
        for fleet in 0..<3 {
            let state = try state(world, fleet)
            #expect(state.blind == nil)
            #expect(state.nodes.values.filter { $0.liveness == .down }.count == 1)
        }
    }

    @Test func `a manager that reads late reports its lag as blindness`() async throws {
        // A cluster with so few nodes gives no other reason for blindness.
        var world = try await world(["a"])
        try beat(&world, rounds: 5, isRead: false)
        try world.rest(0)
        try beat(&world, rounds: 2)
        #expect(try state(world, 0).blind?.why.kind == .lag)
        try beat(&world, rounds: 10)
        #expect(try state(world, 0).blind == nil)
    }

    @Test func `a suspended manager decides nothing before it has read the missed heartbeats`()
        async throws
    {
        var world = try await world()
        let before = (0..<3).map { world.audit.count(of: world.fleets[$0].cluster) }
        try beat(&world, rounds: 60, isCalled: false)
        try world.tell(0, [])
        try world.rest(0)
        try beat(&world, rounds: 5)
        for fleet in 0..<3 {
            #expect(world.audit.count(of: world.fleets[fleet].cluster) == before[fleet])
        }
    }

    /// The nodes, too, could not use the log.
    @Test func `after an outage of the log, each node gets its time to be heard`() async throws {
        var world = try await world()
        world.readsOnlyRecent = true
        world.now = world.now + .seconds(60)
        let back = world.clock
        for node in 0..<2 {
            world.say(0, .heartbeat(WorldFleet.heartbeat(node, 1)))
            try world.tell(0, [])
            try world.rest(0)
        }
        let nodes = try state(world, 0).nodes.values
        #expect(nodes.count == 4 && nodes.allSatisfy { $0.liveness == .up })
        // From now on, silence counts.
        try beat(&world, rounds: 20, silent: [3])
        let node = try #require(try state(world, 0).nodes[WorldFleet.identity(3, 1).node])
        #expect(node.liveness == .down && node.livenessSince - back > .milliseconds(600))
        #expect(try state(world, 0).gapHandled == back)
    }

    @Test func `the view of a forgotten node is deleted`() async throws {
        var world = try await world()
        try beat(&world, rounds: 20, silent: [3])
        let node = WorldFleet.identity(3, 1).node
        let request = Request(
            id: RequestID(unchecked: "f"), principal: Principal(unchecked: "ann"), reason: "test",
            validFor: .seconds(60), onlyAt: nil, overrides: [], action: .forget(node: node))
        world.say(0, .request(request))
        try world.rest(0)
        #expect(try state(world, 0).nodes[node] == nil)
        let members = TopicPartition(.members, world.home(0).partition)
        let key = MemberKey.bytes(world.fleets[0].cluster, node)
        let last = try #require(world.records[members]?.last { $0.key == key })
        #expect(last.value == nil)
    }
}
