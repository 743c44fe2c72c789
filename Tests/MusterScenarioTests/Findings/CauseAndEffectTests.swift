import MusterFindings
import MusterModel
import MusterState
import MusterViews
import Testing

/// What belongs into one finding, and which steps it has.
@Suite struct CauseAndEffectTests {
    private let fullDisk = NodeProblem(
        untyped: .diskFull, "its disk is full", advice: "free some space")

    private func scene(_ beginning: String = IncidentScene.fiveVoters, after steps: IncidentStep...)
        throws -> IncidentScene
    {
        var scene = IncidentScene()
        try scene.play(["\(beginning)"] + steps + ["wait 40s"])
        return scene
    }

    @Test func `a dead machine and a stopped server are two findings`() throws {
        let scene = try scene(after: "silence n4", .stopServer(of: "n5"))
        #expect(scene.problems == ["memberDown n4", "serverDown n5"])
    }

    @Test func `a warning about a stopped replica is the cause of its unhealthy voter`() throws {
        let warning = NodeProblem(
            untyped: .other, group: GroupID(unchecked: "g1"), "its replica does not run",
            advice: "restart it")
        #expect(
            try scene(after: "server n5 off", .report(warning, on: "n5")).problems == [
                "serverDown n5"
            ])
        #expect(try scene(after: .report(warning, on: "n5")).problems.isEmpty)
    }

    @Test func `a hold does not excuse a voter that fails to start with its server`() throws {
        let warning = NodeProblem(
            untyped: .other, group: GroupID(unchecked: "g1"), "its replica has no files",
            advice: "add it again")
        let scene = try scene(
            after: "request hold n5; wait 5s; server n5 off", .report(warning, on: "n5"))
        #expect(scene.problems == ["serverDown n5"])
    }

    @Test func `a removed server that the engine needs is the one cause of its lost majorities`()
        throws
    {
        var scene = try scene(
            after: "request remove n5; wait 30s", .engineGroups(on: "n1", missing: ["n5"]))
        #expect(scene.problems == ["serverDown n5"])
        #expect(scene.findings[0].severity == .outage && scene.text.contains("; start n5 again"))

        try scene.play([.engineGroups(on: "n1", "n5", missing: [])])
        #expect(scene.problems == [])
    }

    @Test func `nobody is told to start a removed server on an empty disk`() throws {
        let scene = try scene(
            after: "policy join=listed; request remove n5; wait 30s; silence n5; wait 40s; wipe n5",
            .engineGroups(on: "n1", missing: ["n5"]))
        #expect(scene.problems == ["majorityLost n5"])
        #expect(!scene.text.contains("start n5 again"))
    }

    @Test func `a freeze that is ending calls nobody silent`() throws {
        var scene = try scene(after: "silence n3 n4 n5")
        try scene.play(["return n3; return n4; return n5; wait 3s"])
        #expect(scene.world.state.freeze != nil)
        #expect(!scene.text.contains("are silent"), "\(scene.text)")
    }

    @Test func `a hold does not explain a full disk`() throws {
        let scene = try scene(
            after: "request hold n5; wait 5s", .report(fullDisk, on: "n5"), "silence n5")
        #expect(scene.problems == ["diskFull n5"])
    }

    @Test func `nobody is told to start a held server`() throws {
        let scene = try scene(
            after: "request hold n5; wait 5s", .stopServer(of: "n5"), .stopServer(of: "n4"))
        #expect(scene.problems == ["serverDown n4"])
        #expect(!scene.text.contains("n5: its server"))
    }

    @Test func `a silent agent does not explain a full disk`() throws {
        let scene = try scene(after: .report(fullDisk, on: "n5"), "silence n5; contact n5")
        #expect(scene.problems == ["agentSilent n5", "diskFull n5"])
    }

    @Test func `an alarm of all nodes does not explain why one server has stopped`() throws {
        let alarm = NodeProblem(untyped: .noSpace, "the quota is used up")
        let scene = try scene(
            IncidentScene.threeVoters, after: .report(alarm, on: "n1", "n2"), "server n3 off",
            .report(alarm, NodeProblem(untyped: .serverDown, "it does not run"), on: "n3"))
        #expect(scene.problems == ["diskFull n1 n2 n3", "serverDown n3"])
    }

    @Test func `an engine that refuses writes is an outage, but no lost majority`() throws {
        let alarm = NodeProblem(untyped: .noSpace, "the quota is used up")
        let scene = try scene(after: "silence n5", .report(alarm, on: "n1"))
        let worst = try #require(scene.findings.first)
        #expect(worst.codeAndNodes == "diskFull n1" && worst.severity == .outage)
        #expect(worst.symptoms.allSatisfy { $0.severity != .loss })
    }

    @Test func `a hold explains why its server cannot be observed`() throws {
        let unseen = NodeProblem(untyped: .unobserved, "the hook has failed")
        let scene = try scene(after: "request hold n5; wait 5s", .report(unseen, on: "n4", "n5"))
        #expect(scene.problems == ["serverUnobserved n4"])
    }

    @Test func `a full disk explains why its own server has stopped`() throws {
        let stopped = NodeProblem(untyped: .serverDown, "it does not run", advice: "start it")
        let scene = try scene(after: "server n5 off", .report(fullDisk, stopped, on: "n5"))
        #expect(scene.problems == ["diskFull n5"])
        #expect(scene.text.contains("free some space; start it"))
    }

    @Test func `a partition does not explain why a bystander lags`() throws {
        let scene = try scene(
            after: .cut("n5", from: "n1", "n2", "n3", "n4"), "lag n5 100000; lag n2 100000")
        #expect(scene.problems == ["networkPartition n5", "voterUnhealthy n2"])
    }

    @Test(arguments: [false, true])
    func `a report from before a restart shows a partition only if it lasts`(_ lasts: Bool) throws {
        var unreached = NodeProblem(untyped: .other, "its server cannot reach n5")
        unreached.unreached = [NodeID(unchecked: "n5")]
        let scene = try scene(
            after: .report(unreached, on: "n2"), "wait 5s; restart n5",
            lasts ? "wait 60s" : "wait 1s")
        #expect(scene.problems.contains { $0.hasPrefix("networkPartition") } == lasts)
    }

    @Test func `no forced recovery is advised while a silent voter may have its data`() throws {
        let scene = try scene(
            IncidentScene.threeVoters, after: "silence n2 n3", .majorityEnds, "wait 15s; disk n2")
        #expect(scene.problems == ["diskLost n2", "memberDown n3"])
        let worst = try #require(scene.findings.first).sentence
        #expect(
            worst.contains(/start n3 again.*follow the guide/) && !worst.contains("start n2"),
            "\(worst)")
        #expect(!worst.contains("force"), "\(worst)")
    }

    @Test func `of several remaining voters none is named for a forced recovery`() throws {
        let scene = try scene(
            IncidentScene.fiveVoters,
            after: "silence n3 n4 n5; wait 15s; disk n3; disk n4; disk n5; wait 5s")
        let worst = try #require(scene.findings.first).sentence
        #expect(worst.contains("find the member with the newest data"), "\(worst)")
    }

    @Test func `nobody is told to add a node during a replacement`() throws {
        var scene = try scene(
            "engine addNeedsAllVoters; " + IncidentScene.threeVoters, after: "silence n3; wait 1m")
        try scene.play(["up n4"])
        var wasTooSmall = false
        for _ in 0..<40 {
            try scene.play(["wait 1s"])
            if scene.findings.contains(where: { $0.cause.code == .tooFewVoters }) {
                wasTooSmall = true
            }
            #expect(!scene.text.contains("add a node"))
        }
        #expect(wasTooSmall && scene.findings.isEmpty, "\(scene.text)")
    }

    @Test(arguments: [IncidentScene.threeVoters, IncidentScene.placed], ["observe", "propose"])
    func `a lost disk needs a request, and nobody is told to start its server`(
        beginning: String, mode: String
    ) throws {
        let scene = try scene(
            beginning,
            after: "policy replacement=\(mode) placement=\(mode); silence n3; wait 15s; disk n3",
            .stopServer(of: "n3"))
        #expect(scene.problems == ["diskLost n3"])
        #expect(
            !scene.text.contains(/start (it|n3)\b/) && scene.text.contains("`muster "),
            "\(scene.text)")
    }

    @Test func `nobody is told to start a server that Muster is about to start`() throws {
        var scene = try scene(IncidentScene.threeVoters, after: "silence n3")
        try scene.play(["holdup n3; disk n3", .stopServer(of: "n3"), "wait 6s"])
        #expect(scene.world.replicas(on: NodeID(unchecked: "n3")) == [])
        #expect(scene.problems == ["diskLost n3"])
        #expect(!scene.text.contains("; start it"))
    }

    @Test func `nobody is told to wait for a repair that lacks a majority`() throws {
        var scene = try scene(IncidentScene.threeVoters, after: "silence n3")
        try scene.play(["holdup n1; holdup n2; disk n3", .stopServer(of: "n3"), "wait 6s"])
        #expect(scene.text.contains("Muster is giving it the data"), "\(scene.text)")
        try scene.play([.stopServer(of: "n1"), .stopServer(of: "n2"), "wait 20s"])
        #expect(!scene.text.contains("Muster is giving it the data"), "\(scene.text)")
    }

    @Test func `a new disk that needs no replica is not asked to be replaced`() throws {
        let node = NodeID(unchecked: "n3")
        var scene = try scene(
            IncidentScene.placed,
            after: "policy replacement=observe placement=observe; silence n3; wait 15s; disk n3")
        #expect(scene.world.state.refusalStillInEffect(of: node)?.code == .storeChanged)
        try scene.play(["up n4; wait 20s; request drain n3; wait 3m"])
        #expect(scene.world.replicas(on: node) == [])
        #expect(scene.world.state.refusalStillInEffect(of: node) == nil)
    }

    @Test func `servers with different URLs are not described by the URL of the first`() throws {
        func silence(_ host: Int) -> NodeProblem {
            NodeProblem(untyped: .serverDown, "nothing answers at http://10.0.0.\(host)")
        }
        let scene = try scene(
            after: "server n4 off; server n5 off", .report(silence(4), on: "n4"),
            .report(silence(5), on: "n5"))
        #expect(scene.problems == ["serverDown n4", "serverDown n5"])
    }

    @Test func `a missing hook is the cause once a join needs it`() throws {
        let missing = NodeProblem(untyped: .hookMissing, "there is no program startMember")
            .preventingStart
        var scene = try scene(after: "policy joins=observe; up n6", .report(missing, on: "n6"))
        #expect(scene.problems == [])
        try scene.play(["defect n6 rejects; request add n6; wait 2m"])
        #expect(scene.problems == ["serverDown n6"], "\(scene.text)")
    }

    @Test(arguments: [(IncidentScene.threeVoters, true), (IncidentScene.fiveVoters, false)])
    func `a removal that will need a successor says so before its deadline`(
        beginning: String, needsSuccessor: Bool
    ) throws {
        let scene = try scene(beginning, after: "silence n3")
        #expect(scene.problems == ["memberDown n3"])
        let codes = scene.findings.flatMap(\.symptoms).map(\.code)
        #expect(codes.contains(.removalBlocked) == needsSuccessor)
    }

    @Test func `the restore of all nodes is one finding`() throws {
        var scene = try scene(IncidentScene.threeVoters, after: "restore new")
        #expect(scene.problems == ["foreignData n1 n2 n3"])
        try scene.play([.followAdvice, "wait 20s"])
        #expect(scene.problems == [])
    }

    @Test func `a former member that founds another cluster has a notice`() throws {
        let scene = try scene(
            IncidentScene.fiveVoters, after: "hand remove n5; wait 30s; anew n5 other")
        #expect(scene.text.contains("the former member n5 now has the data of another cluster"))
    }

    @Test func `a dead node does not explain why its successor rejects replicas`() throws {
        let scene = try scene(
            IncidentScene.placed, after: "up n4; defect n4 rejects; silence n3; wait 5m")
        #expect(scene.problems == ["changeStuck n4", "memberDown n3"])
    }

    @Test func `a new node is advised before replicas are given up`() throws {
        let text = try scene(IncidentScene.placed, after: "silence n3; wait 2m").text
        #expect(text.contains(/start a new node.*--below-floor/), "\(text)")
    }

    @Test func `thousands of faulty nodes have a finding each`() {
        let cluster = ClusterID(unchecked: "c")
        let symptoms = (10_000..<15_000).flatMap { number in
            [FindingCode.voterUnhealthy, .serverDown].map {
                Symptom($0, .foundInLog, in: cluster, nodes: [NodeID(unchecked: "n\(number)")])
            }
        }
        let findings = Finding.all(among: symptoms) { $0 }
        #expect(
            findings.count { $0.cause.code == .serverDown && $0.effects.map(\.nodes) == [$0.nodes] }
                == 5000)
    }
}
