internal import MusterIntents
package import MusterModel
internal import MusterState
package import MusterVerdicts

/// The move of one replica, or of the leadership of a group, to another node.
///
/// Unlike the change of a node, a move is never retried. If it fails or is no longer needed, it
/// ends, and placement chooses again, possibly with another target.
package struct ReplicaMove: MembershipGoal, ComponentWithAllocator {
    package let allocator: Allocator
    let move: Move
    let group: GroupID

    package init(_ allocator: Allocator, _ move: Move, in group: GroupID) {
        self.allocator = allocator
        self.move = move
        self.group = group
    }

    /// Creates the move for `choice`. Returns nil if there is nothing to do, or if the move would
    /// be cancelled at once.
    ///
    /// - Parameter request: the operator's request; nil for an automatic move.
    init?(
        _ allocator: Allocator, _ choice: Placement.ChosenMove, in group: GroupID,
        for request: Request? = nil
    ) {
        guard let change = Self.change(for: choice, in: group, request, allocator.situation) else {
            return nil
        }
        self.init(allocator, Move(change: change, why: choice.why), in: group)
        let wanted = wantedSeats
        let isObsolete = request == nil && refusalIfObsolete(wanted) != nil
        if isObsolete || wanted.allSatisfy(\.isDone) { return nil }
    }

    private static func change(
        for choice: Placement.ChosenMove, in group: GroupID, _ request: Request?,
        _ situation: Situation
    ) -> Change? {
        let cluster = situation.cluster
        func presentDisk(of node: NodeID) -> StoreID {
            cluster.nodes[node]?.identity.store ?? Identifier(high: 0, low: 0)
        }
        let isRequested =
            request != nil || choice.source.map(cluster.isDrainOrRemovalRequested) ?? false
        let reason: Change.Reason = isRequested ? .request : .policy
        if choice.why == .leaders, let new = choice.target {
            return Change(
                .transfer, of: new, on: presentDisk(of: new), role: .voter, because: .policy,
                in: situation)
        }
        guard let old = choice.source else {
            return choice.target.map {
                Change(
                    .join, of: $0, on: presentDisk(of: $0), role: .voter, because: reason,
                    for: request, groups: .list([group]), in: situation)
            }
        }
        let store = cluster.groups[group]?.member(old)?.store ?? presentDisk(of: old)
        var change = Change(
            choice.target == nil ? .remove : .replace, of: old, on: store, role: .voter,
            because: reason,
            for: request, in: situation)
        change.newcomer = choice.target.map {
            Change.NodeOnDisk(node: $0, store: presentDisk(of: $0))
        }
        // The overrides and accepted risks of a node's removal also apply to the moves that empty
        // the node.
        change.overrides += cluster.changes[old]?.overrides ?? []
        change.riskedGroups += cluster.changes[old]?.riskedGroups ?? []
        return change
    }

    // MARK: The life cycle

    package var change: Change { move.change }
    package var owner: Seat.Owner { .move(group) }
    package var wantedSeats: [Seat] {
        WantedSeats(situation).seats(for: change, in: group, owner: owner)
    }
    package var earlierAttemptsAndCurrentAim: (series: AttemptSeries?, aim: AttemptSeries.Aim) {
        (groups[group]?.repetition, AttemptSeries.Aim(move))
    }
    /// Always nil, because a move never removes the last copy of a group.
    package var eventRecordingAcceptedLoss: Event? { nil }

    /// The event that records the start of the move.
    package func eventRecordingStart(proofs: [Proof]) -> Event {
        .move(.started(group, move, proofs: proofs))
    }

    /// Waits while a membership command is in progress, because its outcome affects what the group
    /// needs. A queued repair also waits for its copy slot, unless a node has failed meanwhile.
    /// That avoids evaluating thousands of queued repairs again and again.
    package func waitBeforeEvaluation(_ ownedSeats: [Seat]) -> Verdict? {
        if let seatChangingMembers = ownedSeats.first(where: {
            $0.step.outstanding?.command.require != nil
        }) {
            return waitBuilder.waitForSeat(seatChangingMembers)
        }
        return waitsOnlyForCopySlot ? waitForCopySlot : nil
    }

    /// Whether the move is queued, and nothing can end it before it gets its copy slot.
    package var waitsOnlyForCopySlot: Bool {
        !move.why.isBalance && !allocator.mayProceedWithMove(group) && !hasNodeFailedMeanwhile
    }

    /// Ends a move that an old release was rolling back; nil for all other moves.
    package var eventsEndingLegacyRollback: NonEmptyEvents? {
        change.oldFailure.map { eventsToEnd($0) }
    }

    /// Why the move cannot succeed, or automation does not need it any more.
    package func reasonToEndEarly(_ ownedSeats: [Seat]) -> Refusal? {
        refusalIfImpossible(ownedSeats) ?? refusalIfNoLongerNeeded(ownedSeats)
    }

    /// Ends the move if one of its steps has failed.
    package func verdictAfterFailure(_ ownedSeats: [Seat]) -> Verdict? {
        ownedSeats.lazy.compactMap(\.step.failure).first.map { .act(eventsToEnd($0)) }
    }

    /// Always empty, because a move records all its seats when it starts.
    package func additionalSeats(_ ownedSeats: [Seat]) -> [Seat] { [] }

    /// Waits for the move's unfinished steps, or for a free copy slot.
    package func waitForSeats(_ ownedSeats: [Seat]) -> Verdict? {
        waitBuilder.waitForActiveSeats(ownedSeats).map {
            allocator.mayProceedWithMove(group) ? $0 : waitForCopySlot
        }
    }

    /// Ends the move successfully, because nothing remains to be done after its steps.
    package func verdictAfterSeatsAreDone(_ ownedSeats: [Seat]) -> Verdict {
        .act(eventsToEnd(nil))
    }

    /// The events that end the move. A failed move also removes the learner that it has added.
    package func eventsToEnd(_ refusal: Refusal?) -> NonEmptyEvents {
        let cleanup =
            refusal == nil
            ? []
            : change.eventsRequestingSeats(
                WantedSeats(situation).seatsUndoingAdditions(seats.of(owner)))
        return NonEmptyEvents(.move(.ended(group, refusal))).prepending(cleanup).appending(
            change.eventsAnsweringRequests(refusal))
    }

    private var waitForCopySlot: Verdict { .wait(allocator.copySlots.wait(of: move, policy)) }

    /// Whether the move's target has failed, or a voter other than the move's source is down.
    private var hasNodeFailedMeanwhile: Bool {
        let began = change.began
        let hasTargetFailed = move.newNode.flatMap {
            nodes.look($0) {
                $0.agent == .down || $0.failedCopies.map { $0.last >= began } == true
            }
        }
        let voters = groups.look(group) { $0.voters } ?? []
        return hasTargetFailed == true
            || voters.contains { $0 != move.oldNode && nodes.look($0, { $0.agent }) == .down }
    }

    // MARK: Reasons to end

    /// The placement data of one node. This is cheaper than `placement`, which computes all nodes
    /// and moves.
    private func placementHost(_ node: NodeID) -> Placement.Host? {
        Placement.Host(node, in: cluster, policy, at: now)
    }

    /// Why the move cannot succeed any more; nil if it can. This also applies to moves that an
    /// operator has requested.
    private func refusalIfImpossible(_ ownedSeats: [Seat]) -> Refusal? {
        if let new = move.newNode, let refusal = refusalIfTargetIsUnfit(new, ownedSeats) {
            return refusal
        }
        if change.kind == .transfer, placementHost(change.node)?.canReceiveReplicas != true {
            return .ended(in: group, change.node, .unfitToLead)
        }
        // End the move if another voter has left since it began, so that the group needs both the
        // source and the target. Let the target catch up first: ending the move earlier would
        // remove the target again.
        if let new = move.newNode, let old = move.oldNode, new != old,
            !ownedSeats.contains(where: { $0.node == new && $0.step.name == .catchUp }),
            cluster.isVoter(new, in: group), cluster.isVoter(old, in: group),
            groups[group]?.voters.count ?? 0 <= cluster.replicas(of: group)
        {
            return .ended(in: group, old, .replicaStillNeeded)
        }
        return memberToRepairFirst(ownedSeats).map { .ended(in: group, $0, .repairComesFirst) }
    }

    /// Why the move's target should no longer get the replica; nil if it still should.
    private func refusalIfTargetIsUnfit(_ new: NodeID, _ ownedSeats: [Seat]) -> Refusal? {
        guard let nodeState = nodes[new], nodeState.identity.store == change.joiningNode.store
        else {
            return .nodeReplaced(in: group, new)
        }
        let isHeld = nodeState.isHeld(at: now)
        if placementHost(new)?.mayKeepReplicas != true {
            return .ended(in: group, new, .targetKeepsNoReplicas)
        }
        if !ownedSeats.contains(where: \.step.added),
            let cause = reasonToCancelBeforeCopy(to: nodeState)
        {
            return .ended(in: group, new, cause)
        }
        if isPreempted { return .ended(in: group, new, .slotPreempted) }
        if move.isTargetVoter(in: group, cluster) { return nil }
        // Check the target's disk again: its free space may have been unknown when the move began,
        // or may have shrunk since.
        if nodeState.space != nil, let disk = placement.hosts[new]?.disk,
            disk.isNearlyFull || disk.bytesAvailable == 0 && seats.isCopyWaiting(in: group)
        {
            return .ended(in: group, new, .targetDiskFull)
        }
        // Give up on a target that is down, because the move would occupy a copy slot without
        // making progress.
        let isGone =
            nodeState.agent == .down && !isHeld && !nodeState.stopAnnounced
            && cluster.refusalIfRemovalsAreSuspended == nil
        return isGone ? .nodeDown(in: group, new) : nil
    }

    private func reasonToCancelBeforeCopy(to target: NodeState) -> EndingCause? {
        if target.reportsTrouble { return .targetReportsFailure }
        if target.isHeld(at: now) { return .targetHeld }
        let hasFailedMeanwhile = target.failedCopies.map { $0.last >= change.began } == true
        return change.requests.isEmpty && hasFailedMeanwhile ? .targetFailedOtherCopy : nil
    }

    private var isPreempted: Bool {
        CopySlots.canBePreempted(in: group, cluster)
            && allocator.copySlots.preemptedGroups.contains(group)
    }

    /// An unwanted learner whose slot this move needs; nil if there is none. This move then has to
    /// end, because removing the learner takes another move, and a group has one move at a time. A
    /// requested move ends only if the learner's node is being removed. `muster status` advises
    /// that removal.
    private func learnerToRemoveFirst(_ ownedSeats: [Seat]) -> NodeID? {
        guard ownedSeats.contains(where: { $0.step.blocked?.code == .learnerSlot }) else {
            return nil
        }
        return groups[group]?.externallyAddedLearners(placement).map(\.node).first {
            change.requests.isEmpty || changes[$0]?.kind.isRemoval == true
        }
    }

    /// Why the move should end in favour of another move, or why automation no longer needs it; nil
    /// if it continues.
    private func refusalIfNoLongerNeeded(_ ownedSeats: [Seat]) -> Refusal? {
        if let learner = learnerToRemoveFirst(ownedSeats) {
            return .ended(in: group, learner, .learnerLeavesFirst)
        }
        if !change.requests.isEmpty { return nil }
        // Once the old replica is removed, the move has to finish, or the group would lack a
        // replica.
        if ownedSeats.contains(where: \.hasLeft) { return nil }
        switch move.why {
        case .lost where mayOldNodeKeepReplica:
            return .ended(in: group, change.node, .sourceReturned)
        case .lost, .surplus:
            return wouldLeaveTooFewReplicas
                ? .ended(in: group, change.node, .replicaStillNeeded) : nil
        case .missing:
            let otherVoters = groups[group]?.voters.count { $0 != move.newNode } ?? 0
            return otherVoters >= cluster.replicas(of: group)
                ? .ended(in: group, change.node, .enoughReplicas) : nil
        // Cancel a rebalancing move to a node with failed copies while rebalancing has to wait.
        // Such a node gets only one copy at a time, and a repair may need it.
        case .zones, .load:
            guard let new = move.newNode, nodes[new]?.failedCopies != nil,
                Rebalancing(allocator).waitBeforeRebalancing != nil,
                !move.isTooLateToCancel(in: group, cluster)
            else { return nil }
            return .ended(in: group, change.node, .balancingSuspended)
        case .leaders, .request, .space: return nil
        }
    }

    private var mayOldNodeKeepReplica: Bool {
        guard let member = move.oldNode.flatMap({ groups[group]?.member($0) }) else { return false }
        return placementHost(member.node)?.keepsReplica(member) ?? true
    }

    /// Whether the move removes a voter without adding one, although too few other voters will
    /// stay. This happens if other nodes have begun to leave since the move started.
    private var wouldLeaveTooFewReplicas: Bool {
        guard move.newNode == nil, let old = move.oldNode, let state = groups[group],
            state.voters.contains(old),
            state.voters.count(where: { $0 != old && placement.mayKeepReplicas($0) })
                < cluster.replicas(of: state)
        else { return false }
        // An operator's override allows dropping the replica, but only while no other node can take
        // it.
        return placement.hosts[old]?.mayDropReplicasWithoutSuccessor != true
            || Repairs(allocator).moveRepairingVoters(of: group, state, placement)?.target != nil
    }

    /// A failed member that has to be repaired before this move continues; nil if there is none. A
    /// group has one move at a time, so this move would otherwise block the repair.
    private func memberToRepairFirst(_ ownedSeats: [Seat]) -> NodeID? {
        guard let state = groups[group] else { return nil }
        // Let a move that only removes a learner finish, because unwanted learners are removed
        // before any repair.
        if move.newNode == nil, let old = move.oldNode, state.member(old)?.role == .learner {
            return nil
        }
        let repairs = Repairs(allocator)
        func canVote(_ node: NodeID) -> Bool {
            guard let member = state.member(node) else { return true }
            return repairs.canVote(member, in: group, on: placementHost(node))
        }
        if (state.configuration?.members ?? []).allSatisfy({ canVote($0.node) }) { return nil }
        let codes = ownedSeats.compactMap(\.step.blocked?.code)
        let canPostponeMove =
            !ownedSeats.contains(where: \.hasLeft)
            && move.oldNode.map(canVote) ?? move.why.isBalance
        let codesForMissingVoters: [Refusal.Code] = [
            .criticalNewcomer, .allVotersNeeded, .quorumAfter,
        ]
        guard canPostponeMove || codes.contains(where: codesForMissingVoters.contains) else {
            return nil
        }
        // Choose the repair as if this move had been cancelled. Otherwise the move and the repair
        // could keep cancelling each other.
        var placementWithoutMove = placement
        for seat in seats.of(.move(group)) where cluster.isInProgress(seat) {
            placementWithoutMove.adjustReplicaCount(
                seat.node, -cluster.changeInVoterCount(of: seat))
        }
        // Offer this move's target to the repair explicitly. The target may look unavailable only
        // because this move has reserved it.
        let target = move.isTargetVoter(in: group, cluster) ? nil : move.newNode
        let old = repairs.moveRepairingVoters(
            of: group, state, placementWithoutMove, with: target)?.source
        return old != move.oldNode && old.map(canVote) == false ? old : nil
    }
}

extension ClusterState {
    /// Whether an operator has requested that the node be drained or removed. While removals are
    /// suspended, only a removal that overrides the suspension counts.
    func isDrainOrRemovalRequested(_ node: NodeID) -> Bool {
        let removal = changes[node].flatMap {
            $0.kind.isRemoval && $0.reason == .request ? $0 : nil
        }
        if refusalIfRemovalsAreSuspended != nil {
            return removal?.overrides.contains(.frozen) ?? false
        }
        return removal != nil || nodes[node]?.drained != nil
    }
}
