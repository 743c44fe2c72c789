package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Is the Raft server on a node running?
///
/// A silent agent says nothing about its server. So a server counts as dead only if its own agent
/// reports it as stopped, or if the agent is down and no leader reaches the server either.
package struct ServerLiveness: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// Whether the node's agent has reported, after `moment`, that all its servers are stopped.
    package func isStopped(_ nodeState: NodeState, after moment: Timestamp = .zero) -> Bool {
        let isDown = nodeState.problems.contains {
            $0.code == .serverDown && ($0.group == nil || nodeState.groups.count <= 1)
                && $0.since ?? moment >= moment
        }
        return isDown
            || !nodeState.groups.isEmpty
                && nodeState.groups.allSatisfy {
                    let selfReport = ObservedGroup(situation, $0.group)
                        .recentSelfReport(of: nodeState.identity.node)
                    return selfReport.map { $0.state == .stopped && $0.heard.appended > moment }
                        ?? false
                }
    }

    /// Whether the node's server is known not to run. Such a server has lost what it kept in
    /// memory, and serves no copy.
    func isDead(_ node: NodeID) -> Bool {
        guard let nodeState = nodes[node] else { return false }
        return isStopped(nodeState)
            || nodeState.liveness == .down && refusalIfLeaderReaches(node) == nil
    }

    /// The refusal to remove a silent node if a leader still has contact with its server. In that
    /// case only the node's agent is down.
    package func refusalIfLeaderReaches(_ node: NodeID) -> Refusal? {
        func refusalIfInContact(in group: GroupID) -> Refusal? {
            guard let leaderReport = evidence.group(group).view(of: node),
                leaderReport.view.confirmed,
                now - leaderReport.heard.appended <= policy.lease, leaderReport.leader.node != node,
                let age = leaderReport.view.members.first?.contactAge, age <= policy.lease
            else { return nil }
            return .stillInContact(
                in: group, node, leaderReport.leader.node, silenceDuration(of: node), age)
        }
        return evidence.withoutRecordingReads {
            cluster.groups(of: node).first { refusalIfInContact(in: $0) != nil }
        }
        .flatMap(refusalIfInContact)
    }

    /// A lower bound on how long the node's agent has been silent. A manager that has just taken
    /// over may know only when the node was declared suspect or down.
    package func silenceDuration(of node: NodeID) -> Duration {
        guard let nodeState = nodes[node] else { return .zero }
        let heard = nodeState.lastHeard(evidence)
        return now - (evidence.node(node) == nil ? max(heard, nodeState.livenessSince) : heard)
    }

    /// A group that was reported as deleted, although the node still runs a server for it; nil if
    /// there is none. Muster does not know that group's members, so it cannot tell whether the node
    /// may stop.
    package func deletedGroupStillRunning(on node: NodeID) -> GroupID? {
        cluster.breaks.first { deletion in
            guard groups[deletion.group]?.configuration == nil,
                let selfReport = ObservedGroup(situation, deletion.group).recentSelfReport(of: node)
            else { return false }
            return selfReport.state != .stopped && selfReport.heard.appended > deletion.at
        }?.group
    }
}
