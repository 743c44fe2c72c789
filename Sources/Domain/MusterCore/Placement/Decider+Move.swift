internal import MusterModel

// When a move begins its copy, and when it ends. Its seats are carried out like all others.

extension Decider {
    /// A move ends when it is done, has failed, or is not needed.
    func verdict(onMoveIn group: GroupID) -> Verdict {
        guard let move = groups.look(group, { $0.move }) ?? nil else { return .settled }
        let own = seats.of(.move(group))
        // The outcome of a command decides what the group needs.
        if let busy = own.first(where: { $0.step.outstanding?.command.require != nil }) {
            return wait(for: busy)
        }
        // Thousands of repairs may wait for their turn. Only then it matters whether they are needed.
        if !move.why.isBalance && !hasTurn(group) { return waitForTurn }
        let reason = whyOver(move, in: group, own) ?? own.lazy.compactMap(\.step.failure).first
        let failure = move.change.oldFailure ?? reason
        if failure == nil, let working = wait(forAnyOf: own) {
            return hasTurn(group) ? working : waitForTurn
        }
        let cleanup = failure == nil ? [] : want(givenUp(own), for: move.change)
        return .act(
            Events(.move(.ended(group, failure))).after(cleanup).then(answers(move.change, failure))
        )
    }

    /// Why a move is not needed any more, or can never succeed; nil if it continues.
    func whyOver(_ move: Move, in group: GroupID, _ own: [Seat]) -> Refusal? {
        let change = move.change
        let replicas = cluster.replicas(of: group)
        if let new = move.newNode {
            if nodes[new]?.identity.store != change.joiner.store {
                return .nodeReplaced(in: group, new)
            }
            // Another node takes the place of one that leaves or is gone.
            let isInside = own.contains(where: \.step.added)
            let isUnable = nodes[new]?.isInTrouble ?? false || cluster.isHeld(new, at: now)
            if !placement.keeps(new) || !isInside && isUnable {
                return .superseded(in: group, new)
            }
        }
        if change.kind == .transfer, !(placement.hosts[change.node]?.takes ?? false) {
            return .superseded(in: group, change.node)
        }
        // Somebody else has left since. The group needs the old member until another one comes.
        if let new = move.newNode, let old = move.oldNode, new != old,
            cluster.isVoter(new, in: group), cluster.isVoter(old, in: group),
            groups[group]?.voters.count ?? 0 <= replicas
        {
            return .superseded(in: group, old)
        }
        if let urgent = moreUrgent(than: move, in: group, own) {
            return .superseded(in: group, urgent)
        }
        if !change.requests.isEmpty { return nil }
        if own.contains(where: { $0.step.blocked?.code == .learnerSlot }),
            let state = groups[group],
            let learner = state.strangers(placement).first
        {
            return .superseded(in: group, learner.node)
        }
        // A replica that has left does not come back by itself.
        if own.contains(where: \.hasLeft) { return nil }
        let voters = groups[group]?.voters ?? []
        switch move.why {
        case .lost:
            let isKept = move.oldNode.flatMap { groups[group]?.member($0) }.map(placement.keeps)
            return isKept == true ? .superseded(in: group, change.node) : nil
        case .missing where voters.count { $0 != move.newNode } >= replicas,
            .surplus where voters.count <= replicas && voters.contains(change.node):
            return .superseded(in: group, change.node)
        case .missing, .surplus, .zones, .load, .leaders, .request: return nil
        }
    }

    /// A member that cannot vote, and whose repair has to come before this move; nil if there is none.
    /// A move that needs healthy voters would wait for it forever.
    private func moreUrgent(than move: Move, in group: GroupID, _ own: [Seat]) -> NodeID? {
        guard let state = groups[group] else { return nil }
        // Learners that somebody else has added leave before any repair.
        if move.newNode == nil, let old = move.oldNode, state.member(old)?.role == .learner {
            return nil
        }
        func votes(_ node: NodeID) -> Bool { state.member(node).map(placement.votes) ?? true }
        let codes = own.compactMap(\.step.blocked?.code)
        let canWait =
            !own.contains(where: \.hasLeft) && move.oldNode.map(votes) ?? move.why.isBalance
        guard canWait || codes.contains(.criticalNewcomer) || codes.contains(.allVotersNeeded)
        else { return nil }
        // Judge as if the move had ended. Otherwise it and the next one could supersede each other forever.
        var without = placement
        for seat in seats.of(.move(group)) where cluster.isOpen(seat) {
            without.count(seat.node, -cluster.gain(of: seat))
        }
        let old = repairVoters(of: state, without)?.old
        return old != move.oldNode && old.map(votes) == false ? old : nil
    }

    // MARK: Turns

    /// Whether the group's move may work: only some copies are made at the same time, and groups that
    /// tolerate the fewest failures come first.
    func hasTurn(_ group: GroupID) -> Bool {
        !seats.isCopyWaiting(in: group) || turns.mayBegin[group] != nil
    }

    private var waitForTurn: Verdict {
        .wait(Wait(.turn(limit: policy?.movesMax ?? 0), until: .others(turns.holders)))
    }

    /// Which moves may copy.
    struct Turns {
        /// The groups whose moves have waited, and may begin.
        var mayBegin = SortedMap<GroupID, Bool>()
        /// The moves that use the allowed copies.
        var holders: [Matter] = []
    }

    func nextTurns() -> Turns {
        var waiting: [(group: GroupID, spare: Int, isRepair: Bool)] = []
        var result = Turns()
        for seat in seats.all where seat.want.isEntry && seat.step.name.isEntry {
            guard case .move(let group)? = seat.owner else { continue }
            guard seats.isCopyWaiting(in: group),
                let (voters, why) = groups.look(group, { ($0.voters, $0.move?.why) })
            else {
                result.holders.append(.move(group))
                continue
            }
            let spare = spare(in: voters)
            // A group without a majority cannot begin, and a blocked move lets the others pass.
            if spare < 0 || seats.of(group).contains(where: { $0.step.blocked != nil }) {
                result.mayBegin[group] = true
            }
            waiting.append((group, spare, why == .missing || why == .lost))
        }
        let free = Int(policy?.movesMax ?? 0) - result.holders.count
        if free <= 0 { return Turns(holders: result.holders) }
        waiting.removeAll { result.mayBegin[$0.group] != nil }
        waiting.sort { left, right in
            if left.isRepair != right.isRepair { return left.isRepair }
            return (left.spare, left.group) < (right.spare, right.group)
        }
        for entry in waiting.prefix(free) {
            result.mayBegin[entry.group] = true
            result.holders.append(.move(entry.group))
        }
        return result
    }

    /// How many voters may fail, as far as the state shows.
    func spare(in voters: [NodeID]) -> Int {
        let up = voters.count { node in nodes.look(node) { $0.liveness == .up } ?? false }
        return up - Proof.quorum(of: voters.count)
    }
}
