package import MusterModel
package import MusterState
package import MusterVerdicts

/// Does a group have a working majority? Operators see the answer of `GroupAssessment`, which asks for more evidence.
///
/// Unlike a quorum proof, it does not need heartbeats from all voters. A server may run while its
/// agent is silent, so a group without reports is `unknown`, and not `lost`.
package struct GroupAvailability: RuleComponent {
    private let group: ObservedGroup

    package init(_ group: ObservedGroup) { self.group = group }

    package var situation: Situation { group.situation }

    /// Whether a majority works.
    package var condition: GroupHealth.Condition {
        let needed = Proof.quorum(of: group.voters.count)
        if group.voters.isEmpty { return .unknown }
        if group.refusalIfQuorumIsLost != nil { return .lost }
        if let latest = freshLeaderReport {
            let reached = group.members.count { view in
                let isLeader = view.member.node == latest.leader.node
                let isRecent = view.contactAge.map { $0 <= policy.lease } ?? false
                return view.member.role == .voter && (isLeader || isRecent)
                    && group.selfReportedState(view.member.node) != .stopped
            }
            return reached >= needed ? .works : .lost
        }
        let states = group.voters.compactMap(group.selfReportedState)
        if group.voters.count - states.count(where: { $0 == .stopped }) < needed { return .lost }
        // No leader has reported recently. A follower shows that a leader may still exist. If there
        // are only candidates, the elections are failing.
        let mayHaveLeader = states.contains { $0 == .follower || $0 == .leader }
        return !mayHaveLeader && states.contains(.candidate) ? .lost : .unknown
    }

    /// The newest view of a leader, if it is not outdated.
    var freshLeaderReport: GroupEvidence.Observation? {
        guard let latestLeaderReport = group.latestLeaderReport,
            latestLeaderReport.term >= group.reports.termMax,
            now - latestLeaderReport.heard.appended <= group.reportAgeMax
        else { return nil }
        return latestLeaderReport
    }

    /// The voters that participate and are not known to lag, in node order. Empty if no leader has
    /// reported recently.
    package var workingVoters: [NodeID] {
        if freshLeaderReport == nil { return [] }
        return group.members.filter {
            $0.member.role == .voter && (group.isParticipating($0) || worksDespiteReport($0))
                && group.isCaughtUp($0) != false
        }.map(\.member.node)
    }

    /// Whether the leader is in contact with a member that no proof counts because of its agent's report.
    ///
    /// A server with a wrong address in the list still works over the connections that it opens itself. An agent
    /// that has fallen silent cannot withdraw its report of an outage. One that watches the wrong server falls
    /// silent too, and knows nothing about the right one. A partly failed server still votes.
    private func worksDespiteReport(_ view: MemberView) -> Bool {
        guard let nodeState = nodes[view.member.node], view.member.isOn(nodeState.identity.store),
            view.contactAge.map({ $0 <= policy.lease }) == true,
            let failure = nodeState.serverFailure
        else { return false }
        if failure.extent == .service { return !group.isStoppedOrLeaderless(view.member.node) }
        let harmless: [NodeProblem.Code] =
            nodeState.agent.isHeard
            ? [.addressWrong] : [.serverDown, .serverSilent, .wrongServer]
        return failure.consists(of: harmless)
    }

    /// The voters whose agents say that their servers run, in node order.
    package var votersSeenRunning: [NodeID] {
        group.voters.filter { group.selfReportedState($0).map { $0 != .stopped } ?? false }
    }

    /// Whether a node that had lost log entries has caught up with a confirmed leader.
    ///
    /// The leader's match index may date from before the loss, so the node's own report has to show
    /// the entries too.
    package func hasRegainedEntries(_ nodeState: NodeState) -> Bool {
        let node = nodeState.identity.node
        guard let latest = freshLeaderReport, latest.view.confirmed,
            latest.heard.appended > nodeState.started,
            let view = group.view(of: node), view.member.isOn(nodeState.identity.store),
            group.isCaughtUp(view) == true,
            group.isRunning(node), let applied = group.reports.selfReport(node)?.applied
        else { return false }
        return applied >= min(nodeState.noted(group.id, until: now) ?? applied, latest.view.commit)
    }
}
