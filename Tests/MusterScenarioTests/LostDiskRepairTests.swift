import MusterFindings
import MusterModel
import MusterState
import MusterViews
import Testing

/// Rules 3.8 and 8.4: a node has lost its disk, and something else is wrong too.
@Suite struct LostDiskRepairTests {
    @Test func `a group is repaired although it needs an unstable voter`() throws {
        var scene = try PlacedScene(nodes: 3, groups: 1)
        for _ in 0..<3 { try scene.run("silence n2", "wait 40s", "return n2", "wait 10s") }
        try scene.run("silence n3", "wait 45s", "wipe n3", "wait 2m")

        let state = scene.world.state
        #expect(state.isFlapping(NodeID(unchecked: "n2"), at: scene.world.now))
        #expect(scene.commands("promoteMember", for: "n3").count == 1)
        let problems = ClusterProblems(
            of: state, scene.world.evidence, now: scene.world.now, isAlone: true
        ).problems
        #expect(problems.filter { $0.weight == .trouble }.map(\.symptom.code) == [.voterUnstable])
    }

    @Test func `the replicas go elsewhere while the node waits for a person`() throws {
        var scene = try PlacedScene(nodes: 4, groups: 4)
        let node = NodeID(unchecked: "n3")
        let identity = try #require(scene.world.state.nodes[node]?.identity)
        var (report, inventory) = (GroupsReport(observer: identity, groups: []), Inventory())
        inventory.protected = [ProtectedGroups("jobs", copies: [node], behind: [])]
        report.inventory = inventory
        scene.publish(.groupObserved(report))

        let events = try scene.run("silence n3", "wait 45s", "wipe n3", "wait 5m")

        #expect(scene.status(.trouble).contains("its earlier disk has the last copy"))
        #expect(["n1", "n2", "n3", "n4"].map(scene.count) == [4, 4, 0, 4])
        let moves = events.filter { $0.contains("moveStarted") && !$0.contains("leaders") }
        #expect(moves.count == 3 && moves.allSatisfy { $0.contains("lost n3>") })
    }
}
