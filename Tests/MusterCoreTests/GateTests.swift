import MusterCore
import MusterModel
import Testing

/// Rule 7.11, in a group of three healthy voters.
struct GateTests: Deciding {
    private static let group = VotingGroup(count: 3, healthy: 0b111, desired: 3)
    var state = Self.group.state
    var evidence = Self.group.evidence
    private let one = VotingGroup.name(1)

    private mutating func stop(_ voter: Int) -> Refusal.Code? {
        ask(.holdUntilBack(node: VotingGroup.name(voter), lasting: .seconds(60)))
    }

    /// Lets the manager look, and the leader report a second later.
    ///
    /// - Returns: whether the node is held then.
    private mutating func staysHeld(match: UInt64 = 50, silence: Duration = .zero) -> Bool {
        decide(.wake(.change(one)))
        state.at = state.at + .seconds(1)
        evidence.groups.update(VotingGroup.group) { [now = state.at] in
            $0.view?.heard.appended = now
            $0.view?.view.members[1].match = LogIndex(match)
            $0.view?.view.members[1].contactAge = silence
        }
        for subject in state.subjects(heardOf: [VotingGroup.group]) { decide(.wake(subject)) }
        return state.nodes[one]?.hold != nil
    }

    @Test(arguments: VotingGroup.counts)
    mutating func `exactly the spare voters may stop, and those that are out`(_ count: Int) {
        let needed = count / 2 + 1
        for healthy in stride(from: 1, to: 1 << count, by: 2)
        where healthy.nonzeroBitCount >= needed {
            let group = VotingGroup(count: count, healthy: healthy, desired: count)
            (state, evidence) = (group.state, group.evidence)
            let staying = (0..<count).reversed().filter { stop($0) != nil }
            #expect(staying.count == needed && staying.allSatisfy { healthy >> $0 & 1 == 1 })
        }
    }

    @Test mutating func `a voter that lags or lacks its agent may still be needed`() {
        #expect(stop(2) == nil)
        evidence.nodes[one] = nil
        #expect(staysHeld(match: 1) == false)
        #expect(stop(1) != nil)
        #expect(staysHeld(silence: .seconds(60)) == false)
        #expect(stop(1) != nil, "it may return before the other one stops")
    }

    @Test mutating func `a learner does not stop while it is promoted`() {
        let group = VotingGroup(count: 1, healthy: 1, desired: 1, learner: one)
        (state, evidence) = (group.state, group.evidence)
        #expect(ask(.promote(node: one)) == nil)
        for _ in 0..<2 { decide(.wake(.seats(VotingGroup.group))) }
        #expect(stop(1) == .changeInFlight)
    }

    @Test mutating func `a learner is not back while its server is stopped`() {
        let group = VotingGroup(count: 1, healthy: 1, desired: 1, learner: one)
        (state, evidence) = (group.state, group.evidence)
        #expect(stop(1) == nil)
        state.nodes.update(one) { $0.problems = [NodeProblem(.serverDown, "no server answers")] }
        #expect(staysHeld() == true)
        state.nodes.update(one) { $0.problems = [] }
        #expect(staysHeld() == false)
    }

    @Test mutating func `a repetition has its own proof`() {
        #expect(stop(2) == nil)
        #expect(stop(2) == nil)
        evidence.nodes[one] = nil
        #expect(stop(2) != nil)
    }

    @Test mutating func `nobody stops while another voter is being removed`() {
        #expect(ask(.remove(node: one)) == nil)
        decide(.wake(.seats(VotingGroup.group)))
        #expect(stop(2) == .changeInFlight)
    }

    @Test mutating func `a new log allows nothing before it knows the members`() {
        (state.groups[VotingGroup.group], evidence.groups[VotingGroup.group]) = (nil, nil)
        #expect(stop(1) == .noLeader)
    }

    @Test(arguments: [true, false])
    mutating func `the hold ends when the server has restarted and caught up`(_ hasPolicy: Bool) {
        if !hasPolicy { state.policy = nil }
        evidence.nodes.update(one) { $0.serverStart = 1 }
        #expect(stop(1) == nil)
        state.nodes.update(one) { $0.identity.start = Incarnation(2) }
        evidence.nodes.update(one) { $0.identity.start = Incarnation(2) }
        #expect(staysHeld() == true, "only its agent has restarted")
        evidence.nodes.update(one) { $0.serverStart = 2 }
        #expect(staysHeld(silence: .seconds(3)) == true, "the contact is from before")
        #expect(staysHeld(match: 10) == true)
        #expect(stop(2) != nil)
        #expect(staysHeld() == false)
        #expect(ask(.release(node: one)) == nil)
        #expect(stop(2) == nil)
    }

    @Test mutating func `it ends at its limit, also without a policy`() {
        state.policy = nil
        #expect(stop(1) == nil)
        state.at = state.at + .seconds(60)
        #expect(decide(.wake(.liveness)) == [.node(.released(one, why: .expired))])
    }

    @Test(arguments: [true, false])
    mutating func `a lost disk ends it, unless a person holds the node`(_ isHeld: Bool) {
        if isHeld { #expect(ask(.hold(node: one, lasting: .seconds(600))) == nil) }
        #expect(stop(1) == nil)
        state.nodes.update(one) { $0.identity.store = Identifier(high: 7, low: 7) }
        #expect(staysHeld() == isHeld)
        #expect(state.nodes[one]?.cameBack == false)
    }

    @Test(arguments: [true, false])
    mutating func `leaderships move only where Muster may act`(_ hasPolicy: Bool) {
        if !hasPolicy { state.policy = nil }
        #expect(stop(0) == nil)
        #expect(stop(0) == nil)
        #expect(state.changes.values.map(\.kind) == (hasPolicy ? [.transfer] : []))
    }
}
