import MusterCore
import MusterModel
import MusterState
import Testing

/// Rules 1.12, 2.9 and 4.10, in a group of five healthy voters.
struct EngineLimitsTests: Deciding {
    private static let group = VotingGroup(count: 5, healthy: 0b11111, desired: 5)
    var state = Self.group.state
    var evidence = Self.group.evidence
    private let one = VotingGroup.name(1)
    private let two = VotingGroup.name(2)
    private let three = VotingGroup.name(3)

    private mutating func report(
        _ groups: ProtectedGroups..., id: String? = nil, isListed: Bool = false, by node: NodeID
    ) {
        guard let identity = state.nodes[node]?.identity else { return }
        var (report, inventory) = (GroupsReport(observer: identity, groups: []), Inventory())
        (inventory.protected, inventory.isListed) = (groups, isListed)
        inventory.ids = id.map { [Inventory.MemberID($0, store: identity.store)] } ?? []
        report.inventory = inventory
        decide(.fact(.groupObserved(report)))
    }

    private mutating func issuesCommand() -> Bool {
        decide(.wake(.seats(VotingGroup.group))).contains {
            if case .command(.issued) = $0 { true } else { false }
        }
    }

    private func hold(_ node: NodeID) -> Request.Action { .hold(node: node, lasting: .seconds(60)) }

    @Test
    mutating func `the last copy keeps its node, also a dead one, unless a person gives it up`() {
        var group = Self.group
        group.learner = NodeID(unchecked: "spare")
        (state, evidence) = (group.state, group.evidence)
        report(ProtectedGroups("s", copies: [one]), by: one)
        for action in [
            hold(one), .permit(node: one, lasting: .seconds(60)), .remove(node: one),
            .replace(node: one, with: group.learner),
        ] {
            #expect(ask(action) == .protectedCopy)
        }
        state.nodes.update(one) { $0.liveness = .down }
        #expect(ask(.remove(node: one)) == .protectedCopy)
        #expect(ask(.remove(node: one), .protected) == nil)
        #expect(issuesCommand() == true)
    }

    @Test(arguments: [true, false])
    mutating func `a group of three spares one node at a time`(_ isHeld: Bool) {
        for node in [one, two, three] {
            report(ProtectedGroups("s", copies: [one, two, three]), by: node)
        }
        #expect(ask(isHeld ? hold(one) : .remove(node: one)) == nil)
        #expect(ask(hold(two)) == .protectedQuorum)
        #expect(ask(.remove(node: two)) == .protectedQuorum)
        #expect(ask(hold(VotingGroup.name(4))) == nil)
    }

    @Test mutating func `a removal waits if a copy falls behind after its beginning`() {
        report(isListed: true, by: one)
        #expect(ask(.remove(node: one)) == nil)
        report(ProtectedGroups("s", copies: [one, three], behind: [two]), by: three)
        #expect(issuesCommand() == false)
        report(ProtectedGroups("s", copies: [one, two, three]), by: three)
        #expect(issuesCommand() == true)
    }

    @Test
    mutating func `a node outside of all groups is neither stopped nor wiped with the last copy`() {
        var group = Self.group
        let node = NodeID(unchecked: "out")
        group.outsider = node
        (state, evidence) = (group.state, group.evidence)
        let identity = VotingGroup.identity(node)
        evidence.nodes[node] = evidence.nodes[one]
        evidence.nodes.update(node) { $0.identity = identity }
        state.nodes.update(node) { $0.blank = false }
        report(ProtectedGroups("s", copies: [node]), by: node)
        #expect(
            ask(.add(node: node, role: .voter, groups: .all, wipe: identity.store))
                == .protectedCopy)
        state.tombstones[identity.store] = Tombstone(
            node: node, reason: .external, at: .zero, stopped: false)
        for _ in 0..<3 { decide(.wake(.change(node))) }
        #expect(state.seats[node, nil]?.step.blocked?.code == .protectedCopy)
    }

    @Test mutating func `a server without its agent may have copies that nobody knows`() {
        report(ProtectedGroups("s", copies: [two]), by: two)
        state.nodes.update(one) { $0.liveness = .down }
        #expect(ask(.remove(node: one)) == .protectedQuorum)
    }

    @Test(arguments: [true, false])
    mutating func `a removal waits until the agent has listed its copies`(othersHaveOne: Bool) {
        if othersHaveOne {
            report(ProtectedGroups("s", copies: [two]), by: two)
        } else {
            report(isListed: true, by: two)
        }
        state.nodes.update(one) { $0.started = .zero }
        #expect(ask(.remove(node: one)) == .protectedQuorum)
        report(id: "7", by: one)
        #expect(ask(.remove(node: one)) == .protectedQuorum)
        report(id: "7", isListed: true, by: one)
        #expect(ask(.remove(node: one)) == nil)
    }

    @Test mutating func `no removal waits for a list that the engine does not need`() {
        var partition = ProtectedGroups("p", copies: [two])
        partition.outlivesRemoval = true
        report(partition, id: "8", by: two)
        report(id: "9", by: three)
        #expect(ask(.remove(node: one)) == nil)
    }

    @Test mutating func `the last report of a dead node gives way to that of a living one`() {
        report(ProtectedGroups("s", copies: [one, two], behind: [three]), by: one)
        state.nodes.update(one) { $0.liveness = .down }
        evidence = VotingGroup(count: 5, healthy: 0b11101, desired: 5).evidence
        #expect(ask(.remove(node: one)) == .protectedQuorum)
        report(ProtectedGroups("s", copies: [two, three], behind: [one]), by: two)
        #expect(ask(.remove(node: one)) == nil)
    }

    @Test mutating func `an id means its earlier disk while that is a member`() throws {
        report(id: "7", by: one)
        let (old, new) = (VotingGroup.identity(one).store, Identifier(high: 9, low: 9))
        state.nodes.update(one) { $0.identity.store = new }
        report(id: "7", by: one)
        let known = try #require(state.nodes[one])
        #expect(state.inventory(of: known)?.ids.map(\.store) == [old, new])
        state.groups.update(VotingGroup.group) { $0.configuration?.members.remove(at: 1) }
        #expect(state.inventory(of: known)?.ids.map(\.store) == [new])
    }

    @Test(arguments: MissingEvidence.Value.allCases)
    mutating func `a weaker proof is marked, and without progress no working voter leaves`(
        _ value: MissingEvidence.Value
    ) {
        evidence.groups.update(VotingGroup.group) { $0.view?.view.missing[value] = true }
        let proof = state.inspection(evidence: evidence, at: VotingGroup.now)
            .prove(
                .removeVoter, of: one, in: VotingGroup.group, askedBy: one)
        #expect(proof.missing.values == [value])
        #expect(proof.refusal?.code == (value == .progress ? .evidenceMissing : nil))
    }

    @Test(arguments: [true, false])
    mutating func `without the leader's contacts, silence removes nobody`(_ isMissing: Bool) {
        let group = VotingGroup(count: 5, healthy: 0b11101, desired: 5)
        evidence = group.evidence
        evidence.groups.update(VotingGroup.group) { [one] in
            $0.view?.view.missing[.contactAge] = isMissing
            $0.members.update(one, default: MemberEvidence()) { $0.outOfContactSince = .zero }
        }
        state.policy?.removal = .act
        state.nodes.update(one) {
            ($0.liveness, $0.removal) = (
                .down, PendingRemoval(store: $0.identity.store, since: .zero, due: .zero)
            )
        }
        decide(.wake(.removal(one)))
        #expect(state.changes.isEmpty == isMissing)
        #expect(ask(.remove(node: one)) == nil)
    }
}
