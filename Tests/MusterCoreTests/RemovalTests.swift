import MusterCore
import MusterModel
import MusterState
import Testing

struct RemovalTests {
    private static let node = VotingGroup.name(1)

    private func request(_ id: String) -> Input.Content {
        .request(
            Request(
                id: RequestID(unchecked: id), principal: Principal(unchecked: "ann"),
                reason: "old", validFor: .seconds(60), onlyAt: nil, overrides: [],
                action: .remove(node: Self.node)))
    }

    private func decide(
        _ content: Input.Content, _ state: inout ClusterState, _ evidence: Evidence
    ) -> [Event] {
        let input = Input(cluster: state.id, source: .manager, content: content)
        let events = state.decide(input, evidence: evidence, at: state.at)
        let decision = Decision(
            at: state.at, cause: .timer(.liveness), considered: [], evidence: nil,
            principal: nil, correlation: "",
            manager: ManagerIdentity(id: Identifier(high: 0, low: 0), version: "t"),
            events: events)
        if !events.isEmpty { state.evolve(decision, hash: .zero) }
        return events
    }

    /// Requests the removal, wakes all subjects and returns the first command.
    private func commandOfRemoval(
        _ state: inout ClusterState, _ evidence: Evidence
    ) -> Command? {
        _ = decide(request("r1"), &state, evidence)
        for subject in state.subjectsToEvaluate(afterReportOf: nil) {
            for event in decide(.wake(subject), &state, evidence) {
                if case .command(.issued(let command, proofs: _)) = event { return command }
            }
        }
        return nil
    }

    @Test func `a member that was never heard is removed with the store that the group knows`() {
        let group = VotingGroup(count: 5, healthy: 0b11101, desired: 3)
        var state = group.state
        state.nodes[Self.node] = nil
        let command = commandOfRemoval(&state, group.evidence)
        #expect(command?.action == .removeMember)
        #expect(command?.store == VotingGroup.identity(Self.node).store)
    }

    @Test func `a voter that returned on another disk is removed with its original store`() {
        let group = VotingGroup(count: 5, healthy: 0b11111, desired: 3)
        var state = group.state
        state.nodes.update(Self.node) { $0.identity.store = Identifier(high: 9, low: 9) }
        let command = commandOfRemoval(&state, group.evidence)
        #expect(command?.action == .removeMember)
        #expect(command?.store == VotingGroup.identity(Self.node).store)
    }

    @Test func `a request turns a removal for silence into a removal by request`() {
        let group = VotingGroup(count: 5, healthy: 0b11111, desired: 3)
        var state = group.state
        let change = Change(
            kind: .remove, node: Self.node, store: VotingGroup.identity(Self.node).store,
            reason: .silence, principal: nil, requests: [], role: .voter, groups: .all,
            overrides: [], began: state.at, correlation: "")
        state.seats[Self.node, VotingGroup.group] = Seat(
            change.own, in: VotingGroup.group, .out, owner: .change(Self.node),
            step: Step(name: .remove, since: state.at))
        state.changes[Self.node] = change
        let accepted = decide(request("r1"), &state, group.evidence)
        #expect(accepted.first == .request(.accepted(RequestID(unchecked: "r1"), nil)))
        #expect(state.changes[Self.node]?.reason == .request)
        let events = decide(.wake(.change(Self.node)), &state, group.evidence)
        #expect(events == [] && state.checkInvariants() == [])
    }
}
