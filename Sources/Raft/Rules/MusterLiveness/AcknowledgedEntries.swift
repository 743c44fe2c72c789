package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 1.5: which committed entries did a node have when it fell silent?
///
/// A voter that returns with fewer entries, for example from a snapshot of its machine, could help
/// to elect a leader that lacks acknowledged writes. So the journal notes the last committed entry
/// of each of its groups, and its next announcement is compared with that. Entries that are not
/// committed do not count, because a new leader may remove them.
///
/// For example, n2 had acknowledged entry 900 of g1 when it fell silent. It restarts with a log
/// that ends at entry 700, so it may only rejoin as a new member.
package struct AcknowledgedEntries: RuleComponent {
    /// One decision records the log indexes of at most this many groups, so that it stays below the
    /// size limit even with the longest names.
    package static let groupsPerDecisionMax = 2048

    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The event that records the node's last committed log index in its groups. Only groups with a
    /// member in `silent` are included.
    package func eventsRecordingAcknowledgedIndexes(
        of nodeState: NodeState, inGroupsWith silent: [NodeID]
    )
        -> [Event]
    {
        func isIncluded(_ group: GroupID) -> Bool {
            groups.look(group) { state in silent.contains { state.has($0) } } ?? false
        }
        // Read the leaders' reports even if no index has changed, so that the decision stores them
        // for later diagnosis.
        let groupsOfNode = cluster.groups(of: nodeState.identity.node)
        for group in groupsOfNode.prefix(PendingRemovals.storedLeaderReportsMax)
        where isIncluded(group) {
            _ = lastCommittedEntry(nodeState.identity, group)
        }
        return eventsRecordingAcknowledgedIndexes(of: nodeState, where: isIncluded)
    }

    /// The event that records the log indexes which did not fit into the previous decision. Each
    /// group is recorded only once while the node is silent. Its server may keep receiving entries
    /// without its agent, and would otherwise cause new decisions without end.
    package func eventsRecordingRemainingIndexes(of nodeState: NodeState) -> [Event] {
        guard nodeState.liveness != .up, nodeState.notes.count >= Self.groupsPerDecisionMax else {
            return []
        }
        let recent = nodeState.notes.filter { $0.noted >= nodeState.livenessSince }
        guard !recent.isEmpty, recent.count.isMultiple(of: Self.groupsPerDecisionMax) else {
            return []
        }
        var done = SortedMap<GroupID, Bool>()
        for note in recent { done[note.match.group] = true }
        return eventsRecordingAcknowledgedIndexes(of: nodeState) { done[$0] == nil }
    }

    /// The nodes whose last heartbeat is more than half a lease older than the newest heartbeat of
    /// any node.
    package var nodesSilentWhileOthersAreHeard: [NodeID] {
        guard situation.hasPolicy, let newest = evidence.newestHeartbeat else { return [] }
        return nodes.filter { _, nodeState in
            guard nodeState.liveness == .up || nodeState.liveness == .suspect else { return false }
            return newest.appended - nodeState.lastHeard(evidence) > policy.lease / 2
        }.map(\.key)
    }

    private func eventsRecordingAcknowledgedIndexes(
        of nodeState: NodeState, where isIncluded: (GroupID) -> Bool
    ) -> [Event] {
        let node = nodeState.identity.node
        var matches = SortedMap<GroupID, LogMatch>()
        for match in nodeState.matches { _ = matches.append(match.group, match) }
        func hasNewerEntry(_ group: GroupID) -> Bool {
            guard isIncluded(group), let lastEntry = lastCommittedEntry(nodeState.identity, group)
            else { return false }
            return matches[group].map { $0.index < lastEntry.index } ?? true
        }
        let groupsWithNewerEntry = evidence.withoutRecordingReads {
            cluster.groups(of: node).filter(hasNewerEntry)
        }
        if groupsWithNewerEntry.isEmpty { return [] }
        // If the event would be too large, omit the indexes that were recorded earlier. The state
        // keeps them anyway.
        if matches.count + groupsWithNewerEntry.count > Self.groupsPerDecisionMax {
            matches = SortedMap()
        }
        for group in groupsWithNewerEntry.prefix(Self.groupsPerDecisionMax) {
            matches[group] = lastCommittedEntry(nodeState.identity, group)
        }
        return [.node(.matchNoted(node, store: nodeState.identity.store, matches: matches.values))]
    }

    private func lastCommittedEntry(_ identity: NodeIdentity, _ group: GroupID) -> LogMatch? {
        // An unconfirmed view is good enough, because committed entries stay committed. Skip a view
        // that is newer than this decision: it may describe the node after a restart.
        guard let leaderReport = evidence.group(group).view(of: identity.node),
            leaderReport.heard.appended <= now,
            let view = leaderReport.view.members.first, view.member.isOn(identity.store),
            let match = view.match
        else { return nil }
        var lastEntry = LogMatch(
            group: group, index: min(match, leaderReport.view.commit), term: leaderReport.term)
        if let selfReport = evidence.group(group).selfReport(identity.node),
            selfReport.identity.store == identity.store,
            selfReport.heard.appended <= now
        {
            lastEntry.ownWord = selfReport.applied
        }
        return lastEntry
    }
}
