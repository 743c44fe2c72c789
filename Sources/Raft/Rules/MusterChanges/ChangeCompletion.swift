internal import MusterAllocator
internal import MusterIntents
internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Rule 6.9: what does a change still have to do after all groups have the wanted members?
///
/// A join records that the node has joined. A removal or a replacement goes through these stages:
///
/// 1. The node is in no group, and no command is in progress that may add it.
/// 2. Its servers are stopped, if its agent sends heartbeats. A silent node gets the stop when it
///    returns.
/// 3. The engine has rebuilt the copies of protected groups that the node had.
/// 4. The disk is recorded as removed, so that it never returns by itself.
///
/// A node that replaces itself has its disk cleared after stage 2, and then rejoins. Where
/// Muster places replicas, the engine begins to rebuild only after stage 4, so stage 3 follows again.
///
/// For example, n4 has left its last group. Muster stops its server, records its disk as removed,
/// and then answers the request to remove n4.
struct ChangeCompletion: ComponentWithAllocator {
    private let nodeChange: NodeChange
    /// The change's seat that stops the node's servers or clears its disk; nil if there is none
    /// yet.
    private let nodeLevelSeat: Seat?

    init(_ nodeChange: NodeChange, nodeLevelSeat: Seat?) {
        self.nodeChange = nodeChange
        self.nodeLevelSeat = nodeLevelSeat
    }

    var allocator: Allocator { nodeChange.allocator }
    private var change: Change { nodeChange.change }
    private var node: NodeID { nodeChange.change.node }
    private var copies: CopyRebuilding { CopyRebuilding(situation) }

    var verdict: Verdict {
        switch change.kind {
        case .promote, .demote, .transfer: .act(nodeChange.eventsToEnd(nil))
        case .join: verdictCompletingJoin
        case .remove, .leave, .replace: verdictCompletingRemoval
        }
    }

    private var verdictCompletingJoin: Verdict {
        if let nodeLevelSeat, !nodeLevelSeat.isDone {
            return waitBuilder.waitForSeat(nodeLevelSeat)
        }
        if let refusal = nodes[node].flatMap({ cluster.refusalIfMemberOnOtherDisk($0.identity) }) {
            return .act(nodeChange.eventsToEnd(refusal))
        }
        return .act(
            NonEmptyEvents(.node(.joined(node))).appending(change.eventsAnsweringRequests(nil)))
    }

    private var verdictCompletingRemoval: Verdict {
        let successor = refusalIfSuccessorWasRemoved == nil ? change.newcomer : nil
        let joined: [Event] = successor.map { [.node(.joined($0.node))] } ?? []
        if nodeChange.isOldMemberInAnyGroup { return verdictIfStillMember(successorJoined: joined) }
        // Wait for membership commands in progress, because a replica move may still add the node
        // to a group.
        let seatsChangingMembers = seats.all.filter {
            $0.node == node && $0.group != nil && $0.step.outstanding?.command.require != nil
        }
        if let outcome = waitBuilder.waitForActiveSeats(seatsChangingMembers) { return outcome }
        if let verdict = verdictAfterOwnRecord { return verdict }
        if nodeLevelSeat == nil, let refusal = strategy.refusalToFinish(removal: change) {
            return .wait(waitBuilder.wait(for: refusal, since: change.began))
        }
        if change.rejoinsAfterClearingDisk { return verdictStoppingAndClearingDisk }
        if nodeLevelSeat == nil {
            if mayBeInUnreportedGroup {
                return waitBuilder.waitForUnreportedGroups(of: node, since: change.began)
            }
            if let wait = waitToConfirmGroupDeletion { return wait }
        }
        if !change.isInPlace,
            situation.canReceiveStopCommand(change.own) || nodeLevelSeat?.step.outstanding != nil,
            nodeLevelSeat.map(cluster.isInProgress) ?? true
        {
            return nodeLevelSeat.map(waitBuilder.waitForSeat) ?? .act(eventsRequestingStop)
        }
        if let copying = copies.wait(beforeEndOf: change) { return copying }
        if let ending = SecondMemberRemoval(allocator).eventsCompleting(nodeChange) {
            return .act(ending)
        }
        guard !isRemovalRecorded || !joined.isEmpty,
            let ending = NonEmptyEvents(nodeChange.eventsRecordingRemoval + joined)
        else { return .act(nodeChange.eventsToEnd(refusalIfSuccessorWasRemoved)) }
        // The record ends the change, so the change starts again to keep its requests.
        if copies.expectsCopies(afterRecording: change) {
            return .act(ending.appending([nodeChange.eventRecordingStart(proofs: [])]))
        }
        return .act(ending.appending(eventsAnsweringRemoval))
    }

    private var eventsAnsweringRemoval: [Event] {
        change.eventsAnsweringRequests(
            refusalIfSuccessorWasRemoved ?? copies.refusalIfCopiesAreMissing(after: change))
    }

    private var refusalIfSuccessorWasRemoved: Refusal? {
        change.newcomer.flatMap { nodeChange.refusalIfRemovedByOthers($0.node, on: $0.store) }
    }

    /// What a removal does that is already recorded, and only waits for copies; nil for other changes.
    private var verdictAfterOwnRecord: Verdict? {
        guard copies.isRecordedAndWaiting(change), let tombstone = tombstones[change.store] else {
            return nil
        }
        if let nodeLevelSeat, cluster.isInProgress(nodeLevelSeat),
            situation.canReceiveStopCommand(change.own) || nodeLevelSeat.step.outstanding != nil
        {
            return waitBuilder.waitForSeat(nodeLevelSeat)
        }
        // A silent node has returned.
        if nodeLevelSeat == nil, !tombstone.stopped, situation.canReceiveStopCommand(change.own) {
            return .act(eventsRequestingStop)
        }
        return copies.wait(afterRemovalOf: node, recordedAt: tombstone.at)
            ?? .act(NonEmptyEvents(.change(.ended(node, nil))).appending(eventsAnsweringRemoval))
    }

    /// What to do if the node that is being removed is still a member of a group, or has been added
    /// again.
    ///
    /// - Parameter joined: the events that record the join of its successor, if it has one.
    private func verdictIfStillMember(successorJoined joined: [Event]) -> Verdict {
        if joined.isEmpty, let wait = strategy.waitForReplicas(toLeave: node) { return wait }
        // Rule 1.7: the server has added itself again before it was stopped. Restart the change to
        // remove the new member too.
        if cluster.groups(of: node).contains(where: cluster.votesOnStart),
            case let updated = nodeChange.wantedSeats, !updated.isEmpty
        {
            return .act(nodeChange.eventsToStart(with: updated))
        }
        // Somebody has added the node again manually. End the change without stopping the node, and
        // keep any successor.
        let cause = Refusal.ended(node, .addedByOthers)
        let ended = NonEmptyEvents(.change(.ended(node, cause)))
        return .act(ended.appending(joined + change.eventsAnsweringRequests(cause)))
    }

    /// Rules 1.4 and 1.5: after a node with unusable data has left all groups, this stops its
    /// servers, records the disk as removed, and clears it. The change stalls if the node stays
    /// down for `catchUpTimeout`.
    private var verdictStoppingAndClearingDisk: Verdict {
        if nodeLevelSeat?.want == .stopped && nodeLevelSeat?.isDone == true {
            let blank = WantedSeats(situation).seat(forWholeNode: change.own, .blank, of: change)
            return .act(
                nodeChange.eventsToStart(with: [blank] + nodeChange.wantedSeats)
                    .prepending(
                        nodeChange.eventsRecordingRemoval + eventsRecordingRemovalOfFormerDisks))
        }
        if situation.hasPolicy, let nodeState = nodes[node], nodeState.agent == .down,
            situation.hasReached(nodeState.livenessSince + policy.catchUpTimeout)
        {
            return .act(ChangeRecovery(nodeChange).eventsStallingChange(.nodeDown(node)))
        }
        if let nodeLevelSeat, !nodeLevelSeat.isDone {
            return waitBuilder.waitForSeat(nodeLevelSeat)
        }
        // After a finished clearing, the node may have started with a copy of the old disk again.
        return situation.canReceiveStopCommand(change.own)
            ? .act(eventsRequestingStop) : waitBuilder.waitForAgent(of: node)
    }

    /// The events that record the node's former disks as removed, after this change has taken them
    /// out of their groups.
    private var eventsRecordingRemovalOfFormerDisks: [Event] {
        // Skip disks that some group lists as a member again.
        let members = cluster.groups(of: node).compactMap { groups[$0]?.member(node)?.store }
        var stores = SortedMap<StoreID, Bool>()
        for seat in seats.of(nodeChange.owner)
        where seat.store != change.store && tombstones[seat.store] == nil
            && !members.contains(seat.store)
        {
            stores[seat.store] = true
        }
        return stores.keys.map { .node(.removed(node, store: $0, reason: .replaced)) }
    }

    private var eventsRequestingStop: NonEmptyEvents {
        let stopped = WantedSeats(situation).seat(forWholeNode: change.own, .stopped, of: change)
        return NonEmptyEvents(.seats(.wanted([stopped], of: node)))
    }

    /// Whether the node may be a member of a group whose members no leader has reported. False if
    /// the node is down or has lost the disk, because waiting for a report would not help then.
    private var mayBeInUnreportedGroup: Bool {
        guard let nodeState = nodes[node], nodeState.identity.store == change.store,
            nodeState.agent != .down, tombstones[change.store] == nil
        else { return false }
        return cluster.unreportedGroups(of: node).contains {
            strategy.mayBeMember(nodeState, ofUnreported: $0)
        }
    }

    /// Rule 2.11: delays the stop of a node whose last group was reported as deleted during this
    /// change. That report may be wrong, so the node gets time to report the group again. Nil if no
    /// delay is needed.
    private var waitToConfirmGroupDeletion: Verdict? {
        guard groups.isEmpty, strategy.requestsSeatsDirectly(change),
            tombstones[change.store] == nil,
            let deletion = cluster.breaks.last, deletion.at >= change.began,
            situation.canReceiveStopCommand(change.own)
        else { return nil }
        // Wait longer if the engine gave the group an incarnation id. Muster ignores reports with
        // that id for `reportDelayMax` after the deletion, so the node cannot correct the mistake
        // earlier.
        let reportsIgnoredFor = deletion.ended == nil ? .zero : ClusterState.reportDelayMax
        let end = deletion.at + reportsIgnoredFor + policy.lease * 2
        if !situation.hasReached(end) {
            return .wait(Wait(.unreported([deletion.group]), until: .time(end)))
        }
        return ServerLiveness(situation).deletedGroupStillRunning(on: node).map {
            .wait(
                Wait(.unreported([$0]), until: .evidence(overdueAt: waitBuilder.overdueTime(end))))
        }
    }

    /// Whether the disk's removal is already recorded, so that this change only stops restarted
    /// servers. An external removal counts only once Muster has stopped the servers or the node has
    /// restarted.
    private var isRemovalRecorded: Bool {
        guard let tombstone = tombstones[change.store], !nodeChange.mayHaveLeftAnyGroup else {
            return false
        }
        let started = nodes[node]?.started ?? .zero
        return tombstone.reason != .external || tombstone.stopped || started > tombstone.at
    }
}
