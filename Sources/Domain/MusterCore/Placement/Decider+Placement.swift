internal import MusterModel

// Section 8: on which nodes the replicas of the groups are.

extension Decider {
    typealias Moves = [(group: GroupID, move: Move)]

    /// How many moves automation starts with one decision.
    private static let movesAtOnce = 64

    func decidePlacement() -> [Event] {
        guard let policy, cluster.isPlaced, !cluster.isUnseenSinceAcceptance else { return [] }
        let isFree = !cluster.isPaused(at: now) && cluster.guarded == nil
        let moves =
            isFree && policy.placement == .act
            ? wantedMoves(atMost: Self.movesAtOnce)
            : repairs(atMost: Self.movesAtOnce, onlyAsked: true)
        guard moves.isEmpty, isFree, policy.placement == .propose,
            !cluster.proposals.contains(where: { $0.rule == .placement }),
            let node = wantedMoves(atMost: 1).first?.move.change.joiner.node, nodes[node] != nil
        else { return moves.flatMap { start($1, in: $0) } }
        return propose(.placement, node, .place, proofs: [])
    }

    /// The repairs that are due. Without any, and if all is well, the next moves for balance.
    func wantedMoves(atMost most: Int) -> Moves {
        guard let policy, cluster.isPlaced, !cluster.isUnseenSinceAcceptance else { return [] }
        let repairs = repairs(atMost: most, onlyAsked: false)
        if !repairs.isEmpty || !isHealthy { return repairs }
        let limit = min(Int(policy.movesMax), most)
        let balance = moves(atMost: limit) { state, placement in
            placement.balance(
                state.voters, of: cluster.replicas(of: state), without: state.failed(at: now))
        }
        if !balance.isEmpty { return balance }
        let transfers = moves(atMost: limit) { state, placement in
            guard let old = state.leader, state.failed(at: now) == nil else { return nil }
            return placement.leader(of: state.voters, insteadOf: old).map {
                .init(old: old, new: $0, why: .leaders)
            }
        }
        // The journal may not know a new leader yet. Its move would end and begin until then.
        return transfers.filter { evidence.group($0).view?.leader.node != $1.change.node }
    }

    /// A move in each group that has lost a replica, lacks one or has too many, the weakest first.
    ///
    /// - Parameter onlyAsked: whether only nodes are emptied that a person wants to be empty.
    private func repairs(atMost limit: Int, onlyAsked: Bool) -> Moves {
        if onlyAsked && !nodes.keys.contains(where: isToBeEmptied) { return [] }
        let due = (0..<groups.count).compactMap { index in
            groups.look(at: index) {
                $0.move != nil || $0.has(cluster.replicas(of: $0), as: placement)
                    ? nil : (spare(in: $0.voters), index)
            }
        }
        return moves(atMost: limit, in: due.sorted(by: <).map(\.1)) { state, placement in
            let change = repair(of: state, placement)
            return !onlyAsked || change?.old.map(isToBeEmptied) ?? false ? change : nil
        }
    }

    /// A move in each group that needs a change, and that nobody else changes. Each sees those before it.
    /// `order` has the places of the groups; nil: all.
    private func moves(
        atMost limit: Int, in order: [Int]? = nil,
        _ needed: (borrowing GroupState, Placement) -> Placement.Change?
    ) -> Moves {
        var (placement, moves) = (placement, Moves())
        for index in order ?? Array(0..<groups.count) where moves.count < limit {
            let change = groups.look(at: index) {
                $0.move == nil && $0.configuration != nil ? needed($0, placement) : nil
            }
            guard let change, case let group = groups.keys[index],
                !seats.of(group).contains(where: isChanging),
                groups[group]?.setback?.pauses(at: now, policy ?? Policy()) != true,
                change.why != .leaders || capabilities(of: group).transfer,
                let move = move(change, in: group)
            else { continue }
            moves.append((group, move))
            placement.count(change)
        }
        return moves
    }

    private func isChanging(_ seat: Seat) -> Bool {
        cluster.isOpen(seat) || seat.step.outstanding?.command.require != nil
    }

    /// Whether a person has asked for the node to be emptied or removed. While removals are suspended,
    /// the request has to override that.
    private func isToBeEmptied(_ node: NodeID) -> Bool {
        let removal = sagas[node].flatMap {
            $0.kind.isRemoval && $0.reason == .request ? $0 : nil
        }
        if cluster.guarded != nil { return removal?.overrides.contains(.frozen) ?? false }
        return removal != nil || nodes[node]?.drained != nil
    }

    /// The most useful repair of a group; nil if there is none. Learners that somebody else has added
    /// leave, but one of them can become the replica that the group lacks.
    private func repair(of state: GroupState, _ placement: Placement) -> Placement.Change? {
        let learners = state.strangers(placement)
        let next = learners.first(where: placement.canVote)
        let repair = repairVoters(of: state, placement, with: next?.node)
        // A learner on a lost disk also leaves if its node gets the replica.
        if let other = learners.first(where: { $0 != next || $0.node != repair?.new }) {
            return .init(old: other.node, new: nil, why: .surplus)
        }
        return repair
    }

    /// The most useful repair of the group's voters. A node that has lost its disk gets its replica
    /// again on the new one.
    ///
    /// - Parameter learner: a node that has a part of the data already.
    func repairVoters(
        of state: GroupState, _ placement: Placement, with learner: NodeID? = nil
    ) -> Placement.Change? {
        let returning = state.configuration?.members.first {
            $0.role == .voter && placement.canReturn($0)
        }
        if let node = returning?.node { return .init(old: node, new: node, why: .lost) }
        let failed = state.setback.flatMap { now < $0.until && !$0.isOfLeader ? $0 : nil }
        let replicas = cluster.replicas(of: state)
        let mute = (state.configuration?.members ?? []).filter { !placement.votes($0) }.map(\.node)
        let change = placement.repair(
            state.voters, to: replicas, with: learner, without: failed?.node, mute: mute)
        // Rule 8.5: if no other node can take the replica, the same one is tried again soon.
        guard change == nil, let failed, now >= failed.again(policy ?? Policy()) else {
            return change
        }
        return placement.repair(state.voters, to: replicas, with: learner, mute: mute)
    }

    /// Whether nothing has to be repaired in the whole cluster. Balance waits for that.
    private var isHealthy: Bool {
        let isBad = nodes.hasValue { $0.isAdmitted && $0.liveness != .up || $0.removal != nil }
        return !isBad && sagas.allSatisfy { $0.value.isStalled }
            && !groups.hasValue { $0.move != nil || $0.configuration == nil }
    }

    // MARK: Moves

    /// The move that makes a change; nil if there is nothing to do.
    func move(_ change: Placement.Change, in group: GroupID, _ request: Request? = nil) -> Move? {
        let isAsked = request != nil || change.old.map(isToBeEmptied) ?? false
        let reason: Saga.Reason = isAsked ? .request : .policy
        let seat = change.old.flatMap { groups[group]?.member($0)?.store }
        let saga: Saga
        switch (change.old, change.new) {
        case (_, let new?) where change.why == .leaders:
            saga = newSaga(.transfer, new, store(of: new), .voter, .policy)
        case (let old?, let new?):
            var replacement = newSaga(
                .replace, old, seat ?? store(of: old), .voter, reason, request)
            replacement.newcomer = Saga.Newcomer(node: new, store: store(of: new))
            replacement.overrides += sagas[old]?.overrides ?? []
            saga = replacement
        case (nil, let new?):
            saga = newSaga(
                .join, new, store(of: new), .voter, reason, request, groups: .list([group]))
        case (let old?, nil):
            var removal = newSaga(.remove, old, seat ?? store(of: old), .voter, reason, request)
            // The request to remove the node may allow fewer voters than the policy.
            removal.overrides += sagas[old]?.overrides ?? []
            saga = removal
        case (nil, nil): return nil
        }
        let (move, wanted) = (Move(change: saga, why: change.why), seats(for: saga, in: group))
        // It would end at once, and begin again.
        let isOver = request == nil && whyOver(move, in: group, wanted) != nil
        return isOver || wanted.allSatisfy(\.isDone) ? nil : move
    }

    func start(_ move: Move, in group: GroupID, _ proofs: [Proof] = []) -> [Event] {
        let wanted = seats(for: move.change, in: group, owner: .move(group))
        return [
            .move(.started(group, move, proofs: proofs)),
            .seats(.wanted(wanted, of: move.change.node)),
        ]
    }

    private func store(of node: NodeID) -> StoreID {
        nodes[node]?.identity.store ?? Identifier(high: 0, low: 0)
    }
}

extension GroupState {
    /// Learners that somebody else has added. They occupy the places of newcomers.
    func strangers(_ placement: Placement) -> [Member] {
        (configuration?.members ?? []).filter { member in
            member.role == .learner && member.node != move?.newNode && !placement.isWanted(member)
        }
    }

    /// Whether it has the wanted number of replicas, all on nodes that keep them.
    fileprivate borrowing func has(_ replicas: Int, as placement: Placement) -> Bool {
        var voters = 0
        for member in configuration?.members ?? [] {
            if !placement.isWanted(member) { return false }
            if member.role == .voter { voters += 1 }
        }
        return voters == replicas
    }

    /// The node that failed in its last move, if it is not to be tried again yet.
    fileprivate func failed(at moment: Timestamp) -> NodeID? {
        setback.flatMap { moment < $0.until ? $0.node : nil }
    }
}
