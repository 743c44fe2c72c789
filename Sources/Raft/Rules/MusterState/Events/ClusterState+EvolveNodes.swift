internal import MusterModel

extension ClusterState {
    mutating func apply(_ event: NodeEvent) {
        let now = at
        if let node = event.subject.node { nodes.update(node) { $0.apply(event, at: now) } }
        switch event {
        case .started(let up, let replaced):
            applyStart(up, replaced: replaced)
            mergeGroupsSentAheadOfAnnouncement(into: up.identity.node)
        case .groupsChanged(let node, _, _):
            mergeGroupsSentAheadOfAnnouncement(into: node)
            noteGroupsListedAfterRequests(by: node)
        case .groupsAdded(let identity, let version, let added):
            applyListedGroups(added, of: identity, version: version)
            noteGroupsListedAfterRequests(by: identity.node)
        case .forgotten(let node):
            dropProposals(Refusal.unknownNode(node)) { $0.node == node }
            nodes[node] = nil
            announced[node] = nil
            forgotten.removeAll { $0 == node }
            if forgotten.count == Self.forgottenMax { forgotten.removeFirst() }
            forgotten.append(node)
        case .joined(let node):
            endChange(of: node)
            if isPlaced {
                nodes.update(node) { $0.isAdmitted = true }
            }
        case .removed(let node, let store, let reason):
            recordRemovalAndEndChange(node, store, reason)
        case .strayAccepted(_, let group): discardTermsAndIndexes(of: group)
        case .drained(let node, _, let request):
            if let request { drains.append(Drain(node: node, request: request)) }
        case .problemsChanged, .stopAnnounced, .leaveAnnounced, .suspected, .down, .returned,
            .seenUp, .refused, .identityConflict, .conflictEnded, .logAccepted, .matchNoted,
            .syncChanged,
            .held, .released, .holdEnded, .joinRefused, .strayObserved, .strayEnded, .spaceObserved,
            .inventoryChanged, .settingsChanged, .stopAllowed, .wentAway, .serverSeen,
            .permitChanged, .copiesMissed,
            .copiesGivenUp, .acceptedRisksEnded:
            // These events change only the state of their node, which was updated above.
            break
        }
    }

    /// Records that the node's disk is permanently removed, and ends the change of the node.
    private mutating func recordRemovalAndEndChange(
        _ node: NodeID, _ store: StoreID, _ reason: Tombstone.Reason
    ) {
        let progress = progress(of: .change(node))
        let change = progress?.record
        if let change { setRoleFromChange(change) }
        endChange(of: node)
        let stopped = progress?.nodeLevelStep?.name == .done || change?.isInPlace ?? false
        tombstones[store] = Tombstone(node: node, reason: reason, at: at, stopped: stopped)
        nodes.update(node) {
            $0.removal = nil
            ($0.isAdmitted, $0.wasInDeletedGroup) = (false, false)
            $0.drained = nil
            if change?.kind.isRemoval ?? true { $0.roleIsSet = false }
        }
    }

    private mutating func applyStart(_ up: NodeUp, replaced: StoreID?) {
        let node = up.identity.node
        if !forgotten.isEmpty { forgotten.removeAll { $0 == node } }
        guard let old = nodes[node] else {
            var new = NodeState(up, at: at)
            new.isAdmitted = isPlaced && isMember(node)
            nodes[node] = new
            for group in groups(of: node) { keepExistingLearnerRole(of: node, in: group) }
            return
        }
        var new = NodeState(up, at: at)
        new.trail = old.trail
        new.returned = at
        new.roleIsSet = old.roleIsSet
        (new.ordinaryHolds, new.permits) = (old.ordinaryHolds, old.permits)
        (new.lastPermitEnd, new.plannedStop) = (old.lastPermitEnd, old.plannedStop)
        (new.isAdmitted, new.wasInDeletedGroup) = (old.isAdmitted, old.wasInDeletedGroup)
        (new.drained, new.endedHolds) = (old.drained, old.endedHolds)
        new.flaps = old.flaps
        if old.liveness == .suspect && !old.stopAnnounced {
            new.flaps.add(FlapScore.suspected, at: at)
        }
        new.inventory = old.inventory
        (new.lastCopies, new.addressCorrection) = (old.lastCopies, old.addressCorrection)
        if replaced != nil {
            new.inventory?.protected = []
            new.inventory?.isListed = false
            // An operator's consent to lose data on the old disk does not apply to the new disk.
            new.lastCopies?.risks = AcceptedRisks()
        }
        if replaced == nil {
            new.sync = old.sync
            new.refused = old.refused
            new.conflict = old.conflict
            new.conflictStart = old.conflictStart
            new.regressed = old.regressed
            (new.notes, new.strays) = (old.notes, old.strays)
            (new.overruledIn, new.overruledUntil) = (old.overruledIn, old.overruledUntil)
            (new.problems, new.onsets) = (old.problems, old.onsets)
            (new.space, new.arrivedBytes) = (old.space, old.arrivedBytes)
            (new.spaceJump, new.vacatedSpace) = (old.spaceJump, old.vacatedSpace)
            new.failedCopies = old.failedCopies?.withBackoffEnded(at: at)
            new.failedLeads = old.failedLeads?.withBackoffEnded(at: at)
        }
        // A member keeps its recorded role when it restarts, whatever role it announces.
        let isMemberOrJoining = isMember(node) || changes[node] != nil
        if old.roleIsSet || isMemberOrJoining { new.role = old.role }
        if isMemberOrJoining { new.removedFrom = old.removedFrom }
        nodes[node] = new
        // A node that started again may run its servers again.
        tombstones.update(up.identity.store) { $0.stopped = false }
    }

    mutating func apply(_ event: GroupEvent) {
        switch event {
        case .leaderObserved(let group, let leader, let term):
            createGroupIfMissing(group)
            recordFailureIfLeadershipWasShort(newLeader: leader, in: group, term: term)
            countElection(in: group, term: term)
            groups.update(group) { ($0.leader, $0.term) = (leader, term) }
        case .configurationObserved(let group, let version, let members, let pending):
            let old = groups[group]?.configuration?.members
            createGroupIfMissing(group)
            let new = GroupState.Configuration(version: version, members: members, pending: pending)
            groups.update(group) { [at] in
                $0.recordOnsets(of: new, at: at)
                ($0.configuration, $0.disputed) = (new, nil)
            }
            if old == nil {
                for member in members { keepExistingLearnerRole(of: member.node, in: group) }
            }
            if isPlaced { markAsAdmitted(members) }
            if old != members { membershipVersion = membershipVersion.next }
        case .configurationDisputed(let group, let version, _):
            groups.update(group) { [at] in ($0.disputed, $0.disputedSince) = (version, at) }
        case .driftDetected where isPlaced: break
        case .driftDetected(let group, let appeared, let vanished, let changed):
            for node in appeared + changed { setRoleFromObservedMember(of: node, in: group) }
            for node in vanished { recordManualRemoval(node, from: group) }
        case .deleted(let group):
            removeGroup(group)
            // Take the group off the nodes' lists, so that a late report cannot recreate the group.
            nodes.updateAll { $0.groups.removeAll { $0.group == group } }
        case .recreated(let group): removeGroup(group)
        case .incarnationObserved(let group, let incarnation):
            groups.update(group) { $0.incarnation = incarnation }
        case .desiredChanged(let group, let count):
            groups.update(group) { $0.desired = count }
            membershipVersion = membershipVersion.next
        case .replicasAsked(let group, let count, let isAtMost):
            groups.update(group) { ($0.ownReplicas, $0.isAtMost) = (count, isAtMost) }
        case .sizeObserved(let group, let bytes): groups.update(group) { $0.bytes = bytes }
        case .majorityPrevailed(let group, _, let overruled):
            if let overruled { nodes.update(overruled) { $0.overruledIn.append(group) } }
        case .overrulingEnded(let group, let node):
            nodes.update(node) { [at] nodeState in
                nodeState.overruledIn.removeAll { $0 == group }
                nodeState.overruledUntil = at
            }
        case .removalWithdrawn(_, let node): removeTombstone(node)
        }
    }

    private mutating func removeTombstone(_ node: NodeID) {
        guard let store = nodes[node]?.identity.store else { return }
        tombstones[store] = nil
        nodes.update(node) { if $0.refused?.code == .tombstoned { $0.refused = nil } }
    }

    /// Rule 2.6: a member that was a learner before Muster first saw it is not promoted
    /// automatically.
    private mutating func keepExistingLearnerRole(of node: NodeID, in group: GroupID) {
        guard !isPlaced, changes[node] == nil,
            groups[group]?.member(node)?.role == .learner
        else { return }
        setRoleFromObservedMember(of: node, in: group)
    }

    /// If somebody changes a role manually, it becomes the desired role.
    private mutating func setRoleFromObservedMember(of node: NodeID, in group: GroupID) {
        guard let member = groups[group]?.member(node) else { return }
        nodes.update(node) { nodeState in
            nodeState.removedFrom.removeAll { $0 == group }
            nodeState.roleIsSet = true
            switch member.role {
            case .voter: nodeState.role = .voter
            case .learner: if nodeState.role == .voter { nodeState.role = .replica }
            }
        }
    }

    /// Records that somebody has removed the node from the group without Muster, so that automation
    /// does not add it back. If the node is now in no group, its disk counts as removed.
    private mutating func recordManualRemoval(_ node: NodeID, from group: GroupID) {
        guard let state = nodes[node] else { return }
        guard !isMember(node) else {
            nodes.update(node) { nodeState in
                if nodeState.removedFrom.contains(group) { return }
                nodeState.removedFrom.append(group)
                nodeState.removedFrom.sort()
            }
            return
        }
        let store = state.identity.store
        // If another member has the same disk, the node was only renamed, and the disk is still in
        // use.
        let isRenamed = nodes.contains {
            $0.key != node && $0.value.identity.store == store && isMember($0.key)
        }
        if !isRenamed, tombstones[store] == nil {
            tombstones[store] = Tombstone(node: node, reason: .external, at: at, stopped: false)
        }
        nodes.update(node) { ($0.removal, $0.wasInDeletedGroup) = (nil, false) }
    }
}
