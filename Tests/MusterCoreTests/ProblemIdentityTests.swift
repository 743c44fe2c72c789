import MusterModel
import Testing

/// What tells one problem of a node from another.
struct ProblemIdentityTests {
    private func damage(of queue: String, blocks: Int, _ text: String) -> NodeProblem {
        NodeProblem(
            .alarm, kind: "damaged", about: [queue], measured: [.init("blocks", blocks)], text)
    }

    @Test func `the subjects tell problems apart, and the words do not`() {
        let problems = [
            damage(of: "orders-1", blocks: 3, "damaged"),
            damage(of: "orders-1", blocks: 17, "ruined"),
            damage(of: "orders-2", blocks: 3, "damaged"),
        ]
        #expect(problems.limited == [problems[0], problems[2]])
    }

    @Test func `new words are recorded, and the problem keeps its beginning`() {
        let (early, late) = (Timestamp(milliseconds: 1), Timestamp(milliseconds: 2))
        let recorded = [damage(of: "orders", blocks: 3, "damaged")].begun(at: early, after: [])
        let reworded = [damage(of: "orders", blocks: 3, "ruined")]
        #expect(!reworded.areSame(as: recorded))
        #expect(reworded.begun(at: late, after: recorded).map(\.since) == [early])
    }

    @Test func `an agent recognizes its problem in a record without a kind`() {
        let recorded = NodeProblem(untyped: .alarm, "3 blocks are damaged")
        #expect([damage(of: "orders", blocks: 4, "4 blocks are damaged")].areSame(as: [recorded]))
    }

    @Test func `only the kind classifies a problem, and its sentence does not`() {
        let (text, kind) = ("the broker does not run", ProblemKind.brokerAbsent)
        #expect(!NodeProblem(untyped: .other, text).isOf(kind))
        #expect(!NodeProblem(.other, kind: "unrelated", text).isOf(kind))
        #expect(NodeProblem(.other, kind: kind.refined("exactly"), "other words").isOf(kind))
    }

    @Test func `huge values are cut`() throws {
        let huge = String(repeating: "x", count: 100_000)
        let problem = NodeProblem(
            .alarm, kind: ProblemKind(huge), about: Array(repeating: huge, count: 100),
            measured: Array(repeating: .init(huge, 1), count: 100), "")
        let limited = try #require([problem].limited.first)
        let names = [limited.kind?.name ?? ""] + limited.subjects + limited.measurements.map(\.name)
        #expect(names.joined().utf8.count < 1000)
        #expect([limited].limited == [limited])
    }
}
