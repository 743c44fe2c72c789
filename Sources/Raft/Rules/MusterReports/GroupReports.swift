package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Section 2 of the rules: what does an agent's report about a group change in the state?
///
/// Reports come late, twice, from removed disks and from wrong servers. Each report goes through
/// three filters:
///
/// 1. Its sender: is this node a credible source for this group? See `ReportCredibility`.
/// 2. Its age: a lower term or an older version of the configuration changes nothing.
/// 3. The members: if a majority names another leader, the view stays in the evidence, and
///    `UnrecordedViews` decides later.
///
/// A report that passes all three is recorded as a new leader or a new configuration. The
/// invariants of this module are:
///
/// - A late report never lowers the recorded term or version. They go back only if the group's
///   history is reset, or if `UnrecordedViews` corrects them with a view that has lasted a lease.
/// - A stray view changes nothing in its group until `StrayViews` accepts it.
/// - The events only record what was observed or adopted. None of them issues a command.
///
/// For example, n1 leads g1 in term 5 and reports the members n1, n2 and n3 with version 5.40. The
/// state has n1 to n4 with version 5.30. The result is `configurationObserved`. If no command has
/// removed n4, `DriftDetection` adds that somebody else did.
package struct GroupReports: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The events that follow from the views in a report.
    ///
    /// - Parameter appendedAt: when the report was appended. It may be decided much later.
    package func events(for report: GroupsReport, appendedAt: Timestamp) -> [Event] {
        guard cluster.acceptsReports(from: report.observer),
            let start = nodes[report.observer.node]?.identity.start,
            start <= report.observer.start
        else { return [] }
        var events: [Event] = []
        var next = 0
        let sender = cluster.reportSender(report.observer)
        for groupReport in report.groups {
            let (group, node) = (groupReport.group, report.observer.node)
            switch cluster.credibility(of: groupReport, by: sender, appendedAt, next: &next) {
            case .fromOutsider, .overruled, .otherIncarnation: continue
            case .stray where comesFromAnotherServer(groupReport, by: node): continue
            case .stray:
                events += StrayViews(situation).eventsRecordingViewUnlessStale(
                    groupReport, by: report.observer)
            case .newIncarnation
            where FollowerReports(situation, group, at: appendedAt).majorityLeader(otherThan: node)
                != nil:
                continue
            case .newIncarnation:
                events += eventsEndingGroup(group, by: .recreated(group))
                events += eventsForCredibleReport(groupReport, GroupState(), by: node, appendedAt)
            case .fromUnauthorizedNode
            where groupReport.state != .leader
                || !FollowerReports(situation, group).isFollowedByAnotherMember(node):
                continue
            case .credible, .fromUnauthorizedNode:
                if let groupEvents = groups.look(
                    group, { eventsForCredibleReport(groupReport, $0, by: node, appendedAt) })
                {
                    if events.isEmpty { events = groupEvents } else { events += groupEvents }
                } else if let observer = nodes[node], mayIntroduceGroup(groupReport, observer) {
                    events += eventsForCredibleReport(
                        groupReport, GroupState(), by: node, appendedAt)
                }
            }
        }
        return events
    }

    /// The events that follow if a node says that a group is deleted.
    ///
    /// Rule 2.11: while the other members may contradict the node, the deletion is kept in the
    /// evidence and is not recorded.
    package func events(
        forDeletionOf group: GroupID, _ reportedIncarnation: GroupIncarnation?,
        by identity: NodeIdentity,
        appendedAt: Timestamp
    ) -> [Event] {
        guard nodes.isCurrent(identity), let groupState = groups[group],
            reportedIncarnation ?? groupState.incarnation == groupState.incarnation
                ?? reportedIncarnation
        else { return [] }
        // Accept the report only if the group lists this node with its current disk. A node with a
        // new, empty disk would wrongly report its former groups as deleted.
        let isMember =
            groupState.configuration == nil
            ? cluster.isMember(identity.node) : cluster.isMember(identity, of: group)
        guard isMember,
            !FollowerReports(situation, group, at: appendedAt).disputesDeletionReport(
                by: identity.node)
        else { return [] }
        return eventsEndingGroup(group, by: .deleted(group))
    }

    /// The event that ends a group, and the answers to the requests that wait for its move.
    package func eventsEndingGroup(_ group: GroupID, by event: GroupEvent) -> [Event] {
        let requests = groups[group]?.move?.change.requests ?? []
        return [.group(event)]
            + requests.map { .request(.completed($0, .unknownGroup(in: group))) }
    }

    /// Rule 2.4: resolves a dispute, in which two reports gave different members for one
    /// configuration version. A confirmed view with a newer version ends the dispute. That view is
    /// taken from the evidence, because agents publish no fact if only the version changes.
    package func verdict(onDisputeIn group: GroupID) -> Verdict {
        guard let disputed = groups.look(group, { $0.disputed }) ?? nil,
            let groupState = groups[group]
        else { return .settled }
        let observed = ObservedGroup(situation, group)
        if let leaderReport = observed.latestLeaderReport, leaderReport.term >= observed.term,
            observed.leader != nil,
            leaderReport.view.confirmed, leaderReport.view.version > disputed,
            FollowerReports(situation, group).majorityLeader(otherThan: leaderReport.leader.node)
                == nil,
            let events = NonEmptyEvents(
                eventsForConfiguration(in: leaderReport.view, group, groupState))
        {
            return .act(events)
        }
        let refusal = Refusal.disputed(in: group, "\(disputed)")
        // On some engines the version grows with every write, so waiting is enough. On the others,
        // an operator has to cause an election or a membership change.
        return situation.capabilities(of: group).configurationVersion == .readPoint
            ? .wait(waitBuilder.wait(for: refusal, since: groupState.disputedSince ?? cluster.at))
            : .wait(Wait(.refusal(refusal), until: .person))
    }

    /// Whether the report may add a new group to the state.
    ///
    /// Unless this is the cluster's first group, a view must list the reporting node, so that the
    /// node can later report the group's deletion. If the node has announced any groups, this group
    /// must be among them, or else the report is probably stale. A recreated group may not be
    /// announced yet, so a confirmed report with an incarnation id needs no announcement.
    private func mayIntroduceGroup(_ groupReport: GroupReport, _ observer: NodeState) -> Bool {
        if groupReport.view != nil, !groups.isEmpty,
            !groupReport.listsMember(observer.identity.node)
        {
            return false
        }
        return observer.groups.isEmpty || observer.listed(groupReport.group) != nil
            || groupReport.incarnation != nil && groupReport.isConfirmed
    }

    /// The events that record the new leader, members and settings in a credible report.
    private func eventsForCredibleReport(
        _ groupReport: GroupReport, _ groupState: GroupState, by node: NodeID,
        _ appendedAt: Timestamp
    ) -> [Event] {
        let election = eventForLeaderClaim(in: groupReport, groupState, by: node).map { [$0] } ?? []
        guard groupReport.state == .leader, let view = groupReport.view else { return election }
        let changes = eventsForMembersAndSettings(in: view, groupReport, groupState)
        if changes.isEmpty || groupState.configuration == nil { return election + changes }
        // Rule 2.11: do not record a new configuration while the members contradict its leader.
        // `UnrecordedViews` reconsiders it later.
        let followerReports = FollowerReports(situation, groupReport.group, at: appendedAt)
        let isDrift = changes.contains {
            if case .group(.driftDetected) = $0 { true } else { false }
        }
        let isDeferred =
            followerReports.contradicts(groupReport, by: node)
            || isDrift && followerReports.hasNoFollowers(groupReport, by: node)
        return isDeferred ? election : election + changes
    }

    private func eventsForMembersAndSettings(
        in view: LeaderView, _ groupReport: GroupReport, _ groupState: GroupState
    ) -> [Event] {
        var events = eventsForConfiguration(in: view, groupReport.group, groupState)
        if view.confirmed,
            groupReport.replicas != groupState.ownReplicas
                || groupReport.isAtMost != groupState.isAtMost
        {
            events.append(
                .group(
                    .replicasAsked(
                        groupReport.group, groupReport.replicas, isAtMost: groupReport.isAtMost)))
        }
        if groupState.incarnation == nil, let reportedIncarnation = groupReport.incarnation,
            view.confirmed || groupState.configuration == nil
        {
            events.append(.group(.incarnationObserved(groupReport.group, reportedIncarnation)))
        }
        return events
    }

    private func eventForLeaderClaim(
        in groupReport: GroupReport, _ groupState: GroupState, by observer: NodeID
    )
        -> Event?
    {
        // A follower may still name the previous leader in a new term. So believe a follower only
        // about a leader that has no agent to report for itself.
        let named = groupReport.leader.flatMap { nodes.place(holding: $0) == nil ? $0 : nil }
        guard groupReport.term >= groupState.term,
            let claimed = groupReport.state == .leader ? observer : named,
            !comesFromAnotherServer(groupReport, by: observer)
        else { return nil }
        guard groupReport.term == groupState.term, let leader = groupState.leader else {
            return .group(
                .leaderObserved(groupReport.group, leader: claimed, term: groupReport.term))
        }
        guard groupReport.state == .leader && leader != observer else { return nil }
        // Two nodes claim to lead in one term. Prefer the new claim if the recorded leader is
        // unknown, is no voter, or no longer claims to lead. Otherwise record a conflict.
        if nodes[leader] == nil
            || !groupState.voters.contains(leader) && groupState.voters.contains(observer)
            || evidence.group(groupReport.group).selfReport(leader).map({ $0.state != .leader })
                ?? false
        {
            return .group(
                .leaderObserved(groupReport.group, leader: observer, term: groupReport.term))
        }
        let refusal = Refusal.twoLeaders(
            in: groupReport.group, [leader, observer], groupReport.term)
        if nodes[observer]?.conflict == refusal { return nil }
        return .node(.identityConflict(observer, refusal))
    }

    /// Whether the reporting agent is connected to another node's server by mistake. The sign is a
    /// server that says it leads, but gives another node's name as the leader.
    private func comesFromAnotherServer(_ groupReport: GroupReport, by observer: NodeID) -> Bool {
        guard groupReport.state == .leader, let named = groupReport.leader, named != observer
        else { return false }
        let members = groupReport.view?.members.map(\.member.node) ?? []
        return nodes[named] != nil || members.contains(named) && members.contains(observer)
    }

    private func eventsForConfiguration(
        in view: LeaderView, _ group: GroupID, _ groupState: GroupState
    )
        -> [Event]
    {
        let members = view.members.map(\.member).sorted { $0.node < $1.node }
        // A Raft group always has a voter. A view without one is not a configuration.
        guard members.contains(where: { $0.role == .voter }) else { return [] }
        let observed = Event.group(
            .configurationObserved(
                group, version: view.version, members: members, pending: view.pending))
        guard let old = groupState.configuration else {
            let voters = members.filter { $0.role == .voter }
            return [observed, .group(.desiredChanged(group, UInt32(voters.count)))]
        }
        if view.version < old.version { return [] }
        if view.version == old.version && !old.agrees(with: members) {
            if groupState.disputed == view.version { return [] }
            return [.group(.configurationDisputed(group, version: view.version, members: members))]
        }
        let isNewer = view.version > old.version
        if groupState.disputed != nil && !isNewer { return [] }
        // If the members are unchanged, record the view only if it adds information, such as a
        // member's disk.
        if old.agrees(with: members) && groupState.disputed == nil && old.pending == view.pending
            && !members.contains(where: { $0.store != nil && !old.members.contains($0) })
        {
            return []
        }
        return [observed]
            + DriftDetection(situation).events(
                in: group, groupState, from: old.members, to: members)
    }
}
