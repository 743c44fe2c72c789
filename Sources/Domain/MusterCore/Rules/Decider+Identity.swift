internal import MusterModel

// Rules 1.1, 1.5 and 1.6: foreign data, what is noted of a silent node, and identity conflicts.

extension Decider {
    /// Rule 1.1: the refusal if the node has the data of another cluster; nil otherwise.
    func foreignness(_ known: NodeState) -> Refusal? { cluster.foreignness(known) }

    /// Why the node gets no commands for its servers, even by request; nil if it does.
    func identityBar(_ known: NodeState) -> Refusal? {
        if let conflict = known.conflict { return conflict }
        if let foreign = foreignness(known) { return foreign }
        guard let short = known.regressed else { return nil }
        // A removed store can be cleared, unless somebody has made it a member again.
        let isOut =
            tombstones[known.identity.store] != nil && !cluster.isMemberAnywhere(known.identity)
        return isOut ? nil : short
    }

    // MARK: The shorter log

    /// Whether a request may let a disk count again that had lost entries: only a leader has said
    /// so, or a group has too few other voters to replace it. It must have caught up with a confirmed leader wherever it votes.
    func mayAcceptLog(of node: NodeID) -> Bool {
        guard let known = nodes[node], cluster.isShort(known) else { return false }
        let own = cluster.groups(of: node).filter { cluster.isVoter(node, in: $0) }
            .map { GroupContext(self, $0, mover: nil) }
        return (cluster.lossByLeaderOnly(known) != nil || own.contains { $0.quorumLost != nil })
            && own.allSatisfy { $0.hasCaughtUp(known) }
    }

    /// When a node becomes silent: the last committed entry of each group that its store has. Other
    /// entries do not count, because a new leader may remove them.
    ///
    /// - Parameter silent: consider only groups with one of these nodes.
    func noteMatches(_ node: NodeID, _ known: NodeState, silent: [NodeID]) -> [Event] {
        func isMeant(_ group: GroupID) -> Bool {
            groups.look(group) { state in silent.contains { state.has($0) } } ?? false
        }
        // The leaders' views explain the silence, also if they have no new entry.
        for group in cluster.groups(of: node).prefix(Self.witnessesMax) where isMeant(group) {
            _ = committedMatch(known.identity, group)
        }
        return noteMatches(node, known, in: isMeant)
    }

    /// Goes on if the last decision was full. A server whose agent is silent may get more entries all the
    /// time, so no group has two turns.
    func noteMoreMatches(_ node: NodeID, _ known: NodeState) -> [Event] {
        guard known.liveness != .up, known.notes.count >= Self.matchesMax else { return [] }
        let recent = known.notes.filter { $0.noted >= known.livenessSince }
        guard !recent.isEmpty, recent.count.isMultiple(of: Self.matchesMax) else { return [] }
        var done = SortedMap<GroupID, Bool>()
        for note in recent { done[note.match.group] = true }
        return noteMatches(node, known) { done[$0] == nil }
    }

    private func noteMatches(_ node: NodeID, _ known: NodeState, in isMeant: (GroupID) -> Bool)
        -> [Event]
    {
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
        // Earlier matches stay without being repeated.
        if matches.count + news.count > Self.matchesMax { matches = SortedMap() }
        for group in news.prefix(Self.matchesMax) {
            matches[group] = committedMatch(known.identity, group)
        }
        return [.node(.matchNoted(node, store: known.identity.store, matches: matches.values))]
    }

    /// So many matches fit into a decision with their evidence, whatever the names are.
    static let matchesMax = 2048

    /// The nodes that are silent while others are heard. If all are silent, the manager may be the
    /// cause.
    func silentBesideOthers() -> [NodeID] {
        guard let policy, let newest = evidence.newest else { return [] }
        return nodes.filter { _, known in
            guard known.liveness == .up || known.liveness == .suspect else { return false }
            return newest.appended - known.lastHeard(evidence) > policy.lease / 2
        }.map(\.key)
    }

    private func committedMatch(_ identity: NodeIdentity, _ group: GroupID) -> LogMatch? {
        // The commit index stays valid if the leader has lost its majority since. A manager that catches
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

    // MARK: Two of one identity

    /// Rule 1.6: two processes use one name if an older start, or another disk, is heard more than
    /// a lease after the current start. The conflict ends when a newer start was alone for a lease.
    func identityChange(of node: NodeID, _ known: NodeState, _ policy: Policy) -> [Event] {
        guard let heard = evidence.node(node), heard.identity == known.identity else { return [] }
        let rival = heard.rival.flatMap { $0.heard.appended > known.started ? $0 : nil }
        guard known.conflict != nil else {
            guard let rival, rival.heard.appended - known.started > policy.lease,
                now - rival.heard.appended <= policy.lease
            else { return [] }
            let isSameDisk = rival.store == known.identity.store
            // A new disk may be heard shortly before its announcement is read.
            let isOverlap = rival.heard.appended - heard.heard.appended <= policy.lease
            if !isSameDisk && !isOverlap { return [] }
            return conflict(known, with: isSameDisk ? rival.boot : rival.store)
        }
        let hasNewerStart = known.conflictStart.map { known.identity.start > $0 } ?? false
        guard hasNewerStart || rival.map({ wasOnlyLate($0, known, policy) }) == true,
            isOver(known.started + policy.lease), now - heard.heard.appended <= policy.lease,
            rival.map({ now - $0.heard.appended > policy.lease }) ?? true
        else { return [] }
        return [.node(.conflictEnded(node))]
    }

    /// After a partition, the network still delivers what an ended process has sent. Linux tries that for less
    /// than two minutes. An earlier start that falls silent so soon was no second process.
    private func wasOnlyLate(_ rival: NodeEvidence.Rival, _ known: NodeState, _ policy: Policy)
        -> Bool
    {
        rival.store == known.identity.store && rival.start < known.identity.start
            && rival.heard.appended - known.started <= .seconds(120)
            && isOver(rival.heard.appended + policy.lease * 2)
    }
}
