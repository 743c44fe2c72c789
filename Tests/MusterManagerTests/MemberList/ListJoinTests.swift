import MusterModel
import MusterWire
import Testing

/// Rules 10.1 to 10.4, and 10.8.
@Suite struct ListJoinTests {
    @Test func `the first node founds the cluster, and the next is added after its copy`()
        async throws
    {
        var world = try await ListWorld()
        try await world.send(.nodeUp, "n2") { $0.address = "two:1" }
        try await world.send(.nodeUp, "n1")
        #expect(world.members == ["n2"])
        try await world.send(.synced, "n1")
        #expect(try world.announcements() == ["addMember n2 1", "addMember n1 2"])
        let copy = try world.commands()[1].command
        #expect(copy.action == .syncGroup(source: "n2".node, scope: .full))
        #expect(copy.executor.node == "n1".node && copy.address == "two:1")
    }

    @Test func `nodes wait for a free source, and none is left waiting`() async throws {
        var world = try await ListWorld(members: ["n1"])
        try await world.send(.nodeUp, "n2", "n3", "n4", "n5")
        #expect(["n2", "n3", "n4", "n5"].map(world.source) == ["n1", nil, nil, nil])
        try await world.send(.synced, "n2")
        #expect(["n3", "n4", "n5"].map(world.source) == ["n1", "n2", nil])
        try await world.send(.nodeDown, "n3")
        #expect(world.source(of: "n5") == "n1")
    }

    @Test func `a running service keeps its data if an empty node starts first`() async throws {
        var world = try await ListWorld(members: ["empty"])
        try await world.send(.nodeUp, "n1", "n2") { $0.blank = false }
        try await world.send(.nodeUp, "n1")
        #expect(try world.commands().count == 1)
        #expect(world.refusal(of: "n1") == .ownData)

        #expect(try await world.ask(.adopt(node: "n1".node)) == .otherData)
        #expect(try await world.ask(.adopt(node: "n1".node), .protected) == nil)
        #expect(try await world.ask(.adopt(node: "n2".node)) == nil)
        #expect(world.members == ["empty", "n1", "n2"])
        #expect(world.members.map(world.source) == ["n1", nil, nil])

        try await world.ask(.remove(node: "n2".node))
        #expect(try await world.ask(.adopt(node: "n2".node)) == .otherData, "its data is outdated")
    }

    @Test func `a request allows a copy over own data, and is done when the node is a member`()
        async throws
    {
        var world = try await ListWorld(members: ["n1"])
        try await world.send(.nodeUp, "n2") { $0.blank = false }
        try await world.ask(.add("n2"))
        #expect(world.state.requests.last?.outcome == .accepted)
        try await world.send(.nodeUp, "n2")
        #expect(world.source(of: "n2") == nil, "the new process may have other data")
        try await world.ask(.add("n2"))
        try await world.send(.synced, "n2")
        #expect(world.state.requests.last?.outcome == .completed)
    }

    @Test func `a copy whose source dies gets another one, and its late end does not count`()
        async throws
    {
        var world = try await ListWorld(members: ["n1", "n2"])
        try await world.send(.nodeUp, "n3")
        let first = try world.commands().last?.id
        try await world.send(.nodeDown, "n1")
        #expect(world.source(of: "n3") == "n2")
        try await world.send(.synced, "n3") { $0.command = first }
        #expect(world.members == ["n1", "n2"])
        let second = try world.commands().last?.id
        try await world.send(.synced, "n3") { $0.command = second }
        #expect(world.members == ["n1", "n2", "n3"])
    }

    @Test func `a failed copy is repeated with the next source, and slowly in the end`()
        async throws
    {
        var world = try await ListWorld(members: ["n1", "n2"]) { $0.attemptsMax = 3 }
        try await world.send(.nodeUp, "n3")
        for (pause, source) in [(1, "n2"), (2, "n1"), (600, "n2")] {
            try await world.send(.syncFailed, "n3")
            if pause > 1 { try await world.wait(pause - 1) }
            #expect(world.source(of: "n3") == nil)
            try await world.wait(1)
            #expect(world.source(of: "n3") == source)
        }
    }

    @Test func `a copy may last an hour without a word`() async throws {
        var world = try await ListWorld(members: ["n1"])
        try await world.send(.nodeUp, "n2")
        try await world.wait(3600)
        try await world.send(.synced, "n2")
        #expect(
            try world.commands().map(\.command.action.name) == [
                "addMember", "syncGroup", "addMember",
            ])
    }

    @Test func `a member on another disk copies again, and is no source`() async throws {
        var world = try await ListWorld(members: ["n1", "n2"]) {
            $0.concurrentSyncsPerSourceMax = 2
        }
        try await world.send(.nodeUp, "n1") {
            ($0.store, $0.blank) = (Identifier(high: 1, low: 1), false)
        }
        try await world.send(.nodeUp, "n3")
        #expect(["n1", "n3"].map(world.source) == [nil, "n1"])
        try await world.send(.nodeUp, "n1") { $0.store = Identifier(high: 2, low: 2) }
        #expect(["n1", "n3"].map(world.source) == ["n2", "n2"])
    }

    @Test func `a person decides if all members are blank`() async throws {
        var world = try await ListWorld(members: ["n1", "n2"])
        try await world.send(.nodeUp, "n1", "n2") { $0.blank = true }
        try await world.send(.synced, "n1")
        #expect(world.members.map(world.refusal) == [.noSource, .noSource])
        try await world.ask(.adopt(node: "n2".node))
        #expect(world.source(of: "n1") == "n2")
    }

    @Test func `a removed node returns like a new one, unless an operator has removed it`()
        async throws
    {
        var world = try await ListWorld(members: ["n1", "n2", "n3", "n4"])
        try await world.ask(.remove(node: "n4".node))
        try await world.send(.nodeLeaving, "n3")
        try await world.send(.nodeDown, "n2", "n4")
        try await world.wait(60)
        #expect(world.members == ["n1"])

        try await world.wait(3 * 86_400)
        #expect(world.state.nodes.keys == ["n1".node, "n4".node])
        #expect(try world.views().compactMap(\.version).max() == MembershipVersion(7))
        try await world.send(.nodeUp, "n2", "n3", "n4")
        try await world.send(.synced, "n2", "n3", "n4")
        #expect(world.members == ["n1", "n2", "n3"])
        try await world.ask(.add("n4"))
        #expect(world.source(of: "n4") == "n1")
        #expect(
            try !world.commands().contains { $0.command.action == .prepareNode || $0.command.wipes }
        )
    }

    @Test func `an empty list is not founded again by itself`() async throws {
        var world = try await ListWorld(members: ["n1"])
        try await world.ask(.remove(node: "n1".node), .protected)
        try await world.send(.nodeUp, "n2")
        #expect(world.members == [])
        try await world.ask(.adopt(node: "n2".node))
        #expect(world.members == ["n2"])
    }

    @Test func `joins follow the list, the mode and the pause of the policy`() async throws {
        var world = try await ListWorld {
            $0.listed = ["n1".node, "n2".node]
            $0.join = .propose
        }
        try await world.send(.nodeUp, "n3", "n1")
        #expect(world.members == [] && world.refusal(of: "n3") == .notListed)
        try await world.ask(.approve(try #require(world.state.proposals.first).id))
        #expect(world.members == ["n1"])

        var patch = PolicyPatch()
        patch.join = .act
        try await world.ask(.configure(patch))
        try await world.ask(.pause(lasting: .seconds(30)))
        try await world.send(.nodeUp, "n2")
        #expect(world.refusal(of: "n2") == .paused)
        try await world.wait(30)
        #expect(world.source(of: "n2") == "n1")
        try await world.ask(.cancel(node: "n2".node))
        #expect(world.source(of: "n2") == nil)
        try world.verify()
    }
}
