import MusterFindings
import MusterModel
import MusterState
import MusterViews
import Testing

/// Which node a finding blames when two things are wrong at once.
@Suite struct BlameTests {
    private var scene = IncidentScene()
    private let group = GroupID(unchecked: "g1")

    @Test mutating func `each stopped voter of a lost majority is an outage`() throws {
        try scene.play([
            "\(IncidentScene.threeVoters)", .stopServer(of: "n2"), "silence n3", .majorityEnds,
            "wait 40s",
        ])
        #expect(scene.problems == ["memberDown n3", "serverDown n2"])
        #expect(scene.findings.prefix(2).allSatisfy { $0.severity == .outage })
        #expect(isConcerned(.node(NodeID(unchecked: "n1"))))
    }

    @Test mutating func `a listed node with unfit settings is named until they fit`() throws {
        try scene.play([
            "\(IncidentScene.threeVoters)", .quota(80, on: "n1", "n2", "n3"),
            "policy joins=observe; up n4", .quota(7, on: "n4"), "policy joins=act; wait 10s",
        ])
        #expect(scene.text.contains("n4 is up, but cannot join"), "\(scene.text)")
        #expect(scene.text.contains("its quota is 7, and the members need at least 80"))

        try scene.play([.quota(80, on: "n4"), "wait 1s"])
        #expect(!scene.text.contains("cannot join"), "\(scene.text)")
    }

    @Test mutating func `a silent majority is an outage, but is not called lost`() throws {
        try scene.play(["\(IncidentScene.threeVoters)", "silence n2 n3; wait 40s"])
        let world = scene.world
        let found = ClusterProblems(of: world.state, world.evidence, now: world.now, isAlone: true)
        #expect(found.isUnknown && !found.problems.contains(where: \.isLoss))
        #expect(scene.findings[0].severity == .outage, "\(scene.text)")
        #expect(scene.findings[0].symptoms.contains { $0.code == .leaderUnknown })
    }

    @Test(arguments: [true, false])
    mutating func `a forced recovery is advised only if the majority is known to have failed`(
        isKnown: Bool
    ) throws {
        try scene.play([
            "\(IncidentScene.threeVoters)", .stopServer(of: "n2"),
            isKnown ? .stopServer(of: "n3") : "silence n3", .majorityEnds, "wait 40s",
        ])
        let world = scene.world
        let loss = try #require(
            ClusterProblems.loss(of: group, in: world.state, world.evidence, now: world.now, nil))
        #expect(loss.contains("force n1") == isKnown && loss.contains("#a-lost-majority"))
    }

    @Test mutating func `servers that wait for a stopped one are its effect`() throws {
        var waiting = NodeProblem(untyped: .serverDown, "it is still starting")
        waiting.awaited = [NodeID(unchecked: "n3")]
        try scene.play([
            "\(IncidentScene.threeVoters)", .stopServer(of: "n1"), .stopServer(of: "n2"),
            .stopServer(of: "n3"), .report(waiting, on: "n1", "n2"), "wait 40s",
        ])
        #expect(scene.problems == ["serverDown n3"], "\(scene.text)")
        #expect(scene.findings[0].severity == .outage)
        #expect(!scene.text.contains("start n1"))
    }

    @Test mutating func `a warning about a missing server adds its step to that server's finding`()
        throws
    {
        var warning = NodeProblem(
            untyped: .other, "the engine still counts n4", advice: "dismiss it")
        warning.awaited = [NodeID(unchecked: "n4")]
        try scene.play([
            "\(IncidentScene.threeVoters)", .engineGroups(on: "n1", "n2", "n3", missing: ["n4"]),
            .report(warning, on: "n1"),
        ])
        #expect(scene.findings.map(\.codeAndNodes) == ["serverDown n4"], "\(scene.text)")
        #expect(scene.text.contains("dismiss it"))
    }

    @Test mutating func `a warning about a member that has left does not blame its reporter`()
        throws
    {
        var warning = NodeProblem(
            untyped: .other, group: group, "n9 has never started", advice: "start it empty")
        warning.awaited = [NodeID(unchecked: "n9")]
        try scene.play(["\(IncidentScene.threeVoters)", .report(warning, on: "n1")])
        #expect(scene.text == "")
    }

    @Test mutating func `a warning against a start outlasts the agent that gave it`() throws {
        let warning = NodeProblem(untyped: .alarm, "only it knows jobs", advice: "leave it running")
        try scene.play([
            "\(IncidentScene.threeVoters)",
            .engineGroups(on: "n1", "n2", "n3", missing: [], needed: 0),
            .report(warning.preventingStart, on: "n3"), "silence n3; wait 2m",
        ])
        #expect(scene.problems == ["memberDown n3"])
        let step = try #require(scene.findings[0].lines.first { $0.hasPrefix("to do") })
        #expect(step.contains("do not simply start n3") && step.contains(warning.text))
    }

    @Test mutating func `a freeze is told once, and not again for each silent node`() throws {
        try scene.play(["\(IncidentScene.threeVoters)", "silence n2 n3; contact n2; wait 3m"])
        let lines = scene.findings.flatMap(\.lines)
        #expect(lines.count { $0.contains("may be cut off") } == 1, "\(lines)")
        #expect(lines.contains { $0.contains("member n3 is down") }, "\(lines)")
    }

    @Test(arguments: [true, false])
    mutating func `an alarm is an outage if it blocks writes`(blocksWrites: Bool) throws {
        var alarm = NodeProblem(untyped: .alarm, "it lacks memory")
        alarm.blocksWrites = blocksWrites
        try scene.play(["\(IncidentScene.threeVoters)", .report(alarm, on: "n2")])
        #expect(scene.findings.map(\.severity) == [blocksWrites ? .outage : .problem])
    }

    @Test(arguments: ["wait 70s", "request hold n1; wait 5s"])
    mutating func `elections after a calm or during a hold are no series`(_ pause: String) throws {
        try scene.play([
            "\(IncidentScene.threeVoters); elect n2; wait 10s; elect n3; wait 10s; elect n1; wait 10s",
            "\(pause); elect n2; wait 5s",
        ])
        #expect(!scene.findings.flatMap(\.symptoms).contains { $0.code == .leaderUnstable })
    }

    @Test mutating func `a voter whose agent watches the wrong server still works`() throws {
        let mistake = NodeProblem(
            untyped: .wrongServer, "it is not of this node", advice: "correct it")
        try scene.play([
            "\(IncidentScene.threeVoters)", .report(mistake, on: "n2"),
            "silence n2; contact n2; wait 2m",
        ])
        #expect(scene.problems == ["wrongServer n2"])
        #expect(!scene.findings[0].symptoms.contains { $0.code == .voterUnhealthy })
        #expect(!scene.findings[0].lines.contains { $0.contains("is silent") }, "\(scene.text)")
    }

    @Test(arguments: [("n1 n2 n3", true), ("n1 n2 n3 n4 n5", false)])
    mutating func `the risk says whether another voter may fail`(voters: String, isLast: Bool)
        throws
    {
        try scene.play([
            "data ours; cluster \(voters) groups g1; policy join=open; wait 10s",
            .stopServer(of: "n3"), "wait 20s",
        ])
        let risk = try #require(scene.findings[0].lines.first { $0.hasPrefix("risk:") })
        #expect(risk.contains("would not survive") == isLast)
    }

    @Test mutating func `a silent agent is named although no manager records it`() throws {
        try scene.play(["\(IncidentScene.threeVoters)", "away; silence n3; contact n3; wait 1m"])
        #expect(scene.problems == ["agentSilent n3", "decisionsLate"])
    }

    @Test mutating func `a waiting node is offered in place of a dead member`() throws {
        try scene.play([
            "data ours; cluster n1 n2 n3 groups g1; policy join=listed removalDelay=1h; wait 10s",
            "up n4; silence n3; wait 1m",
        ])
        #expect(scene.problems == ["memberDown n3"])
        #expect(scene.text.contains("`muster replace n3 --with n4`"), "\(scene.text)")
    }

    @Test mutating func `a working voter with a wrong address is part of the majority`() throws {
        let typo = NodeProblem(untyped: .addressWrong, group: group, "the list has another address")
        try scene.play([
            "\(IncidentScene.threeVoters)", .report(typo, on: "n2"), .stopServer(of: "n3"),
            "wait 20s",
        ])
        #expect(scene.problems == ["addressWrong n2", "serverDown n3"])
        #expect(scene.findings.allSatisfy { $0.severity != .outage }, "\(scene.text)")
    }

    @Test(arguments: ["disk n2; disk n3", "up n2 applied=0; up n3 applied=0; return n2 n3"])
    mutating func `two lost disks that take the majority are one finding`(starts: String) throws {
        try scene.play([
            "\(IncidentScene.threeVoters)", "silence n2 n3; wait 40s; \(starts); wait 1m",
        ])
        #expect(scene.problems == ["diskLost n2 n3"], "\(scene.text)")
        #expect(!scene.text.contains("has another disk now"))
    }

    @Test mutating func `servers that have failed in part leave the majorities standing`() throws {
        var crash = NodeProblem(untyped: .serverSilent, "it has crashed", advice: "get a permit")
        crash.keepsVoting = true
        try scene.play([
            "\(IncidentScene.threeVoters)", .engineGroups(on: "n1", "n2", "n3", missing: []),
            .report(crash, on: "n2", "n3"), "wait 20s",
        ])
        #expect(scene.findings.allSatisfy { $0.severity != .outage }, "\(scene.text)")
        #expect(scene.text.contains("get a permit"), "\(scene.text)")
    }

    @Test mutating func `voters that only lag are no outage`() throws {
        try scene.play(["\(IncidentScene.threeVoters)", "lag n2 100000; lag n3 100000; wait 30s"])
        #expect(scene.findings.map(\.severity) == [.problem], "\(scene.text)")
        #expect(scene.text.contains("too few voters keep up"))
    }

    @Test mutating func `a forced recovery is the last step`() throws {
        try scene.play([
            "\(IncidentScene.threeVoters)", .stopServer(of: "n2"), .stopServer(of: "n3"),
            "wait 20s; silence n2 n3; wait 40s",
        ])
        #expect(scene.findings[0].lines.last?.contains("last resort") == true, "\(scene.text)")
    }

    @Test mutating func `an alarm of a group belongs to the story of that group`() throws {
        let alarm = NodeProblem(untyped: .noSpace, group: group, "the quota is used up")
        try scene.play(["\(IncidentScene.threeVoters)", .report(alarm, on: "n1", "n2", "n3")])
        #expect(isConcerned(.group(group)))
    }

    @Test mutating func `a server that returns without its agent is no outage`() throws {
        let hang = NodeProblem(untyped: .serverSilent, "it does not answer", advice: "restart it")
        try scene.play([
            "\(IncidentScene.threeVoters)", .stopServer(of: "n3"), "wait 20s",
            .report(hang, on: "n2"),
        ])
        #expect(
            scene.text.contains("leave it running") && !scene.text.contains("restart"),
            "\(scene.text)")

        try scene.play(["silence n2; contact n2; wait 40s"])
        #expect(scene.problems == ["agentSilent n2", "serverDown n3"])
        #expect(
            scene.findings.allSatisfy { $0.severity != .outage }
                && !scene.text.contains("does not answer"))
    }

    @Test
    mutating func `the owner of a permit is warned when the group can no longer spare the node`()
        throws
    {
        try scene.play(["\(IncidentScene.threeVoters)", .permitToStop("n1"), "wait 10s"])
        #expect(scene.text.contains("`muster finish n1") && !scene.text.contains("not to use"))

        try scene.play(["silence n3; wait 40s"])
        let steps = scene.findings[0].lines.filter { $0.hasPrefix("to do:") }
        #expect(steps.first?.contains("not to use the permit to stop n1") == true, "\(scene.text)")
    }

    @Test mutating func `a stream with one copy is unavailable while its server is down`() throws {
        try scene.play(["\(IncidentScene.threeVoters)", .stream(on: "n3"), .stopServer(of: "n3")])
        let unavailable = scene.findings[0].symptoms.filter { $0.code == .copiesMissing }
        #expect(
            scene.problems == ["serverDown n3"]
                && unavailable.map(\.nodes) == [["n3"].map(NodeID.init(unchecked:))])
    }

    @Test mutating func `no removal is promised while a majority is lost`() throws {
        try scene.play([
            "\(IncidentScene.threeVoters)", .stopServer(of: "n2"), "silence n3", .majorityEnds,
            "wait 40s",
        ])
        #expect(!scene.text.contains("tries to remove"), "\(scene.text)")
    }

    @Test mutating func `a node that waits outside is offered for the replicas of a dead one`()
        throws
    {
        try scene.play([
            "\(IncidentScene.placed)", "policy join=listed; silence n3; wait 3m; up n4; wait 30s",
        ])
        #expect(scene.text.contains("`muster add n4`"), "\(scene.text)")

        try scene.play([.followAdvice, "wait 2m"])
        #expect(scene.problems == [])
    }

    @Test
    mutating func `a group that lacks a replica asks for no node if the mode is the obstacle`()
        throws
    {
        try scene.play([
            "\(IncidentScene.placed)", "policy placement=observe; found g4 n1; wait 30s",
        ])
        #expect(
            scene.text.contains("`muster place`") && !scene.text.contains("add a node"),
            "\(scene.text)")
    }

    @Test mutating func `two nodes with the same problem each keep their own command`() throws {
        try scene.play(["\(IncidentScene.fiveVoters)"])
        for node in ["n4", "n5"] {
            let problem = NodeProblem(
                untyped: .serverDown, "it is stopped", advice: "run `start \(node)`")
            try scene.play([.report(problem, on: node)])
        }
        #expect(scene.text.contains("`start n4`") && scene.text.contains("`start n5`"))
    }

    @Test mutating func `a hanging server explains why no leader reports`() throws {
        let hang = NodeProblem(untyped: .serverSilent, "it does not answer", advice: "restart it")
        try scene.play([
            "\(IncidentScene.threeVoters)", .report(hang, on: "n3"), "views none; wait 40s",
        ])
        #expect(scene.problems == ["serverSilent n3"])
    }

    @Test mutating func `groups with other voters are not said to need the same ones`() throws {
        try scene.play([
            "cluster n1 n2 n3 n4; found g1 n1 n2 n4; found g2 n1 n3 n4; wait 22s",
            "policy replicas=3 placement=observe", .stopServer(of: "n4"), "wait 20s",
        ])
        let lines = scene.findings[0].lines.joined()
        #expect(lines.contains("one more failure stops") && !lines.contains("needs each of"))
    }

    @Test mutating func `only a request accepts a forced recovery beside an intact majority`()
        throws
    {
        try scene.play([
            "\(IncidentScene.threeVoters)", .stopServer(of: "n1"), .stopServer(of: "n2"),
            "force n3; wait 1m",
        ])
        #expect(scene.world.state.groups[group]?.voters.count == 3)
        #expect(scene.problems == ["separateGroup n3 n1 n2"], "\(scene.text)")

        try scene.play([.followAdvice, "wait 10s"])
        #expect(scene.world.state.groups[group]?.voters.count == 1)
    }

    @Test mutating func `stopped servers are an outage also without reports about their groups`()
        throws
    {
        let stop = NodeProblem(untyped: .serverDown, "it does not run")
        try scene.play([
            "\(IncidentScene.threeVoters)", "views none", .report(stop, on: "n1", "n2", "n3"),
        ])
        var state = scene.world.state
        state.at = scene.world.now
        let findings = ClusterProblems(of: state, Evidence(), now: scene.world.now, isAlone: true)
            .findings
        #expect(findings.contains { $0.severity == .outage })
    }

    private func isConcerned(_ subject: CausalStory.Subject) -> Bool {
        scene.findings.contains { subject.isConcerned(by: $0, in: scene.world.state) }
    }
}
