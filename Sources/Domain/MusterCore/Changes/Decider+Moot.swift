internal import MusterModel

// Rule 9.5: when an intent has lost its reason, or can never be met. The same conditions end it, and
// keep it from beginning.

extension Decider {
    /// Why an intent is moot; nil if it stands.
    ///
    /// - Parameter own: its seats, or those that it would ask for.
    func whyMoot(_ intent: Intent, _ own: [Seat]) -> Refusal? {
        switch intent {
        case .ofNode(let change):
            own.contains(where: awaitsVote)
                ? nil : whyNeedless(change, own) ?? (change.isStalled ? whyNotAgain(change) : nil)
        case .move(let move, let group):
            own.contains(where: awaitsVote)
                ? nil : whyImpossible(move, in: group, own) ?? whyNeedless(move, in: group, own)
        }
    }

    /// Rule 6.15: whether the seat has started a server that may become a voter at any moment. Only the
    /// seat says so to other changes and to permits, so its intent has to stand.
    func awaitsVote(_ seat: Seat) -> Bool {
        guard let group = seat.group, seat.step.name == .learner || seat.step.hasCommand else {
            return false
        }
        return capabilities(of: group, for: seat.node).votesOnStart
            && nodes.look(seat.node) { $0.liveness == .up && $0.identity.store == seat.store }
                == true
            && GroupContext(self, group, mover: nil).isAddingItself(seat)
    }

    /// The refusal to end the change of a node while such a server is on its way; nil if none is.
    func pendingVote(inChangeOf node: NodeID) -> Refusal? {
        let group = seats.of(.change(node)).first(where: awaitsVote)?.group
        return group.flatMap { GroupContext(self, $0, mover: nil).busy }
    }

    // MARK: Nodes

    private func whyNeedless(_ change: Change, _ own: [Seat]) -> Refusal? {
        let (node, known) = (change.node, nodes[change.node])
        let isBack = change.reason == .silence && known?.liveness == .up
        switch change.kind {
        case .join:
            // The node became a member by hand, so its disk is not cleared.
            if own.first?.step.name == .clear, cluster.isMember(node) { return .superseded(node) }
            // A member whose disk has lost entries has to replace itself first.
            if let known, let short = known.regressed, cluster.isMemberAnywhere(known.identity) {
                return short
            }
            // It was removed from all groups by hand. Then only a request adds it again.
            guard let tombstone = tombstones[change.store], tombstone.reason == .external,
                tombstone.at >= change.began, !cluster.isMember(node)
            else { return nil }
            return .tombstoned(node, tombstone.reason.rawValue)
        case .remove, .leave:
            let isAwaited = !change.resumed.requests.isEmpty
            return isBack && !isAwaited && !hasBegun(change) ? .inContactAgain(node) : nil
        case .replace:
            // The new disk has lost entries, too. It needs a replacement of its own.
            if let known, change.isInPlace, !change.isOnOldStore,
                known.identity.store == change.joiner.store, cluster.isShort(known)
            {
                return known.regressed
            }
            if hasTakenOut(change) { return nil }
            if !change.isInPlace { return isBack ? .inContactAgain(node) : nil }
            // Its silence leads to a removal or to another replacement.
            if change.isAutomatic && known?.liveness == .down { return .nodeDown(node) }
            return cluster.isMember(node) ? nil : .superseded(node)
        // The group has the member on its lost disk, which is replaced.
        case .demote where known?.identity.store == change.store:
            return known.flatMap { cluster.boundElsewhere($0.identity) }
        // A node that wants to leave gets no leadership, and its leave would wait for this change.
        case .transfer: return known?.leaving == true ? .superseded(node) : nil
        case .promote, .demote: return nil
        }
    }

    /// Why a stalled change is not tried again: its node is gone, or needs another change.
    private func whyNotAgain(_ change: Change) -> Refusal? {
        let (node, known) = (change.node, nodes[change.node])
        guard change.kind == .replace else { return absent(node) }
        if hasTakenOut(change) { return nil }
        if known?.liveness == .down { return .nodeDown(node) }
        let isLeaving = change.isInPlace && known?.leaving == true
        return isLeaving || !cluster.isMember(node) ? .superseded(node) : nil
    }

    // MARK: Moves

    /// Each step of a move asks about its few nodes. `placement` would look at all nodes and moves.
    private func host(_ node: NodeID) -> Placement.Host? { cluster.host(node, limits, at: now) }

    /// Why a move cannot succeed, whoever has asked for it.
    private func whyImpossible(_ move: Move, in group: GroupID, _ own: [Seat]) -> Refusal? {
        let change = move.change
        if let new = move.newNode, let why = whyNotTo(new, move, in: group, own) { return why }
        if change.kind == .transfer, host(change.node)?.takes != true {
            return .superseded(in: group, change.node)
        }
        // Somebody else has left since. The group needs the old member until another one comes.
        if let new = move.newNode, let old = move.oldNode, new != old,
            cluster.isVoter(new, in: group), cluster.isVoter(old, in: group),
            groups[group]?.voters.count ?? 0 <= cluster.replicas(of: group)
        {
            return .superseded(in: group, old)
        }
        return moreUrgent(than: move, in: group, own).map { .superseded(in: group, $0) }
    }

    /// Why the target of a move does not get the replica. Then another node can take its place.
    private func whyNotTo(_ new: NodeID, _ move: Move, in group: GroupID, _ own: [Seat]) -> Refusal?
    {
        guard let known = nodes[new], known.identity.store == move.change.joiner.store else {
            return .nodeReplaced(in: group, new)
        }
        let isHeld = known.isHeld(at: now)
        let isInside = own.contains(where: \.step.added)
        let hasFailedSince =
            move.change.requests.isEmpty
            && known.failedCopies.map { $0.last >= move.change.began } == true
        let isUnable = known.isInTrouble || isHeld || hasFailedSince
        if host(new)?.keeps != true || !isInside && isUnable
            || isDisplaced(in: group)
        {
            return .superseded(in: group, new)
        }
        if newcomerVotes(move, in: group) { return nil }
        // Its space was not known at the beginning, or others have filled the disk since.
        if known.space != nil, let disk = placement.hosts[new]?.disk,
            disk.isNearlyFull || disk.room == 0 && seats.isCopyWaiting(in: group)
        {
            return .superseded(in: group, new)
        }
        // A node that is down would keep its place among the copies, and the group waiting.
        let isGone =
            known.liveness == .down && !isHeld && !known.stopAnnounced && cluster.guarded == nil
        return isGone ? .nodeDown(in: group, new) : nil
    }

    /// Why automation does not need its move any more.
    private func whyNeedless(_ move: Move, in group: GroupID, _ own: [Seat]) -> Refusal? {
        if !move.change.requests.isEmpty { return nil }
        if own.contains(where: { $0.step.blocked?.code == .learnerSlot }),
            let learner = groups[group]?.strangers(placement).first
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
                    || leavesTooFew(move, in: group)
            case .missing: voters.count { $0 != move.newNode } >= replicas
            case .surplus: leavesTooFew(move, in: group)
            // A repair may need the trial of a distrusted node.
            case .zones, .load:
                move.newNode.flatMap { nodes[$0]?.failedCopies } != nil && balanceObstacle != nil
                    && !isPastReturn(move, in: group)
            case .leaders, .request, .space: false
            }
        return isNeedless ? .superseded(in: group, move.change.node) : nil
    }

    /// Whether a move takes a voter out without a successor, although too few others keep their replicas.
    /// Those may have begun to leave since, and could then not even take over the leadership.
    private func leavesTooFew(_ move: Move, in group: GroupID) -> Bool {
        guard move.newNode == nil, let old = move.oldNode, let state = groups[group],
            state.voters.contains(old),
            state.voters.count(where: { $0 != old && placement.keeps($0) })
                < cluster.replicas(of: state)
        else { return false }
        // A person may allow that for as long as no node can take the replica.
        return placement.hosts[old]?.isGivenUp != true
            || repairVoters(of: state, placement)?.new != nil
    }

    /// A member that cannot vote, and whose repair has to come before this move; nil if there is none.
    /// A move that needs healthy voters would wait for it forever.
    private func moreUrgent(than move: Move, in group: GroupID, _ own: [Seat]) -> NodeID? {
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
        // Judge as if the move had ended. Otherwise it and the next one could supersede each other forever.
        var without = placement
        for seat in seats.of(.move(group)) where cluster.isOpen(seat) {
            without.count(seat.node, -cluster.gain(of: seat))
        }
        // Its own target is free then, whatever the move has taken of its room or its trial.
        let target = newcomerVotes(move, in: group) ? nil : move.newNode
        let old = repairVoters(of: state, without, with: target)?.old
        return old != move.oldNode && old.map(votes) == false ? old : nil
    }
}
