package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rule 2.8: what becomes of a leader whose view cannot follow from the known configuration?
///
/// Such a *stray* view lacks a majority of the known voters, or comes from a disk that the group does not
/// have. It is either the same group after several changes or a forced recovery, or a second group beside
/// it. Believing a second group would make Muster stop the servers of the real one.
///
/// ```
///              ┌─► ended     the server has stopped or follows, or the group has arrived at that view
/// recorded ────┤
///              └─► accepted  by request, or after a lease in which the known voters did not go on
/// ```
///
/// Until it is accepted, the view is recorded with its node and changes nothing in the group.
package struct StrayViews: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// Records the view of a stray server, unless it is recorded already or may only be late.
    func recordUnlessLate(_ entry: GroupReport, by observer: NodeIdentity) -> [Event] {
        guard let view = entry.view, let known = groups[entry.group] else { return [] }
        // A former leader may not know yet that the group has gone on without it.
        // The terms of another incarnation say nothing about that.
        let isSameIncarnation = entry.incarnation ?? known.incarnation == known.incarnation
        let hasEarlierTerm = isSameIncarnation && entry.term < known.term
        if hasEarlierTerm, !view.confirmed || tombstones[observer.store] != nil { return [] }
        return record(entry, by: observer)
    }

    /// Records the view of a stray server, unless it is recorded already.
    func record(_ entry: GroupReport, by observer: NodeIdentity) -> [Event] {
        guard let view = entry.view else { return [] }
        let old = cluster.stray(observer.node, in: entry.group)
        let members = view.members.map(\.member).sorted { $0.node < $1.node }
        if let old, old.term >= entry.term, old.configuration.members == members { return [] }
        let stray = Stray(
            group: entry.group, term: entry.term,
            configuration: GroupState.Configuration(
                version: view.version, members: members, pending: view.pending),
            since: old?.since ?? now)
        return [.node(.strayObserved(observer.node, stray))]
    }

    /// Whether the event records a stray view that the next decision would end.
    func wouldEndAtOnce(_ event: Event) -> Bool {
        guard case .node(.strayObserved(let node, let stray)) = event, let known = nodes[node]
        else { return false }
        return hasEnded(stray, of: known)
    }

    /// The events that end or accept the first stray view of the node for which that is due.
    package func endOrAcceptance(on known: NodeState) -> [Event] {
        let node = known.identity.node
        for stray in known.strays {
            if hasEnded(stray, of: known) { return [.node(.strayEnded(node, stray.group))] }
            let (group, poll) = (
                ObservedGroup(situation, stray.group), MemberPoll(situation, stray.group)
            )
            // The known voters get a lease to show that they go on.
            if situation.hasPassed(stray.since + policy.lease),
                cluster.mayContinue(with: stray, of: node), group.ownState(node) == .leader,
                confirmedLeader(of: group, beside: node) == nil,
                !poll.hasFollowerOutside(stray, of: node),
                !cluster.isStranger(node, to: stray.group) || poll.hasFollower(of: node)
            {
                return accept(stray, of: node)
            }
        }
        return []
    }

    /// The events by which the groups continue with the stray views of a node, on request.
    func acceptAll(of node: NodeID) throws(Obstacle) -> [Event] {
        var events: [Event] = []
        for stray in nodes[node]?.strays ?? [] {
            if let leader = confirmedLeader(of: ObservedGroup(situation, stray.group), beside: node)
            {
                throw Obstacle(.strayBesideLeader(in: stray.group, node, leader))
            }
            events += accept(stray, of: node)
        }
        return events
    }

    private func accept(_ stray: Stray, of node: NodeID) -> [Event] {
        let (group, new) = (stray.group, stray.configuration)
        guard let known = groups[group], let old = known.configuration else { return [] }
        return [
            .node(.strayAccepted(node, group)),
            .group(.leaderObserved(group, leader: node, term: stray.term)),
            .group(
                .configurationObserved(
                    group, version: new.version, members: new.members, pending: new.pending)),
        ] + Drift(situation).events(in: group, known, from: old.members, to: new.members)
    }

    private func hasEnded(_ stray: Stray, of known: NodeState) -> Bool {
        let node = known.identity.node
        let group = ObservedGroup(situation, stray.group)
        // The group has arrived at the configuration of the stray view.
        let members = stray.configuration.members.map { $0.named(by: known.identity) }
        if group.recorded.configuration?.hasMajorityMissing(from: members) != true,
            !cluster.isStranger(node, to: stray.group)
        {
            return true
        }
        // The server leads the known configuration now.
        if let seen = group.observation, seen.leader == known.identity,
            seen.heard.appended > stray.since
        {
            return true
        }
        switch group.ownState(node) {
        case .leader, .candidate: return false
        case .follower, .learner: return true
        // A stopped server with a later term would disturb the group when it starts again, so its view stays.
        // A view without the node was never its own: the agent had the address of another server.
        case .stopped:
            return stray.term < group.recorded.term || !members.contains { $0.node == node }
        // An agent that is heard and says nothing about the group has no server of it.
        case nil:
            return situation.isHeard(node)
                && situation.hasPassed(max(stray.since, known.started) + policy.lease)
        }
    }

    /// The leader that a majority has confirmed within the lease, if it is another node.
    private func confirmedLeader(of group: ObservedGroup, beside node: NodeID) -> NodeID? {
        guard let seen = group.observation, seen.view.confirmed, seen.leader.node != node,
            now - seen.heard.appended <= policy.lease
        else { return nil }
        return seen.leader.node
    }
}
