import MusterModel
import MusterPermits
import MusterState
import MusterVerdicts
import Testing

@Suite struct HoldsTests {
    @Test(arguments: [(0b111, true), (0b011, false)])
    func `a voter is held only if the others are a majority`(healthy: Int, isHeld: Bool) {
        let (node, length) = (VotingGroup.name(1), Duration.seconds(60))
        let holds = MaintenanceHolds(
            VotingGroup(count: 3, healthy: healthy, desired: 3).situation())
        do {
            let events = try holds.eventsHoldingNode(
                VotingGroup.request(.hold(node: node, lasting: length)), node, for: length)
            #expect(isHeld && events.count == 1)
        } catch {
            #expect(!isHeld && error.refusal.code == .quorumAfter)
        }
    }
}
