import MusterModel
import MusterState
import MusterViews
import Testing

/// Without learners, a node votes before it has the data. Its change is done when it has both.
@Suite struct NewVoterTests {
    private var runner = ScriptRunner()
    private var state: ClusterState { runner.world.state }
    private var outcome: RequestRecord.Outcome? { state.requests.last?.outcome }
    private var voters: [String] { state.groups.values.flatMap(\.voters).map(\.text) }

    private static let requests = [
        "request add n4", "request replace n3 n4", "silence n3\nwait 20s\nrequest replace n3 n4",
    ]
    private static let timeout = Refusal.catchUpTimeout(
        in: GroupID(unchecked: "g1"), NodeID(unchecked: "n4"), .seconds(120))

    private mutating func run(_ script: String) throws { _ = try runner.run(script) }

    /// n4 gets a vote and no entries.
    private mutating func begin(_ request: String, engine: String = "learners0") throws {
        try run(
            "engine \(engine)\ncluster n1 n2 n3 groups g1\npolicy join=listed catchUpTimeout=2m")
        try run("wait 20s\nup n4\ndefect n4 stalls\nwait 5s\n\(request)\nwait 1m")
        #expect(voters.contains("n4") && outcome == .accepted)
    }

    @Test(arguments: requests, ["learners0", "learners0 startsAfterAdd"])
    mutating func `the request waits for the data`(request: String, engine: String) throws {
        try begin(request, engine: engine)
        try run("defect n4 none\nwait 10s")
        #expect(outcome == .completed && state.changes.isEmpty)
    }

    @Test(arguments: [requests[0], requests[2]])
    mutating func `it fails without progress, and the status names the node`(request: String) throws
    {
        try begin(request)
        try run("wait 2m")
        #expect(outcome == .failed(Self.timeout))
        let world = runner.world
        let problems = ClusterProblems(of: state, world.evidence, now: world.now, isAlone: true)
            .problems
        #expect(
            problems.contains { $0.weight == .trouble && $0.sentence.contains("n4") }, "\(problems)"
        )
    }

    @Test mutating func `a healthy predecessor stays, and the newcomer is taken back`() throws {
        try begin("request replace n3 n4")
        try run("wait 2m")
        #expect(outcome == .failed(Self.timeout) && voters == ["n1", "n2", "n3"])
    }

    @Test mutating func `a node that should not vote stays outside`() throws {
        try run("engine learners0\ncluster n1 n2 n3 groups g1\npolicy join=open\nwait 20s")
        try run("up n4 role=replica\nwait 20s\nrequest add n4 role=replica\nwait 20s")
        let code: Refusal.Code? =
            if case .rejected(let refusal)? = outcome { refusal.code } else { nil }
        #expect(code == .unsupported && voters == ["n1", "n2", "n3"])
    }

    @Test mutating func `a join that is tried again waits again`() throws {
        try begin("request add n4")
        try run("wait 2m\nrequest retry n4\nwait 20s")
        #expect(state.changes.values.map(\.isStalled) == [false])
        try run("defect n4 none\nwait 10s")
        #expect(outcome == .completed && state.changes.isEmpty)
    }

    @Test mutating func `a drain takes no replica away before another one has the data`() throws {
        try run("engine learners0\ncluster n1 n2 n3 n4 n5\nfound g1 n1 n2 n3\ndefect n4 stalls")
        try run("policy join=open replicas=3 placement=observe catchUpTimeout=2m\nwait 20s")
        try run("request drain n3\nwait 1m")
        #expect(voters == ["n1", "n2", "n3", "n4"] && outcome == .accepted)
        try run("wait 5m")
        #expect(voters == ["n1", "n2", "n5"] && outcome == .completed)
    }
}
