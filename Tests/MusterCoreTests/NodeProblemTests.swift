import MusterCore
import MusterModel
import MusterState
import Testing

/// What a manager records of the problems that agents report.
struct NodeProblemTests {
    private static let node = VotingGroup.name(1)
    private static let full = NodeProblem(
        untyped: .diskFull, "5 MB of 100 MB are free", advice: "free some")
    private static let silent = NodeProblem(untyped: .serverSilent, "no answer")

    private static func decide(
        _ problems: [NodeProblem]?, in state: inout ClusterState, after time: Duration,
        start: UInt64 = 1
    ) -> [Event] {
        var observer = VotingGroup.identity(node)
        observer.start = Incarnation(start)
        let moment = VotingGroup.now + time
        let position = Position(
            TopicPartition(.events, 0), Offset(UInt64(time.milliseconds)))
        let input = Input(
            cluster: state.id, source: .record(position, appended: moment),
            content: .fact(
                .groupObserved(GroupsReport(observer: observer, groups: [], problems: problems))))
        let events = state.decide(input, evidence: Evidence(), at: moment)
        let decision = Decision(
            at: moment, cause: .input(position, appended: moment, event: []), considered: [],
            evidence: nil, principal: nil, correlation: "",
            manager: ManagerIdentity(id: Identifier(high: 0, low: 0), version: ""), events: events)
        if !events.isEmpty { state.evolve(decision, hash: .zero) }
        return events
    }

    @Test func `a problem is recorded once, keeps its beginning, and ends when it is over`() {
        var state = VotingGroup(count: 3, healthy: 7, desired: 3).state
        #expect(Self.decide([Self.silent, Self.full], in: &state, after: .seconds(1)).count == 1)
        let known = state.nodes[Self.node]?.problems ?? []
        #expect(known.map(\.code) == [.serverSilent, .diskFull])
        #expect(known.allSatisfy { $0.since == VotingGroup.now + .seconds(1) })
        // Only a number in the text is new.
        var later = Self.full
        later.text = "4 MB of 100 MB are free"
        #expect(Self.decide([Self.silent, later], in: &state, after: .seconds(2)).isEmpty)
        #expect(Self.decide(nil, in: &state, after: .seconds(3)).isEmpty)
        #expect(Self.decide([later], in: &state, after: .seconds(4)).count == 1)
        #expect(state.nodes[Self.node]?.problems.map(\.since) == [VotingGroup.now + .seconds(1)])
        #expect(Self.decide([], in: &state, after: .seconds(5)).count == 1)
        #expect(state.nodes[Self.node]?.problems == [])
    }

    @Test func `a later start may report before its announcement, an earlier one may not`() {
        var state = VotingGroup(count: 3, healthy: 7, desired: 3).state
        #expect(Self.decide([Self.full], in: &state, after: .seconds(1), start: 0).isEmpty)
        #expect(Self.decide([Self.full], in: &state, after: .seconds(2), start: 2).count == 1)
    }

    @Test func `a report cannot fill the journal`() {
        let long = String(repeating: "é", count: 9000)
        let many = (0..<40).map { number in
            NodeProblem(untyped: .other, String(repeating: "x", count: number) + long, advice: long)
        }
        var state = VotingGroup(count: 3, healthy: 7, desired: 3).state
        #expect(Self.decide(many + [Self.silent], in: &state, after: .seconds(1)).count == 1)
        let known = state.nodes[Self.node]?.problems ?? []
        #expect(known.count == 16 && known.first?.code == .serverSilent)
        #expect(known.allSatisfy { $0.text.utf8.count <= 510 && $0.advice.utf8.count <= 2010 })
    }
}
