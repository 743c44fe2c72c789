package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 1.5: which committed entries did a node have when it fell silent?
///
/// A voter that returns with fewer entries, for example from a snapshot of its machine, could help to
/// elect a leader that lacks acknowledged writes. So the journal notes the last committed entry of each of
/// its groups, and its next announcement is compared with that. Entries that are not committed do not count,
/// because a new leader may remove them.
package struct AcknowledgedEntries: RuleComponent {
    /// So many notes fit into a decision with their evidence, whatever the names are.
    package static let notesMax = 2048

    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The event that notes the entries of the node, in the groups that have one of the silent nodes.
    package func note(of known: NodeState, inGroupsWith silent: [NodeID]) -> [Event] {
        func isMeant(_ group: GroupID) -> Bool {
            groups.look(group) { state in silent.contains { state.has($0) } } ?? false
        }
        // Read the leaders' views, so that the decision stores them. They explain the silence, also if
        // they show no new entry.
        let own = cluster.groups(of: known.identity.node)
        for group in own.prefix(PendingRemovals.witnessesMax) where isMeant(group) {
            _ = committedMatch(known.identity, group)
        }
        return note(of: known, where: isMeant)
    }

    /// The event that goes on with the notes, if the last decision was full. A server whose agent is silent
    /// may get more entries all the time, so no group is noted twice in one silence.
    package func continueNotes(of known: NodeState) -> [Event] {
        guard known.liveness != .up, known.notes.count >= Self.notesMax else { return [] }
        let recent = known.notes.filter { $0.noted >= known.livenessSince }
        guard !recent.isEmpty, recent.count.isMultiple(of: Self.notesMax) else { return [] }
        var done = SortedMap<GroupID, Bool>()
        for note in recent { done[note.match.group] = true }
        return note(of: known) { done[$0] == nil }
    }

    /// The nodes that are silent while others are heard. If all are silent, the manager may be the cause.
    package var nodesSilentBesideOthers: [NodeID] {
        guard situation.isManaged, let newest = evidence.newest else { return [] }
        return nodes.filter { _, known in
            guard known.liveness == .up || known.liveness == .suspect else { return false }
            return newest.appended - known.lastHeard(evidence) > policy.lease / 2
        }.map(\.key)
    }

    private func note(of known: NodeState, where isMeant: (GroupID) -> Bool) -> [Event] {
        let node = known.identity.node
        var matches = SortedMap<GroupID, LogMatch>()
        for match in known.matches { _ = matches.append(match.group, match) }
        func isNews(_ group: GroupID) -> Bool {
            guard isMeant(group), let found = committedMatch(known.identity, group) else {
                return false
            }
            return matches[group].map { $0.index < found.index } ?? true
        }
        let news = evidence.searching { cluster.groups(of: node).filter(isNews) }
        if news.isEmpty { return [] }
        // If the event would be too large, leave out the earlier notes. The state keeps them in any case.
        if matches.count + news.count > Self.notesMax { matches = SortedMap() }
        for group in news.prefix(Self.notesMax) {
            matches[group] = committedMatch(known.identity, group)
        }
        return [.node(.matchNoted(node, store: known.identity.store, matches: matches.values))]
    }

    private func committedMatch(_ identity: NodeIdentity, _ group: GroupID) -> LogMatch? {
        // The commit index stays valid if the leader has lost its majority since. But a manager that catches
        // up may know a view from after this decision, and so from after the node's next start.
        guard let seen = evidence.group(group).view(of: identity.node), seen.heard.appended <= now,
            let view = seen.view.members.first, view.member.isOn(identity.store),
            let match = view.match
        else { return nil }
        var found = LogMatch(group: group, index: min(match, seen.view.commit), term: seen.term)
        if let own = evidence.group(group).own(identity.node), own.identity.store == identity.store,
            own.heard.appended <= now
        {
            found.ownWord = own.applied
        }
        return found
    }
}
