import MusterList
import MusterLog
import MusterModel
import MusterTesting
import MusterWire
import Testing

/// Rules 10.9, 10.11 and 10.12.
@Suite struct ListInputTests {
    @Test func `a repeated id has no effect, even if the first event had none`() async throws {
        var world = try await ListWorld(members: ["n1"])
        try await world.send(.nodeDown, "n2", id: "down")
        try await world.send(.synced, "n2", id: "synced")
        try await world.send(.nodeUp, "n2")
        world.manager.kill()
        try await world.send(.nodeDown, "n2", id: "down")
        try await world.send(.synced, "n2", id: "synced")
        #expect(world.source(of: "n2") == "n1")
    }

    @Test func `events of an earlier start or another disk have no effect`() async throws {
        var world = try await ListWorld(members: ["n1"])
        try await world.send(.nodeUp, "n2") {
            ($0.store, $0.start) = (Identifier(high: 1, low: 1), Incarnation(2))
        }
        for kind in LifecycleEvent.Kind.allCases {
            try await world.send(kind, "n2") { $0.start = Incarnation(1) }
        }
        try await world.send(.synced, "n2") { $0.store = Identifier(high: 2, low: 2) }
        try await world.send(.nodeUp, "n2") { $0.start = Incarnation(2) }
        #expect(try world.commands().count == 2 && world.source(of: "n2") == "n1")
    }

    @Test func `a member that says blank is believed, whatever start it names`() async throws {
        var world = try await ListWorld(members: ["n1", "n2"])
        let disk = Identifier(high: 1, low: 1)
        try await world.send(.nodeUp, "n2") { ($0.store, $0.start) = (disk, Incarnation(3)) }
        try await world.send(.nodeUp, "n2") {
            ($0.store, $0.start, $0.blank) = (disk, Incarnation(1), true)
        }
        #expect(try await world.ask(.remove(node: "n1".node)) == .lastCopy)
    }

    @Test func `members that joined without a copy do not become sources by a new policy`()
        async throws
    {
        var world = try await ListWorld(members: ["n1", "n2"]) { $0.sync = .nothing }
        var patch = PolicyPatch()
        patch.sync = .copy
        #expect(try await world.ask(.configure(patch)) == .invalidPolicy)
    }

    @Test func `announcements that the log has refused are published by the next manager`()
        async throws
    {
        var world = try await ListWorld(members: ["n1"]) { $0.sync = .nothing }
        world.manager.failingTopic = .commands
        try await world.send(.nodeUp, "n2")
        try await world.send(.nodeLeaving, "n2")
        try await world.wait(600)
        world.manager.kill()
        world.manager.failingTopic = nil
        try await world.wait(10)
        #expect(
            try world.announcements() == ["addMember n1 1", "addMember n2 2", "removeMember n2 3"])
        #expect(world.manager.records(.commands).count == 3)
        try await world.wait(10)
        #expect(world.list?.announcements == [])
    }

    @Test
    func
        `a newcomer with Raft groups is refused, and a Raft cluster takes neither this policy nor short events`()
        async throws
    {
        var world = try await ListWorld(members: ["a", "b"])
        var patch = PolicyPatch()
        patch.membership = .raft
        #expect(try await world.ask(.configure(patch)) == .invalidPolicy)

        let fleet = SmallFleet(
            log: try world.manager.log.memoryLog(), cluster: "orders", partitions: 1)
        try await world.send(.nodeUp, "c")
        world.append(try #require(fleet.announcements.first))
        try await world.send(.synced, "c")
        try await world.send(.nodeDown, "b")
        try await world.wait(600)
        #expect(world.refusal(of: try #require(fleet.names.first).text) == .otherKind)
        #expect(world.members == ["a", "c"])

        #expect(try await world.ask(.configure(patch)) == nil)
        for content in fleet.announcements { world.append(content) }
        try await world.send(.nodeUp, "a")
        try await world.send(.nodeDown, "n1")
        try await world.wait(5, beating: "n1")
        #expect(world.state.nodes.keys == fleet.names)
        #expect(world.manager.records(.quarantine).count == 3)
        #expect(try await world.ask(.configure(.choosingMemberList)) == .invalidPolicy)
        try world.verify()
    }
}
