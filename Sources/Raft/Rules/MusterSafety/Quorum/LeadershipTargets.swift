package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 4.6: which voter can take over the leadership of a group?
///
/// A target must be a healthy voter that is not being removed and has not just returned. The voter
/// that leads the fewest groups is preferred. For example, if n2 leads five groups and n3 leads
/// two, n3 is tried first.
package struct LeadershipTargets: RuleComponent {
    private let group: ObservedGroup

    package init(_ group: ObservedGroup) { self.group = group }

    package var situation: Situation { group.situation }

    /// The possible new leaders: those that lead the fewest groups first, then by name.
    package func candidates(insteadOf leader: NodeID) -> [NodeID] {
        let eligible = group.healthyVoters.filter { $0 != leader && refusalToLead($0) == nil }
        let loads = eligible.map { node in (node: node, load: cluster.roleCounts(of: node).leads) }
        return loads.sorted { ($0.load, $0.node) < ($1.load, $1.node) }.map(\.node)
    }

    /// The refusal if the engine cannot transfer a leadership at all.
    package var refusalIfUnsupported: Refusal? {
        group.capabilities().transfer ? nil : .unsupported(in: group.id, nil, "transfer")
    }

    /// Why the node cannot become leader; nil if it can.
    func refusalToLead(_ node: NodeID) -> Refusal? {
        if let refusal = refusalIfUnsupported { return refusal }
        guard group.healthyVoters.contains(node) else { return .notHealthy(in: group.id, node) }
        guard let nodeState = nodes[node], group.latestLeaderReport?.leader.node != node else {
            return .isLeader(in: group.id, node)
        }
        // A node that is leaving would have to transfer the leadership again.
        if let change = changes[node], change.kind.removesMember {
            return .busy(node, with: change, group: group.id, at: now)
        }
        // Refuse a voter that has announced its leave only if another voter stays. If all of them
        // are leaving, one still has to take over.
        let hasStayingVoter = group.healthyVoters.contains {
            $0 != group.latestLeaderReport?.leader.node && nodes[$0]?.leaving == false
        }
        if nodeState.leaving && hasStayingVoter {
            return .busy(in: group.id, [node], nil, nil, Change.Kind.leave.rawValue)
        }
        if let returned = nodeState.returned, now < returned + policy.trustDelay {
            return .returning(in: group.id, node, nil)
        }
        return nil
    }

    /// The refusal that says for each other voter why it cannot take the leadership.
    package func refusalBecauseNoVoterCanLead(insteadOf leader: NodeID) -> Refusal {
        let others = group.voters.filter { $0 != leader }
        let commit = group.reports.view?.commitBefore?.value ?? 0
        let reasons = others.map { node -> Laggard in
            if let hold = automation.currentHold(of: node) { return .held(until: hold.until) }
            if cluster.isFlapping(node, at: now) { return .damped }
            if situation.hasRecentHeartbeat(node) && cluster.hasReturnedRecently(node, at: now) {
                return .returning
            }
            if refusalToLead(node)?.code == .busy { return .leaving }
            let match =
                (group.view(of: node)?.match ?? group.reports.selfReport(node)?.applied)?.value ?? 0
            return match >= commit ? .unhealthy : .behind(Int64(clamping: commit - match))
        }
        return .noTransferTarget(in: group.id, leader, others, reasons)
    }
}
