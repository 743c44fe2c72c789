import MusterSimulation
import Testing

/// Schedules with long races and short deadlines.
@Suite struct RoughWorldTests {
    @Test func `rough schedules keep all promises`() async {
        let summary = await SampledSchedules.rough.value
        for failure in summary.failures {
            Issue.record(
                "\(failure.failure ?? ""): scripts/simulate --rough --seed \(failure.seed)")
        }
        #expect(summary.schedules == 60)
    }

    @Test func `the rough schedule with seed 251 keeps all promises`() async {
        let outcome = await Simulation(isRough: true).run(251)
        #expect(outcome.failure == nil)
    }

    @Test func `a rough schedule depends only on its seed and differs from the normal one`() async {
        let one = await Simulation(isRough: true).run(3)
        let again = await Simulation(isRough: true).run(3)
        let smooth = await Simulation().run(3)
        #expect(one.steps == again.steps && one.decisions == again.decisions)
        #expect(one.steps != smooth.steps)
        #expect(smooth.options.rough.pace == 1 && smooth.options.rough.absences.isEmpty)
    }

    @Test func `rough schedules reach removals, gaps, transfers and short logs`() async {
        let events = await SampledSchedules.rough.value.coverage
        for name in ["nodeRemoved", "removalScheduled", "removalRescheduled", "frozen", "timeGap"] {
            #expect(events.events[name, default: 0] > 0, "\(name)")
        }
        #expect(events.commands["transferLeadership", default: 0] > 0)
        #expect(events.refusals["storeRegressed", default: 0] > 0)
    }
}
