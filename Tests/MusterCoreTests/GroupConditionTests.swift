import MusterCore
import MusterModel
import MusterState
import Testing

/// Whether a group works, from what is heard of it. Not seen is not lost.
struct GroupConditionTests {
    private static let lease = Policy().lease

    /// The evidence some time after the last view, when only these voters' agents report.
    private static func heard(_ states: [Int: ServerState], after time: Duration) -> Evidence {
        var evidence = VotingGroup(count: 3, healthy: 7, desired: 3).evidence
        for (voter, state) in states {
            let node = VotingGroup.name(voter)
            let heard = Evidence.Heard(
                position: Position(TopicPartition(.heartbeats, 0), Offset(99)),
                appended: VotingGroup.now + time)
            evidence.nodes.update(node) { $0.heard = heard }
            evidence.groups.update(VotingGroup.group) {
                var member = MemberEvidence()
                member.own = MemberEvidence.OwnReport(
                    identity: VotingGroup.identity(node), state: state, applied: nil, heard: heard)
                $0.members[node] = member
            }
        }
        return evidence
    }

    private static func health(
        _ states: [Int: ServerState], after time: Duration
    ) -> GroupHealth {
        VotingGroup(count: 3, healthy: 7, desired: 3).state.inspection(
            evidence: heard(states, after: time), at: VotingGroup.now + time
        )
        .health(
            of: VotingGroup.group)
    }

    @Test func `the view of a leader counts while it is fresh, also without other agents`() {
        // Only the agent of the leader is heard, and it reaches all voters.
        var group = VotingGroup(count: 3, healthy: 7, desired: 3)
        var evidence = group.evidence
        evidence.nodes[VotingGroup.name(1)] = nil
        evidence.nodes[VotingGroup.name(2)] = nil
        var health = group.state.inspection(evidence: evidence, at: VotingGroup.now)
            .health(
                of: VotingGroup.group)
        #expect(health.condition == .works)
        #expect(health.participatingVoters.count == 3 && health.healthy.count == 1)
        group = VotingGroup(count: 3, healthy: 1, desired: 3)
        health = group.state.inspection(evidence: group.evidence, at: VotingGroup.now)
            .health(
                of: VotingGroup.group)
        // A majority has confirmed this leader, so old contacts alone show no loss.
        #expect(health.condition == .unknown)
    }

    @Test(
        arguments: [
            ([:], .unknown), ([1: .follower], .unknown), ([1: .stopped], .unknown),
            ([1: .follower, 2: .stopped], .unknown), ([0: .candidate], .unknown),
            ([1: .stopped, 2: .stopped], .lost), ([0: .candidate, 1: .candidate], .lost),
            ([0: .candidate, 1: .follower], .unknown),
        ] as [([Int: ServerState], GroupHealth.Condition)])
    func `without a view, a group is lost only if its voters say so`(
        states: [Int: ServerState], condition: GroupHealth.Condition
    ) {
        let health = Self.health(states, after: Self.lease * 3)
        #expect(health.condition == condition)
        #expect(health.runningVoters.count == states.values.count { $0 != .stopped })
    }

    @Test func `a short election is no loss`() {
        #expect(
            Self.health([0: .candidate, 1: .candidate, 2: .candidate], after: .seconds(3))
                .condition == .works)
    }

    @Test func `the reason against a node ends with its cause`() {
        var state = VotingGroup(count: 3, healthy: 7, desired: 3).state
        let node = VotingGroup.name(1)
        let refusal = Refusal(.storeChanged, nodes: [node])
        state.nodes.update(node) {
            $0.refused = refusal
            $0.identity.store = Identifier(high: 5, low: 5)
        }
        #expect(state.refusalStillInEffect(of: node) == refusal)
        // The new disk is a member now.
        state.groups.update(VotingGroup.group) { group in
            group.configuration?.members[1].store = Identifier(high: 5, low: 5)
        }
        #expect(state.refusalStillInEffect(of: node) == nil)
    }

    @Test func `a node with the data of another cluster is refused until that is accepted`() {
        var state = VotingGroup(count: 3, healthy: 7, desired: 3).state
        let node = VotingGroup.name(1)
        let refusal = Refusal(.foreign, nodes: [node])
        state.engine = EngineIdentity(cluster: "a", recoveryEpoch: 0)
        state.nodes.update(node) {
            $0.refused = refusal
            $0.engine = EngineIdentity(cluster: "a", recoveryEpoch: 1)
        }
        #expect(state.refusalStillInEffect(of: node) == refusal)
        state.engine = EngineIdentity(cluster: "a", recoveryEpoch: 1)
        #expect(state.refusalStillInEffect(of: node) == nil)
    }

    @Test(arguments: [(false, false), (true, false), (false, true)])
    func `another cluster's data is accepted from a stranger only if nobody has the present data`(
        isSomebodyLeft: Bool, isGroupKnown: Bool
    ) {
        var state = VotingGroup(count: 3, healthy: 7, desired: 3).state
        let (right, wrong) = (VotingGroup.name(1), VotingGroup.name(2))
        state.groups = SortedMap()
        if isGroupKnown {
            // Its members are silent, and may all work.
            let member = Member(node: NodeID(unchecked: "m"), store: nil, role: .voter)
            var group = GroupState()
            group.configuration = .init(
                version: ConfigurationVersion(term: Term(1), index: LogIndex(1)),
                members: [member], pending: false)
            state.groups[VotingGroup.group] = group
        }
        state.engine = EngineIdentity(cluster: "wrong", recoveryEpoch: 0)
        state.nodes.updateAll {
            $0.engine = EngineIdentity(cluster: "right", recoveryEpoch: 0)
        }
        if isSomebodyLeft {
            state.nodes.update(wrong) { [engine = state.engine] in $0.engine = engine }
        }
        let refusal = Refusal(.foreign, nodes: [right])
        let advice = state.advice(on: refusal, evidence: Evidence(), at: VotingGroup.now)
        let isRefused = isSomebodyLeft || isGroupKnown
        #expect(advice.map(\.action) == (isRefused ? [] : [.adopt(node: right)]))
    }

    @Test func `a node with the address of a living member cannot be added`() {
        var group = VotingGroup(count: 3, healthy: 7, desired: 3)
        let outsider = NodeID(unchecked: "w")
        group.outsider = outsider
        let add = Advice(.add(node: outsider, role: .voter, groups: .all, wipe: nil), to: "")
        for (address, isPossible) in [("10.0.0.1:1", false), ("10.0.0.2:1", true)] {
            var state = group.state
            state.nodes.update(VotingGroup.name(1)) { $0.address = "10.0.0.1:1" }
            state.nodes.update(outsider) { $0.address = address }
            let ways = state.requestOrRemedies(
                for: add, evidence: group.evidence, at: VotingGroup.now)
            #expect(ways == (isPossible ? [add] : []), "\(address)")
        }
    }
}
