import MusterCore
import MusterModel
import Testing

/// Two removals in one cluster. Neither waits for the other in a group without a command.
@Suite struct TwoRemovalsTests {
    private static let (first, second) = (VotingGroup.name(3), VotingGroup.name(4))

    /// A state with a removal of the first node. It pauses before its next attempt in this group.
    /// Its command in another group is running or only planned.
    private func state(_ group: VotingGroup, isRunning: Bool) -> ClusterState {
        var state = group.state
        let change = Change(
            kind: .remove, node: Self.first, store: VotingGroup.identity(Self.first).store,
            reason: .request, principal: nil, requests: [], role: .voter, groups: .all,
            overrides: [], began: VotingGroup.now, correlation: "")
        let other = GroupID(unchecked: "h")
        var step = Step(name: .remove, since: VotingGroup.now)
        if isRunning {
            step.voter = true
            let command = Command(
                action: .removeMember, group: other, node: Self.first, store: change.store,
                executor: VotingGroup.identity(VotingGroup.name(0)), require: nil,
                notAfter: VotingGroup.now + .seconds(20), attempt: 1)
            let id = CommandID(sequence: SequenceNumber(1), index: 0, prefix: 1)
            step.phase = .issued(IssuedCommand(id: id, command: command, issued: VotingGroup.now))
        }
        var later = Step(name: .remove, since: VotingGroup.now)
        later.notBefore = VotingGroup.now + .seconds(5)
        for (group, step) in [(other, step), (VotingGroup.group, later)] {
            state.seats[Self.first, group] = Seat(
                change.own, in: group, .out, owner: .change(Self.first), step: step)
        }
        state.changes[Self.first] = change
        return state
    }

    private func decide(_ content: Input.Content, _ state: ClusterState, _ group: VotingGroup)
        -> [Event]
    {
        let place = Position(TopicPartition(.requests, 0), Offset(1))
        let input = Input(
            cluster: state.id, source: .record(place, appended: VotingGroup.now), content: content,
            correlation: "")
        return state.decide(input, evidence: group.evidence, at: VotingGroup.now)
    }

    private func ask(_ state: ClusterState, _ group: VotingGroup) -> [Event] {
        let request = Request(
            id: RequestID(unchecked: "r"), principal: Principal(unchecked: "ann"), reason: "test",
            validFor: .seconds(60), onlyAt: nil, overrides: [], action: .remove(node: Self.second))
        return decide(.request(request), state, group)
    }

    @Test(arguments: [false, true])
    func `a second removal goes on while the first one cannot`(isRunning: Bool) {
        let group = VotingGroup(count: 5, healthy: 0b11111, desired: 5)
        var state = state(group, isRunning: isRunning)
        for event in ask(state, group) {
            if case .change(.started(let change, _)) = event { state.changes[change.node] = change }
            if case .seats(let event) = event { state.seats = Seats(state.seats.all + event.seats) }
        }
        let commands = decide(.wake(.seats(VotingGroup.group)), state, group).compactMap { event in
            if case .command(.issued(let command, _)) = event { command } else { nil }
        }
        #expect(commands.map(\.action) == [.removeMember] && commands.first?.node == Self.second)
    }

    @Test func `a second removal is refused if both together would break the floor`() {
        let group = VotingGroup(count: 5, healthy: 0b11111, desired: 7)
        for case .request(.rejected(_, let refusal, _)) in ask(
            state(group, isRunning: false), group)
        {
            #expect(refusal == Refusal(.slotTaken, nodes: [Self.first]))
            return
        }
        Issue.record("the second removal begins")
    }
}
