import MusterAgent
import MusterModel
import Testing

struct GroupReporterTests {
    private var reporter = GroupReporter()
    private var outbox = FactOutbox()

    /// Reports the group, and acknowledges the fact if there is one.
    private mutating func becomesFact(term: UInt64, now: Duration = .zero) -> Bool {
        _ = reporter.reportChanges(
            in: [ComponentSamples.leadership(term: term)], by: ComponentSamples.identity, now: now,
            &outbox)
        guard case .groupReport(let state)? = outbox.entries.first?.kind else { return false }
        _ = outbox.acknowledge(at: 0)
        reporter.acknowledge(state, at: 0, now: now, &outbox)
        return true
    }

    @Test mutating func `only a change becomes a fact`() {
        #expect(becomesFact(term: 4) == true)
        #expect(becomesFact(term: 4) == false)
        #expect(becomesFact(term: 5) == true)
    }

    @Test mutating func `a group is reported again when a late report can no longer arrive`() {
        _ = becomesFact(term: 5)
        reporter.expectLateReport(now: .zero)
        #expect(becomesFact(term: 5, now: .seconds(9)) == false)
        #expect(becomesFact(term: 5, now: .seconds(10)) == true)
        #expect(becomesFact(term: 5, now: .seconds(20)) == false)
    }
}
