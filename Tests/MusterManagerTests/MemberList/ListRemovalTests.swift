import MusterModel
import MusterTesting
import MusterWire
import Testing

/// Rules 10.5 to 10.7.
@Suite struct ListRemovalTests {
    private let five = (1...5).map { "n\($0)" }

    @Test func `a member goes after the delay, unless it is up again`() async throws {
        var world = try await ListWorld(members: five)
        try await world.send(.nodeDown, "n4", "n5")
        try await world.wait(59)
        try await world.send(.nodeUp, "n4")
        #expect(world.members == five)
        try await world.wait(1)
        #expect(try world.announcements().dropFirst(5) == ["removeMember n5 6"])
    }

    @Test(arguments: [false, true])
    func `nobody goes while more than half are down, and the last to return get a full delay`(
        hasManager: Bool
    ) async throws {
        var world = try await ListWorld(members: five)
        if !hasManager { world.manager.kill() }
        for (kind, names) in [(LifecycleEvent.Kind.nodeDown, five), (.nodeUp, ["n1", "n2"])] {
            for name in names {
                var event = LifecycleEvent(kind, of: name.node)
                event.blank = false
                world.append(.fact(.lifecycle(event)))
            }
            if hasManager { try await world.settle() }
            world.manager.now = world.manager.now + .seconds(3600)
            if hasManager { try await world.settle() }
        }
        try await world.send(.nodeUp, "n3")
        try await world.wait(59)
        #expect(world.members == five)
        try await world.wait(1)
        // n5 has run last, and may have the newest data.
        #expect(world.members == ["n1", "n2", "n3", "n5"])
    }

    @Test func `without data, the dead go one delay after any node is up`() async throws {
        var world = try await ListWorld(members: five) { $0.sync = .nothing }
        try await world.send(.nodeDown, "n1", "n2", "n3", "n4", "n5")
        try await world.wait(3600)
        #expect(world.members == five)
        try await world.send(.nodeUp, "n6")
        try await world.wait(60)
        #expect(world.members == ["n6"])
    }

    @Test(arguments: [LifecycleEvent.Kind.nodeDown, .nodeLeaving])
    func `the last member with the data stays, unless a person accepts the loss`(
        kind: LifecycleEvent.Kind
    ) async throws {
        var world = try await ListWorld(members: ["n1", "n2"])
        try await world.send(.nodeUp, "n2") { $0.blank = true }
        try await world.send(kind, "n1")
        try await world.wait(3600)
        #expect(world.refusal(of: "n1") == .lastCopy)
        #expect(try await world.ask(.remove(node: "n1".node)) == .lastCopy)
        #expect(try await world.ask(.replace(node: "n1".node, with: "n1".node)) != nil)
        try await world.ask(.remove(node: "n1".node), .protected)
        #expect(world.members == ["n2"])
    }

    @Test func `a hold delays a removal, and a cancellation ends it`() async throws {
        var world = try await ListWorld(members: five)
        try await world.ask(.hold(node: "n5".node, lasting: .seconds(600)))
        try await world.send(.nodeDown, "n4", "n5")
        #expect(world.refusal(of: "n5") == .held)
        try await world.ask(.cancel(node: "n4".node))
        try await world.send(.nodeDown, "n4")
        try await world.wait(600)
        #expect(world.members == five)
        try await world.wait(60)
        #expect(world.members == ["n1", "n2", "n3", "n4"])
    }

    @Test func `a proposed removal needs an approval, and ends when the node is back`() async throws
    {
        var world = try await ListWorld(members: five) { $0.removal = .propose }
        try await world.send(.nodeDown, "n4", "n5")
        try await world.wait(60)
        let proposals = world.state.proposals.map(\.id)
        try #require(proposals.count == 2)
        try await world.send(.nodeUp, "n4")
        #expect(try await world.ask(.approve(proposals[0])) == .noProposal)
        #expect(try await world.ask(.approve(proposals[1])) == nil)
        #expect(world.members == ["n1", "n2", "n3", "n4"])
    }

    @Test func `a removal that has expired without a manager is refused`() async throws {
        var world = try await ListWorld(members: five)
        world.manager.kill()
        world.append(.request(.ofOperator("old", .remove(node: "n5".node))))
        try await world.wait(3600)
        #expect(world.members == five)
        try world.verify()
    }

    @Test func `by events alone, neither silence nor heartbeats nor an opinion decide`()
        async throws
    {
        var world = try await ListWorld(members: five) { $0.liveness = .events }
        world.append(
            .fact(
                .nodeReportedDown(
                    NodeOpinion(
                        node: "n4".node, observer: Principal(unchecked: "probe"), reason: ""))))
        try await world.send(.nodeDown, "n5")
        try await world.wait(200, beating: "n1", "n5")
        #expect(world.members == ["n1", "n2", "n3", "n4"])
    }

    @Test
    func `with heartbeats, silence starts the delay, and a newer heartbeat overrules an event`()
        async throws
    {
        var world = try await ListWorld(members: five) { $0.liveness = .heartbeats }
        try await world.send(.nodeDown, "n4")
        try await world.wait(85, beating: "n1", "n2", "n3", "n4")
        #expect(world.members == five)
        world.manager.kill()
        try await world.wait(15, beating: "n1", "n2", "n3", "n4")
        #expect(world.members == ["n1", "n2", "n3", "n4"])
        try await world.wait(5, beating: "n1", "n5")
        #expect(world.source(of: "n5") == "n1")
        try world.verify()
    }

    @Test func `the last heartbeat of a stopped node does not make it a source again`() async throws
    {
        var world = try await ListWorld(members: ["n1"]) { $0.liveness = .heartbeats }
        try await world.send(.nodeDown, "n1")
        try await world.wait(1, beating: "n1")
        try await world.send(.nodeUp, "n2")
        try await world.wait(20, beating: "n2")
        #expect(world.source(of: "n2") == nil)
        try await world.wait(5, beating: "n1", "n2")
        #expect(world.source(of: "n2") == "n1")
    }

    @Test func `dead workers do not suspend the removals of a Raft cluster in the same log`()
        async throws
    {
        var world = try await ListWorld(members: (1...9).map { "w\($0)" }) {
            $0.liveness = .heartbeats
            $0.sync = .nothing
        }
        let etcd = ClusterID(unchecked: "etcd")
        world.append(.request(.ofOperator("first", .configure(PolicyPatch()))), to: etcd)
        for _ in 0..<20 {
            try await world.wait(5, beating: "w1")
            #expect(world.state(of: etcd).policy != nil && world.state(of: etcd).blind == nil)
        }
        #expect(world.state.nodes.values.count { $0.liveness == .down } == 8)
    }
}
