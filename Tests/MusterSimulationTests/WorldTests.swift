import MusterSimulation
import Testing

/// The shipped loops in a simulated world.
@Suite struct WorldTests {
    @Test func `a world without faults converges`() async {
        for seed in UInt64(1)...10 {
            let outcome = await Simulation(isCalm: true).run(seed)
            #expect(outcome.failure == nil, "seed \(seed)")
            #expect(outcome.decisions > 4, "seed \(seed)")
        }
    }

    @Test func `the results do not depend on the number of jobs`() async {
        let one = await Simulation(schedules: 12).run()
        let two = await Simulation(schedules: 12, jobs: 2).run()
        #expect(one.steps == two.steps)
        #expect(one.decisions == two.decisions)
        #expect(one.coverage.pairs == two.coverage.pairs)
        #expect(one.coverage.pairs.count > 50)
    }

    @Test func `a cancelled run has the results of its first schedules`() async {
        let (ended, tell) = AsyncStream.makeStream(of: Int.self)
        let run = Task {
            await Simulation(schedules: 2000, jobs: 2).run { progress in
                if progress.ended == 6 { tell.finish() }
            }
        }
        for await _ in ended {}
        run.cancel()
        let some = await run.value
        #expect(some.schedules >= 6 && some.schedules < 2000)
        let same = await Simulation(schedules: some.schedules).run()
        #expect(some.steps == same.steps && some.decisions == same.decisions)
        #expect(some.coverage.pairs == same.coverage.pairs)
    }

    @Test func `schedules with changes of the policy keep all promises`() async {
        for seed in [UInt64(1111), 8879] {
            let outcome = await Simulation().run(seed)
            #expect(!outcome.options.policyChanges.isEmpty, "seed \(seed)")
            #expect(outcome.failure == nil, "seed \(seed)")
        }
    }

    @Test func `schedules in which the log is unavailable for minutes keep all promises`() async {
        for seed in [UInt64(3092), 5468, 8598] {
            let outcome = await Simulation().run(seed)
            #expect(outcome.options.outage.map { $0.length > .seconds(60) } ?? false)
            #expect(outcome.simulated > .seconds(120), "seed \(seed)")
            #expect(outcome.failure == nil, "seed \(seed)")
        }
    }
}
