import MusterJournal
import MusterList
import MusterLog
import MusterManagerCore
import MusterModel
import MusterTesting
import MusterWire
import Testing

/// Rule 10.11: the first node decides the kind of a cluster, unless a `configure` has.
@Suite struct ClusterKindTests {
    private func configured(_ change: (inout PolicyPatch) -> Void) async throws -> ListWorld {
        var (world, patch) = (ListWorld.unconfigured, PolicyPatch())
        change(&patch)
        try #require(await world.ask(.configure(patch)) == nil)
        return world
    }

    private func raftNodes(in world: ListWorld) throws -> [InputMessage.Content] {
        SmallFleet(log: try world.manager.log.memoryLog(), cluster: "orders", partitions: 1)
            .announcements
    }

    @Test func `a list keeps what was configured before its first node, also over a restart`()
        async throws
    {
        var world = try await configured { $0.removalDelay = .seconds(90) }
        try await world.ask(.pause(lasting: .seconds(30)))
        try await world.wait(10)
        world.manager.kill()
        try await world.send(.nodeUp, "n1")
        #expect(world.refusal(of: "n1") == .paused)
        try await world.wait(30)
        #expect(try world.announcements() == ["addMember n1 1"])
        #expect(world.list?.policy.removalDelay == .seconds(90))
        try world.verify()
    }

    @Test func `a stated join policy binds the founder, also without any listed node`() async throws
    {
        var world = try await configured { $0.joinPolicy = .listed }
        try await world.send(.nodeUp, "n1")
        #expect(world.members == [] && world.refusal(of: "n1") == .notListed)
    }

    @Test func `a refused founder does not decide whether the list has data`() async throws {
        var world = try await configured { $0.listed = ["n2".node] }
        try await world.send(.nodeUp, "n1") { $0.keepsData = false }
        try await world.send(.nodeUp, "n2")
        #expect(world.members == ["n2"] && world.list?.policy.hasData == true)
    }

    @Test(arguments: [false, true])
    func `a cluster that is configured for Raft quarantines a short event`(byReplicas: Bool)
        async throws
    {
        var world = try await configured { _ in }
        var patch = PolicyPatch()
        if byReplicas { patch.replicas = 3 } else { patch.membership = .raft }
        try await world.ask(.configure(patch))
        try await world.send(.nodeUp, "n1")
        #expect(world.list == nil && world.manager.records(.quarantine).count == 1)
        try world.verify()
    }

    @Test(arguments: [false, true])
    func `the first of two kinds in one batch decides`(isRaftFirst: Bool) async throws {
        var world = ListWorld.unconfigured
        let nodes = [
            try #require(raftNodes(in: world).first),
            .fact(.lifecycle(LifecycleEvent(.nodeUp, of: "web".node))),
        ]
        for content in isRaftFirst ? nodes : nodes.reversed() { world.append(content) }
        try await world.settle()
        #expect(world.members == (isRaftFirst ? [] : ["web"]))
        #expect(world.manager.records(.quarantine).count == (isRaftFirst ? 1 : 0))
        try world.verify()
    }

    @Test func `events before the first nodeUp create no cluster, and are no fault`() async throws {
        var world = ListWorld.unconfigured
        try await world.send(.nodeDown, "n1")
        try await world.wait(5, beating: "n1")
        #expect(
            world.manager.records(.journal).count == 1 && world.manager.records(.quarantine).isEmpty
        )
    }

    @Test func `a forgotten list can be founded again, and its version never falls`() async throws {
        var world = try await ListWorld(members: ["n1"]) { $0.sync = .nothing }
        try await world.send(.nodeDown, "n1")
        try await world.ask(.remove(node: "n1".node))
        #expect(try await world.ask(.forget(node: nil)) == nil)
        try await world.ask(.configure(PolicyPatch()))
        try await world.send(.nodeUp, "n2")
        #expect(try #require(world.list).version > MembershipVersion(2) && world.members == ["n2"])
        try world.verify()
    }

    @Test func `a log takes no more clusters than its limit`() async throws {
        var world = ListWorld.unconfigured
        world.manager.clustersMax = 2
        for name in ["a", "b", "c", "a"] {
            world.append(
                .fact(.lifecycle(LifecycleEvent(.nodeUp, of: "n1".node))),
                to: ClusterID(unchecked: name))
        }
        try await world.settle()
        #expect(world.manager.loop?.reader.sorted.map(\.fold.id.text) == ["a", "b"])
        let refused = world.manager.records(.quarantine).map {
            String(decoding: $0.value ?? [], as: UTF8.self)
        }
        #expect(refused.count == 1 && refused[0].contains("limit of 2 clusters"))
    }
}
