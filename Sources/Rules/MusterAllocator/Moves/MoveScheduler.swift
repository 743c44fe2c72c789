internal import MusterIntents
internal import MusterModel
internal import MusterState
package import MusterVerdicts

/// Section 8 of the rules: which moves does automation begin now? Repairs come first. Moves for space and
/// balance begin only while no repair does.
package struct MoveScheduler: AllocatingComponent {
    /// How many moves automation starts with one decision.
    private static let movesAtOnce = 64

    package let allocator: Allocator

    package init(_ allocator: Allocator) { self.allocator = allocator }

    private var planning: MovePlanning { MovePlanning(allocator, for: .automation) }

    /// Judges the drains, then the moves that begin now, and then each group that lacks a move.
    package func judge(_ listen: VerdictListener) {
        var drained = SortedMap<NodeID, Bool>()
        for drain in cluster.drains { drained[drain.node] = true }
        for node in drained.keys
        where !listen(.drain(node), PlacementRequests(allocator).verdict(onDrainOf: node)) {
            return
        }
        guard cluster.isPlaced else { return }
        if let wait = waits.forAcceptedGroups {
            _ = listen(.placement, wait)
            return
        }
        wakeWhenNodesAreTrusted()
        let repairs = Repairs(allocator).plan(atMost: Self.movesAtOnce, for: .automation)
        guard listen(.placement, verdict(after: repairs)) else { return }
        for move in repairs.moves where !listen(.replicas(move.group), .act(move.begin())) {
            return
        }
        for (group, wait) in repairs.waits where !listen(.replicas(group), .wait(wait)) { return }
    }

    /// Whether automation would start any move if its mode allowed that.
    package var hasMoveToPropose: Bool { !dueMoves(atMost: 1, for: .proposal).isEmpty }

    /// The repairs that are due, whatever the mode is. Without any, and if all is well, the next improvements.
    func dueMoves(atMost most: Int, for starter: MovePlanning.Starter) -> [ReplicaMove] {
        guard cluster.isPlaced, !cluster.isUnseenSinceAcceptance else { return [] }
        let repairs = Repairs(allocator).plan(atMost: most, for: starter).moves
        return repairs.isEmpty
            ? Improvements(allocator).plan(atMost: most, for: starter).moves : repairs
    }

    /// Starts the repairs. Without any, it starts or proposes the improvements.
    private func verdict(after repairs: MovePlanning.Plan) -> Verdict {
        let improvements = Improvements(allocator)
        let mayImprove = repairs.moves.isEmpty && planning.waitUnlessActing == nil
        let plan =
            mayImprove ? improvements.plan(atMost: Self.movesAtOnce, for: .automation) : repairs
        if let events = Events(plan.moves.flatMap { $0.begin().all }) { return .act(events) }
        if situation.isManaged, policy.placement == .propose, planning.waitWhileSuspended == nil,
            !cluster.proposals.contains(where: { $0.rule == .placement }),
            let node = dueMoves(atMost: 1, for: .proposal).first?.change.joiner.node,
            nodes[node] != nil
        {
            return automation.propose(.placement, node, .place, proofs: [])
        }
        if let suspension = planning.waitWhileSuspended { return .wait(suspension) }
        let open =
            repairs.waits.map { Matter.replicas($0.group) } + cluster.movingGroups.map(Matter.move)
        let wait =
            improvements.waitBeforeBalance ?? Wait(forMovesOf: cluster.movingGroups)
            ?? planning.waitUnlessActing ?? (plan.waits + repairs.waits).first?.wait
        guard let wait else { return .settled }
        return .wait(open.isEmpty ? wait : Wait(wait.reason, until: .others(open)))
    }

    /// Balance goes on when a distrusted node may get something again.
    private func wakeWhenNodesAreTrusted() {
        nodes.eachValue { known in
            for distrust in [known.failedCopies, known.failedLeads] {
                if let distrust {
                    situation.wake(at: distrust.endOfTrial(policy) ?? distrust.until)
                }
            }
        }
    }
}
