package import MusterModel

// Rules 1.1 to 1.6: who a node is. A voter whose disk changed, or lost entries that it had
// acknowledged, could vote twice. So could two processes with one identity. Such nodes do not count
// as healthy, and get no commands.

extension ClusterState {
    /// Rule 1.5: the refusal if the store of a new start has fewer entries than were noted before.
    /// Nil if it has them, or if the agent does not know.
    ///
    /// Only entries that were noted when the node became silent count. The newest view may contain
    /// an entry that was written after the agent read the end of its log.
    /// The only voter of a group cannot vote against anybody, and nobody else has its entries.
    package func refusalIfEntriesAreLost(
        _ identity: NodeIdentity, _ groups: [NodeGroup], _ known: NodeState, said: Timestamp
    ) -> Refusal? {
        var byLeader: Refusal?
        for entry in groups {
            guard let last = entry.last, isMember(identity, of: entry.group),
                self.groups[entry.group]?.voters != [identity.node],
                let held = known.noted(entry.group, until: said), last < held
            else { continue }
            if known.hasStatedEntries(after: last, in: entry.group, until: said) {
                return .storeRegressed(in: entry.group, identity.node, last, held)
            }
            byLeader =
                byLeader ?? .storeRegressedByLeader(in: entry.group, identity.node, last, held)
        }
        return byLeader
    }

    /// Rule 2.11: why automation keeps the data of a node that has lost its seat. It is nil if the node's
    /// own reports show the loss, or if it has no data.
    package func refusalIfOnlyLeaderReportsLoss(_ known: NodeState) -> Refusal? {
        guard replacesLostDisksInPlace, mustRejoin(known) else { return nil }
        guard known.blank else {
            return known.regressed?.text.isEmpty == false ? known.regressed : nil
        }
        let hasData = known.groups.contains { $0.applied != nil }
        return hasData ? .storeChangedByLeader(known.identity.node) : nil
    }

    /// Whether the group has the node as a member with that store. Some views do not name the
    /// store.
    package func isMember(_ identity: NodeIdentity, of group: GroupID) -> Bool {
        groups[group]?.has(identity.node, on: identity.store) ?? false
    }

    /// Whether the group has the node as a member with another store. As a voter it could vote
    /// twice.
    package func hasMemberOnOtherDisk(_ group: GroupState, _ identity: NodeIdentity) -> Bool {
        group.member(identity.node).map { !$0.isOn(identity.store) } ?? false
    }

    /// Whether the node can only return as a new member: it has a blank disk, or its store lost
    /// acknowledged entries.
    package func mustRejoin(_ known: NodeState) -> Bool {
        known.blank ? refusalIfMemberOnOtherDisk(known.identity) != nil : hasLostEntries(known)
    }

    /// Whether the node has started without data, and has got none as a member since.
    package func isStillBlank(_ known: NodeState) -> Bool {
        known.blank
            && !(known.groups.contains { $0.applied != nil } && isMemberOnItsDisk(known.identity))
    }

    /// Whether the node is a member whose store lost acknowledged entries.
    package func hasLostEntries(_ known: NodeState) -> Bool {
        known.regressed != nil && tombstones[known.identity.store] == nil
            && isMemberOnItsDisk(known.identity)
    }

    /// Whether the node has data with which it cannot be a member: the disk has lost entries, a group has
    /// the node on another disk, or the server does not work.
    package func hasUselessData(_ known: NodeState) -> Bool {
        if isStillBlank(known) { return false }
        return hasLostEntries(known) || refusalIfMemberOnOtherDisk(known.identity) != nil
            || tombstones[known.identity.store] != nil
            || known.problems.contains(where: \.code.isAgainstServer)
    }

    /// Rule 1.7: whether a voter of the group has a removed disk, and the engine needs nobody to add it.
    package func hasAddedItself(_ node: NodeID, to group: GroupID) -> Bool {
        guard !isPlaced, let store = nodes.look(node, { $0.identity.store }),
            tombstones[store] != nil, groups[group]?.member(node)?.isOn(store) ?? true
        else { return false }
        return votesOnStart(group)
    }

    /// The same for any group.
    package func hasAddedItself(_ known: NodeState) -> Bool {
        let node = known.identity.node
        return tombstones.place(holding: known.identity.store) != nil
            && groups(of: node).contains { hasAddedItself(node, to: $0) }
    }

    /// Rule 6.15: whether a server makes itself a voter of the group as soon as it runs.
    package func votesOnStart(_ group: GroupID) -> Bool {
        nodes.hasValue {
            $0.listed(group)?.capabilities.votesOnStart == true && isMember($0.identity.node)
        }
    }

    /// Rule 1.8: the role of a learner that was removed for silence; nil for any other node. Its own
    /// settings may never have named that role.
    package func roleBeforeSilence(of node: NodeID) -> Role? {
        guard let role = nodes[node]?.role, role != .voter, !isMember(node),
            newestTombstone(of: node)?.reason == .silence
        else { return nil }
        return role
    }

    /// The last removal of any disk of the node; nil if there was none.
    func newestTombstone(of node: NodeID) -> Tombstone? {
        tombstones.values.filter { $0.node == node }.max { $0.at < $1.at }
    }

    /// The refusal if a group has the node as a member with another disk; nil otherwise.
    package func refusalIfMemberOnOtherDisk(_ identity: NodeIdentity) -> Refusal? {
        isOnOtherDisk(identity.node, than: identity.store)
            ? Refusal.storeChanged(identity.node) : nil
    }
}

extension NodeState {
    /// Whether the node has said itself that its disk had later entries of the group.
    fileprivate func hasStatedEntries(
        after last: LogIndex, in group: GroupID, until moment: Timestamp
    )
        -> Bool
    {
        let stated = notes.filter { $0.match.group == group && $0.noted <= moment }.map(
            \.match.ownWord)
        return (stated + [listed(group)?.applied]).contains { $0 ?? last > last }
    }
}
