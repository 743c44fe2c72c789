import MusterCommandLine
import MusterFindings
import MusterJournal
import MusterModel
import MusterViews
import Testing

/// `nodes`, `groups`, `removals`, `changes` and dry runs agree with the findings of `status`.
@Suite struct FindingsInViewsTests {
    private static let three = "cluster n1 n2 n3 groups g1\npolicy join=listed\nwait 20s\n"
    private static let four = "cluster n1 n2 n3 n4 groups g1\npolicy join=listed\nwait 20s\n"
    private let n3 = NodeID(unchecked: "n3")
    private let n4 = NodeID(unchecked: "n4")

    private func snapshot(after script: String) throws -> ClusterSnapshot {
        var runner = ScriptRunner()
        _ = try runner.run(script)
        return ClusterSnapshot(runner.world.state, runner.world.evidence, now: runner.world.now)
    }

    private func lastNode(in snapshot: ClusterSnapshot) throws -> ResultValue {
        try #require(NodeView.all(snapshot, nil).last?.resultValue)
    }

    private func dryRun(_ action: Request.Action, after script: String) throws -> RequestOutcome {
        let snapshot = try snapshot(after: script)
        let request = Request(
            id: RequestID(unchecked: "dry"), principal: Principal(unchecked: "ann"), reason: "test",
            validFor: .seconds(60), onlyAt: nil, overrides: [], action: action)
        var outcome = RequestOutcome.dryRun(
            request, snapshot.state, try #require(snapshot.evidence), at: snapshot.now,
            namesCluster: false)
        outcome.addFindings(of: snapshot)
        return outcome
    }

    @Test(arguments: [false, true])
    func `a silent node is shown as failed only if its server does not work`(works: Bool) throws {
        let snapshot = try snapshot(
            after: Self.three + (works ? "contact n3\n" : "") + "silence n3\nwait 1m")
        let node = try lastNode(in: snapshot)
        #expect(NodeFindings.areLikely(in: snapshot.state))
        #expect(node["status"] == .text("down"))
        #expect(node["statusLabel"] == .text(works ? "agent silent" : "down"))
        #expect(node["finding"] == .text(works ? "agentSilent" : "memberDown"))
        let group = try #require(GroupView.all(snapshot).first?.resultValue)
        #expect(group["spare"] == .number(0))
        #expect(group["workingSpare"] == .number(works ? 1 : 0))
    }

    @Test func `nodes and groups show stopped servers and a lost majority as status does`() throws {
        var scene = IncidentScene()
        try scene.play([
            "\(IncidentScene.threeVoters)", .stopServer(of: "n2"), .stopServer(of: "n3"), "wait 1m",
        ])
        let snapshot = ClusterSnapshot(
            scene.world.state, scene.world.evidence, now: scene.world.now)
        #expect(try lastNode(in: snapshot)["finding"] == .text("serverDown"))
        let group = try #require(GroupView.all(snapshot).first?.resultValue)
        #expect(group["troubleLabel"] == .text("no majority"))
        #expect(group["workingSpare"] == .number(-1))
        #expect(
            NodeView.all(snapshot, nil).first?.resultValue?["groupConditions"]
                == .texts(snapshot.state.groups.keys.map(\.text)))
    }

    @Test func `a stopped leader is shown neither as up nor as a leader`() throws {
        var scene = IncidentScene()
        try scene.play([
            "\(IncidentScene.threeVoters)", .stopServer(of: "n1"), .stopServer(of: "n2"),
            .stopServer(of: "n3"), "wait 1m",
        ])
        let snapshot = ClusterSnapshot(
            scene.world.state, scene.world.evidence, now: scene.world.now)
        let group = try #require(GroupView.all(snapshot).first?.resultValue)
        #expect(group["leader"] != nil && group["workingLeader"] == nil)
        for node in NodeView.all(snapshot, nil).compactMap(\.resultValue) {
            #expect(node["condition"] == .text("server down"))
            #expect(node["groupConditions"] == .texts(snapshot.state.groups.keys.map(\.text)))
        }
    }

    @Test(arguments: [false, true])
    func `a permit excuses only a stop that follows it`(hasFailedBefore: Bool) throws {
        let steps: [IncidentStep] = [.permitToStop("n3"), "wait 20s", .stopServer(of: "n3")]
        var scene = IncidentScene()
        try scene.play(
            ["\(IncidentScene.threeVoters)"] + (hasFailedBefore ? steps.reversed() : steps))
        #expect(scene.problems == (hasFailedBefore ? ["serverDown n3"] : []))
    }

    @Test func `servers that wait for a dead machine are no second finding, and get no start`()
        throws
    {
        let starting = NodeProblem(untyped: .serverDown, "it starts", advice: "wait")
        var waiting = NodeProblem(
            untyped: .serverDown, "it starts, and waits", advice: "leave it running")
        waiting.awaited = [n3]
        var scene = IncidentScene()
        try scene.play([
            "\(IncidentScene.threeVoters)", "silence n3; server n1 off; server n2 off",
            .report(starting, waiting, on: "n1", "n2"), "wait 40s",
        ])
        #expect(
            scene.problems == ["memberDown n3"] && !scene.text.contains("start n1"), "\(scene.text)"
        )
    }

    @Test func `groups shows an alarm that blocks writes`() throws {
        var scene = IncidentScene()
        try scene.play([
            "\(IncidentScene.threeVoters)",
            .report(NodeProblem(untyped: .noSpace, "full"), on: "n3"),
        ])
        let group = GroupView.all(ClusterSnapshot(scene.world.state)).first?.resultValue
        #expect(group?["troubleLabel"] == .text("an alarm blocks writes"))
    }

    @Test func `a removal without a spare node shows its obstacle before its deadline`() throws {
        var scene = IncidentScene()
        try scene.play(["\(IncidentScene.placed)", .stream(on: "n3"), "silence n3; wait 40s"])
        let snapshot = ClusterSnapshot(
            scene.world.state, scene.world.evidence, now: scene.world.now)
        let removal = try #require(RemovalView.of(n3, in: snapshot)?.resultValue)
        #expect(removal["phase"] == .text("waiting") && removal["obstacle"] != nil)
    }

    @Test func `the first line of why does not call a working server down`() throws {
        let snapshot = try snapshot(after: Self.three + "contact n3\nsilence n3\nwait 1m")
        let findings = NodeFindings(snapshot).about([n3])
        let summary = NodeSummary(of: n3, in: snapshot.state, findings: findings)?.sentence ?? ""
        #expect(summary.contains("its server works") && !summary.contains("down"))
    }

    @Test func `a state without evidence has no findings`() throws {
        let state = try snapshot(after: Self.three + "silence n3\nwait 1m").state
        let node = try lastNode(in: ClusterSnapshot(state))
        #expect(node["finding"] == nil)
        #expect(node["removalLabel"] == .text("scheduled"))
    }

    @Test func `the nodes of a calm cluster are listed without evidence`() throws {
        #expect(!NodeFindings.areLikely(in: try snapshot(after: Self.three).state))
    }

    @Test func `an announced stop does not read as a scheduled removal`() throws {
        var snapshot = try snapshot(after: Self.three)
        snapshot.state.nodes.update(n3) { $0.stopAnnounced = true }
        #expect(try lastNode(in: snapshot)["removalLabel"] == .text("if it stays away"))
    }

    @Test func `a dry run of a replacement names the learner that has the only slot`() throws {
        let action = Request.Action.replace(node: n3, with: n4)
        let script = Self.three + "up r1\nrequest add r1 role=replica\nwait 30s\nup n4\nwait 1m\n"
        let blocked = try dryRun(action, after: script)
        #expect(
            blocked.word == .blocked && blocked.sentence.contains("taken by r1"),
            "\(blocked.sentence)")
        #expect(try dryRun(action, after: script + "request remove r1\nwait 30s").word == .possible)
    }

    @Test func `the count of working nodes omits removed ones, and needs a manager`() throws {
        let state = try snapshot(after: Self.four + "request remove n4\nwait 20s").state
        func label(_ problems: [Problem]) -> ResultValue? {
            ClusterHealth(ClusterView(AnyCluster(state)), problems: problems, isUnknown: false)
                .resultValue?["workingLabel"]
        }
        #expect(state.nodes[n4]?.liveness == .up && label([]) == .text("3 of 3"))
        #expect(label([Problem(.noManager, "no manager runs")]) == nil)
    }

    @Test func `a stream that is being copied has one count of its copies`() throws {
        func stream(working: [String], behind: [String]) -> Inventory {
            var group = ProtectedGroups(
                "orders", copies: working.map { NodeID(unchecked: $0) },
                behind: behind.map { NodeID(unchecked: $0) }, needed: 2)
            (group.kind, group.wanted, group.isProved) = ("stream", 3, true)
            var inventory = Inventory()
            inventory.protected = [group]
            return inventory
        }
        var scene = IncidentScene()
        try scene.play(["\(IncidentScene.threeVoters)"])
        scene.runner.world.state.nodes.updateAll {
            $0.inventory = stream(working: ["n1", "n2"], behind: ["n3"])
        }
        scene.runner.world.state.nodes.update(n3) {
            $0.inventory = stream(working: [], behind: ["n3"])
        }
        let copies = scene.findings.filter { $0.cause.code == .copiesMissing }
        #expect(copies.flatMap(\.symptoms).count == 1, "\(scene.text)")
        #expect(scene.text.contains("2 of 3 copies work"))
    }

    @Test func `a removed node shows no groups`() throws {
        var snapshot = try snapshot(after: Self.four + "request remove n4\nwait 20s")
        snapshot.state.nodes.update(n4) {
            $0.sync[GroupID(unchecked: "g1")] = .synced(LogIndex(1))
        }
        let node = try lastNode(in: snapshot)
        #expect(node["standing"] == .texts(["g1(synced)"]))
        #expect(node["groupLabels"] == .array([]))
    }

    @Test func `a removal whose replica has nowhere to go is blocked`() throws {
        let script = """
            cluster n1 n2 n3 n4
            found g1 n1 n2 n3
            policy join=open replicas=3
            wait 20s
            fail addMember rejected always
            request remove n3
            wait 1h
            """
        let snapshot = try snapshot(after: script)
        let rows = [
            RemovalView.of(n3, in: snapshot)?.resultValue,
            CurrentChangeView.of(n3, in: snapshot)?.resultValue,
        ]
        for row in rows {
            #expect(row?["phaseLabel"] == .text("blocked"))
            #expect(row?["finding"] == .text("changeStuck"))
            #expect(row?["obstacle"] != nil)
        }
    }

    @Test func `a removal that has just begun has no obstacle`() throws {
        let snapshot = try snapshot(after: Self.four + "carry off\nrequest remove n4")
        let removal = try #require(RemovalView.of(n4, in: snapshot)?.resultValue)
        #expect(removal["phaseLabel"] == .text("running"))
        #expect(removal["finding"] == nil)
    }

    @Test func `a removal does not run without a manager`() throws {
        var snapshot = try snapshot(after: Self.four + "carry off\nrequest remove n4")
        snapshot.missingManager = Problem(.noManager, "no manager has reported")
        let removal = try #require(RemovalView.of(n4, in: snapshot)?.resultValue)
        #expect(removal["phaseLabel"] == .text("blocked"))
        #expect(removal["finding"] == .text("noManager"))
    }

    @Test(arguments: [false, true])
    func `a dry run is possible only if the new server can start`(replaces: Bool) throws {
        let action: Request.Action =
            replaces
            ? .replace(node: n3, with: n4) : .add(node: n4, role: .voter, groups: .all, wipe: nil)
        let script =
            Self.three + (replaces ? "silence n3\n" : "") + "up n4 obstacle=hookMissing\nwait 1m\n"
        let blocked = try dryRun(action, after: script)
        #expect(blocked.word == .blocked && blocked.exitCode == .conflict)
        let findings = blocked.resultValue?["findings"]?.elements ?? []
        #expect(findings.contains { $0["nodes"] == .texts(["n4"]) })
        #expect(try dryRun(action, after: script + "obstacle n4\nwait 10s").word == .possible)
    }
}
