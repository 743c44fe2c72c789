import MusterModel
import MusterViews
import Testing

@Suite struct ReportedProblemsTests {
    @Test(arguments: [("other", true), ("serverDown", false)])
    func `of a removed node, only notices are shown`(_ code: String, _ isShown: Bool) throws {
        var runner = ScriptRunner()
        _ = try runner.run(
            "cluster n1 n2 n3 n4 groups g1\npolicy join=listed\nwait 10s\nrequest remove n4\n"
                + "wait 10s\ntrouble n4 \(code)")
        let world = runner.world
        let found = ClusterProblems(of: world.state, world.evidence, now: world.now, isAlone: false)
            .problems
        #expect(found.contains { $0.sentence.hasPrefix("n4: ") } == isShown)
    }

    @Test func `a lost group has the advice of an agent whose server runs without it`() throws {
        var runner = ScriptRunner()
        _ = try runner.run(
            "cluster n1 n2 n3 groups g1\nwait 10s\nserver n2 off\nserver n3 off\nwait 30s")
        func loss() -> String {
            let world = runner.world
            let group = GroupID(unchecked: "g1")
            return ClusterProblems.loss(
                of: group, in: world.state, world.evidence, now: world.now, nil) ?? ""
        }
        #expect(loss().contains("start n2 n3 again"))
        let problem = NodeProblem(
            untyped: .other, group: GroupID(unchecked: "g1"), "it is half deleted",
            advice: "delete it")
        runner.world.state.nodes.update(NodeID(unchecked: "n3")) { $0.problems = [problem] }
        #expect(
            loss().contains("missing: n2 n3; n3: it is half deleted; delete it; start n2 again;"))
        runner.world.state.nodes.update(NodeID(unchecked: "n2")) {
            $0.identity.store = Identifier(high: 7, low: 7)
        }
        #expect(loss().contains("n2 has another disk now") && !loss().contains("start n2"))
    }

    @Test func `warnings that name different files get a line each`() throws {
        var runner = ScriptRunner()
        _ = try runner.run("cluster n1 n2 n3 groups g1\nwait 10s")
        for node in ["n2", "n3"] {
            runner.world.state.nodes.update(NodeID(unchecked: node)) {
                $0.problems = [NodeProblem(untyped: .other, "edit \(node)/zoo.cfg")]
            }
        }
        let world = runner.world
        let found = ClusterProblems(of: world.state, world.evidence, now: world.now, isAlone: false)
            .problems
        #expect(found.contains { $0.sentence == "n3: edit n3/zoo.cfg" })
    }

    @Test(arguments: [false, true])
    func `a lagging voter has lost its data only if it has restarted on its disk`(
        hasRestarted: Bool
    ) throws {
        var runner = ScriptRunner()
        _ = try runner.run(
            "cluster n1 n2 n3 groups g1\npolicy join=listed\nwait 10s\n"
                + (hasRestarted ? "restart n3\n" : "") + "wait 20s\nserver n3 off\nwait 30s")
        runner.world.state.nodes.update(NodeID(unchecked: "n3")) {
            ($0.blank, $0.groups, $0.returned) = (true, [], $0.started)
        }
        let world = runner.world
        let found = ClusterProblems(of: world.state, world.evidence, now: world.now, isAlone: false)
            .problems
        #expect(
            found.contains { $0.sentence.contains("without its data") } == hasRestarted,
            "\(found.map(\.sentence))")
    }

    @Test func `a voter that has joined since its blank start has not lost its data`() throws {
        var scene = IncidentScene()
        try scene.play([
            "\(IncidentScene.threeVoters); restart n3; wait 20s; server n3 off; wait 30s"
        ])
        scene.runner.world.state.nodes.update(NodeID(unchecked: "n3")) { node in
            // The agent lists a group as soon as it exists, before anything is applied.
            for index in node.groups.indices { node.groups[index].applied = nil }
            (node.blank, node.returned, node.groupsVersion) = (true, node.started, 2)
        }
        #expect(scene.problems == ["voterUnhealthy n3"], "\(scene.text)")
    }

    @Test func `a server that has just come back gets time to open its replicas`() throws {
        var scene = IncidentScene()
        try scene.play([
            "\(IncidentScene.placed); up n4; request pause; restart n3", .stopServer(of: "n3"),
            "wait 30s", .report(on: "n3"),
        ])
        for (wait, isLost) in [("2s", false), ("20s", true)] {
            try scene.play(["wait \(wait)"])
            var later = scene
            later.runner.world.state.nodes.update(NodeID(unchecked: "n3")) { $0.groups = [] }
            #expect(later.text.contains("without its data") == isLost, "\(later.text)")
        }
    }

    @Test(arguments: [false, true])
    func `a server that is not started is a problem if a protected group waits for it`(
        belongsToEngine: Bool
    ) throws {
        var scene = try PlacedScene(nodes: 3, groups: 1)
        try scene.run("up n4", "wait 10s", "trouble n4")
        let names = ["n1", "n2", "n4"].map { NodeID(unchecked: $0) }
        var (state, inventory) = (scene.world.state, Inventory())
        inventory.protected = [
            ProtectedGroups("events", copies: [names[0], names[1]], behind: [names[2]])
        ]
        inventory.protected[0].belongsToEngine = belongsToEngine
        state.nodes.update(names[0]) { $0.inventory = inventory }
        let found = ClusterProblems(
            of: state, scene.world.evidence, now: scene.world.now, isAlone: false
        ).findings
        let problem = try #require(found.first { $0.severity == .problem })
        #expect(problem.sentence.contains("events") && problem.sentence.contains("`muster move g1"))
    }

    @Test(arguments: [UInt32(0), 3])
    func `a missing server that only the engine counts is one problem`(needed: UInt32) throws {
        let scene = try PlacedScene(nodes: 3, groups: 1)
        var (state, inventory) = (scene.world.state, Inventory())
        let (members, stranger) = (state.nodes.keys, NodeID(unchecked: "old"))
        inventory.protected = [
            ProtectedGroups("metadata store", copies: members, behind: [stranger], needed: needed)
        ]
        inventory.protected[0].belongsToEngine = true
        state.nodes.update(members[0]) { $0.inventory = inventory }
        let problems = ClusterProblems(
            of: state, scene.world.evidence, now: scene.world.now, isAlone: false
        ).findings.filter { $0.severity == .problem }
        #expect(problems.map { $0.sentence.contains("counts the server old") } == [true])
    }

    @Test func `a node that waits for its first replica needs no running server`() throws {
        var scene = try PlacedScene(nodes: 3, groups: 1)
        try scene.run("up n4", "wait 10s", "trouble n4", "trouble n3")
        let world = scene.world
        let found = ClusterProblems(of: world.state, world.evidence, now: world.now, isAlone: false)
            .problems
        #expect(scene.count(on: "n4") == 0)
        #expect(found.contains { $0.sentence.hasPrefix("n3: it does not run") })
        #expect(!found.contains { $0.sentence.contains("n4") })
    }

    @Test func `the stopped server of a node that has only protected copies is a problem`() throws {
        var scene = try PlacedScene(nodes: 3, groups: 1)
        try scene.run("up n4", "wait 10s", "trouble n4")
        var (state, inventory) = (scene.world.state, Inventory())
        let node = NodeID(unchecked: "n4")
        inventory.protected = [ProtectedGroups("orders", copies: [node])]
        state.nodes[node]?.inventory = inventory
        let found = ClusterProblems(
            of: state, scene.world.evidence, now: scene.world.now, isAlone: false)
        #expect(found.problems.contains { $0.sentence.hasPrefix("n4: it does not run") })
    }
}
