package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 7.12: should a refused request wait, because the reports that it lacks will arrive soon?
///
/// After a manager's start, an election or the creation of a group, the missing reports come within
/// seconds. So the request waits, and is decided again with each report. If the reports can come
/// only after a repair, such as the restart of stopped servers, the request is rejected at once.
package struct PendingEvidence: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// Whether reports are expected soon that will either clear the refusal or show a lasting
    /// problem.
    package func expectsReportsSoon(after refusal: Refusal) -> Bool {
        switch refusal.code {
        case .notReported: true
        case .changeNotPermitted where refusal.isOfReconciliation: false
        case .stale, .unconfirmed, .noLeader, .newTerm, .changeNotPermitted, .closed,
            .changeInFlight, .inDoubt:
            canLeaderReport(refusal.group)
        case .quorumNow, .quorumAfter, .criticalNewcomer, .allVotersNeeded, .notHealthy,
            .noTransferTarget, .othersUnhealthy:
            refusal.group.map(hasVoterOfUnknownHealth) ?? false
        default: false
        }
    }

    /// Whether enough servers run, and enough agents are up, for a leader to report.
    ///
    /// - Parameter group: nil for any group.
    private func canLeaderReport(_ group: GroupID?) -> Bool {
        guard let group, let members = groups[group]?.configuration?.members else {
            // The group was reported as deleted. Muster will soon know whether that is true: either
            // the last reports about the group expire, or a leader reports the group again.
            if cluster.breaks.contains(where: { $0.group == group }) { return true }
            return nodes.hasValue { nodeState in
                isExpectedToSendGroupReports(nodeState)
                    && nodeState.groups.contains { $0.group == group ?? $0.group }
            }
        }
        let observed = ObservedGroup(situation, group)
        let reporting = members.count { member in
            member.role == .voter && nodes[member.node].map(isExpectedToSendGroupReports) == true
                && observed.selfReportedState(member.node) != .stopped
        }
        return reporting >= Proof.quorum(of: members.count { $0.role == .voter })
    }

    private func isExpectedToSendGroupReports(_ nodeState: borrowing NodeState) -> Bool {
        nodeState.agent == .works && nodeState.serverFailure?.extent != .whole
    }

    /// Whether some voter is up, but does not count as healthy yet because too few reports about it
    /// have arrived.
    private func hasVoterOfUnknownHealth(in group: GroupID) -> Bool {
        let observed = ObservedGroup(situation, group)
        return observed.voters.contains { voter in
            guard !observed.healthyVoters.contains(voter), let nodeState = nodes[voter],
                isExpectedToSendGroupReports(nodeState), !nodeState.isHeld(at: now),
                observed.selfReportedState(voter) != .stopped
            else { return false }
            // The leader may not have reported since the voter came back.
            let hasReturned =
                nodeState.returned != nil || nodeState.livenessSince > nodeState.started
            return observed.latestLeaderReport?.commitBefore == nil || evidence.node(voter) == nil
                || hasReturned && !situation.hasPassed(nodeState.livenessSince + policy.lease)
        }
    }
}
