import MusterSimulation
import Testing

/// Schedules that fail. In these tests, every schedule with a crash of a node counts as failed.
@Suite struct FailingWorldTests {
    private static let noCrash: @Sendable (WorldCoverage) -> Breach? = { coverage in
        coverage.faults["nodeCrash", default: 0] == 0
            ? nil : Breach(.everythingConverges, "a node crashed")
    }

    private static let found = Task { await simulation(jobs: 2).run() }

    private static func simulation(jobs: Int = 1, isFirst: Bool = false) -> Simulation {
        var simulation = Simulation(schedules: 40, jobs: jobs)
        simulation.demand = noCrash
        simulation.stopsAtFailure = isFirst
        return simulation
    }

    @Test func `a failed schedule is reduced to the fault that causes its failure`() async throws {
        // The kind of a fault depends on the situation, so some crashes need the faults before them.
        var independent: Simulation.Outcome?
        for seed in UInt64(1)...500 where independent == nil {
            let each = await Self.simulation().run(seed)
            guard each.failure != nil, each.numbers.count > 1 else { continue }
            let alone = await Self.simulation().run(each.seed, only: Array(each.numbers.suffix(1)))
            if alone.failure != nil { independent = each }
        }
        let failure = try #require(independent)
        let least = await Self.simulation().reduce(failure)
        #expect(least.numbers.count == 1 && least.story[0].contains("nodeCrash"))
        let again = await Self.simulation().run(least.seed, only: least.options.only)
        #expect(again.failure == least.failure && again.steps == least.steps)
        let none = await Self.simulation().run(least.seed, only: [])
        #expect(none.failure == nil)
    }

    /// Later faults may differ, because they depend on the situation of the world.
    @Test func `an omitted fault is not applied, and the faults before it stay the same`()
        async throws
    {
        let found = await Self.found.value
        let longest = found.failures.max { $0.story.count < $1.story.count }
        let all = try #require(longest)
        let numbers = all.numbers
        try #require(numbers.count > 1)
        let early = await Self.simulation().run(all.seed, only: Array(numbers.dropLast()))
        #expect(early.story == Array(all.story.dropLast()))
        let late = await Self.simulation().run(all.seed, only: Array(numbers.dropFirst()))
        #expect(!late.numbers.contains(numbers[0]))
    }

    @Test func `the story of a failure uses the script notation and ends with the failure`()
        async throws
    {
        let found = await Self.found.value
        let failure = try #require(found.failures.first { $0.decisions > 20 })
        let story = await Self.simulation().tell(failure)
        let last = try #require(story.last)
        #expect(last.hasPrefix("BROKEN: EverythingConverges: a node crashed (step "))
        for line in story.dropLast() {
            #expect(line.firstMatch(of: /^\+[0-9]+\.[0-9]{3}s [a-zA-Z]/) != nil, "\(line)")
        }
        #expect(story.contains { $0.hasSuffix("policyConfigured") })
        #expect(story.contains { $0.contains(" nodeStarted n1 start=1") })
        #expect(
            story.contains { $0.firstMatch(of: #/ fault [0-9]+: nodeCrash of n[1-5], /#) != nil })
        let whole = await Simulation().tell(await Simulation().run(failure.seed))
        #expect(whole.count > story.count && !whole.contains { $0.hasPrefix("BROKEN") })
    }

    @Test func `the failed schedules and their order do not depend on the number of jobs`() async {
        let one = await Self.simulation().run()
        let two = await Self.found.value
        #expect(one.failed > 2 && one.failed == two.failed && one.failures.count == one.failed)
        #expect(one.failures.map(\.seed) == two.failures.map(\.seed))
        #expect(one.failures.map(\.seed) == one.failures.map(\.seed).sorted())
    }

    @Test func `the first failed schedule does not depend on the number of jobs`() async {
        let one = await Self.simulation(isFirst: true).run()
        let three = await Self.simulation(jobs: 3, isFirst: true).run()
        #expect(one.failures.count == 1 && one.failures.map(\.seed) == three.failures.map(\.seed))
        #expect(one.steps == three.steps && one.schedules == three.schedules)
        let all = await Self.found.value
        #expect(one.failures.first?.seed == all.failures.first?.seed)
    }
}
