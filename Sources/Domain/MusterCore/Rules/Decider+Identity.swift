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

    /// When a node becomes silent: the last committed entry of each group that its store has. Other
    /// entries do not count, because a new leader may remove them.
    ///
    /// - Parameter silent: consider only groups with one of these nodes.
    func noteMatches(_ node: NodeID, _ known: NodeState, silent: [NodeID]) -> [Event] {
        let old = known.matches
        var matches = SortedMap<GroupID, LogMatch>()
        for match in old { matches[match.group] = match }
        for group in cluster.groups(of: node) {
            guard let state = groups[group], silent.contains(where: { state.has($0) }),
                let found = committedMatch(known.identity, group)
            else { continue }
            matches.update(group, default: found) { if $0.index < found.index { $0 = found } }
        }
        if matches.values == old { return [] }
        return [.node(.matchNoted(node, store: known.identity.store, matches: matches.values))]
    }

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
        return LogMatch(group: group, index: min(match, seen.view.commit), term: seen.term)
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
        guard let start = known.conflictStart, known.identity.start > start,
            isOver(known.started + policy.lease), now - heard.heard.appended <= policy.lease,
            rival.map({ now - $0.heard.appended > policy.lease }) ?? true
        else { return [] }
        return [.node(.conflictEnded(node))]
    }
}
