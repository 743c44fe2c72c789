internal import MusterIntents
package import MusterModel
internal import MusterState
package import MusterVerdicts

/// The intent that one replica or the leadership of a group moves to another node.
///
/// A move never stalls. If it fails or loses its reason, it ends, and placement chooses anew: the group may
/// have other targets.
package struct ReplicaMove: Intent, AllocatingComponent {
    package let allocator: Allocator
    let move: Move
    let group: GroupID

    package init(_ allocator: Allocator, _ move: Move, in group: GroupID) {
        self.allocator = allocator
        self.move = move
        self.group = group
    }

    /// The move that carries a choice out; nil if there is nothing to do, or if it would end at once.
    ///
    /// - Parameter request: nil for automation.
    init?(
        _ allocator: Allocator, _ choice: Placement.Choice, in group: GroupID,
        for request: Request? = nil
    ) {
        guard let change = Self.change(for: choice, in: group, request, allocator.situation) else {
            return nil
        }
        self.init(allocator, Move(change: change, why: choice.why), in: group)
        let wanted = wantedSeats
        let isMoot = request == nil && refusalIfMoot(wanted) != nil
        if isMoot || wanted.allSatisfy(\.isDone) { return nil }
    }

    private static func change(
        for choice: Placement.Choice, in group: GroupID, _ request: Request?, _ situation: Situation
    ) -> Change? {
        let cluster = situation.cluster
        func presentDisk(of node: NodeID) -> StoreID {
            cluster.nodes[node]?.identity.store ?? Identifier(high: 0, low: 0)
        }
        let isAsked = request != nil || choice.old.map(cluster.isAskedToBeEmptied) ?? false
        let reason: Change.Reason = isAsked ? .request : .policy
        if choice.why == .leaders, let new = choice.new {
            return Change(
                .transfer, of: new, on: presentDisk(of: new), role: .voter, because: .policy,
                in: situation)
        }
        guard let old = choice.old else {
            return choice.new.map {
                Change(
                    .join, of: $0, on: presentDisk(of: $0), role: .voter, because: reason,
                    for: request, groups: .list([group]), in: situation)
            }
        }
        let store = cluster.groups[group]?.member(old)?.store ?? presentDisk(of: old)
        var change = Change(
            choice.new == nil ? .remove : .replace, of: old, on: store, role: .voter,
            because: reason,
            for: request, in: situation)
        change.newcomer = choice.new.map { Change.Newcomer(node: $0, store: presentDisk(of: $0)) }
        // What a person has allowed for the removal of the old node also holds for each of its replicas.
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
    package var repetition: (series: Repetition?, aim: Repetition.Aim) {
        (groups[group]?.repetition, Repetition.Aim(move))
    }
    /// A move takes only a replica that its group has elsewhere too.
    package var recordOfLosses: Event? { nil }

    /// The event that records its beginning.
    package func record(proofs: [Proof]) -> Event { .move(.started(group, move, proofs: proofs)) }

    /// The outcome of a command decides what the group needs, so that comes first. And thousands of repairs
    /// may wait for their turn. Whether one of them is still needed matters only when its turn has come.
    package func waitBeforeJudging(_ own: [Seat]) -> Verdict? {
        if let commanded = own.first(where: { $0.step.outstanding?.command.require != nil }) {
            return waits.forSeat(commanded)
        }
        let isJudged = move.why.isBalance || allocator.hasTurn(group) || hasNodeFailedMeanwhile
        return isJudged ? nil : waitForTurn
    }

    /// Ends a move that a release without seats was taking back.
    package var endOfOldForm: Events? { change.oldFailure.map { end($0) } }

    /// Why the move cannot succeed, or automation does not need it any more.
    package func reasonToEnd(_ own: [Seat]) -> Refusal? {
        refusalIfImpossible(own) ?? refusalIfNeedless(own)
    }

    /// Ends the move if one of its steps has failed.
    package func verdictAfterFailure(_ own: [Seat]) -> Verdict? {
        own.lazy.compactMap(\.step.failure).first.map { .act(end($0)) }
    }

    /// A move asks for all its seats when it begins.
    package func lateSeats(_ own: [Seat]) -> [Seat] { [] }

    /// A wait for its seats, or for its turn to copy.
    package func waitForSeats(_ own: [Seat]) -> Verdict? {
        waits.forActiveSeats(own).map { allocator.hasTurn(group) ? $0 : waitForTurn }
    }

    /// A move ends as soon as its seats are reality.
    package func finish(_ own: [Seat]) -> Verdict { .act(end(nil)) }

    /// A placed group wants no learner, so a move that fails takes its learner out again.
    package func end(_ refusal: Refusal?) -> Events {
        let cleanup =
            refusal == nil
            ? [] : change.ask(for: WantedSeats(situation).seatsThatTakeBack(seats.of(owner)))
        return Events(.move(.ended(group, refusal))).after(cleanup).then(change.answers(refusal))
    }

    private var waitForTurn: Verdict { .wait(allocator.turns.wait(of: move, policy)) }

    /// Whether its target has failed, or its group has lost another voter.
    private var hasNodeFailedMeanwhile: Bool {
        let began = change.began
        let hasTargetFailed = move.newNode.flatMap {
            nodes.look($0) {
                $0.liveness == .down || $0.failedCopies.map { $0.last >= began } == true
            }
        }
        let voters = groups.look(group) { $0.voters } ?? []
        return hasTargetFailed == true
            || voters.contains { $0 != move.oldNode && nodes.look($0, { $0.liveness }) == .down }
    }

    // MARK: Reasons to end

    /// Each step of a move asks about its few nodes. `placement` would look at all nodes and moves.
    private func host(_ node: NodeID) -> Placement.Host? {
        Placement.Host(node, in: cluster, policy, at: now)
    }

    /// Why the move cannot succeed, whoever has asked for it.
    private func refusalIfImpossible(_ own: [Seat]) -> Refusal? {
        if let new = move.newNode, let refusal = refusalIfTargetIsUnfit(new, own) { return refusal }
        if change.kind == .transfer, host(change.node)?.takes != true {
            return .superseded(in: group, change.node)
        }
        // Another voter has left since, so the group needs both the old and the new member.
        if let new = move.newNode, let old = move.oldNode, new != old,
            cluster.isVoter(new, in: group), cluster.isVoter(old, in: group),
            groups[group]?.voters.count ?? 0 <= cluster.replicas(of: group)
        {
            return .superseded(in: group, old)
        }
        return memberToRepairFirst(own).map { .superseded(in: group, $0) }
    }

    /// Why the target does not get the replica. Then another node can take its place.
    private func refusalIfTargetIsUnfit(_ new: NodeID, _ own: [Seat]) -> Refusal? {
        guard let known = nodes[new], known.identity.store == change.joiner.store else {
            return .nodeReplaced(in: group, new)
        }
        let isHeld = known.isHeld(at: now)
        let isAdded = own.contains(where: \.step.added)
        let hasFailedSince =
            change.requests.isEmpty && known.failedCopies.map { $0.last >= change.began } == true
        let isUnable = known.isInTrouble || isHeld || hasFailedSince
        if host(new)?.keeps != true || !isAdded && isUnable || isDisplaced {
            return .superseded(in: group, new)
        }
        if move.targetVotes(in: group, cluster) { return nil }
        // The target's space was not known at the beginning, or others have filled its disk since.
        if known.space != nil, let disk = placement.hosts[new]?.disk,
            disk.isNearlyFull || disk.room == 0 && seats.isCopyWaiting(in: group)
        {
            return .superseded(in: group, new)
        }
        // A target that is down would use one of the allowed copies, and keep the group waiting.
        let isGone =
            known.liveness == .down && !isHeld && !known.stopAnnounced
            && cluster.refusalIfRemovalsAreSuspended == nil
        return isGone ? .nodeDown(in: group, new) : nil
    }

    private var isDisplaced: Bool {
        CopyTurns.canYield(in: group, cluster) && allocator.turns.displaced.contains(group)
    }

    /// Why automation does not need its move any more.
    private func refusalIfNeedless(_ own: [Seat]) -> Refusal? {
        if !change.requests.isEmpty { return nil }
        if own.contains(where: { $0.step.blocked?.code == .learnerSlot }),
            let learner = groups[group]?.foreignLearners(placement).first
        {
            return .superseded(in: group, learner.node)
        }
        // A replica that has left does not come back by itself.
        if own.contains(where: \.hasLeft) { return nil }
        let (voters, replicas) = (groups[group]?.voters ?? [], cluster.replicas(of: group))
        let isNeedless =
            switch move.why {
            case .lost:
                move.oldNode.flatMap { groups[group]?.member($0) }.map {
                    host($0.node)?.keepsReplica($0) ?? true
                } == true
                    || wouldLeaveTooFew
            case .missing: voters.count { $0 != move.newNode } >= replicas
            case .surplus: wouldLeaveTooFew
            // A distrusted node gets only one copy as its trial, and a repair may need that one.
            case .zones, .load:
                move.newNode.flatMap { nodes[$0]?.failedCopies } != nil
                    && Improvements(allocator).waitBeforeBalance != nil
                    && !move.isPastReturn(in: group, cluster)
            case .leaders, .request, .space: false
            }
        return isNeedless ? .superseded(in: group, change.node) : nil
    }

    /// Whether the move takes a voter out without a successor, although too few others keep their replicas.
    /// The others may have begun to leave since, and could then not even take over the leadership.
    private var wouldLeaveTooFew: Bool {
        guard move.newNode == nil, let old = move.oldNode, let state = groups[group],
            state.voters.contains(old),
            state.voters.count(where: { $0 != old && placement.keeps($0) })
                < cluster.replicas(of: state)
        else { return false }
        // A person may allow that for as long as no node can take the replica.
        return placement.hosts[old]?.isGivenUp != true
            || Repairs(allocator).repairOfVoters(of: state, placement)?.new != nil
    }

    /// A member that cannot vote, and whose repair has to come before this move; nil if there is none.
    /// A move that needs healthy voters would wait for that member for ever.
    private func memberToRepairFirst(_ own: [Seat]) -> NodeID? {
        guard let state = groups[group] else { return nil }
        // Learners that somebody else has added leave before any repair.
        if move.newNode == nil, let old = move.oldNode, state.member(old)?.role == .learner {
            return nil
        }
        func votes(_ node: NodeID) -> Bool {
            state.member(node).map { host(node)?.votes(as: $0) ?? false } ?? true
        }
        if (state.configuration?.members ?? []).allSatisfy({ votes($0.node) }) { return nil }
        let codes = own.compactMap(\.step.blocked?.code)
        let canWait =
            !own.contains(where: \.hasLeft) && move.oldNode.map(votes) ?? move.why.isBalance
        let lacksVoters: [Refusal.Code] = [.criticalNewcomer, .allVotersNeeded, .quorumAfter]
        guard canWait || codes.contains(where: lacksVoters.contains) else { return nil }
        // Choose the repair as if this move had ended. Otherwise the two could end each other for ever.
        var without = placement
        for seat in seats.of(.move(group)) where cluster.isOpen(seat) {
            without.count(seat.node, -cluster.gain(of: seat))
        }
        // The repair may use the target of this move, even if the move has filled its disk or used its trial.
        let target = move.targetVotes(in: group, cluster) ? nil : move.newNode
        let old = Repairs(allocator).repairOfVoters(of: state, without, with: target)?.old
        return old != move.oldNode && old.map(votes) == false ? old : nil
    }
}

extension ClusterState {
    /// Whether a person has asked for the node to be drained or removed. While removals are suspended,
    /// the request has to override that.
    func isAskedToBeEmptied(_ node: NodeID) -> Bool {
        let removal = changes[node].flatMap {
            $0.kind.isRemoval && $0.reason == .request ? $0 : nil
        }
        if refusalIfRemovalsAreSuspended != nil {
            return removal?.overrides.contains(.frozen) ?? false
        }
        return removal != nil || nodes[node]?.drained != nil
    }
}
