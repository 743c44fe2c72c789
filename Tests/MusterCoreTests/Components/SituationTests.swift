import MusterModel
import MusterState
import MusterVerdicts
import Testing

@Suite struct SituationTests {
    private let voting = VotingGroup(count: 3, healthy: 0b111, desired: 3)
    private let now = VotingGroup.now
    private let node = VotingGroup.name(1)

    @Test func `the next timer is the earliest future moment that a rule has asked about`() {
        let situation = voting.situation()
        #expect(situation.hasReached(now) && situation.nextWakeUp == nil)
        #expect(
            !situation.hasReached(now + .seconds(9)) && !situation.hasReached(now + .seconds(3)))
        #expect(situation.nextWakeUp == now + .seconds(3))
    }

    @Test func `a hold lowers the mode of automation until it ends`() {
        func mode(after seconds: Int) -> Policy.Mode {
            let situation = voting.situation(after: seconds) { state in
                state.policy?.removal = .act
                state.nodes.update(node) {
                    $0.ordinaryHolds[nil] = Claim(
                        since: now, until: now + .seconds(10),
                        principal: Principal(unchecked: "test"), reason: "")
                }
            }
            return Automation(situation).mode(.removal, of: node)
        }
        #expect(mode(after: 9) == .observe)
        #expect(mode(after: 10) == .act)
    }

    @Test func `a group that would become too small needs a person, if no node is joining`() {
        let refusal = Refusal.floor(in: VotingGroup.group, node, 2, 3)
        let wait = WaitBuilder(voting.situation()).wait(for: refusal, since: now)
        guard case .person = wait.until else {
            Issue.record("it waits for \(wait.until)")
            return
        }
    }
}
