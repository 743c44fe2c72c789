import MusterSimulation
import Testing

/// The parts that schedules are declared not to reach. `scripts/test --search` checks the parts that
/// schedules reach.
@Suite struct ReachTests {
    @Test func `names that are declared unreachable exist, have a reason and are not reached`()
        async
    {
        let coverage = await SampledSchedules.rough.value.coverage
        let outside = [
            (WorldReach.events, WorldReach.eventsOutside, coverage.events),
            (WorldReach.refusals, WorldReach.refusalsOutside, coverage.refusals),
        ]
        for (all, reasons, found) in outside {
            for (name, reason) in reasons {
                #expect(all.contains(name) && reason.count > 20, "\(name)")
                #expect(found[name] == nil, "\(name) is reached")
            }
            #expect(found.count > 10 && found.keys.allSatisfy(all.contains))
        }
    }
}
