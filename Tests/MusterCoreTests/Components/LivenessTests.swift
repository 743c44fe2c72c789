import MusterLiveness
import MusterModel
import MusterState
import MusterVerdicts
import Testing

@Suite struct LivenessTests {
    private let node = VotingGroup.name(2)

    @Test func `a node stays up for a lease, and the manager wakes when that is over`() throws {
        let voting = VotingGroup(count: 3, healthy: 0b111, desired: 3)
        let (known, lease) = (try #require(voting.state.nodes[node]), voting.state.lease)
        let early = voting.situation(after: 1)
        #expect(NodeLiveness(early).staysUp(known))
        #expect(early.nextWakeUp == VotingGroup.now + lease + .milliseconds(1))
        let late = voting.situation(after: Int(lease.components.seconds) + 1)
        guard case .fellSilent(let events) = NodeLiveness(late).transition(of: known) else {
            Issue.record("it is not suspected")
            return
        }
        #expect(events.all == [.node(.suspected(node, lastHeard: VotingGroup.now, by: nil))])
    }

    @Test(arguments: [(0b0111, false), (0b0011, true)])
    func `removals are frozen when half of the members are silent`(heard: Int, isFrozen: Bool) {
        let situation = VotingGroup(count: 4, healthy: heard, desired: 4).situation()
        #expect((BlindnessGuard(situation).eventsFreezingOrResumingRemovals != nil) == isFrozen)
    }

    @Test(arguments: [(0b111, Refusal.Code.stillInContact), (0b011, .evidenceTooShort)])
    func `the end of the delay alone removes no node`(reached: Int, reason: Refusal.Code) {
        let situation = VotingGroup(count: 3, healthy: reached, desired: 3).situation { state in
            let scheduled = RemovalEvent.scheduled(
                node, store: VotingGroup.identity(node).store, due: VotingGroup.now)
            state.apply(
                .removal(scheduled),
                id: CommandID(sequence: state.head.sequence, index: 0, prefix: 0))
        }
        let verdict = PendingRemovals(situation).verdictIfRemovalIsNotDue(of: node)
        #expect(verdict?.wait?.refusal?.code == reason)
    }
}
