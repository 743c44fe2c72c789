import MusterModel
import MusterState
import Testing

/// Rule 6.15: the server of n4 was started, and the start limit passes before a leader lists it.
/// It may be a voter by then, so Muster stops it only if it has seen the opposite.
@Suite struct LateSelfAdditionTests {
    private var runner = ScriptRunner()
    private var outcome: RequestRecord.Outcome? { runner.world.state.requests.last?.outcome }
    private var isServerRunning: Bool {
        runner.world.running[NodeID(unchecked: "n4")]?.isEmpty == false
    }

    private var failure: Refusal? {
        if case .failed(let refusal)? = outcome { refusal } else { nil }
    }

    private static let requests = ["request add n4", "request replace n3 n4"]
    /// The scripts that begin and end a time in which no report shows whether n4 is a member.
    private static let doubts = [
        ("views none", "views good"),
        ("views unconfirmed", "views good"),
        ("ghost unknown-7", "hand remove unknown-7"),
    ]

    private mutating func run(_ script: String) throws { _ = try runner.run(script) }

    private mutating func startServer(by request: String) throws {
        try run("engine learners0 votesOnStart\ncluster n1 n2 n3 groups g1\npolicy join=listed")
        try run("wait 20s\nup n4\nwait 5s\n\(request)\nwait 20s")
        try #require(isServerRunning && outcome == .accepted)
    }

    @Test(arguments: requests)
    mutating func `a server that stays outside is stopped after the start limit`(request: String)
        throws
    {
        try startServer(by: request)
        try run("wait 1m")
        #expect(!isServerRunning)
        #expect(failure?.sentence == "the server of n4 has not added itself to g1 within 1 m")
        #expect(failure?.rule?.setting == \Policy.startLimit)
    }

    @Test(arguments: requests, doubts)
    mutating func `a server that may be a voter keeps running`(
        request: String, doubt: (begin: String, end: String)
    ) throws {
        try startServer(by: request)
        try run("\(doubt.begin)\nwait 3m")
        #expect(isServerRunning && outcome == .accepted)
        try run("\(doubt.end)\nhand add n4\nwait 1m")
        #expect(isServerRunning && outcome == .completed)
    }

    @Test(arguments: doubts)
    mutating func `the doubt ends with the limit for progress`(doubt: (begin: String, end: String))
        throws
    {
        try startServer(by: "request add n4")
        try run("\(doubt.begin)\nwait 10m")
        #expect(failure?.sentence == "n4 made no progress in g1 for 10 m")
        #expect(failure?.rule?.setting == \Policy.catchUpTimeout)
    }
}
