import MusterAllocator
import MusterChanges
import MusterIntents
import MusterModel
import MusterPlanner
import MusterState
import MusterVerdicts
import Testing

@Suite struct ChangesTests {
    private let node = VotingGroup.name(3)
    private let voting = VotingGroup(count: 4, healthy: 0b1111, desired: 3)

    private func removal(because reason: Change.Reason, in situation: Situation) -> Change {
        Change(
            .remove, of: node, on: VotingGroup.identity(node).store, role: .voter, because: reason,
            in: situation)
    }

    @Test func `a voter needs no change, until it announces that it leaves`() {
        #expect(ChangeTriggers(Allocator(voting.situation())).verdict(on: node).events.isEmpty)
        let leaving = voting.situation { $0.nodes.update(node) { $0.leaving = true } }
        let first = ChangeTriggers(Allocator(leaving)).verdict(on: node).events.first
        guard case .change(.started(let change, let proofs))? = first else {
            Issue.record("no change begins")
            return
        }
        #expect(change.kind == .leave && proofs.map(\.group) == [VotingGroup.group])
    }

    @Test func `what would end a removal for silence also keeps it from beginning`() {
        let situation = voting.situation()
        let intent = NodeChange(Allocator(situation), removal(because: .silence, in: situation))
        let refusal = Refusal.inContactAgain(node)
        #expect(intent.wantedSeats.map(\.want) == [.out])
        #expect(intent.waitBeforeBeginning(with: intent.wantedSeats)?.refusal == refusal)
        #expect(intent.verdict.events == [.change(.ended(node, refusal))])
    }

    @Test(arguments: [(Change.Reason.request, true), (.silence, false)])
    func `only a person's removal makes a group smaller`(reason: Change.Reason, shrinks: Bool) {
        var state = voting.state
        state.changes[node] = removal(because: reason, in: voting.situation())
        let terms = SeatOptions(of: VotingGroup.seat(node, .out, at: .remove), in: state)
        #expect(terms.stepsThatShrinkGroup.contains(.remove) == shrinks)
        #expect(terms.removesOnlyWhileSilent == !shrinks)
    }
}
