import MusterModel
import MusterPlanner
import MusterSafety
import MusterState
import MusterVerdicts
import Testing

/// The planner gets only seats and terms here. No change is in the state.
@Suite struct SeatOrderTests {
    private let learner = NodeID(unchecked: "w")

    private func terms(of seat: Seat) -> SeatOptions {
        let change = Change(
            kind: .remove, node: seat.node, store: seat.store, reason: .policy, principal: nil,
            requests: [], role: .voter, groups: .all, overrides: [], began: VotingGroup.now,
            correlation: "")
        return SeatOptions(departingDisk: DepartingDisk(change))
    }

    @Test func `a promotion comes first, then a dead voter, and a healthy voter last`() {
        let situation = VotingGroup(count: 5, healthy: 0b01111, desired: 3, learner: learner)
            .situation()
        let (healthy, dead) = (VotingGroup.name(1), VotingGroup.name(4))
        let seats = [
            VotingGroup.seat(healthy, .out, at: .remove), VotingGroup.seat(dead, .out, at: .remove),
            VotingGroup.seat(learner, .voter, at: .promote),
        ]
        var order: [WorkItem] = []
        Planner(situation).evaluate(seats.map { ($0, terms(of: $0)) }) { workItem, _ in
            order.append(workItem)
            return true
        }
        #expect(order == [learner, dead, healthy].map { .seat($0, VotingGroup.group) })
    }

    @Test func `a member that may leave only while silent stays if its leader reaches it`() {
        let planner = Planner(VotingGroup(count: 4, healthy: 0b1111, desired: 3).situation())
        let seat = VotingGroup.seat(VotingGroup.name(3), .out, at: .remove)
        var terms = terms(of: seat)
        guard
            case .command(.issued(let command, _))? = planner.verdict(on: seat, terms).events.first
        else {
            Issue.record("no command is issued")
            return
        }
        #expect(command.action == .removeMember)
        terms.removesOnlyWhileSilent = true
        #expect(planner.verdict(on: seat, terms).wait?.refusal?.code == .stillInContact)
    }
}
