import MusterCore
import MusterModel
import MusterSafety
import MusterState
import Testing

/// What operators are told needs evidence.
struct AssessmentTests {
    private var world = PermitWorld()
    private let group = VotingGroup.group
    private let leader = VotingGroup.name(0)

    private var inspection: ClusterInspection {
        world.state.inspection(evidence: world.evidence, at: world.state.at)
    }

    /// Time passes, after which only these servers report.
    private mutating func hearOnly(
        _ reports: (voter: Int, state: ServerState, leader: NodeID?)..., view: LeaderView? = nil,
        after pause: Duration = .seconds(60)
    ) throws {
        world.state.at = world.state.at + pause
        let heard = Evidence.Heard(
            position: Position(TopicPartition(.heartbeats, 0), Offset(1_000_000)),
            appended: world.state.at)
        for (voter, state, leader) in reports {
            let own = GroupReport(
                group: group, state: state, term: Term(1), leader: leader, applied: nil,
                view: state == .leader ? view : nil)
            let identity = try #require(world.state.nodes[VotingGroup.name(voter)]).identity
            world.evidence.ingest(
                GroupsReport(observer: identity, groups: [own]), heard, lease: world.state.lease)
        }
    }

    @Test(arguments: [
        (ServerState.follower, true, GroupHealth.Condition.unknown), (.follower, false, .unknown),
        (.stopped, true, .lost), (.stopped, false, .lost),
    ])
    mutating func `old contacts of a slow agent do not show a lost majority`(
        others: ServerState, isConfirmed: Bool, told: GroupHealth.Condition
    ) throws {
        var view = try #require(world.evidence.groups[group]?.view?.view)
        view.confirmed = isConfirmed
        for place in view.members.indices.dropFirst() {
            view.members[place].contactAge = .seconds(30)
        }
        try hearOnly((0, .leader, leader), (1, others, leader), (2, others, leader), view: view)
        #expect(inspection.health(of: group).condition == told)
    }

    @Test(arguments: [
        (ServerState.candidate, false, GroupHealth.Condition.lost, true),
        (.follower, false, .unknown, true), (.follower, true, .unknown, false),
    ])
    mutating func `the last server shows an outage unless it follows the silent one`(
        state: ServerState, follows: Bool, told: GroupHealth.Condition, isOutage: Bool
    ) throws {
        let silent = VotingGroup.name(1)
        world.state.nodes[silent]?.liveness = .down
        try hearOnly((0, state, follows ? silent : nil), (2, .stopped, nil))
        let health = inspection.health(of: group)
        #expect(health.condition == told && health.isInOutage == isOutage)
    }

    @Test mutating func `without contacts, a confirmed view outdates earlier stops`() throws {
        var view = try #require(world.evidence.groups[group]?.view?.view)
        view.missing[.contactAge] = true
        for place in view.members.indices { view.members[place].contactAge = nil }
        try hearOnly((1, .stopped, nil), (2, .stopped, nil))
        try hearOnly((0, .leader, leader), view: view, after: .seconds(1))
        #expect(inspection.health(of: group).condition == .unknown)
        try hearOnly((1, .stopped, nil), (2, .stopped, nil), after: .seconds(1))
        #expect(inspection.health(of: group).condition == .lost)
    }

    @Test mutating func `the reports of an earlier start do not count`() throws {
        try hearOnly((0, .candidate, nil), (1, .stopped, nil))
        #expect(inspection.health(of: group).condition == .lost)
        world.state.nodes[VotingGroup.name(1)]?.identity.start = Incarnation(99)
        #expect(inspection.health(of: group).condition == .unknown)
    }

    @Test(arguments: [MemberRole.voter, .learner])
    mutating func `only a voter shows that a silent leader works`(role: MemberRole) throws {
        world.state.groups[group]?.configuration?.members[2].role = role
        try hearOnly((2, role == .voter ? .follower : .learner, leader))
        #expect((inspection.witness(for: leader) == .follower) == (role == .voter))
    }

    @Test mutating func `a majority that confirms its leader is not lost while agents are silent`()
        throws
    {
        var view = try #require(world.evidence.groups[group]?.view?.view)
        for place in view.members.indices.dropFirst() {
            view.members[place].contactAge = nil
            world.state.nodes[VotingGroup.name(place)]?.liveness = .down
        }
        try hearOnly((0, .leader, leader), view: view)
        #expect(inspection.health(of: group).condition == .unknown)
    }

    @Test(arguments: [NodeState.Liveness.up, .suspect, .down], [ServerState.candidate, .leader])
    mutating func `one voter that is cut off shows no lost majority`(
        others: NodeState.Liveness, state: ServerState
    ) throws {
        var view = try #require(world.evidence.groups[group]?.view?.view)
        view.confirmed = false
        for voter in [1, 2] {
            world.state.nodes[VotingGroup.name(voter)]?.liveness = others
            view.members[voter].contactAge = .seconds(60)
        }
        try hearOnly((0, state, nil), view: view)
        let health = inspection.health(of: group)
        #expect(health.condition == .unknown && health.isMajoritySilent == (others == .down))
    }

    @Test(arguments: [(6, true), (4, false)])
    mutating func `a contact is a witness only if it is recent with the age of its report`(
        tenthsOfLease: Int, isTooOld: Bool
    ) throws {
        let age = world.state.lease * tenthsOfLease / 10
        var view = try #require(world.evidence.groups[group]?.view?.view)
        view.members[1].contactAge = age
        try hearOnly((0, .leader, leader), view: view)
        world.state.at = world.state.at + age
        #expect(inspection.witness(for: VotingGroup.name(1)) == (isTooOld ? nil : .leader(leader)))
    }

    @Test(arguments: [NodeState.Liveness.up, .down])
    mutating func `only an agent that is heard shows that its server has failed`(
        liveness: NodeState.Liveness
    ) throws {
        try hearOnly()
        var node = try #require(world.state.nodes[leader])
        (node.liveness, node.problems) = (liveness, [NodeProblem(untyped: .serverDown, "ended")])
        #expect(inspection.assessment(of: node).hasFailed == (liveness == .up))
    }

    @Test(arguments: [false, true])
    mutating func `the advice to replace a disk names a hook that is missing`(isMissing: Bool) {
        let node = VotingGroup.name(1)
        let missing = NodeProblem(
            .hookMissing, kind: ProblemKind("hook"), about: ["startMember"], "no hook")
        world.state.nodes[node]?.problems = isMissing ? [missing] : []
        #expect(
            world.state.adviceToReplaceDisk(of: node).purpose.contains("startMember") == isMissing)
    }

    @Test func `a disk has one condition`() throws {
        let member = try #require(world.state.nodes[leader])
        let loss = Refusal.storeRegressed(in: group, leader, LogIndex(1), LogIndex(2))
        func condition(_ change: (inout NodeState) -> Void) -> DiskCondition {
            var node = member
            change(&node)
            return world.state.disk(of: node)
        }
        let otherDisk = NodeIdentity(
            node: leader, store: Identifier(high: 99, low: 99), start: Incarnation(1))
        #expect(condition { $0.blank = false } == .works)
        #expect(condition { ($0.blank, $0.groups) = (true, []) } == .empty)
        #expect(condition { ($0.blank, $0.regressed) = (false, loss) } == .lostEntries(loss))
        #expect(condition { ($0.blank, $0.identity) = (false, otherDisk) } == .other)
        #expect(condition { ($0.blank, $0.identity) = (true, otherDisk) } == .lost(isEmpty: true))
    }

    @Test func `problems differ by their names and their advice, but not by their measurements`() {
        let texts = [
            "orders-1 is damaged in 3 places", "orders-1 is damaged in 17 places",
            "orders-2 is damaged in 3 places",
        ]
        #expect(
            texts.map { NodeProblem(untyped: .alarm, $0) }.limited.map(\.text) == [
                texts[0], texts[2],
            ])
        #expect(
            ![NodeProblem(untyped: .alarm, "full", advice: "wait")].areSame(as: [
                NodeProblem(untyped: .alarm, "full", advice: "compact it")
            ]))
    }
}
