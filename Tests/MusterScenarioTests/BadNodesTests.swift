import MusterAPI
import MusterAllocator
import MusterCore
import MusterFindings
import MusterHTTP
import MusterModel
import MusterState
import MusterViews
import Testing

/// Placement beside nodes that are half broken.
@Suite struct BadNodesTests {
    @Test(arguments: [ScriptHardware.Defect.rejects, .stalls, .slow])
    func `all repairs end beside two empty nodes that take no replica`(
        _ defect: ScriptHardware.Defect
    ) throws {
        var scene = try PlacedScene(nodes: 5, groups: 10)
        try scene.run("defect n6 \(defect)", "defect n7 \(defect)", "silence n1", "up n6", "up n7")
        let lost = scene.count(on: "n1")
        // The removal delay, and one time limit on each of the two nodes.
        #expect(try scene.empties("n1", within: 90 + 2 * 120 + 60))
        #expect(scene.commands("promoteMember").count == lost)
        // One round of moves for balance began before anything was known.
        #expect(scene.commands("addMember", for: "n6", "n7").count <= 10 + lost)
    }

    @Test func `one group tries each of many bad nodes once`() throws {
        var scene = try PlacedScene(nodes: 4, groups: 1)
        try scene.run("request drain n1", "request cancelMove g10", "request hold n4 for=2m")
        try scene.run((5...7).map { "defect n\($0) rejects\nup n\($0)" }.joined(separator: "\n"))
        #expect(try scene.empties("n1", within: 600))
        #expect(["n5", "n6", "n7"].map { scene.commands("addMember", for: $0).count }.max() == 1)
    }

    @Test
    func `a node that rejects gets one trial after growing pauses, and is named with its reason`()
        throws
    {
        var scene = try PlacedScene(nodes: 4, groups: 8)
        try scene.run("defect n5 rejects", "up n5", "wait 500s")
        let times = Set(scene.commands("addMember", for: "n5")).sorted()
        let pauses = zip(times.dropFirst(), times).map { ($0 - $1).milliseconds / 60_000 }
        #expect(pauses.filter { $0 > 0 } == [1, 2, 4])
        #expect(scene.commands("addMember", for: "n5").count { $0 > times[0] + .seconds(30) } == 3)
        for text in [scene.survey.notes.joined(), scene.status(.notice)] {
            #expect(
                text.contains("n5 could not get a replica, 4 times")
                    && text.contains("the agent said: no space left"))
        }
        #expect(scene.status(.trouble) == "")
        var page = MetricsPage()
        PlacementMetrics([scene.world.state]).write(to: &page)
        #expect(
            page.text.contains(#"node="n5",kind="replicas",reason="commandRejected: "#)
                && page.text.contains(#"no space left"} 4"#))
        try scene.run("defect n5 none", "request place", "wait 30s")
        #expect(scene.count(on: "n5") == 1 && scene.survey.avoided.isEmpty)
        try scene.run("wait 150s")
        #expect(scene.count(on: "n5") == 4)
    }

    @Test func `a group that no node can take keeps no other group from its repair`() throws {
        var scene = try PlacedScene(nodes: 4, groups: 8, policy: "movesMax=1")
        try scene.run("fail addMember rejected g10 always", "silence n1", "wait 400s")
        #expect(scene.world.replicas(on: NodeID(unchecked: "n1")).map(\.text) == ["g10"])
    }

    @Test func `a drain whose targets all fail is a problem, and tries less and less`() throws {
        var scene = try PlacedScene(nodes: 3, groups: 6)
        try scene.run("defect n4 rejects", "up n4", "wait 2s", "request drain n1", "wait 1000s")
        #expect(scene.status(.trouble).contains("n4 could not get a replica, 5 times"))
        #expect(scene.commands("addMember").count <= 5 + 4)
    }

    @Test func `a bad node that is alone in its zone leaves its groups whole`() throws {
        var scene = try PlacedScene(
            nodes: 4, groups: 4, before: "zone a n1 n2\nzone b n3 n4\nzone c n5")
        try scene.run("defect n5 rejects", "silence n1", "up n5")
        #expect(try scene.empties("n1", within: 240))
        try scene.run("wait 100s")
        #expect(
            scene.survey.problems.allSatisfy {
                $0.kind == .crowded && $0.sentence.contains("n5 could not get")
            })
        #expect(scene.survey.problems.count == 4)
    }

    // MARK: Places

    @Test(arguments: ["silence n1", "request drain n1"])
    func `repairs and drains take the places of copies for balance`(_ cause: String) throws {
        var scene = try PlacedScene(nodes: 5, groups: 15, policy: "movesMax=3 catchUpTimeout=1h")
        try scene.run("defect n6 slow", "up n6", "wait 10s")
        #expect(scene.count(on: "n6") == 3)
        // The slow node would get the new copies too.
        try scene.run("space n6 100 88", "wait 20s", cause)
        #expect(try scene.empties("n1", within: 200))
    }

    @Test func `a repair takes the place of a drain`() throws {
        var scene = try PlacedScene(nodes: 7, groups: 7, policy: "movesMax=1")
        try scene.run("snapshot g10 1h", "request drain n1", "wait 10s", "silence n4")
        #expect(try scene.empties("n4", within: 200))
        #expect(scene.world.replicas(on: NodeID(unchecked: "n1")).first?.text == "g10")
    }

    @Test func `the copies to a node that dies end when it is down`() throws {
        var scene = try PlacedScene(
            nodes: 5, groups: 10, policy: "removalDelay=1h catchUpTimeout=1h")
        try scene.run("defect n6 stalls", "up n6", "request drain n1", "wait 10s", "silence n6")
        #expect(scene.count(on: "n6") > 0)
        #expect(try scene.empties("n1", within: 90))
    }

    @Test func `a large copy keeps only its own place, and goes on while it gets bytes`() throws {
        var scene = try PlacedScene(nodes: 4, groups: 12, policy: "movesMax=2")
        try scene.run("snapshot g10 400s", "up n5", "wait 150s")
        #expect(scene.count(on: "n5") >= 6 && scene.survey.moves.map(\.group.text) == ["g10"])
        let events = try scene.run("wait 300s")
        #expect(scene.survey.moves.isEmpty && !events.contains { $0.contains("catchUpTimeout") })
        #expect(scene.commands("addMember").count == scene.count(on: "n5"))
    }

    @Test func `a snapshot that begins again and again is given up`() throws {
        var scene = try PlacedScene(nodes: 5, groups: 1)
        let events = try scene.run(
            "snapshot g10 1h", "defect n4 restarts", "request drain n1", "wait 200s")
        #expect(events.contains { $0.contains("catchUpTimeout") } && scene.count(on: "n5") == 1)
    }

    @Test func `a node gets half of the copies at a time, and the others say so`() throws {
        var scene = try PlacedScene(nodes: 3, groups: 8, policy: "placement=observe")
        try scene.run("up n4", "wait 1s", "request drain n1", "wait 3s")
        let survey = scene.survey
        #expect(
            survey.moves.count { survey.obstacle(in: $0.group)?.contains("n4 gets 5 of 5") == true }
                == 3)
        #expect(try scene.empties("n1", within: 120))
        #expect(scene.world.hardware.learnersMost.onNode == 5)
    }

    @Test func `a cancelled move is taken back, and its group is left alone for a while`() throws {
        var scene = try PlacedScene(nodes: 5, groups: 1)
        try scene.run("snapshot g10 1h", "request drain n1", "wait 10s")
        #expect(scene.count(on: "n4") == 1)
        try scene.run("request cancelMove g10", "wait 30s")
        #expect(scene.count(on: "n4") + scene.count(on: "n5") == 0)
        #expect(try scene.run("request cancelMove g10").contains { $0.contains("nothingToCancel") })
        try scene.run("wait 40s")
        #expect(scene.count(on: "n5") == 1)
    }

    @Test func `a drain that waits for its turn hides no repair of its group`() throws {
        var scene = try PlacedScene(nodes: 7, groups: 7, policy: "movesMax=1")
        try scene.run("snapshot g10 1h", "request drain n1", "wait 10s", "silence n6")
        #expect(try scene.empties("n6", within: 200))
    }

    @Test func `a drain that uses a learner of somebody else does not begin and end in turn`()
        throws
    {
        var scene = try PlacedScene(nodes: 7, groups: 7, policy: "movesMax=1")
        try scene.run(
            "snapshot g11 1h", "snapshot g12 1h", "silence n4", "wait 100s", "defect n7 stalls")
        let events = try scene.run(
            "request pause for=5s", "hand learn n7 g10", "wait 2s", "request drain n1", "wait 20s")
        #expect(events.count { $0.contains("moveStarted g10") } == 1)
    }

    @Test func `the trial of the only spare node ends when a repair needs the node`() throws {
        var scene = try PlacedScene(nodes: 3, groups: 4)
        try scene.run(
            "defect n4 rejects", "up n4", "wait 10s", "defect n4 none", "snapshot g13 1h",
            "wait 70s")
        #expect(scene.survey.moves.map(\.group.text) == ["g13"])
        try scene.run("silence n2", "wait 40s")
        #expect(scene.survey.moves.isEmpty)
        try scene.run("snapshot g13 1s")
        #expect(try scene.empties("n2", within: 150))
    }

    @Test
    func `a learner that somebody has put on a full node leaves, and the repair goes elsewhere`()
        throws
    {
        var scene = try PlacedScene(nodes: 3, groups: 1)
        try scene.run("space n4 100 87", "up n4", "up n5", "wait 20s", "request pause")
        try scene.run("hand remove n3", "hand learn n4", "wait 5s", "request resume", "wait 1m")
        #expect(scene.world.state.groups.values.map(\.voters.count) == [3])
        #expect(scene.commands("removeMember", for: "n4").count == 1)
        #expect(scene.commands("promoteMember", for: "n4").isEmpty)
    }

    // MARK: Leaders

    @Test func `a node that loses its leaderships gets one at a time, until it keeps one`() throws {
        var scene = try PlacedScene(nodes: 3, groups: 12)
        try scene.run("defect n3 shaky", "wait 30s")
        let first = scene.commands("transferLeadership", for: "n3").count
        try scene.run("wait 300s")
        #expect(scene.commands("transferLeadership", for: "n3").count == first + 2)
        #expect(scene.survey.avoided.map(\.kind) == [.leaderships])
        try scene.run("defect n3 none", "wait 300s")
        #expect(scene.survey.placement.hosts.values.map(\.leaderCount) == [4, 4, 4])
    }
}
