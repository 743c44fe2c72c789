package import MusterModel

// Rule 2.8: a leader whose view lacks a majority of the known voters. That is either the group after
// several changes or a forced recovery, or a second group beside it. The view is recorded with its node,
// and counts only when it is accepted. So does the view of a disk that the group does not have.

extension Decider {
    /// Records the view of a stray server, unless it is known or may be late.
    func noteStray(_ entry: GroupReport, by observer: NodeIdentity) -> [Event] {
        guard let view = entry.view, let known = groups[entry.group] else { return [] }
        // A former leader may not know yet that the group has gone on without it.
        // The terms of another incarnation say nothing about that.
        let isSameIncarnation = entry.incarnation ?? known.incarnation == known.incarnation
        let hasEarlierTerm = isSameIncarnation && entry.term < known.term
        if hasEarlierTerm, !view.confirmed || tombstones[observer.store] != nil { return [] }
        return recordStray(entry, by: observer)
    }

    /// The same for a view that is not late.
    func recordStray(_ entry: GroupReport, by observer: NodeIdentity) -> [Event] {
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
    func isEndedAtOnce(_ event: Event) -> Bool {
        guard case .node(.strayObserved(let node, let stray)) = event, let known = nodes[node]
        else { return false }
        return hasEnded(stray, of: known, limits)
    }

    /// The end or the acceptance of the first stray view of the node that is due for one.
    func strayChange(of known: NodeState, _ policy: Policy) -> [Event] {
        let node = known.identity.node
        for stray in known.strays {
            if hasEnded(stray, of: known, policy) { return [.node(.strayEnded(node, stray.group))] }
            let context = GroupContext(self, stray.group, mover: nil)
            // The known voters get a lease to show that they go on.
            if isOver(stray.since + policy.lease), cluster.mayContinue(with: stray, of: node),
                context.ownState(node) == .leader, context.confirmedLeader(beside: node) == nil,
                !MemberPoll(self, stray.group).followsDespite(stray, of: node),
                !cluster.isStranger(node, to: stray.group)
                    || MemberPoll(self, stray.group).hasFollower(of: node)
            {
                return accept(stray, of: node)
            }
        }
        return []
    }

    /// The events by which the groups continue with the stray views of a node, on request.
    func acceptStrays(of node: NodeID) throws(Obstacle) -> [Event] {
        var events: [Event] = []
        for stray in nodes[node]?.strays ?? [] {
            let context = GroupContext(self, stray.group, mover: nil)
            if let leader = context.confirmedLeader(beside: node) {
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
        ] + drift(group, known, from: old.members, to: new.members)
    }

    private func hasEnded(_ stray: Stray, of known: NodeState, _ policy: Policy) -> Bool {
        let node = known.identity.node
        let context = GroupContext(self, stray.group, mover: nil)
        // The group has arrived at that configuration, or the server leads the known one.
        let members = stray.configuration.members.map { $0.named(by: known.identity) }
        if context.register.configuration?.isAbandoned(by: members) != true,
            !cluster.isStranger(node, to: stray.group)
        {
            return true
        }
        if let seen = context.observation, seen.leader == known.identity,
            seen.heard.appended > stray.since
        {
            return true
        }
        switch context.ownState(node) {
        case .leader, .candidate: return false
        case .follower, .learner: return true
        // With a later term, it would disturb the group when it starts again. A view without the node was never
        // its own: the agent had the address of another server.
        case .stopped:
            return stray.term < context.register.term || !members.contains { $0.node == node }
        // An agent that is heard and says nothing about the group has no server of it.
        case nil:
            return context.isHeard(node) && isOver(max(stray.since, known.started) + policy.lease)
        }
    }
}

extension GroupContext {
    /// The leader that a majority has confirmed within the lease, if it is another node.
    fileprivate func confirmedLeader(beside node: NodeID) -> NodeID? {
        guard let observation, observation.view.confirmed, observation.leader.node != node,
            now - observation.heard.appended <= policy.lease
        else { return nil }
        return observation.leader.node
    }
}

extension ClusterState {
    /// Whether the group may have come to that view: one of its voters votes in it, and neither its term
    /// nor its log is behind. A learner proves nothing, because it may never have had the log. Other
    /// views are accepted only on request.
    package func mayContinue(with stray: Stray, of node: NodeID) -> Bool {
        guard let identity = nodes[node]?.identity, let known = groups[stray.group],
            var old = known.configuration, stray.term >= known.term,
            stray.configuration.version.index >= old.version.index
        else { return false }
        old.members.removeAll { $0.role != .voter }
        return old.hasVoter(among: stray.configuration.members.map { $0.named(by: identity) })
    }
}

extension Stray {
    /// Why the node does not count in the group.
    package func refusal(of node: NodeID) -> Refusal {
        let voters = configuration.members.filter { $0.role == .voter }.map(\.node)
        return .stray(in: group, node, voters, term)
    }
}
