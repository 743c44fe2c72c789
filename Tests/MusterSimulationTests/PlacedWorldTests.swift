import MusterSimulation
import Testing

/// Schedules with clusters whose groups have replicas on some of the nodes.
@Suite struct PlacedWorldTests {
    /// Schedules with moves that are easily repeated for ever, or wait for a repair of their own group.
    private static let kept: [UInt64] = [
        2140, 2190, 2570, 76_000_697, 92_000_175, 92_000_289, 92_000_350, 92_000_843,
        164_000_449, 164_001_014, 164_002_304, 165_000_920, 165_002_083, 166_001_614, 168_001_850,
        171_003_999, 176_001_799, 178_001_235, 201_000_105, 214_000_297, 218_000_241, 218_000_839,
        218_003_271, 218_004_773, 220_000_631, 220_005_729, 225_006_062, 312_003_917, 312_009_744,
        312_017_428,
        320_010_497,
    ]

    @Test func `schedules with placed groups keep all promises and move replicas`() async {
        var simulation = Simulation(schedules: 60, jobs: 2)
        simulation.kept = Self.kept
        simulation.isPlaced = true
        let summary = await simulation.run()
        for failure in summary.failures {
            Issue.record(
                "\(failure.failure ?? ""): scripts/simulate --placed --seed \(failure.seed)")
        }
        #expect(summary.schedules == 60 + Self.kept.count)
        let events = summary.coverage.events
        for name in ["moveStarted", "seatsWanted", "moveEnded", "nodeDrained"] {
            #expect(events[name, default: 0] > 0, "\(name)")
        }
        #expect(summary.coverage.branches["nodeRemoved silence", default: 0] > 0)
    }

    @Test func `repairs beside bad nodes end, and some have to try another node`() async {
        var simulation = Simulation(schedules: 30, jobs: 2)
        simulation.hasBadNodes = true
        let summary = await simulation.run()
        for failure in summary.failures {
            Issue.record(
                "\(failure.failure ?? ""): scripts/simulate --bad-nodes --seed \(failure.seed)")
        }
        let repairs = summary.coverage.repairs
        #expect(repairs.least > 10 && repairs.begun > repairs.least)
        for reason in ["commandRejected", "catchUpTimeout"] {
            #expect(summary.coverage.branches["moveEnded \(reason)", default: 0] > 0, "\(reason)")
        }
    }
}
