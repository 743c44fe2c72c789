package import MusterModel

// Rules 1.1 to 1.6: checks of a node's identity. A voter could vote twice in a term if its disk was
// replaced or rolled back, or if two processes use its name. Such nodes do not count as healthy,
// and get no commands.

extension ClusterState {
    /// Rule 1.5: the refusal if a node has restarted with a shorter log than it had when it fell
    /// silent. Nil if the log is complete, or its length is unknown.
    ///
    /// The leader's newest view is not used for the comparison, because it may include entries that
    /// were written after the agent measured the log. The only voter of a group is exempt, because
    /// no other node could restore its entries.
    package func refusalIfEntriesAreLost(
        _ identity: NodeIdentity, _ groups: [NodeGroup], _ nodeState: NodeState,
        appendedAt: Timestamp
    ) -> Refusal? {
        var lossReportedByLeader: Refusal?
        for listedGroup in groups {
            guard let last = listedGroup.last, isMember(identity, of: listedGroup.group),
                self.groups[listedGroup.group]?.voters != [identity.node],
                let acknowledged = nodeState.noted(listedGroup.group, until: appendedAt),
                last < acknowledged
            else { continue }
            if nodeState.hasSelfReportedEntries(
                after: last, in: listedGroup.group, until: appendedAt)
            {
                return .storeRegressed(in: listedGroup.group, identity.node, last, acknowledged)
            }
            lossReportedByLeader =
                lossReportedByLeader
                ?? .storeRegressedByLeader(in: listedGroup.group, identity.node, last, acknowledged)
        }
        return lossReportedByLeader
    }

    /// Rule 2.11: the refusal to clear a node's disk automatically if only a leader claims that the
    /// node has lost data. Nil if the node's own reports confirm the loss, or if the disk is empty.
    package func refusalIfOnlyLeaderReportsLoss(_ nodeState: NodeState) -> Refusal? {
        guard !isPlaced, disk(of: nodeState).needsRejoin else {
            return nil
        }
        guard nodeState.blank else {
            return Refusal.storeRegressedByLeader.isReason(of: nodeState.regressed)
                ? nodeState.regressed : nil
        }
        return nodeState.content.hasData ? .storeChangedByLeader(nodeState.identity.node) : nil
    }

    /// Whether the node is a member of the group with the disk in `identity`. If the engine does
    /// not report the disks of members, any disk matches.
    package func isMember(_ identity: NodeIdentity, of group: GroupID) -> Bool {
        groups[group]?.has(identity.node, on: identity.store) ?? false
    }

    /// Whether the group lists the node with a different disk than the node has now.
    package func isListedWithOtherDisk(_ group: GroupState, _ identity: NodeIdentity) -> Bool {
        group.member(identity.node).map { !$0.isOn(identity.store) } ?? false
    }

    /// Rule 1.7: whether a member of the group runs on a disk that Muster has removed, on an engine
    /// whose servers add themselves as voters when they start.
    package func hasRejoinedWithRemovedDisk(_ node: NodeID, to group: GroupID) -> Bool {
        guard !isPlaced,
            let store = nodes.look(node, { $0.identity.store }),
            tombstones[store] != nil, groups[group]?.member(node)?.isOn(store) ?? true
        else { return false }
        return votesOnStart(group)
    }

    /// Whether the node's server has added itself to any group, although Muster has removed its
    /// disk.
    package func hasRejoinedWithRemovedDisk(_ nodeState: NodeState) -> Bool {
        let node = nodeState.identity.node
        return tombstones.place(holding: nodeState.identity.store) != nil
            && groups(of: node).contains { hasRejoinedWithRemovedDisk(node, to: $0) }
    }

    /// Rule 1.7: whether the node has returned on a replaced disk, a later disk of the node was
    /// replaced too, and one of its groups would fall below its target size without the node. In
    /// that case Muster has given up only the node's disks, and still needs the node itself.
    package func isStillNeededAfterReturnOnReplacedDisk(_ nodeState: NodeState) -> Bool {
        let node = nodeState.identity.node
        guard let own = tombstones[nodeState.identity.store], own.reason == .replaced,
            let newest = newestTombstone(of: node), newest.reason == .replaced, newest.at > own.at
        else { return false }
        return groups(of: node).contains { group in
            groups.look(group) { $0.voters.count <= Int($0.desired) } == true
        }
    }

    /// Rule 6.15: whether a server makes itself a voter of the group as soon as it runs.
    package func votesOnStart(_ group: GroupID) -> Bool {
        nodes.hasValue {
            $0.listed(group)?.capabilities.votesOnStart == true && isMember($0.identity.node)
        }
    }

    /// Rule 1.8: the role of a learner that was removed because it was silent; nil for any other
    /// node. When the node returns, it gets this role again, whatever role it announces.
    package func roleBeforeRemovalForSilence(of node: NodeID) -> Role? {
        guard let role = nodes[node]?.role, role != .voter, !isMember(node),
            newestTombstone(of: node)?.reason == .silence
        else { return nil }
        return role
    }

    /// The last removal of any disk of the node; nil if there was none.
    package func newestTombstone(of node: NodeID) -> Tombstone? {
        tombstones.values.filter { $0.node == node }.max { $0.at < $1.at }
    }

    /// The refusal if a group has the node as a member with another disk; nil otherwise.
    package func refusalIfMemberOnOtherDisk(_ identity: NodeIdentity) -> Refusal? {
        isListedWithOtherDisk(identity.node, than: identity.store)
            ? Refusal.storeChanged(identity.node) : nil
    }

    /// The members that would be excluded if the cluster adopted the data with this identity. They
    /// have other data, or have not reported which data they have.
    package func membersExcluded(byAdopting identity: EngineIdentity) -> [NodeID] {
        nodes.filter { isMember($0) && $1.engine != identity }.map(\.key)
    }

    /// The refusal if two processes use the node's name, or its disk has another cluster's data or
    /// has lost log entries. No request can override this refusal.
    package func refusalIfIdentityIsInvalid(_ nodeState: NodeState) -> Refusal? {
        if let conflict = nodeState.conflict { return conflict }
        if let foreign = refusalIfForeignData(nodeState) { return foreign }
        guard let lostEntries = nodeState.regressed else { return nil }
        // Lost entries do not matter on a removed disk that is in no group, because that disk will
        // be cleared.
        let isRemoved =
            tombstones[nodeState.identity.store] != nil
            && !isMemberWithCurrentDisk(nodeState.identity)
        return isRemoved ? nil : lostEntries
    }

    /// Rule 1.1: the refusal if the node has the data of another cluster; nil otherwise.
    package func refusalIfForeignData(_ nodeState: NodeState) -> Refusal? {
        guard let engine, let dataIdentity = nodeState.engine, dataIdentity != engine,
            !nodeState.blank
        else { return nil }
        return .foreign(nodeState.identity.node, dataIdentity.recoveryEpoch, dataIdentity.cluster)
    }
}

extension NodeState {
    /// Whether the node itself, and not only a leader, has reported log entries of the group beyond
    /// the index `last`.
    fileprivate func hasSelfReportedEntries(
        after last: LogIndex, in group: GroupID, until moment: Timestamp
    ) -> Bool {
        let reported = notes.filter { $0.match.group == group && $0.noted <= moment }.map(
            \.match.ownWord)
        return (reported + [listed(group)?.applied]).contains { $0 ?? last > last }
    }
}
