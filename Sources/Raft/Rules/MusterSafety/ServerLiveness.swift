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

    /// Whether a member has started without data and has reported no running server since, as on a disk
    /// that was set back to the time before the node joined.
    func hasNoServerForItsGroups(_ nodeState: NodeState) -> Bool {
        let node = nodeState.identity.node
        // Such a member is taken out of its groups first, and then waits for its stop.
        guard !nodeState.content.hasData,
            cluster.isInAnyGroup(node) || seats[node, nil] != nil
        else { return false }
        return !cluster.groups(of: node).contains { ObservedGroup(situation, $0).isRunning(node) }
    }

    /// Whether the node's server is known not to run. Such a server has lost what it kept in
    /// memory, and serves no copy.
    func isDead(_ node: NodeID) -> Bool {
        guard let nodeState = nodes[node] else { return false }
        return isStopped(nodeState)
            || nodeState.agent == .down && refusalIfLeaderReaches(node) == nil
    }

    /// Whether a leader has not reached the node's server for as long as a member may take to catch up.
    /// The server may run, for example without its data, but it makes no progress.
    func isUnreachedForLong(_ node: NodeID) -> Bool {
        let limit = policy.catchUpTimeout
        let group = evidence.withoutRecordingReads {
            cluster.groups(of: node).first { isUnreached(node, in: $0, for: limit) }
        }
        return group.map { isUnreached(node, in: $0, for: limit) } ?? false
    }

    /// Whether the group's leader has reported for this long that it does not reach the member.
    package func isUnreached(_ node: NodeID, in id: GroupID, for duration: Duration) -> Bool {
        let group = ObservedGroup(situation, id)
        guard let since = group.reports.member(node)?.outOfContactSince,
            GroupAvailability(group).freshLeaderReport != nil
        else { return false }
        return situation.hasReached(since + duration)
    }

    /// Who has had contact with the node's server within the last lease; nil if no report shows that.
    package func witness(for node: NodeID) -> ServerCondition.Witness? {
        evidence.withoutRecordingReads {
            let groupsOfNode = cluster.groups(of: node)
            let leader = groupsOfNode.lazy.compactMap { group -> NodeID? in
                guard let contact = lastContact(with: node, in: group),
                    contact.ageOfReport + contact.age <= policy.lease
                else { return nil }
                return contact.leader
            }.first
            if let leader { return .leader(leader) }
            let isFollowed = groupsOfNode.contains { group in
                groups.look(group) { $0.leader == node } == true
                    && FollowerReports(situation, group).isFollowedByAnotherVoter(node)
            }
            return isFollowed ? .follower : nil
        }
    }

    /// What the confirmed leader of the group has last said about another member.
    private func lastContact(with node: NodeID, in group: GroupID)
        -> (leader: NodeID, age: Duration, ageOfReport: Duration)?
    {
        guard let report = evidence.group(group).view(of: node), report.view.confirmed,
            report.leader.node != node, let age = report.view.members.first?.contactAge
        else { return nil }
        return (report.leader.node, age, now - report.heard.appended)
    }

    /// The refusal to remove a silent node if a leader still has contact with its server. In that
    /// case only the node's agent is down.
    package func refusalIfLeaderReaches(_ node: NodeID) -> Refusal? {
        func refusalIfInContact(in group: GroupID) -> Refusal? {
            // A removal also waits for a contact that is too old to be a witness.
            guard let contact = lastContact(with: node, in: group),
                max(contact.ageOfReport, contact.age) <= policy.lease
            else { return nil }
            return .stillInContact(
                in: group, node, contact.leader, silenceDuration(of: node), contact.age)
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
