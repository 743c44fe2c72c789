import MusterCore
import MusterModel
import Testing

/// Rule 2.8: a node that is no member says that it leads, with a view that could follow from the known one.
struct StrangerTests: Deciding {
    private static let stranger = NodeID(unchecked: "x")
    private static let voting = {
        var group = VotingGroup(count: 3, healthy: 0b111, desired: 3)
        group.outsider = stranger
        return group
    }()

    var state = Self.voting.state
    var evidence = Self.voting.evidence
    private let voters = (0..<3).map(VotingGroup.name)

    init() { state.policy?.joinPolicy = .listed }

    private var known: GroupState? { state.groups[VotingGroup.group] }

    /// The node publishes a report as a fact, and a manager hears and decides it.
    private mutating func report(_ entry: GroupReport, by node: NodeID) {
        let report = GroupsReport(observer: VotingGroup.identity(node), groups: [entry])
        let heard = Evidence.Heard(
            position: Position(TopicPartition(.events, 0), Offset(UInt64(state.at.milliseconds))),
            appended: state.at)
        if let credible = state.credible(report) {
            evidence.hear(credible, heard, lease: state.lease)
        }
        decide(.fact(.groupObserved(report)))
    }

    private mutating func claimLeadership(term: Term = Term(1000)) {
        let members = (voters.prefix(2) + [Self.stranger]).map {
            MemberView(
                member: Member(node: $0, store: VotingGroup.identity($0).store, role: .voter),
                match: LogIndex(9999), contactAge: .zero)
        }
        let view = LeaderView(
            confirmed: true, changePermitted: true, pending: false,
            version: ConfigurationVersion(term: term, index: LogIndex(9999)),
            commit: LogIndex(9999), firstIndex: nil, members: members)
        report(
            GroupReport(
                group: VotingGroup.group, state: .leader, term: term, leader: nil, applied: nil,
                view: view), by: Self.stranger)
    }

    /// The stranger claims the leadership for longer than a lease, in which the known leader is silent.
    private mutating func insist(whileMemberNames leader: NodeID?) {
        claimLeadership()
        state.at = state.at + state.lease + .seconds(1)
        claimLeadership()
        report(
            GroupReport(
                group: VotingGroup.group, state: .follower, term: Term(1000), leader: leader,
                applied: nil, view: nil), by: voters[1])
        for _ in 0..<5 {
            for subject in state.subjects(heardOf: nil) { decide(.wake(subject)) }
        }
    }

    @Test(arguments: [false, true])
    mutating func `its claim changes neither the group nor the evidence`(isSameTerm: Bool) throws {
        let (before, seen) = (try #require(known), evidence.groups[VotingGroup.group])
        claimLeadership(term: isSameTerm ? before.term : Term(1000))
        #expect(known?.leader == before.leader && known?.term == before.term)
        #expect(known?.configuration == before.configuration)
        #expect(evidence.groups[VotingGroup.group]?.view == seen?.view)
        #expect(evidence.groups[VotingGroup.group]?.termMax == seen?.termMax)
        #expect(state.stray(Self.stranger, in: VotingGroup.group) != nil)
    }

    @Test mutating func `it does not take over a group that has no leader`() {
        insist(whileMemberNames: nil)
        #expect(known?.voters == voters)
    }

    @Test mutating func `its view counts when a member names it as the leader`() {
        insist(whileMemberNames: Self.stranger)
        #expect(known?.leader == Self.stranger)
        #expect(known?.voters.contains(Self.stranger) == true)
    }
}
