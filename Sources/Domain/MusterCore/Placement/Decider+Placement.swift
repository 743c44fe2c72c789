internal import MusterModel

// Section 8: on which nodes the replicas of the groups are.

extension Decider {
    typealias Moves = [(group: GroupID, move: Move)]

    /// How many moves automation starts with one decision.
    private static let movesAtOnce = 64

    /// Judges the drains, then the moves that begin now, and then each group that lacks one.
    func judgePlacement(_ listen: Listener) {
        var drained = SortedMap<NodeID, Bool>()
        for drain in cluster.drains { drained[drain.node] = true }
        for node in drained.keys where !listen(.drain(node), verdict(onDrainOf: node)) { return }
        guard cluster.isPlaced else { return }
        if let wait = waitForAcceptedGroups {
            _ = listen(.placement, wait)
            return
        }
        wakeWhenTrusted()
        let repairs = repairs(atMost: Self.movesAtOnce, .automation)
        guard listen(.placement, verdict(after: repairs)) else { return }
        for (group, move) in repairs.moves
        where !listen(.replicas(group), .act(start(move, in: group))) {
            return
        }
        for (group, wait) in repairs.waits where !listen(.replicas(group), .wait(wait)) { return }
    }

    /// Balance goes on when a distrusted node may get something again.
    private func wakeWhenTrusted() {
        nodes.eachValue { known in
            for distrust in [known.failedCopies, known.failedLeads] {
                if let distrust {
                    wake(at: distrust.endOfTrial(limits) ?? distrust.until)
                }
            }
        }
    }

    /// Starts the repairs. Without any, it starts or proposes the moves for space and balance.
    private func verdict(after repairs: Plan) -> Verdict {
        let mayImprove = repairs.moves.isEmpty && placementStandstill == nil
        let plan = mayImprove ? improvements(atMost: Self.movesAtOnce, .automation) : repairs
        if let events = Events(plan.moves.flatMap { start($1, in: $0).all }) { return .act(events) }
        if policy?.placement == .propose, placementSuspension == nil,
            !cluster.proposals.contains(where: { $0.rule == .placement }),
            let node = wantedMoves(atMost: 1).first?.move.change.joiner.node, nodes[node] != nil
        {
            return propose(.placement, node, .place, proofs: [])
        }
        if let suspension = placementSuspension { return .wait(suspension) }
        let open =
            repairs.waits.map { Matter.replicas($0.group) } + cluster.movingGroups.map(Matter.move)
        let wait =
            balanceObstacle ?? waitForMoves(cluster.movingGroups) ?? placementStandstill
            ?? (plan.waits + repairs.waits).first?.wait
        guard let wait else { return .settled }
        return .wait(open.isEmpty ? wait : Wait(wait.reason, until: .others(open)))
    }

    /// Why automation starts no move for a while; nil if nothing suspends it.
    private var placementSuspension: Wait? {
        if let guarded = cluster.guarded {
            return wait(for: guarded, since: cluster.blind?.since ?? cluster.freeze?.since ?? now)
        }
        guard let pause = cluster.pause, now < pause.until else { return nil }
        return wait(for: .paused(pause.until), since: now)
    }

    /// The same, or that its mode does not let it.
    var placementStandstill: Wait? {
        placementSuspension
            ?? (policy?.placement == .act ? nil : Wait(.mode(.placement), until: .request))
    }

    /// The repairs that are due, whatever the mode is. Without any, and if all is well, the next moves
    /// for balance.
    ///
    /// - Parameter isAsked: whether a person starts them, so that failed ones need no pause.
    func wantedMoves(atMost most: Int, isAsked: Bool = false) -> Moves {
        guard cluster.isPlaced, !cluster.isUnseenSinceAcceptance else { return [] }
        let starter: Starter = isAsked ? .person : .proposal
        let repairs = repairs(atMost: most, starter).moves
        return repairs.isEmpty ? improvements(atMost: most, starter).moves : repairs
    }

    /// Whether a person has asked for the node to be emptied or removed. While removals are suspended,
    /// the request has to override that.
    func isToBeEmptied(_ node: NodeID) -> Bool {
        let removal = changes[node].flatMap {
            $0.kind.isRemoval && $0.reason == .request ? $0 : nil
        }
        if cluster.guarded != nil { return removal?.overrides.contains(.frozen) ?? false }
        return removal != nil || nodes[node]?.drained != nil
    }

    // MARK: Moves

    /// The move that carries a choice out; nil if there is nothing to do.
    func move(_ choice: Placement.Choice, in group: GroupID, _ request: Request? = nil) -> Move? {
        let isAsked = request != nil || choice.old.map(isToBeEmptied) ?? false
        let reason: Change.Reason = isAsked ? .request : .policy
        let seat = choice.old.flatMap { groups[group]?.member($0)?.store }
        let change: Change
        switch (choice.old, choice.new) {
        case (_, let new?) where choice.why == .leaders:
            change = newChange(.transfer, new, store(of: new), .voter, .policy)
        case (let old?, let new?):
            var replacement = newChange(
                .replace, old, seat ?? store(of: old), .voter, reason, request)
            replacement.newcomer = Change.Newcomer(node: new, store: store(of: new))
            replacement.overrides += changes[old]?.overrides ?? []
            replacement.riskedGroups += changes[old]?.riskedGroups ?? []
            change = replacement
        case (nil, let new?):
            change = newChange(
                .join, new, store(of: new), .voter, reason, request, groups: .list([group]))
        case (let old?, nil):
            var removal = newChange(.remove, old, seat ?? store(of: old), .voter, reason, request)
            // The request to remove the node may allow fewer voters than the policy.
            removal.overrides += changes[old]?.overrides ?? []
            removal.riskedGroups += changes[old]?.riskedGroups ?? []
            change = removal
        case (nil, nil): return nil
        }
        let move = Move(change: change, why: choice.why)
        let wanted = seats(for: .move(move, in: group))
        let isMoot = request == nil && whyMoot(.move(move, in: group), wanted) != nil
        return isMoot || wanted.allSatisfy(\.isDone) ? nil : move
    }

    func start(_ move: Move, in group: GroupID, _ proofs: [Proof] = []) -> Events {
        let intent = Intent.move(move, in: group)
        return start(intent, seats(for: intent), proofs)
    }

    private func store(of node: NodeID) -> StoreID {
        nodes[node]?.identity.store ?? Identifier(high: 0, low: 0)
    }
}
