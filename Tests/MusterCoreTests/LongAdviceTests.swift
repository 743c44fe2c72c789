import MusterModel
import Testing

/// People run the commands of an advice as they are printed.
struct LongAdviceTests {
    private func limited(_ advice: String) -> String? {
        [NodeProblem(untyped: .other, "a member has stopped", advice: advice)].limited.first?.advice
    }

    @Test func `commands with the longest names are kept`() {
        let name = String(repeating: "q", count: 255)
        let advice = "run `tool -n \(name) drop \(name) \(name) \(name)`"
        #expect(limited(advice) == advice)
    }

    @Test func `a command that does not fit is left out as a whole`() {
        let name = String(repeating: "ü", count: 5000)
        #expect(limited("run `tool start`, or `tool drop \(name)`") == "run `tool start`, or …")
    }
}
