import MusterCore
import MusterModel
import MusterState
import Testing

/// A node that has too many groups for one announcement lists the others in further messages.
@Suite struct ListedGroupsTests {
    private static let start = Timestamp(milliseconds: 1_000_000)
    private static let identity = VotingGroup.identity(VotingGroup.name(1))
    private var state = ClusterState(id: ClusterID(unchecked: "c"), genesis: .zero)

    private func entry(_ name: String, _ applied: UInt64, last: UInt64? = nil) -> ListedGroups.Entry
    {
        .init(
            group: GroupID(unchecked: name), applied: LogIndex(applied),
            last: last.map { LogIndex($0) })
    }

    private mutating func tell(_ fact: Fact) -> [Event] {
        let input = Input(cluster: state.id, source: .manager, content: .fact(fact))
        let events = state.decide(input, evidence: Evidence(), at: Self.start)
        state.evolve(
            Decision(
                at: Self.start, cause: .timer(.liveness), considered: [], evidence: nil,
                principal: nil, correlation: "",
                manager: ManagerIdentity(id: Identifier(high: 0, low: 0), version: "t"),
                events: events), hash: .zero)
        return events
    }

    private mutating func list(
        _ entries: [ListedGroups.Entry], version: UInt64 = 2, of identity: NodeIdentity = identity
    ) -> [Event] {
        tell(
            .nodeGroups(
                identity, version: version,
                ListedGroups(capabilities: Capabilities(seed: .external), groups: entries)))
    }

    @discardableResult
    private mutating func begin(_ identity: NodeIdentity = identity) -> [Event] {
        let own = NodeGroup(
            group: GroupID(unchecked: "b"), capabilities: Capabilities(), applied: LogIndex(5))
        return tell(
            .nodeUp(
                NodeUp(
                    identity: identity, boot: Identifier(high: 2, low: 1), role: .voter,
                    blank: false, engine: nil, address: "", zone: "", groupsVersion: 2,
                    groups: [own])))
    }

    private var listed: [String] {
        state.nodes[Self.identity.node]?.groups.map { "\($0.group)=\($0.applied?.value ?? 0)" }
            ?? []
    }

    @Test mutating func `more messages add groups in any order, and repeats change nothing`() {
        begin()
        #expect(list([entry("d", 1), entry("e", 2)]).count == 1)
        #expect(list([entry("a", 3), entry("b", 6), entry("c", 4)]).count == 1)
        #expect(listed == ["a=3", "b=6", "c=4", "d=1", "e=2"])
        #expect(list([entry("a", 3), entry("e", 2)]).isEmpty)
        #expect(state.nodes[Self.identity.node]?.listed(GroupID(unchecked: "x")) == nil)
        #expect(
            state.nodes[Self.identity.node]?.listed(GroupID(unchecked: "c"))?.capabilities.seed
                == .external)
    }

    @Test mutating func `early groups are added to the announcement with their version`() {
        var next = Self.identity
        next.start = next.start.next
        #expect(list([entry("d", 1)], version: 1).count == 1)
        #expect(list([entry("c", 2)], version: 2).count == 1)
        #expect(list([entry("c", 2)], version: 2).isEmpty)
        #expect(listed == [])
        begin()
        #expect(listed == ["b=5", "c=2"])
        // Groups of another version of the same start, and groups of another start.
        #expect(list([entry("d", 1)], version: 1).isEmpty)
        #expect(list([entry("e", 1)], version: 3).count == 1)
        #expect(list([entry("f", 1)], of: next).count == 1)
        #expect(listed == ["b=5", "c=2"])
        begin(next)
        #expect(listed == ["b=5", "f=1"])
        #expect(state.announced.isEmpty)
        #expect(list([entry("g", 1)]).isEmpty)
    }

    @Test mutating func `groups of an older process do not replace those of a newer process`() {
        var next = Self.identity
        next.start = next.start.next
        #expect(list([entry("a", 1)], of: next).count == 1)
        #expect(list([entry("c", 1)]).isEmpty)
        begin(next)
        #expect(listed == ["a=1", "b=5"])
    }

    @Test(arguments: [false, true])
    mutating func `a node is refused if a separately listed group has lost log entries`(
        isOnlyVoter: Bool
    ) {
        begin()
        let group = GroupID(unchecked: "c")
        let member = Member(node: Self.identity.node, store: Self.identity.store, role: .voter)
        let other = Member(node: NodeID(unchecked: "w"), store: nil, role: .voter)
        state.groups[group] = GroupState()
        state.groups.update(group) {
            $0.configuration = .init(
                version: ConfigurationVersion(term: Term(1), index: LogIndex(1)),
                members: isOnlyVoter ? [member] : [member, other], pending: false)
        }
        state.nodes.update(Self.identity.node) {
            $0.notes = [
                NotedMatch(LogMatch(group: group, index: LogIndex(9), term: Term(1)), noted: .zero)
            ]
        }
        var next = Self.identity
        next.start = next.start.next
        _ = list([entry("c", 4, last: 8)], of: next)
        let events = begin(next)
        let isRefused = events.contains {
            guard case .node(.refused(_, _, let refusal)) = $0 else { return false }
            return refusal.code == .storeRegressed
        }
        // The entries of an only voter are nowhere else.
        #expect(isRefused == !isOnlyVoter, "\(events)")
    }
}
