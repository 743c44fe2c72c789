import MusterAgent
import MusterModel
import Testing

struct ProblemReporterTests {
    private var reporter = ProblemReporter()
    private let down = [NodeProblem(.serverDown, "it does not run")]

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

    @Test mutating func `a list that the members view lacks is repeated after a minute`() {
        for second in [0, 5] { _ = observe(down, at: second) }
        #expect(observe(down, at: 64) == nil)
        #expect(observe(down, at: 65) == down)
    }
}
