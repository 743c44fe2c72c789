import MusterAgent
import MusterModel
import Testing

struct SpaceReporterTests {
    private var reporter = SpaceReporter(observationInterval: .seconds(2))
    private var outbox = FactOutbox()

    /// Returns the free space in each fact of the outbox.
    private mutating func observe(free: UInt64, at second: Int) -> [UInt64] {
        var seen = NodeObservation(blank: false)
        seen.space = DiskSpace(free: free, total: 10)
        reporter.reportIfDue(seen, by: ComponentSamples.identity, now: .seconds(second), &outbox)
        return outbox.entries.compactMap {
            if case .groupObserved(let report) = $0.fact { report.space?.free } else { nil }
        }
    }

    @Test mutating func `a report is due once a minute, and replaces an unsent report`() {
        #expect(observe(free: 5, at: 0) == [5])
        #expect(observe(free: 4, at: 59) == [5])
        #expect(observe(free: 3, at: 60) == [3])
    }
}
