import MusterModel
import MusterState
import Testing

/// Rules 1.10, 2.2 and 2.8: evidence goes when the state shows that it should not have counted.
@Suite struct EvidenceCorrectionTests {
    private let voting = VotingGroup(count: 3, healthy: 0b111, desired: 3)
    private let group = VotingGroup.group
    private let voters = (0..<3).map(VotingGroup.name)
    private let stranger = NodeID(unchecked: "x")

    /// Hears a report. With members, it is the confirmed view of a leader.
    private func ingest(
        _ node: NodeID, term: UInt64, members: [NodeID] = [], _ evidence: inout Evidence
    ) {
        let views = members.map {
            MemberView(
                member: Member(node: $0, store: VotingGroup.identity($0).store, role: .voter),
                match: LogIndex(50), contactAge: .zero)
        }
        let view = LeaderView(
            confirmed: true, changePermitted: true, pending: false,
            version: ConfigurationVersion(term: Term(term), index: LogIndex(1)),
            commit: LogIndex(50), firstIndex: nil, members: views)
        let entry = GroupReport(
            group: group, state: members.isEmpty ? .candidate : .leader, term: Term(term),
            leader: nil, applied: nil, view: members.isEmpty ? nil : view)
        let heard = Evidence.Heard(
            position: Position(TopicPartition(.heartbeats, 0), Offset(term)),
            appended: VotingGroup.now)
        let report = GroupsReport(observer: VotingGroup.identity(node), groups: [entry])
        let outranked = evidence.ingest(report, heard, lease: .seconds(10))
        voting.state.dropTermsFromOutsiders(about: outranked, from: &evidence)
    }

    /// The evidence after a report in a later term, and two of the known leader.
    private func seen(after node: NodeID, leading members: [NodeID]) -> GroupEvidence? {
        var evidence = Evidence()
        ingest(node, term: 5, members: members, &evidence)
        for _ in 0..<2 { ingest(voters[0], term: 1, members: voters, &evidence) }
        return evidence.groups[group]
    }

    @Test func `the view of a stray server does not hide the leader`() {
        let found = seen(after: stranger, leading: [stranger])
        #expect(found?.view?.leader.node == voters[0])
        #expect(found?.termMax == Term(1))
    }

    @Test func `the term of a server outside of the group does not hide the leader`() {
        #expect(seen(after: stranger, leading: [])?.termMax == Term(1))
    }

    @Test func `the later term of a member stays`() {
        #expect(seen(after: voters[1], leading: [])?.termMax == Term(5))
        #expect(seen(after: voters[1], leading: voters)?.view?.leader.node == voters[1])
    }

    @Test func `only what was heard before the acceptance of other data goes`() {
        var evidence = Evidence()
        ingest(voters[0], term: 1, members: voters, &evidence)
        evidence.discardOutdated(after: [], engineSince: VotingGroup.now - .seconds(1))
        #expect(evidence.groups[group] != nil)
        evidence.discardOutdated(after: [], engineSince: VotingGroup.now)
        #expect(evidence.groups[group] == nil)
    }
}
