import MusterAPI
import MusterCommandLine
import MusterCore
import MusterHTTP
import MusterModel
import MusterState
import MusterViews
import Testing
import muster

/// What people see of placement, for the final states of scripts.
@Suite struct PlacementViewTests {
    private static let four = """
        cluster n1 n2 n3 n4
        found g1 n1 n2 n3
        found g2 n2 n3 n4
        policy join=open replicas=3
        wait 20s

        """

    private func world(_ script: String) throws -> ScriptWorld {
        var runner = ScriptRunner()
        _ = try runner.run(script)
        return runner.world
    }

    private func survey(_ script: String) throws -> PlacementSurvey {
        let world = try world(script)
        return PlacementSurvey(world.state, world.evidence, at: world.now)
    }

    /// Five nodes, and groups that have their replicas on the first three.
    private func many(_ count: Int, _ policy: String) -> String {
        "cluster n1 n2 n3 n4 n5\n" + (1...count).map { "found g\(100 + $0) n1 n2 n3\n" }.joined()
            + "policy join=open replicas=3 \(policy)\nwait 5s\n"
    }

    private func dryRun(_ action: Request.Action, after script: String) throws -> ResultValue {
        let world = try world(script)
        let request = Request(
            id: RequestID(unchecked: "dry"), principal: Principal(unchecked: "ann"), reason: "test",
            validFor: .seconds(60), onlyAt: nil, overrides: [], action: action)
        let outcome = RequestOutcome.dryRun(
            request, world.state, world.evidence, at: world.now, namesCluster: false)
        return try #require(outcome.resultValue)
    }

    private static let reasons: [(String, String)] = [
        ("policy replicas=3 placement=observe", "observe; `muster place` starts"),
        ("policy replicas=3 placement=propose", "an approval; `muster approve "),
        (
            "policy replicas=2\nwait 5s\nrequest pause\npolicy replicas=3",
            "`muster status` shows how to end the pause"
        ),
        (
            "policy replicas=3 placement=observe\nwait 5s\nrequest hold n3\nrequest hold n4\n"
                + "policy placement=act", "n3 is held, n4 is held"
        ),
        ("policy replicas=3 joins=observe", "n3 is no member yet, n4 is no member yet"),
        ("policy replicas=5\nwait 5m", "the cluster has only 4 nodes"),
        (
            "policy replicas=3 placement=observe\nwait 5s\nsilence n3 n4\nwait 1m",
            "n3 is down, n4 is down"
        ),
    ]

    @Test(arguments: reasons)
    func `a short group says why it gets no replica`(script: String, reason: String) throws {
        let start = "cluster n1 n2 n3 n4\nfound g1 n1 n2\n"
        let whole = start + script.replacing("policy r", with: "policy join=open r") + "\nwait 5s"
        let problem = try #require(try survey(whole).problems.first)
        #expect(problem.kind == .short && problem.sentence.contains(reason), "\(problem.sentence)")
    }

    @Test func `a group with too many replicas is a problem until they leave`() throws {
        let script = "cluster n1 n2 n3 n4 groups g1\npolicy replicas=3 placement=observe\nwait 5s\n"
        let problem = try #require(try survey(script).problems.first)
        #expect(problem.kind == .surplus && problem.sentence.hasPrefix("it has 1 replica too many"))
        #expect(try survey(script + "request place\nwait 1m").problems.isEmpty)
    }

    private static let notes: [(String, String)] = [
        ("zone a n1 n2 n3 n4\n" + four, "all nodes are in the zone a"),
        ("zone a n1 n2\n" + four, "without a zone count as one zone: n3, n4"),
        (four + "policy replicas=4\nwait 2m", "4 tolerate no more failures than 3"),
        (four + "policy replicas=5\nwait 2m", "only 4 nodes can have replicas"),
        (four + "silence n1 n4\nwait 1m", "no move starts while removals are suspended"),
        (four + "silence n4\nwait 1m", "keep their replicas until their removal begins: n4"),
    ]

    @Test(arguments: notes)
    func `a note describes what concerns all groups`(script: String, note: String) throws {
        let notes = try survey(script).notes
        #expect(notes.contains { $0.contains(note) }, "\(notes)")
    }

    @Test func `a healthy cluster has neither notes nor problems`() throws {
        let survey = try survey(Self.four)
        #expect(survey.notes.isEmpty && survey.problems.isEmpty)
    }

    @Test func `balance says what it waits for`() throws {
        let script = many(4, "placement=observe")
        #expect(
            try survey(script).notes.last?.hasSuffix("`muster place` starts one round of moves")
                == true)
        let notes = try survey(script + "silence n5\nwait 1m\npolicy placement=act").notes
        #expect(notes.last?.hasSuffix("these nodes are neither up nor removed: n5") == true)
    }

    @Test func `a crowded zone is in the problems, the zones and the metrics`() throws {
        let survey = try survey(
            "zone a n1 n2\nzone b n3\nzone c n4 n5\n" + many(2, "placement=observe"))
        #expect(survey.problems.map(\.kind) == [.crowded, .crowded])
        #expect(survey.problems.first?.sentence.hasPrefix("it stops if the zone a fails") == true)
        #expect(survey.zones.map(\.crowded) == [2, 0, 0])
        var page = MetricsPage()
        PlacementMetrics([survey.state]).write(to: &page)
        for line in [
            #"problems{cluster="c",kind="crowded"} 2"#, #"crowded_zones{cluster="c"} 1"#,
            #"zone_crowded_groups{cluster="c",zone="a"} 2"#,
            #"node_replicas{cluster="c",node="n1",zone="a"} 2"#,
            #"node_leaders{cluster="c",node="n1",zone="a"} 2"#,
        ] {
            #expect(page.text.contains("muster_placement_\(line)\n"))
        }
        #expect(!page.text.contains("g1"))
    }

    @Test func `the number of nodes with metrics is limited`() throws {
        let state = try survey(Self.four).state
        var page = MetricsPage()
        PlacementMetrics(Array(repeating: state, count: 300)).write(to: &page)
        let lines = page.text.split(separator: "\n")
        #expect(
            lines.count { $0.hasPrefix("muster_placement_node_going") } == PlacementMetrics.nodesMax
        )
    }

    @Test func `only moves that wait for other copies say so`() throws {
        let survey = try survey(many(3, "movesMax=1 placement=observe") + "request drain n3")
        let obstacles = survey.moves.map {
            survey.obstacle(in: $0.group) ?? ""
        }
        #expect(obstacles.map { $0.hasPrefix("its turn: 1 of 1") } == [false, true, true])
        #expect(survey.traffic[NodeID(unchecked: "n3")]?.going == 3)
    }

    @Test(arguments: [false, true])
    func `a dry run counts all moves, and lists and proves the first`(removes: Bool) throws {
        let node = NodeID(unchecked: "n3")
        let result = try dryRun(
            removes ? .remove(node: node) : .drain(node: node), after: many(70, "placement=observe")
        )
        #expect(result["movesTotal"] == 70.resultValue && result["moves"]?.elements.count == 64)
        #expect(
            result["movesByNode"]?.elements.map { $0["coming"] } == [0, 35, 35].map(\.resultValue))
        let proofs = result["proofs"]?.elements ?? []
        #expect(proofs.count == 64 && proofs.allSatisfy { $0["refusal"] == nil })
    }

    @Test func `a dry run of configure predicts the moves that follow each other`() throws {
        var patch = PolicyPatch()
        (patch.replicas, patch.placement) = (3, .act)
        let script = "cluster n1 n2 n3\nfound g1 n1\npolicy join=open replicas=1\nwait 20s"
        let result = try dryRun(.configure(patch), after: script)
        #expect(result["movesTotal"] == 2.resultValue && result["proofs"]?.elements.count == 1)
    }

    @Test func `a dry run of place says what remains`() throws {
        let script = "cluster n1 n2 n3\nfound g1 n1\npolicy join=open replicas=3 placement=observe"
        let result = try dryRun(.place, after: script + "\nwait 20s")
        #expect(result["movesTotal"] == 1.resultValue)
        let summary = String(describing: result["movesSummary"])
        #expect(summary.contains("it lacks 1 replica"))
    }

    @Test(arguments: [
        ("placement", "placement --"), ("dry-run/place", "place --dry-run --"),
        ("dry-run/drain/n3", "drain --dry-run -- n3"),
        ("dry-run/move/g1?from=n1&to=n4", "move --from=n1 --to=n4 --dry-run -- g1"),
    ])
    func `the HTTP API serves placement and its dry runs`(path: String, line: String) throws {
        let target = try #require(HTTPTarget("/api/v1/" + path))
        let request = HTTPRequest("GET", target, headers: [.init("host", "localhost")])
        var input: CommandInput?
        if case .query(let call) = ServeRouter(.console(Table.api, allowsRequests: false)).route(
            request)
        {
            input = call.input
        }
        #expect(input?.description == line)
    }

    @Test(arguments: [2, 70])
    func `the group that tolerates the fewest failures gets the first copy`(others: Int) throws {
        let script =
            "cluster n1 n2 n3 n4 n5 n6 n7 n8\n"
            + (1...others).map { "found g\(100 + $0) n3 n4 n5 n1 n6\n" }.joined()
            + "found g999 n3 n4 n5 n1 n2\n"
            + "policy join=open replicas=5 movesMax=1 placement=observe removalDelay=1m\n"
            + "wait 5s\nsilence n1 n2\nwait 40s\ncarry off\npolicy placement=act\nwait 90s"
        let first = try world(script).issued.first { $0.command.action != .observeGroup }
        #expect(first?.command.group == GroupID(unchecked: "g999"))
    }

    @Test func `a group that nobody reports is named, and nothing moves`() throws {
        let survey = try survey(
            "views none\ncluster n1 n2 n3 groups g1\npolicy replicas=3\nwait 1m")
        #expect(survey.notes.contains { $0.hasSuffix("no leader's agent has reported: g1") })
        #expect(survey.moves.isEmpty)
    }

    @Test func `two nodes are drained at the same time`() throws {
        let script = many(3, "placement=observe") + "request drain n1\nrequest drain n2\nwait 5m"
        let survey = try survey(script)
        #expect(survey.moves.isEmpty && survey.problems.isEmpty)
        #expect(survey.state.groups.count == 3)
        for group in survey.state.groups.values {
            #expect(group.voters.map(\.text) == ["n3", "n4", "n5"])
        }
    }

    @Test(arguments: [
        ("", "b", "without a zone"), ("zone a n1 n2 n3 n4\n", "", "without a zone"),
        ("zone a n1 n2 n3 n4\n", "b", "no other zone has a node"),
    ])
    func `replicas follow a zone that appears, disappears or changes`(
        before: String, zone: String, reason: String
    ) throws {
        var runner = ScriptRunner()
        _ = try runner.run(
            before + "cluster n1 n2 n3 n4\nfound g1 n1 n2 n3\npolicy join=open replicas=3\nwait 20s"
        )
        let node = NodeID(unchecked: "n4")
        runner.world.nodes.update(node) { $0.zone = zone }
        _ = try runner.run("restart n4\nwait 5m")
        let survey = PlacementSurvey(runner.world.state, at: runner.world.now)
        #expect(survey.moves.isEmpty)
        #expect(survey.state.groups.values.map { $0.voters.contains(node) } == [true])
        let told = survey.notes + survey.problems.map(\.sentence)
        #expect(told.contains { $0.contains(reason) }, "\(told)")
    }

    @Test(arguments: ["n1 n2 n3", "n1 n2 n3 n4 n5"])
    func `a group whose engine cannot add keeps its voters and says why`(nodes: String) throws {
        var runner = ScriptRunner()
        _ = try runner.run(
            "cluster \(nodes)\nfound g1 n1 n2\nfail addMember unsupported always\n"
                + "policy join=open replicas=3\nwait 10m")
        var sentences: [String] = []
        for _ in 0..<60 {
            _ = try runner.run("wait 1s")
            let survey = PlacementSurvey(runner.world.state, at: runner.world.now)
            sentences += survey.problems.map(\.sentence)
        }
        let named = sentences.count { $0.contains(" could not get a replica") }
        #expect(named > 30, "\(Set(sentences))")
        #expect(runner.world.state.groups.values.map(\.voters.count) == [2])
    }
}
