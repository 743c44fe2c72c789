import MusterModel
import MusterSimulation
import Testing

struct WeakEngineTests {
    @Test func `engines with each kind of missing evidence are changed, and keep all promises`()
        async
    {
        var simulation = Simulation()
        simulation.isWeak = true
        var changed: [ScheduleOptions] = []
        for seed: UInt64 in Array(1...100) + [849] {
            let outcome = await simulation.run(seed)
            #expect(outcome.failure == nil, "scripts/simulate --weak --seed \(seed)")
            if outcome.coverage.events["nodeJoined"] != nil { changed.append(outcome.options) }
        }
        #expect(Set(changed.flatMap(\.missing.values)) == Set(MissingEvidence.Value.allCases))
        #expect(
            changed.contains { $0.capabilities.votesOnStart }
                && changed.contains { $0.judgesMembers })
    }

    @Test(arguments: [421_000_114, 421_000_640] as [UInt64])
    func `a server that adds itself does not wait for its predecessor`(seed: UInt64) async {
        var simulation = Simulation()
        simulation.isWeak = true
        simulation.isPlaced = true
        #expect(await simulation.run(seed).failure == nil)
    }
}
