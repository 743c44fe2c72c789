import MusterModel
import MusterReports
import MusterState
import MusterVerdicts
import Testing

@Suite struct ReportsTests {
    private let situation = VotingGroup(count: 3, healthy: 0b111, desired: 3).situation()
    private let voters = ReportScene.voters

    private func events(for view: GroupReport) -> [Event] {
        let report = GroupsReport(observer: VotingGroup.identity(voters[0]), groups: [view])
        return GroupReports(situation).events(for: report, appendedAt: VotingGroup.now)
    }

    @Test func `a view that the state has, or an older one, changes nothing`() {
        #expect(events(for: ReportScene.view()).isEmpty)
        #expect(events(for: ReportScene.view(version: 0, of: Array(voters.prefix(2)))).isEmpty)
    }

    @Test func `a member that has left without a command is drift`() {
        let found = events(for: ReportScene.view(version: 2, of: Array(voters.prefix(2))))
        let drift = GroupEvent.driftDetected(
            VotingGroup.group, appeared: [], vanished: [voters[2]], changed: [])
        #expect(found.contains(.group(drift)))
    }

    @Test func `only the current start of a node can announce its stop`() {
        var identity = VotingGroup.identity(voters[1])
        #expect(
            NodeReports(situation).events(forStopOf: identity) == [.node(.stopAnnounced(voters[1]))]
        )
        identity.start = Incarnation(0)
        #expect(NodeReports(situation).events(forStopOf: identity).isEmpty)
    }
}
