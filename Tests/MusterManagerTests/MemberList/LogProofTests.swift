import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterWire
import Testing

/// The manager's part of rule 10.15.
@Suite struct LogProofTests {
    private var world: ListWorld

    init() async throws { world = try await ListWorld(members: ["n1", "n2", "n3"]) }

    private var now: Timestamp { world.manager.now }

    private func gap(after start: Timestamp) -> HeartbeatGap? {
        world.manager.loop?.proof.gap(longerThan: .seconds(5), after: start)
    }

    @Test mutating func `probes are written only while they are needed, and are no inputs`()
        async throws
    {
        try await world.wait(20)
        #expect(world.manager.records(.heartbeats).isEmpty)
        try await world.send(.nodeDown, "n3")
        #expect(world.manager.loop?.proof.readUntil == now)
        try await world.wait(10)
        try await world.send(.nodeUp, "n3")
        try await world.wait(20)
        #expect(world.manager.records(.heartbeats).count == 5)
        #expect(world.manager.records(.quarantine).isEmpty)
        #expect(world.manager.loop?.counts.heard == 0)
        #expect(world.manager.loop?.reader.clusters.count == 1)
    }

    @Test mutating func `the probes of others are no proof`() async throws {
        try await world.send(.nodeDown, "n3")
        let start = now
        world.manager.failingTopic = .heartbeats
        try await world.wait(20)
        let manager = try #require(world.manager.loop?.settings.identity.id)
        world.manager.append(ProbeRecord(manager: manager).outgoing(name: "0/20000"))
        try await world.settle()
        #expect(world.manager.loop?.proof.readUntil == start)
    }

    @Test mutating func `a time without records is a gap`() async throws {
        try await world.send(.nodeDown, "n3")
        let start = now
        world.manager.failingTopic = .heartbeats
        try await world.wait(20)
        world.manager.failingTopic = nil
        try await world.wait(5)
        #expect(gap(after: start) == HeartbeatGap(from: start, to: start + .milliseconds(22_500)))
        #expect(world.manager.loop?.proof.readUntil == now)
    }

    @Test(arguments: [(2, false), (20, true)])
    mutating func `only a slow takeover is a gap`(seconds: Int, isGap: Bool) async throws {
        try await world.send(.nodeDown, "n3")
        let start = now
        try await world.wait(10)
        world.manager.kill()
        try await world.wait(seconds)
        #expect((gap(after: start) != nil) == isGap)
        #expect(world.manager.loop?.proof.readUntil == now)
    }
}
