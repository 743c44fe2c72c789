package import MusterModel
internal import MusterState
package import MusterVerdicts

/// What shows that the server of a node runs, or does not?
///
/// A silent agent says nothing about its server. So a server counts as dead only if its own agent reports
/// it as stopped, or if the agent is down and no leader reaches the server either.
package struct ServerSigns: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// Whether the agent of the node has said after that moment that none of its servers runs.
    package func isStopped(_ known: NodeState, after moment: Timestamp = .zero) -> Bool {
        let isDown = known.problems.contains {
            $0.code == .serverDown && ($0.group == nil || known.groups.count <= 1)
                && $0.since ?? moment >= moment
        }
        return isDown
            || !known.groups.isEmpty
                && known.groups.allSatisfy {
                    let own = ObservedGroup(situation, $0.group)
                        .recentOwnReport(of: known.identity.node)
                    return own.map { $0.state == .stopped && $0.heard.appended > moment } ?? false
                }
    }

    /// Whether the server of the node does not run, so that it has nothing in memory and serves no copy.
    func isDead(_ node: NodeID) -> Bool {
        guard let known = nodes[node] else { return false }
        return isStopped(known) || known.liveness == .down && refusalIfLeaderReaches(node) == nil
    }

    /// The refusal to remove a silent node that a leader has contact with. Only its agent is down then.
    package func refusalIfLeaderReaches(_ node: NodeID) -> Refusal? {
        func contact(in group: GroupID) -> Refusal? {
            guard let seen = evidence.group(group).view(of: node), seen.view.confirmed,
                now - seen.heard.appended <= policy.lease, seen.leader.node != node,
                let age = seen.view.members.first?.contactAge, age <= policy.lease
            else { return nil }
            return .stillInContact(in: group, node, seen.leader.node, silence(of: node), age)
        }
        return evidence.searching { cluster.groups(of: node).first { contact(in: $0) != nil } }
            .flatMap(contact)
    }

    /// How long the agent of the node has been silent at least. After a takeover, a manager may know only
    /// when the node was declared silent.
    package func silence(of node: NodeID) -> Duration {
        guard let known = nodes[node] else { return .zero }
        let heard = known.lastHeard(evidence)
        return now - (evidence.node(node) == nil ? max(heard, known.livenessSince) : heard)
    }

    /// A group that somebody has reported as deleted, although the node's server still takes part in it.
    /// The state knows its members again only when it has a leader, and a stop may prevent just that.
    package func groupThatOutlivesItsDeletion(on node: NodeID) -> GroupID? {
        cluster.breaks.first { deletion in
            guard groups[deletion.group]?.configuration == nil,
                let own = ObservedGroup(situation, deletion.group).recentOwnReport(of: node)
            else { return false }
            return own.state != .stopped && own.heard.appended > deletion.at
        }?.group
    }
}
