import MusterFindings
import MusterModel
import MusterViews
import Testing

/// Since when a finding stands. `IncidentTests` checks that each code has such a time.
@Suite struct OnsetTests {
    private var scene = IncidentScene()

    private mutating func onset(of code: FindingCode, after steps: IncidentStep...) throws
        -> Timestamp?
    {
        try scene.play(steps)
        return scene.findings.flatMap(\.symptoms).first { $0.code == code }?.since
    }

    @Test mutating func `later reports and a restart do not make a lasting shortage younger`()
        throws
    {
        try scene.play(["\(IncidentScene.threeVoters)"])
        let first = try onset(of: .copiesMissing, after: .stream(on: "n1", wanted: 5))
        let later = try onset(
            of: .copiesMissing, after: "wait 1m; restart n1", .stream(on: "n1", wanted: 4))
        #expect(first != nil && later == first)
    }

    @Test mutating func `a shortage that returns has a new beginning`() throws {
        try scene.play([
            "\(IncidentScene.threeVoters); policy minVoters=5; wait 1m; policy minVoters=3; wait 1m"
        ])
        let now = scene.world.now
        let since = try onset(
            of: .tooFewVoters, after: "policy minVoters=5; wait 1m; up n4; wait 1m")
        #expect(since == now)
    }

    @Test mutating func `an outage keeps its beginning while it gets worse`() throws {
        try scene.play(["\(IncidentScene.fiveVoters)"])
        let suspect = try onset(of: .memberDown, after: "silence n5; wait 25s")
        #expect(try suspect != nil && onset(of: .memberDown, after: "wait 20s") == suspect)

        let stop = try onset(of: .serverDown, after: .stopServer(of: "n4"), "wait 20s")
        #expect(
            try stop != nil
                && onset(of: .memberDown, after: "return n5; silence n4; wait 40s") == stop)
    }

    @Test mutating func `the effects of a dead machine have their own beginnings`() throws {
        try scene.play(["\(IncidentScene.threeVoters)"])
        let death = scene.world.now
        try scene.play(["silence n3; wait 5m"])
        for code in [FindingCode.voterUnhealthy, .removalBlocked] {
            let since = try onset(of: code)
            #expect(
                since.map(((death - .seconds(5))...(death + .seconds(40))).contains) == true,
                "\(code)")
        }
    }
}
