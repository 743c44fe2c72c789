import MusterAgent
import MusterModel
import Testing

struct ProblemReporterTests {
    private var reporter = ProblemReporter()
    private let down = [NodeProblem(untyped: .serverDown, "it does not run")]

    private mutating func observe(
        _ problems: [NodeProblem], at second: Int, known: [NodeProblem] = []
    ) -> [NodeProblem]? {
        reporter.note(problems, now: .seconds(second))
        return reporter.problemsToPublish(after: known, now: .seconds(second))
    }

    @Test mutating func `a problem begins and ends after a delay`() {
        #expect(observe(down, at: 0) == nil)
        #expect(observe(down, at: 5) == down)
        #expect(observe([], at: 9, known: down) == nil)
        #expect(observe([], at: 10, known: down) == [])
    }

    @Test(arguments: [NodeProblem.Code.serverDown, .serverSilent])
    mutating func `a failure that changes has no gap`(code: NodeProblem.Code) {
        let starting = [NodeProblem(untyped: code, "it is not started completely")]
        for second in [0, 5] { _ = observe(down, at: second) }
        for second in [7, 9, 11] { #expect(observe(starting, at: second, known: down) == nil) }
        #expect(observe(starting, at: 13, known: down) == starting)
    }

    @Test mutating func `a problem that the journal has dropped is published when it returns`() {
        for second in [0, 5] { _ = observe(down, at: second) }
        #expect(observe(down, at: 6, known: down) == nil)
        #expect(observe([], at: 12) == nil)
        #expect(observe(down, at: 20) == nil)
        #expect(observe(down, at: 25) == down)
    }

    @Test mutating func `the return of a member ends only the report of its link, and at once`() {
        func links(_ names: String...) -> [NodeProblem] {
            var problem = NodeProblem(untyped: .other, "its server cannot reach some members")
            problem.unreached = names.map { NodeID(unchecked: $0) }
            return [problem]
        }
        for second in [0, 5] { _ = observe(links("a", "b"), at: second) }
        reporter.note(links("b"), returned: [NodeID(unchecked: "a")], now: .seconds(6))
        #expect(reporter.problemsToPublish(after: links("a", "b"), now: .seconds(6)) == links("b"))
        #expect(observe([], at: 7, known: links("b")) == nil)
        reporter.note([], returned: [NodeID(unchecked: "b")], now: .seconds(8))
        #expect(reporter.problemsToPublish(after: links("b"), now: .seconds(8)) == [])
    }

    @Test mutating func `a list that the members view lacks is repeated after a minute`() {
        for second in [0, 5] { _ = observe(down, at: second) }
        #expect(observe(down, at: 64) == nil)
        #expect(observe(down, at: 65) == down)
    }
}
