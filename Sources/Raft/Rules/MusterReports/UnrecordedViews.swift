package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rules 2.10 and 2.11: what happens if a leader keeps reporting a view of its group that differs
/// from the journal? A node is *overruled* if a majority contradicts it: Muster then ignores its
/// claims about the leader and the term.
///
/// | the view | the members | result |
/// |---|---|---|
/// | could not be recorded when it arrived | do not contradict it any more, or one of them follows its node | it is recorded |
/// | says that its group was deleted | do not report the group any more | the group ends |
/// | comes from the known leader, and has other members | | it is recorded, although it came only with heartbeats |
/// | has a lower term or version than was reported | a majority follows it | it replaces the recorded values |
/// | any | a majority follows another leader | its node is overruled |
/// | comes from outside of the configuration | | it is recorded as stray |
///
/// The last four rows apply only after the view has been reported for more than a lease, so that a
/// report which is merely late triggers none of them.
///
/// For example, n1 leads in term 5, and the agent of n2 reports term 1000. The views of n1 stop
/// counting at once, because the later term may be real. n1 and n3 go on reporting term 5, so n2 is
/// overruled a lease later. Muster believes n2 again when n2 follows the recorded leader, when
/// another member follows n2, or when n1 no longer leads.
package struct UnrecordedViews: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The events that resolve the first unrecorded view that can be resolved now.
    package var eventsResolvingFirstView: [Event] {
        evidence.firstUnrecordedView { !eventsOmittingObsoleteStrays(for: $0).isEmpty }.map(
            eventsOmittingObsoleteStrays(for:))
            ?? []
    }

    /// Like `events(for:)`, but skips obsolete stray views. Otherwise Muster would record and drop
    /// them in an endless loop.
    private func eventsOmittingObsoleteStrays(for view: UnrecordedView) -> [Event] {
        events(for: view).filter { !StrayViews(situation).recordsObsoleteView($0) }
    }

    /// The events that make Muster believe the node again, in those groups in which a majority no
    /// longer contradicts it.
    package func eventsEndingOverruling(of node: NodeID, in overruled: [GroupID]) -> [Event] {
        overruled.filter { shouldEndOverruling(for: node, in: $0) }.map {
            .group(.overrulingEnded($0, node))
        }
    }

    private func shouldEndOverruling(for node: NodeID, in group: GroupID) -> Bool {
        guard let groupState = groups[group], groupState.has(node) else { return true }
        let followerReports = FollowerReports(situation, group)
        let isElected =
            groupState.leader == node
            ? followerReports.isFollowedByAnotherMember(node, after: groupState.term)
            : followerReports.isFollowedByAnotherMember(node)
        if isElected { return true }
        // The recorded leader has stepped down. Believe the node again, because its report may be
        // needed to confirm the next leader.
        if let leader = groupState.leader, leader != node,
            !followerReports.stillClaimsLeadership(leader)
        {
            return true
        }
        // Otherwise, believe the node again only if it follows the recorded leader, and its false
        // higher term is gone from the evidence.
        let groupEvidence = evidence.group(group)
        return groupEvidence.termMax <= groupState.term
            && groupEvidence.acceptedLeader(of: node)?.agrees(
                with: AcceptedLeader(leader: groupState.leader, term: groupState.term))
                == true
    }

    private func events(for view: UnrecordedView) -> [Event] {
        let lease = policy.lease
        guard now - view.heard <= cluster.lifetime(of: view),
            nodes.stateIfCurrent(view.observer) != nil
        else { return [] }
        if view.isDeletion {
            situation.scheduleWakeUp(at: now + policy.observationInterval)
            return GroupReports(situation).events(
                forDeletionOf: view.report.group, view.report.incarnation, by: view.observer,
                appendedAt: view.since)
        }
        let hasOutlastedLease = view.heard - view.since > lease
        if view.isDeferred || hasOutlastedLease && isFromRecordedLeader(view),
            postdatesLastOverruling(view, about: view.observer.node)
        {
            let report = GroupsReport(observer: view.observer, groups: [view.report])
            let recorded = GroupReports(situation).events(for: report, appendedAt: view.heard)
            if !recorded.isEmpty { return recorded }
        }
        guard hasOutlastedLease, let groupState = groups[view.report.group] else { return [] }
        var next = 0
        let sender = cluster.reportSender(view.observer)
        switch cluster.credibility(of: view.report, by: sender, view.heard, next: &next) {
        case .credible, .newIncarnation, .overruled:
            return eventsResolvingDisagreement(view, groupState)
        case .fromOutsider where cluster.isOutsider(view.observer.node, to: view.report.group):
            return StrayViews(situation).eventsRecordingView(view.report, by: view.observer)
        case .fromOutsider, .stray, .fromUnauthorizedNode, .otherIncarnation: return []
        }
    }

    private func isFromRecordedLeader(_ view: UnrecordedView) -> Bool {
        groups.look(view.report.group) {
            $0.leader == view.observer.node && $0.term == view.report.term
        } ?? false
    }

    private func eventsResolvingDisagreement(_ view: UnrecordedView, _ groupState: GroupState)
        -> [Event]
    {
        let (node, groupReport) = (view.observer.node, view.report)
        let followerReports = FollowerReports(situation, groupReport.group)
        if let leader = followerReports.majorityLeader(otherThan: node) {
            // Overrule the node only after the journal has recorded the leader that the majority
            // follows.
            guard leader == groupState.leader,
                isKnownAndNotYetOverruled(node, in: groupReport.group),
                postdatesLastOverruling(view, about: node)
            else { return [] }
            return [.group(.majorityPrevailed(groupReport.group, leader: leader, overruled: node))]
        }
        guard groupReport.incarnation ?? groupState.incarnation == groupState.incarnation,
            leaderCorrectsOwnTerm(view, groupState)
                || followerReports.hasMajority(for: node, in: groupReport.term)
        else { return [] }
        let corrections = eventsCorrectingState(by: view, groupState)
        // Do not correct the state with a report that is older than the state. Another manager may
        // already have applied a newer report.
        if !corrections.isEmpty && view.heard < cluster.at { return [] }
        let outranking = view.outrankedBy.flatMap {
            postdatesLastOverruling(view, about: $0) ? $0 : nil
        }
        let contradictedNode =
            groupReport.term < groupState.term || groupState.leader != node
            ? groupState.leader : outranking
        let overruled = contradictedNode.flatMap {
            isKnownAndNotYetOverruled($0, in: groupReport.group) ? $0 : nil
        }
        // A leader of a later term needs no correction here: `GroupReports` records it when its
        // agent publishes the election.
        if groupReport.term > groupState.term || corrections.isEmpty && overruled == nil {
            return []
        }
        return [.group(.majorityPrevailed(groupReport.group, leader: node, overruled: overruled))]
            + corrections
    }

    /// Whether the recorded leader now reports a lower term than it did before. A leader may
    /// correct its own report without a majority. If the term is below the recorded term, the view
    /// must list all recorded voters, to rule out a forced recovery.
    private func leaderCorrectsOwnTerm(_ view: UnrecordedView, _ groupState: GroupState) -> Bool {
        guard groupState.leader == view.observer.node else { return false }
        if view.report.term == groupState.term { return view.outrankedBy == groupState.leader }
        let listed = view.report.view?.members.map(\.member.node) ?? []
        return view.report.term < groupState.term && groupState.voters.allSatisfy(listed.contains)
    }

    private func isKnownAndNotYetOverruled(_ node: NodeID, in group: GroupID) -> Bool {
        nodes[node] != nil && !cluster.isOverruled(node, in: group)
    }

    /// Whether the view was reported after Muster last stopped overruling the node. Older views are
    /// ignored, so that one report cannot get a node overruled again and again.
    private func postdatesLastOverruling(_ view: UnrecordedView, about node: NodeID) -> Bool {
        nodes[node]?.overruledUntil.map { view.heard > $0 } ?? true
    }

    /// The events that correct the recorded leader, term or version to match the view.
    private func eventsCorrectingState(by view: UnrecordedView, _ groupState: GroupState) -> [Event]
    {
        let (node, groupReport) = (view.observer.node, view.report)
        var events: [Event] = []
        if groupState.leader != node || groupState.term != groupReport.term {
            events.append(
                .group(.leaderObserved(groupReport.group, leader: node, term: groupReport.term)))
        }
        guard let new = groupReport.view, let old = groupState.configuration,
            new.version < old.version,
            new.members.contains(where: { $0.member.role == .voter })
        else { return events }
        let members = new.members.map(\.member).sorted { $0.node < $1.node }
        let observed = GroupEvent.configurationObserved(
            groupReport.group, version: new.version, members: members, pending: new.pending)
        return events + [.group(observed)]
            + DriftDetection(situation).events(
                in: groupReport.group, groupState, from: old.members, to: members)
    }
}
