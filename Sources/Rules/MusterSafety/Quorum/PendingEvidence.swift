package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 7.12: does a refusal only lack evidence that is about to come?
///
/// After a manager's start, an election or the creation of a group, the next reports settle the matter
/// within seconds. A request waits for them, and is decided again with each one. It never waits for
/// something that has to be repaired, such as a group whose majority is stopped.
package struct PendingEvidence: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// Whether reports are expected that end the refusal, or replace it with a lasting one.
    package func isAboutToCome(after refusal: Refusal) -> Bool {
        switch refusal.code {
        case .notReported: true
        case .changeNotPermitted where refusal.isOfReconciliation: false
        case .stale, .unconfirmed, .noLeader, .newTerm, .changeNotPermitted, .closed,
            .changeInFlight, .inDoubt:
            canLeaderReport(refusal.group)
        case .quorumNow, .quorumAfter, .criticalNewcomer, .allVotersNeeded, .notHealthy,
            .noTransferTarget, .othersUnhealthy:
            refusal.group.map(hasUnjudgedVoter) ?? false
        default: false
        }
    }

    /// Whether enough servers run, and enough agents are up, for a leader to report.
    ///
    /// - Parameter group: nil for any group.
    private func canLeaderReport(_ group: GroupID?) -> Bool {
        guard let group, let members = groups[group]?.configuration?.members else {
            // Either the last reports about a deleted group become too old, or its leader reports it again.
            if cluster.breaks.contains(where: { $0.group == group }) { return true }
            return nodes.hasValue { known in
                isReporting(known) && known.groups.contains { $0.group == group ?? $0.group }
            }
        }
        let observed = ObservedGroup(situation, group)
        let reporting = members.count { member in
            member.role == .voter && nodes[member.node].map(isReporting) == true
                && observed.ownState(member.node) != .stopped
        }
        return reporting >= Proof.quorum(of: members.count { $0.role == .voter })
    }

    private func isReporting(_ known: borrowing NodeState) -> Bool {
        known.liveness == .up && !known.stopAnnounced
            && !known.problems.contains { $0.code.isAgainstServer && $0.group == nil }
    }

    /// Whether a voter is up, and counts as unhealthy only because too little was heard of it so far.
    private func hasUnjudgedVoter(in group: GroupID) -> Bool {
        let observed = ObservedGroup(situation, group)
        return observed.voters.contains { voter in
            guard !observed.healthyVoters.contains(voter), let known = nodes[voter],
                isReporting(known), !known.isHeld(at: now), observed.ownState(voter) != .stopped
            else { return false }
            // The leader may not have reported since the voter came back.
            let hasReturned = known.returned != nil || known.livenessSince > known.started
            return observed.observation?.commitBefore == nil || evidence.node(voter) == nil
                || hasReturned && !situation.hasPassed(known.livenessSince + policy.lease)
        }
    }
}
