internal import MusterAdmission
internal import MusterAllocator
internal import MusterIntents
internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Rule 6.6: what becomes of a change that fails?
///
/// The change is rolled back: the learners that it has added leave again, and a server that is in
/// no group is stopped. Then the change ends, or it *stalls* if it is still needed. A stalled
/// change issues no new commands. After a pause it is planned again from the current state, so
/// nothing has to remember how far it had come.
///
/// For example, the learner n4 makes no progress. Its join takes it out of the group, stops its
/// server, and stalls. If n4 restarts with a new disk, the join is tried at once; otherwise after
/// the pause.
struct ChangeRecovery: ComponentWithAllocator {
    private let nodeChange: NodeChange

    init(_ nodeChange: NodeChange) { self.nodeChange = nodeChange }

    var allocator: Allocator { nodeChange.allocator }
    private var change: Change { nodeChange.change }
    private var node: NodeID { nodeChange.change.node }

    // MARK: Failures

    /// What to do if the joining node has restarted with a different disk; nil if its disk is
    /// unchanged.
    func verdictIfOnAnotherDisk(_ ownedSeats: [Seat]) -> Verdict? {
        guard !change.kind.isRemoval, nodeChange.hasJoiningNodeChangedDisk,
            let nodeState = nodes[change.joiningNode.node]
        else { return nil }
        // Clearing a disk gives it a new id, so the different disk is expected. Let that step
        // finish first.
        if let clearing = ownedSeats.first, clearing.step.name == .clear, clearing.step.hasCommand {
            return waitBuilder.waitForSeat(clearing)
        }
        if change.kind == .join, !ownedSeats.contains(where: \.step.added) {
            return .act(Joins(allocator).eventsRestartingJoin(change, nodeState))
        }
        // An empty disk that was removed earlier is not the result of the clearing, and cannot join.
        if change.rejoinsAfterClearingDisk && nodeChange.mayHaveLeftAnyGroup
            && nodeState.content.wasEmptyAtStart
            && cluster.disk(of: nodeState) != .removed(isEmpty: true)
        {
            // Do not let the node rejoin if it has announced that it leaves the cluster.
            if nodeState.leaving { return .act(nodeChange.eventsToEnd(.ended(node, .nodeLeaves))) }
            return eventsContinuingReplacement(with: node).map(Verdict.act)
                ?? waitBuilder.waitForAgent(of: node)
        }
        return .act(eventsUndoingChange(.nodeReplaced(nodeState.identity.node)))
    }

    /// What to do after a step has failed permanently; nil if no step has failed.
    func verdictAfterFailedStep(_ ownedSeats: [Seat]) -> Verdict? {
        for seat in ownedSeats {
            guard let refusal = seat.step.failure else { continue }
            // A failed stop does not prevent the removal from completing. A separate change retries
            // the stop later.
            if seat.want == .stopped && !change.rejoinsAfterClearingDisk
                && tombstones[change.store] == nil
            {
                continue
            }
            // Somebody has removed the joining member from this group manually. Do not retry there,
            // because only a request may add it back.
            if change.kind == .join && refusal.code == .notMember { continue }
            // Stall without a rollback if the failure is in a change of role, or in a step outside
            // the groups (a stop, or the clearing of a disk). The member stays until the retry.
            let keepsMember =
                change.kind == .join ? seat.step.name == .promote : change.kind.givesWayToRemoval
            if keepsMember || seat.group == nil { return .act(eventsStallingChange(refusal)) }
            // Let a replacement finish in its other groups before rolling back, especially where
            // the old member is already gone.
            let failed = ownedSeats.filter { $0.step.hasFailed }.map(\.group)
            let isReplacingElsewhere = change.withProgress(ownedSeats).steps.contains {
                group, step in
                step.name != .done && !failed.contains(group)
                    && (step.removed || step.blocked == nil)
            }
            let waitForOtherGroups =
                change.kind == .replace && isReplacingElsewhere
                ? waitBuilder.waitForActiveSeats(ownedSeats) : nil
            return waitForOtherGroups ?? .act(eventsUndoingChange(refusal))
        }
        return nil
    }

    /// The events that roll a failed change back: they remove the learners that it added, and stop
    /// a server that is then in no group. The change then stalls if it will be retried, and ends
    /// otherwise.
    func eventsUndoingChange(_ refusal: Refusal) -> NonEmptyEvents {
        let wanted = WantedSeats(situation)
        // Do not remove a member whose disk has lost log entries. Automation will clear that disk
        // and add the node again, but only while the node is still a member.
        var cleanup =
            refusal.code == .storeRegressed
            ? [] : wanted.seatsUndoingAdditions(seats.of(nodeChange.owner))
        let isObsolete = refusal.code == .superseded || refusal.code == .nodeReplaced
        let isRetried: Bool
        switch change.kind {
        case .join: isRetried = refusal.code != .superseded || change.reason != .request
        // Stall an automatic replacement instead of ending it. Otherwise automation would restart
        // it at once, without a backoff.
        case .replace:
            isRetried = nodeChange.mayHaveLeftAnyGroup || change.reason == .policy && !isObsolete
        case .remove, .leave: isRetried = true
        case .promote, .demote, .transfer: isRetried = false
        }
        if change.kind == .join || change.kind == .replace,
            situation.canReceiveStopCommand(change.joiningNode),
            cluster.groups(of: change.joiningNode.node).count <= cleanup.count
        {
            cleanup.append(wanted.seat(forWholeNode: change.joiningNode, .stopped, of: nil))
        }
        return (isRetried ? eventsStallingChange(refusal) : nodeChange.eventsToEnd(refusal))
            .prepending(change.eventsRequestingSeats(cleanup))
    }

    /// Records that the change waits for another attempt, and answers its requests with the
    /// failure.
    func eventsStallingChange(_ refusal: Refusal) -> NonEmptyEvents {
        NonEmptyEvents(.change(.stalled(node, refusal, retryAt: now + policy.stallRetry)))
            .appending(change.eventsAnsweringRequests(refusal))
    }

    // MARK: Stalled changes

    /// Waits until the retry time of a stalled change, and then plans the change again.
    func verdictWhileStalled(_ ownedSeats: [Seat]) -> Verdict? {
        guard case .stalled(let refusal, let retryAt) = change.phase else { return nil }
        if change.kind == .replace && nodeChange.mayHaveLeftAnyGroup,
            let verdict = verdictResolvingStalledReplacement(ownedSeats, after: refusal, retryAt)
        {
            return verdict
        }
        // The stop of a server has failed, and that server has become a member again. So it has to leave first.
        if change.kind.isRemoval, ownedSeats.allSatisfy({ $0.group == nil }),
            let nodeState = nodes[node], cluster.hasRejoinedWithRemovedDisk(nodeState)
        {
            return .act(nodeChange.eventsToEnd(nil))
        }
        if now < retryAt, !nodeChange.hasJoiningNodeRestarted(since: retryAt - policy.stallRetry) {
            return .wait(Wait(.stalled(refusal), until: .time(retryAt)))
        }
        if change.isAutomatic, let holdOrPause = automation.refusalIfHeldOrPaused(node) {
            return .wait(waitBuilder.wait(for: holdOrPause, since: now))
        }
        return Removals(allocator).verdictWaitingIfRefused(for: node, since: retryAt) {
            () throws(RefusalError) in
            try verdictRetryingChange()
        }
    }

    /// Plans a stalled change again.
    func verdictRetryingChange() throws(RefusalError) -> Verdict {
        switch change.kind {
        case .join:
            guard let nodeState = nodes[node], nodeState.agent.isHeard else {
                return waitBuilder.waitForAgent(of: node)
            }
            if let conflict = nodeState.conflict {
                return .wait(waitBuilder.wait(for: conflict, since: now))
            }
            return .act(Joins(allocator).eventsRestartingJoin(change, nodeState))
        case .promote, .demote, .transfer:
            let wanted = nodeChange.wantedSeats
            if wanted.isEmpty { return .act(nodeChange.eventsToEnd(nil)) }
            return .act(NodeChange(allocator, change.resumed).eventsToStart(with: wanted))
        case .replace:
            // If the old member is still in all its groups, end the replacement, so that automation
            // decides again whether one is needed.
            if !nodeChange.mayHaveLeftAnyGroup { return .act(nodeChange.eventsToEnd(nil)) }
            return eventsContinuingReplacement(with: change.joiningNode.node).map(Verdict.act)
                ?? .wait(waitBuilder.wait(for: .noReplacement(node), since: now))
        case .remove, .leave:
            // Only the stop of the server has failed. End this change, so that automation starts a
            // new change that retries the stop.
            if seats.of(nodeChange.owner).allSatisfy({ $0.group == nil }) {
                return .act(nodeChange.eventsToEnd(nil))
            }
            return try Removals(allocator).verdictStartingRemoval(
                of: node, because: change.reason, after: change)
        }
    }

    /// Handles a stalled replacement whose old member has begun to leave its groups. Ends it if the
    /// groups have enough voters, or if the node that should rejoin has left the cluster. Otherwise
    /// continues with another successor or disk. Nil if neither is possible now.
    private func verdictResolvingStalledReplacement(
        _ ownedSeats: [Seat], after refusal: Refusal, _ retryAt: Timestamp
    ) -> Verdict? {
        let hasLeft = change.isInPlace && nodes[node]?.leaving == true && !cluster.isMember(node)
        if hasLeft || groupsHaveEnoughVoters(ownedSeats) {
            if nodeChange.isOldMemberInAnyGroup {
                let cause = Refusal.ended(node, hasLeft ? .nodeLeaves : .enoughVoters)
                return .act(nodeChange.eventsToEnd(cause))
            }
            guard let removal = NonEmptyEvents(nodeChange.eventsRecordingRemoval) else {
                return .act(nodeChange.eventsToEnd(nil))
            }
            return CopyRebuilding(situation).wait(beforeEndOf: change) ?? .act(removal)
        }
        // Wait for the retry time if the leader has rejected the command, because it would reject
        // the command for another successor too.
        let isRefused = refusal.code == .commandRejected || refusal.code == .attemptsUsedUp
        if isRefused && !situation.hasReached(retryAt) { return nil }
        for name in [change.joiningNode.node] + SuccessorAdmission(situation).candidates(for: node)
        {
            // Skip the successor that has just failed, unless it has a new disk.
            if name == change.joiningNode.node && !nodeChange.hasJoiningNodeChangedDisk { continue }
            if let events = eventsContinuingReplacement(with: name) { return .act(events) }
        }
        return nil
    }

    /// Whether the old member has left all groups of the replacement, and each of them has enough
    /// voters.
    private func groupsHaveEnoughVoters(_ ownedSeats: [Seat]) -> Bool {
        if change.rejoinsAfterClearingDisk
            || change.isInPlace && nodeChange.hasJoiningNodeChangedDisk
        {
            return false
        }
        return ownedSeats.compactMap { $0.group.flatMap { groups[$0] } }.allSatisfy { group in
            !group.has(node, on: change.store)
                && (group.voters.count >= group.desired
                    || group.voters.contains(change.joiningNode.node))
        }
    }

    /// The events that continue the replacement with `name` as the successor; nil if that node is
    /// not eligible.
    private func eventsContinuingReplacement(with name: NodeID) -> NonEmptyEvents? {
        guard let nodeState = nodes[name], nodeState.agent.isHeard, nodeState.conflict == nil,
            !nodeState.stopAnnounced, !nodeState.leaving,
            evidence.node(name)?.identity == nodeState.identity,
            // A disk that is recorded as removed is acceptable if some group still has it: an
            // operator may have removed it from only one group.
            tombstones[nodeState.identity.store] == nil
                || cluster.isMemberWithCurrentDisk(nodeState.identity)
                || name == node && nodeState.identity.store == change.store,
            // Any other node must be fit to join. For example, it must not be waiting for a
            // replacement of its own disk.
            name == node
                || nodeState.role != .readonly
                    && JoinAdmission(situation).refusalIfNodeIsUnfit(nodeState) == nil,
            (cluster.nodeWithChange(involving: name) ?? node) == node
        else { return nil }
        var updated = change.resumed
        updated.newcomer = Change.NodeOnDisk(node: name, store: nodeState.identity.store)
        return NodeChange(allocator, updated).eventsToStart()
    }
}
