package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rule 2.8: what becomes of a leader whose view cannot follow from the known configuration?
///
/// Such a *stray* view lacks a majority of the known voters, or comes from a disk that the group
/// does not have. It is either the same group after several changes or a forced recovery, or a
/// second group beside it. Believing a second group would make Muster stop the servers of the real
/// one.
///
/// ```
///              ┌─► ended     the server follows, its data is gone, or the group has arrived at that view
/// recorded ────┤
///              └─► accepted  by request, or after a lease in which the known voters had no other leader
/// ```
///
/// Until it is accepted, the view is recorded with its node and changes nothing in the group.
///
/// For example, n2 and n3 are lost, and an operator forces n1 to continue alone. The view of n1 is
/// stray. No other leader reports for a lease, so Muster accepts the view. If n2 and n3 still had
/// their disks and agents, only a request would accept it: the stray server itself may have ended their servers.
package struct StrayViews: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The event that records a leader's stray view. Empty if the view is already recorded, or
    /// may just be a stale report of a former leader.
    func eventsRecordingViewUnlessStale(_ groupReport: GroupReport, by observer: NodeIdentity)
        -> [Event]
    {
        guard let view = groupReport.view, let groupState = groups[groupReport.group] else {
            return []
        }
        // A lower term suggests a deposed leader that has not noticed yet. Terms can be compared
        // only within one incarnation of the group.
        let isSameIncarnation =
            groupReport.incarnation ?? groupState.incarnation == groupState.incarnation
        let hasEarlierTerm = isSameIncarnation && groupReport.term < groupState.term
        if hasEarlierTerm, !view.confirmed || tombstones[observer.store] != nil { return [] }
        return eventsRecordingView(groupReport, by: observer)
    }

    /// The event that records a leader's stray view; empty if the view is already recorded.
    func eventsRecordingView(_ groupReport: GroupReport, by observer: NodeIdentity) -> [Event] {
        guard let view = groupReport.view else { return [] }
        let old = cluster.strayView(observer.node, in: groupReport.group)
        let members = view.members.map(\.member).sorted { $0.node < $1.node }
        if let old, old.term >= groupReport.term, old.configuration.members == members { return [] }
        let stray = Stray(
            group: groupReport.group, term: groupReport.term,
            configuration: GroupState.Configuration(
                version: view.version, members: members, pending: view.pending),
            since: old?.since ?? now)
        return [.node(.strayObserved(observer.node, stray))]
    }

    /// Whether the event records a stray view that is already obsolete, so that the next
    /// decision would drop it.
    func recordsObsoleteView(_ event: Event) -> Bool {
        guard case .node(.strayObserved(let node, let stray)) = event, let nodeState = nodes[node]
        else { return false }
        return isObsolete(stray, of: nodeState)
    }

    /// Goes through the node's stray views, and returns the events for the first view that is
    /// obsolete or can be accepted.
    package func eventsEndingOrAcceptingView(on nodeState: NodeState) -> [Event] {
        let node = nodeState.identity.node
        for stray in nodeState.strays {
            if isObsolete(stray, of: nodeState) { return [.node(.strayEnded(node, stray.group))] }
            let (group, followerReports) = (
                ObservedGroup(situation, stray.group), FollowerReports(situation, stray.group)
            )
            // Wait one lease before accepting the view, so that the recorded voters can show that
            // they still have a leader.
            if situation.hasPassed(stray.since + policy.lease),
                cluster.recordedGroupMayHaveEvolved(into: stray, reportedBy: node),
                cluster.intactMajority(omittedFrom: stray).isEmpty,
                group.selfReportedState(node) == .leader,
                confirmedLeader(of: group, otherThan: node) == nil,
                !followerReports.hasFollowerOmittedFrom(stray, of: node),
                !cluster.isOutsider(node, to: stray.group)
                    || followerReports.isFollowedByAnotherMember(node)
            {
                return eventsAcceptingView(stray, of: node)
            }
        }
        return []
    }

    /// The events that accept all stray views of the node at an operator's request. Throws if
    /// one of the groups has another confirmed leader.
    func eventsAcceptingAllViews(of node: NodeID) throws(RefusalError) -> [Event] {
        var events: [Event] = []
        for stray in nodes[node]?.strays ?? [] {
            if let leader = confirmedLeader(
                of: ObservedGroup(situation, stray.group), otherThan: node)
            {
                throw RefusalError(.strayBesideLeader(in: stray.group, node, leader))
            }
            events += eventsAcceptingView(stray, of: node)
        }
        return events
    }

    private func eventsAcceptingView(_ stray: Stray, of node: NodeID) -> [Event] {
        let (group, new) = (stray.group, stray.configuration)
        guard let groupState = groups[group], let old = groupState.configuration else { return [] }
        return [
            .node(.strayAccepted(node, group)),
            .group(.leaderObserved(group, leader: node, term: stray.term)),
            .group(
                .configurationObserved(
                    group, version: new.version, members: new.members, pending: new.pending)),
        ]
            + DriftDetection(situation).events(
                in: group, groupState, from: old.members, to: new.members)
    }

    private func isObsolete(_ stray: Stray, of nodeState: NodeState) -> Bool {
        let node = nodeState.identity.node
        let group = ObservedGroup(situation, stray.group)
        // The view no longer diverges, because the recorded configuration has caught up with it.
        let members = stray.configuration.members.map {
            $0.withDiskFilledIn(from: nodeState.identity)
        }
        if group.recordedState.configuration?.isMajorityAbsent(from: members) != true,
            !cluster.isOutsider(node, to: stray.group)
        {
            return true
        }
        // The node has since reported a credible view, so it now leads the recorded group.
        if let leaderReport = group.latestLeaderReport, leaderReport.leader == nodeState.identity,
            leaderReport.heard.appended > stray.since
        {
            return true
        }
        if keepsOtherHistory(stray, nodeState, group.recordedState) { return false }
        switch group.selfReportedState(node) {
        case .leader, .candidate: return false
        case .follower, .learner: return true
        // A stopped server would disturb the group again after a restart, so its view normally
        // stays. The view is obsolete if its term is outdated. It is also obsolete if it omits the
        // node itself, because the agent was then watching the wrong server. A removed disk is
        // cleared before it joins, so its term does not matter.
        case .stopped:
            return stray.term < group.recordedState.term || !members.contains { $0.node == node }
                || tombstones[nodeState.identity.store] != nil
        // If the agent sends heartbeats but has not reported the group for a lease, the node no
        // longer hosts the group.
        case nil:
            return situation.hasRecentHeartbeat(node)
                && situation.hasPassed(max(stray.since, nodeState.started) + policy.lease)
        }
    }

    /// Whether a newcomer still has the data of a group that shares no member with the recorded one. Its terms
    /// and indexes cannot be compared with the group's, so only the end of that data ends the view.
    /// A removed disk is cleared before it joins anyway.
    private func keepsOtherHistory(_ stray: Stray, _ nodeState: NodeState, _ recorded: GroupState)
        -> Bool
    {
        let members = stray.configuration.members.map(\.node)
        return members.contains(nodeState.identity.node) && !members.contains { recorded.has($0) }
            && nodeState.listed(stray.group) != nil && tombstones[nodeState.identity.store] == nil
    }

    /// The leader that a majority has confirmed within the last lease; nil if there is none, or if
    /// it is `node`.
    private func confirmedLeader(of group: ObservedGroup, otherThan node: NodeID) -> NodeID? {
        guard let leaderReport = group.latestLeaderReport, leaderReport.view.confirmed,
            leaderReport.leader.node != node,
            now - leaderReport.heard.appended <= policy.lease
        else { return nil }
        return leaderReport.leader.node
    }
}
