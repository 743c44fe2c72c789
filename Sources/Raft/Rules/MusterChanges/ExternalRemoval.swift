internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Rules 2.5 and 2.11: may Muster stop the server of a node that somebody else has removed?
///
/// Muster knows of such a removal only from a leader's report. If that report is wrong, the stop
/// would cost the group a voter. So Muster waits for the node's own report: a server that was
/// really removed soon has no leader.
///
/// For example, the leader n1 omits n3 from its members, but n3 keeps reporting that it follows n1.
/// Muster does not stop n3.
struct ExternalRemoval: RuleComponent {
    let situation: Situation
    private let nodeState: NodeState
    private let removedAt: Timestamp

    /// Nil if Muster has removed the node itself.
    init?(_ situation: Situation, _ nodeState: NodeState, _ tombstone: Tombstone) {
        guard tombstone.reason == .external else { return nil }
        self.situation = situation
        self.nodeState = nodeState
        removedAt = tombstone.at
    }

    private var node: NodeID { nodeState.identity.node }

    /// Why the node's server may not be stopped yet; nil if it may.
    var waitBeforeStop: Wait? {
        if policy.isObserveOnly { return Wait(.mode(.removal), until: .request) }
        let breaks = cluster.breaks
        // The node was excluded by a forced recovery of its group. That is deliberate, so stop its
        // server at once.
        if breaks.contains(where: { $0.at == removedAt }) { return nil }
        if let group = groups.keys.first(where: reportsLeadingOrFollowing) {
            return waitBuilder.wait(for: .removalContradicted(in: group, node), since: removedAt)
        }
        // Do not stop the server while one of its groups may have no majority, because that group
        // may still need it.
        if let refusal = nodeState.groups.lazy.map(\.group).compactMap(
            refusalUnlessGroupHasMajority
        )
        .first {
            return waitBuilder.wait(for: refusal, since: removedAt)
        }
        // Give the server one lease to report a leader: during an election or after a restart, a
        // member looks like a removed server. If a group's history was reset after the removal,
        // wait longer, because the report of that reset may be wrong.
        let runningSince = max(nodeState.started, nodeState.livenessSince, removedAt)
        let leaderReportDeadline = (hasRecentSelfReport ? removedAt : runningSince) + policy.lease
        let resetCorrectionDeadline = breaks.last { $0.at > removedAt }.map {
            $0.at + ClusterState.reportDelayMax + policy.lease * 2
        }
        let end = max(leaderReportDeadline, resetCorrectionDeadline ?? leaderReportDeadline)
        if situation.hasReached(end) { return nil }
        return Wait(
            .unreported(breaks.suffix(1).map(\.group) + groups.keys), until: .time(end))
    }

    private var hasRecentSelfReport: Bool {
        groups.keys.contains {
            ObservedGroup(situation, $0).recentSelfReport(of: node)?.identity
                == nodeState.identity
        }
    }

    /// The refusal unless reports show that the group has a working majority without the node.
    private func refusalUnlessGroupHasMajority(_ group: GroupID) -> Refusal? {
        let observed = ObservedGroup(situation, group)
        if let version = observed.recordedState.disputed {
            return .disputed(in: group, "\(version)")
        }
        if observed.recordedState.configuration == nil
            || GroupAvailability(observed).condition == .works
        {
            return nil
        }
        return observed.refusalIfQuorumIsLost ?? observed.refusalForMissingLeader
    }

    private func reportsLeadingOrFollowing(in group: GroupID) -> Bool {
        switch ObservedGroup(situation, group).selfReportedState(node) {
        case .follower: true
        case .leader: FollowerReports(situation, group).isNamedAsLeader(node)
        case .learner, .candidate, .stopped, nil: false
        }
    }
}
