import MusterAllocator
import MusterModel
import MusterState
import MusterTesting
import MusterViews
import Testing

/// Placement by the space of disks and the sizes of groups. Sizes are in gigabytes.
@Suite struct SpaceTests {
    private func disks(_ nodes: ClosedRange<Int>, _ space: String) -> String {
        nodes.map { "space n\($0) \(space)\n" }.joined()
    }

    private func sizes(_ count: Int, _ size: Int) -> String {
        (0..<count).map { "size g\(10 + $0) \(size)\n" }.joined()
    }

    /// The new node has reported its space before it gets replicas.
    private func add(_ node: String, space: String, to scene: inout PlacedScene) throws {
        try scene.run("request pause for=25s", "space \(node) \(space)", "up \(node)", "wait 26s")
    }

    @Test
    func `an empty node with a full disk gets nothing, and one with little room only what fits`()
        throws
    {
        var scene = try PlacedScene(
            nodes: 4, groups: 12, before: disks(1...4, "1000") + sizes(12, 10))
        try add("n5", space: "1000 990", to: &scene)
        try add("n6", space: "1000 815", to: &scene)
        try scene.run("silence n1")
        #expect(try scene.empties("n1", within: 240))
        #expect(scene.count(on: "n5") == 0 && scene.count(on: "n6") == 3)
        #expect(scene.world.hardware.fullest.values.max() == 84)
        let events = try scene.run("request move g10 n2 n5")
        #expect(events.contains { $0.contains("requestRejected") })
    }

    @Test func `copies end if their target turns out to be full`() throws {
        var scene = try PlacedScene(nodes: 4, groups: 8, before: disks(1...4, "1000") + sizes(8, 1))
        try scene.run("defect n5 slow", "up n5", "wait 5s")
        #expect(scene.count(on: "n5") > 0)
        try scene.run("space n5 1000 980", "wait 30s")
        #expect(scene.count(on: "n5") == 0 && scene.survey.moves.isEmpty)
    }

    @Test func `a new disk that is too small gets only what fits`() throws {
        var scene = try PlacedScene(
            nodes: 3, groups: 12, before: disks(1...3, "1000") + sizes(12, 10))
        try scene.run(
            "request pause for=80s", "silence n3", "wait 45s", "space n3 100", "wipe n3",
            "wait 200s")
        #expect(scene.commands("addMember", for: "n3").count == 8)
    }

    @Test func `a nearly full node gives up its largest replica, and gets none back`() throws {
        var scene = try PlacedScene(
            nodes: 4, groups: 8, before: disks(1...4, "1000") + sizes(8, 10) + "size g14 50")
        #expect(scene.commands("addMember").isEmpty)
        try scene.run("space n1 1000 830", "wait 210s")
        let moved = scene.world.issued.filter {
            $0.command.action == .removeMember && $0.command.node.text == "n1"
        }
        #expect(moved.map(\.command.group?.text) == ["g14"] && scene.count(on: "n1") == 5)
        #expect(try scene.run("wait 200s") == [])
    }

    @Test func `shares follow the sizes of the disks, with no more moves than that needs`() throws {
        var scene = try PlacedScene(nodes: 6, groups: 16, before: disks(1...6, "1000"))
        try scene.run("wait 60s")
        let before = scene.commands("addMember").count
        try add("n7", space: "2000", to: &scene)
        try scene.run("wait 200s")
        #expect((11...12).contains(scene.count(on: "n7")))
        #expect(scene.commands("addMember").count - before <= 12)
    }

    @Test func `sizes still decide if one node reports no space`() throws {
        var scene = try PlacedScene(nodes: 5, groups: 10, before: disks(1...4, "1000"))
        try add("n6", space: "8000", to: &scene)
        try scene.run("wait 150s")
        #expect(scene.count(on: "n6") == 10 && scene.count(on: "n5") > 0)
    }

    @Test func `a group that fits nowhere waits for a person, and the others are repaired`() throws
    {
        var scene = try PlacedScene(
            nodes: 4, groups: 4,
            before: disks(1...3, "1000") + "space n4 400\n" + sizes(4, 1) + "size g10 500")
        try scene.run("wait 60s", "silence n1", "wait 200s")
        #expect(scene.world.replicas(on: NodeID(unchecked: "n1")).map(\.text) == ["g10"])
        #expect(
            scene.status(.trouble).contains(
                "until its disk is 85 % full, and g10 has 536 GB; add space"))
        #expect(try scene.run("wait 200s") == [])
        try scene.run("space n4 1000")
        #expect(try scene.empties("n1", within: 60))
    }

    @Test(arguments: [
        DiskSpace(free: 0, total: 0), DiskSpace(free: .max, total: .max),
        DiskSpace(free: 2, total: 1),
        DiskSpace(free: 1, total: 1), DiskSpace(free: 1 << 60, total: 1 << 60),
    ])
    func `absurd values end in a cluster at rest`(_ space: DiskSpace) throws {
        var scene = try PlacedScene(nodes: 5, groups: 5, before: disks(2...5, "1000"))
        var report = GroupsReport(
            observer: try #require(scene.world.nodes.values.first).identity, groups: [])
        report.space = space
        report.sizes = [ReplicaSize(group: GroupID(unchecked: "g10"), bytes: space.total)]
        scene.publish(.groupObserved(report))
        try scene.run("wait 150s")
        #expect(try scene.run("wait 100s") == [])
        #expect(
            scene.world.groups.values.allSatisfy { $0.members.count == 3 }
                && scene.status(.trouble) == "")
    }

    @Test func `sizes that change all the time move nothing, and small changes are not recorded`()
        throws
    {
        var scene = try PlacedScene(
            nodes: 4, groups: 4, before: disks(1...4, "10000") + sizes(4, 100))
        #expect(try scene.run(sizes(4, 105), "wait 40s") == [])
        for round in 0..<6 { try scene.run(sizes(4, round % 2 == 0 ? 2000 : 0), "wait 20s") }
        #expect(scene.commands("addMember").isEmpty)
    }
}
