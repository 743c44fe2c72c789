import MusterAgent
import MusterModel
import MusterWire
import Testing

struct InventoryTests {
    private var world = AgentWorld()

    private var told: [Inventory] {
        world.facts.compactMap {
            if case .groupObserved(let report) = $0 { report.inventory } else { nil }
        }
    }

    /// Lets the members view show the last inventory, and then makes one observation.
    private mutating func observe(_ groups: [ProtectedGroups]?) {
        var record = MemberRecord.zero
        (record.cluster, record.node) = (AgentWorld.cluster, world.identity.node)
        (record.store, record.start, record.inventory) = (
            world.identity.store, world.identity.start, told.last
        )
        world.give(.member(record))
        world.observation.protected = groups
        world.wait(world.loop.settings.observationInterval)
    }

    private func group(_ number: Int, on nodes: Int...) -> ProtectedGroups {
        ProtectedGroups("s\(number)", copies: nodes.map { NodeID(unchecked: "n\($0)") })
    }

    @Test mutating func `a new risk is published at once, and groups that come and go are not`() {
        world.begin()
        for number in 0..<10 { observe([group(number, on: 1, 2, 3)]) }
        #expect(told.count == 1)
        observe([group(1, on: 1, 2, 3), group(2, on: 1)])
        #expect(told.count == 2)
        for _ in 0..<50 { observe(nil) }
        #expect(told.last?.protected.count == 2)
    }

    @Test mutating func `an empty list is published at once, and an unknown one is not`() {
        world.begin()
        world.observation.id = "7"
        observe(nil)
        observe([])
        #expect(told.map(\.isListed) == [false, true])
    }

    @Test mutating func `an engine whose removals lose no copy makes nobody wait for a list`() {
        world.begin()
        world.observation.copiesOutliveRemoval = true
        observe([])
        observe([group(1, on: 1)])
        #expect(told.map(\.isListed) == [false])
    }

    @Test mutating func `a copy that falls behind again and again comes to rest as behind`() {
        world.begin()
        let whole = group(1, on: 1, 2, 3)
        let lagging = ProtectedGroups(
            "s1", copies: whole.copies.dropLast(), behind: [whole.copies[2]])
        for number in 0..<1000 { observe([number % 20 == 0 ? lagging : whole]) }
        #expect(told.count < 10 && told.last?.protected == [lagging])
        for _ in 0..<50 { observe([whole]) }
        #expect(told.last?.protected == [whole])
    }

    @Test mutating func `groups are deleted only when they stay missing`() {
        world.begin()
        let groups = [group(1, on: 1), group(2, on: 1, 2, 3)]
        for _ in 0..<3 {
            for _ in 0..<50 { observe(groups) }
            observe([])
        }
        #expect(told.count == 1)
        for _ in 0..<50 { observe([]) }
        #expect(told.last?.protected == [])
    }

    @Test mutating func `last copies are named, and a new one soon`() {
        world.begin()
        let singles = (10..<50).map { group($0, on: 1) }
        observe(singles + (50..<90).map { group($0, on: 1, 2, 3) })
        #expect(told.last?.protected.map(\.names.count) == [40, 3])
        for _ in 0..<50 { observe(singles + [group(99, on: 1), group(50, on: 1, 2, 3)]) }
        #expect(told.last?.protected.first?.names.last == "s99")
    }

    @Test func `an id beside a name has no effect`() throws {
        let text = """
            {"blank":false,"id":7,"groups":[{"group":"g","state":"leader","term":"1",\
            "view":{"confirmed":true,"members":[{"node":"n1","id":7,"role":"voter"}]}}]}
            """
        let seen = try JSONReader().read(Array(text.utf8), .input, NodeObservation.init(reading:))
        #expect(seen.groups.first?.view?.members.map(\.member.node.text) == ["n1"])
    }

    @Test mutating func `any number of groups fits into one input, and none is protected less`()
        throws
    {
        world.begin()
        observe((0..<20_000).map { group($0, on: 1, 2 + $0 % 47, 50 + $0 % 53) })
        let inventory = try #require(told.last)
        #expect(inventory.json().count < 60_000)
        #expect(inventory.protected.reduce(0) { $0 + $1.count } == 20_000)
        #expect(inventory.protected.allSatisfy { $0.copies.count == $0.needed + 1 })
    }
}
