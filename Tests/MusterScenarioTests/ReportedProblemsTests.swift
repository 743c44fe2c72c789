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
        let found = Problem.all(of: world.state, world.evidence, now: world.now, withReports: true)
        #expect(found.contains { $0.sentence.hasPrefix("n4: ") } == isShown)
    }
}
