package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Section 2 of the rules: what does an agent's report about a group change in the state?
///
/// Reports come late, twice, from removed disks and from wrong servers. Each one goes through three filters:
///
/// 1. Its *standing*: may this node speak for this group at all? See `ReportStanding`.
/// 2. Its age: a lower term or an older version of the configuration changes nothing.
/// 3. The members: if a majority names another leader, the view stays in the evidence, and `Dissent` decides later.
///
/// What passes is recorded as a new leader or a new configuration. So the recorded term and version never go
/// back on the word of one node.
///
/// For example, n1 leads g1 in term 5 and reports the members n1, n2 and n3 with version 5.40. The state has
/// n1 to n4 with version 5.30. The result is `configurationObserved`. If no command has removed n4, `Drift`
/// adds that somebody else did.
package struct GroupReports: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The events that follow from the views in a report.
    ///
    /// - Parameter said: when the report was appended. It may be decided much later.
    package func events(for report: GroupsReport, said: Timestamp) -> [Event] {
        guard cluster.listens(to: report.observer),
            let start = nodes[report.observer.node]?.identity.start,
            start <= report.observer.start
        else { return [] }
        var events: [Event] = []
        var next = 0
        let speaker = cluster.speaker(report.observer)
        for entry in report.groups {
            let (group, node) = (entry.group, report.observer.node)
            switch cluster.standing(of: entry, by: speaker, said, next: &next) {
            case .hearsay, .overruled, .otherIncarnation: continue
            case .stray where comesFromAnotherServer(entry, by: node): continue
            case .stray:
                events += StrayViews(situation).recordUnlessLate(entry, by: report.observer)
            case .successor where MemberPoll(situation, group, at: said).leader(beside: node) != nil:
                continue
            case .successor:
                events += end(of: group, by: .recreated(group))
                events += news(in: entry, GroupState(), by: node, said)
            case .unvouched
            where entry.state != .leader || !MemberPoll(situation, group).hasFollower(of: node):
                continue
            case .counts, .unvouched:
                if let found = groups.look(group, { news(in: entry, $0, by: node, said) }) {
                    if events.isEmpty { events = found } else { events += found }
                } else if let observer = nodes[node], mayMakeGroupKnown(entry, observer) {
                    events += news(in: entry, GroupState(), by: node, said)
                }
            }
        }
        return events
    }

    /// The events that follow if a node says that a group is deleted.
    ///
    /// Rule 2.11: while the other members may contradict the node, its word only stays in the evidence.
    package func events(
        forDeletionOf group: GroupID, _ stated: GroupIncarnation?, by identity: NodeIdentity,
        said: Timestamp
    ) -> [Event] {
        guard nodes.isCurrent(identity), let known = groups[group],
            stated ?? known.incarnation == known.incarnation ?? stated
        else { return [] }
        // A new disk knows nothing about the groups of the earlier one.
        let isMember =
            known.configuration == nil
            ? cluster.isMember(identity.node) : cluster.isMember(identity, of: group)
        guard isMember, !MemberPoll(situation, group, at: said).doubtsDeletion(by: identity.node)
        else { return [] }
        return end(of: group, by: .deleted(group))
    }

    /// The event that ends a group, and the answers to the requests that wait for its move.
    package func end(of group: GroupID, by event: GroupEvent) -> [Event] {
        let requests = groups[group]?.move?.change.requests ?? []
        return [.group(event)]
            + requests.map { .request(.completed($0, .unknownGroup(in: group))) }
    }

    /// Rule 2.4: two member lists with one version are a dispute, which a newer version ends. An agent
    /// publishes no fact if only the version is new, so the view comes from the evidence.
    package func verdict(onDisputeIn group: GroupID) -> Verdict {
        guard let disputed = groups.look(group, { $0.disputed }) ?? nil, let known = groups[group]
        else { return .settled }
        let observed = ObservedGroup(situation, group)
        if let seen = observed.observation, seen.term >= observed.term, observed.leader != nil,
            seen.view.confirmed, seen.view.version > disputed,
            MemberPoll(situation, group).leader(beside: seen.leader.node) == nil,
            let events = Events(newConfiguration(in: seen.view, group, known))
        {
            return .act(events)
        }
        let refusal = Refusal.disputed(in: group, "\(disputed)")
        // A version that is a read point grows with every write. Other versions grow only with an election
        // or a change of members, which a person has to cause.
        return situation.capabilities(of: group).configurationVersion == .readPoint
            ? .wait(waits.wait(for: refusal, since: known.disputedSince ?? cluster.at))
            : .wait(Wait(.refusal(refusal), until: .person))
    }

    /// Whether the report may make an unknown group known.
    ///
    /// The view must contain its observer, so that somebody can say later that the group is deleted.
    /// A group that the observer does not list was deleted, or comes from a damaged record. The exception
    /// is a confirmed new incarnation: the deletion of the earlier one may have struck it from the list.
    private func mayMakeGroupKnown(_ entry: GroupReport, _ observer: NodeState) -> Bool {
        if entry.view != nil, !groups.isEmpty, !entry.hasInView(observer.identity.node) {
            return false
        }
        return observer.groups.isEmpty || observer.listed(entry.group) != nil
            || entry.incarnation != nil && entry.isConfirmed
    }

    /// The events for a report that counts.
    private func news(
        in entry: GroupReport, _ known: GroupState, by node: NodeID, _ said: Timestamp
    ) -> [Event] {
        let election = newLeader(in: entry, known, by: node).map { [$0] } ?? []
        guard entry.state == .leader, let view = entry.view else { return election }
        let changes = newMembersAndSettings(in: view, entry, known)
        if changes.isEmpty || known.configuration == nil { return election + changes }
        // Rule 2.11: a view that the members do not support stays in the evidence until they do.
        let poll = MemberPoll(situation, entry.group, at: said)
        let isDrift = changes.contains {
            if case .group(.driftDetected) = $0 { true } else { false }
        }
        let isDeferred =
            poll.contradicts(entry, by: node) || isDrift && poll.nobodyFollows(entry, by: node)
        return isDeferred ? election : election + changes
    }

    private func newMembersAndSettings(
        in view: LeaderView, _ entry: GroupReport, _ known: GroupState
    ) -> [Event] {
        var events = newConfiguration(in: view, entry.group, known)
        if view.confirmed, entry.replicas != known.ownReplicas || entry.isAtMost != known.isAtMost {
            events.append(
                .group(.replicasAsked(entry.group, entry.replicas, isAtMost: entry.isAtMost)))
        }
        if known.incarnation == nil, let stated = entry.incarnation,
            view.confirmed || known.configuration == nil
        {
            events.append(.group(.incarnationObserved(entry.group, stated)))
        }
        return events
    }

    private func newLeader(in entry: GroupReport, _ known: GroupState, by observer: NodeID)
        -> Event?
    {
        // A follower may still name the earlier leader in a new term. So a node that has an agent leads
        // only by its own claim.
        let named = entry.leader.flatMap { nodes.place(holding: $0) == nil ? $0 : nil }
        guard entry.term >= known.term, let claimed = entry.state == .leader ? observer : named,
            !comesFromAnotherServer(entry, by: observer)
        else { return nil }
        guard entry.term == known.term, let leader = known.leader else {
            return .group(.leaderObserved(entry.group, leader: claimed, term: entry.term))
        }
        guard entry.state == .leader && leader != observer else { return nil }
        // Two nodes cannot lead in one term. The recorded leader is the wrong one if it is unknown, has no
        // vote, or has taken its claim back. Then it came from a damaged record or a wrong address.
        if nodes[leader] == nil
            || !known.voters.contains(leader) && known.voters.contains(observer)
            || evidence.group(entry.group).own(leader).map({ $0.state != .leader }) ?? false
        {
            return .group(.leaderObserved(entry.group, leader: observer, term: entry.term))
        }
        let refusal = Refusal.twoLeaders(in: entry.group, [leader, observer], entry.term)
        if nodes[observer]?.conflict == refusal { return nil }
        return .node(.identityConflict(observer, refusal))
    }

    /// Whether the observer has the address of another node's server: the server says that it leads, but
    /// names that other node as the leader. The other node may not be announced yet.
    private func comesFromAnotherServer(_ entry: GroupReport, by observer: NodeID) -> Bool {
        guard entry.state == .leader, let named = entry.leader, named != observer
        else { return false }
        let members = entry.view?.members.map(\.member.node) ?? []
        return nodes[named] != nil || members.contains(named) && members.contains(observer)
    }

    private func newConfiguration(in view: LeaderView, _ group: GroupID, _ known: GroupState)
        -> [Event]
    {
        let members = view.members.map(\.member).sorted { $0.node < $1.node }
        // A Raft group always has a voter. A view without one is not a configuration.
        guard members.contains(where: { $0.role == .voter }) else { return [] }
        let observed = Event.group(
            .configurationObserved(
                group, version: view.version, members: members, pending: view.pending))
        guard let old = known.configuration else {
            let voters = members.filter { $0.role == .voter }
            return [observed, .group(.desiredChanged(group, UInt32(voters.count)))]
        }
        if view.version < old.version { return [] }
        if view.version == old.version && !old.agrees(with: members) {
            if known.disputed == view.version { return [] }
            return [.group(.configurationDisputed(group, version: view.version, members: members))]
        }
        let isNewer = view.version > old.version
        if known.disputed != nil && !isNewer { return [] }
        // The same members are news only if the view names disks that the state lacks.
        if old.agrees(with: members) && known.disputed == nil && old.pending == view.pending
            && !members.contains(where: { $0.store != nil && !old.members.contains($0) })
        {
            return []
        }
        return [observed]
            + Drift(situation).events(in: group, known, from: old.members, to: members)
    }
}
