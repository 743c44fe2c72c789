import MusterCore
import MusterModel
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

    /// A minute passes, after which only these servers report.
    private mutating func hearOnly(
        _ reports: (voter: Int, state: ServerState, leader: NodeID?)..., view: LeaderView? = nil
    ) throws {
        world.state.at = world.state.at + .seconds(60)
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

    @Test(arguments: [(ServerState.follower, GroupHealth.Condition.unknown), (.stopped, .lost)])
    mutating func `old contacts of a slow agent do not show a lost majority`(
        others: ServerState, told: GroupHealth.Condition
    ) throws {
        var view = try #require(world.evidence.groups[group]?.view?.view)
        for place in view.members.indices.dropFirst() {
            view.members[place].contactAge = .seconds(30)
        }
        try hearOnly((0, .leader, leader), (1, others, leader), (2, others, leader), view: view)
        #expect(inspection.health(of: group).condition == told)
    }

    @Test(arguments: [true, false])
    mutating func `the last server shows a lost majority unless it follows the silent one`(
        follows: Bool
    ) throws {
        try hearOnly((0, .follower, follows ? VotingGroup.name(1) : nil), (2, .stopped, nil))
        #expect(inspection.health(of: group).condition == (follows ? .unknown : .lost))
    }

    @Test(arguments: [MemberRole.voter, .learner])
    mutating func `only a voter shows that a silent leader works`(role: MemberRole) throws {
        world.state.groups[group]?.configuration?.members[2].role = role
        try hearOnly((2, role == .voter ? .follower : .learner, leader))
        #expect(inspection.isFollowed(leader) == (role == .voter))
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
