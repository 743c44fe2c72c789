internal import MusterIntents
internal import MusterModel
internal import MusterState
package import MusterVerdicts

/// Section 8 of the rules: which moves does automation start now? Repairs come first. Rebalancing
/// starts only if no repair can start.
package struct MoveScheduler: ComponentWithAllocator {
    /// The maximum number of moves that automation starts in one decision.
    private static let movesPerDecisionMax = 64

    package let allocator: Allocator

    package init(_ allocator: Allocator) { self.allocator = allocator }

    private var planning: MovePlanning { MovePlanning(allocator, for: .automation) }

    /// Passes verdicts to `listener`: first on each drain, then on the moves to start, then on each
    /// group that needs a repair.
    package func evaluate(_ listener: VerdictListener) {
        var drained = SortedMap<NodeID, Bool>()
        for drain in cluster.drains { drained[drain.node] = true }
        for node in drained.keys
        where !listener(.drain(node), PlacementRequests(allocator).verdict(onDrainOf: node)) {
            return
        }
        guard cluster.isPlaced else { return }
        if let wait = waitBuilder.waitForReportsAfterAdoption {
            _ = listener(.placement, wait)
            return
        }
        scheduleWakeUpsForNodes()
        let repairs = Repairs(allocator).plan(atMost: Self.movesPerDecisionMax, for: .automation)
        guard listener(.placement, verdictOnPlacement(given: repairs)) else { return }
        for move in repairs.moves where !listener(.replicas(move.group), .act(move.eventsToStart()))
        {
            return
        }
        for (group, wait) in repairs.waits where !listener(.replicas(group), .wait(wait)) { return }
    }

    /// Whether automation would start any move if its mode allowed that.
    package var hasMoveToPropose: Bool { !dueMoves(atMost: 1, for: .proposal).isEmpty }

    /// The repairs that could start now or, if there are none, the next rebalancing moves.
    func dueMoves(atMost most: Int, for initiator: MovePlanning.Initiator) -> [ReplicaMove] {
        guard cluster.isPlaced, !DataAdoption(cluster).awaitsReportsAfterAdoption else { return [] }
        let repairs = Repairs(allocator).plan(atMost: most, for: initiator).moves
        return repairs.isEmpty
            ? Rebalancing(allocator).plan(atMost: most, for: initiator).moves : repairs
    }

    /// Starts the planned repairs. If there are none, it starts rebalancing, proposes a move, or
    /// says why placement waits.
    private func verdictOnPlacement(given repairs: MovePlanning.Plan) -> Verdict {
        let rebalancing = Rebalancing(allocator)
        let mayRebalance = repairs.moves.isEmpty && planning.waitUnlessAutomationMayAct == nil
        let plan =
            mayRebalance
            ? rebalancing.plan(atMost: Self.movesPerDecisionMax, for: .automation) : repairs
        if let events = NonEmptyEvents(plan.moves.flatMap { $0.eventsToStart().all }) {
            return .act(events)
        }
        if situation.hasPolicy, policy.placement == .propose, planning.waitWhileSuspended == nil,
            !cluster.proposals.contains(where: { $0.rule == .placement }),
            let node = dueMoves(atMost: 1, for: .proposal).first?.change.joiningNode.node,
            nodes[node] != nil
        {
            return automation.verdictProposingOrReporting(.placement, node, .place, proofs: [])
        }
        if let suspension = planning.waitWhileSuspended { return .wait(suspension) }
        let unfinishedItems =
            repairs.waits.map { WorkItem.replicas($0.group) }
            + cluster.movingGroups.map(WorkItem.move)
        let wait =
            rebalancing.waitBeforeRebalancing ?? Wait(forMovesOf: cluster.movingGroups)
            ?? planning.waitUnlessAutomationMayAct ?? (plan.waits + repairs.waits).first?.wait
        guard let wait else { return .settled }
        return .wait(
            unfinishedItems.isEmpty ? wait : Wait(wait.reason, until: .others(unfinishedItems)))
    }

    /// Schedules a wake-up for the end of each node's backoff or probation, so that rebalancing can
    /// use the node again, and for the times from which its reported space counts in full.
    private func scheduleWakeUpsForNodes() {
        nodes.eachValue { nodeState in
            if let jump = nodeState.spaceJump { situation.scheduleWakeUp(at: jump.until) }
            if let vacated = nodeState.vacatedSpace { situation.scheduleWakeUp(at: vacated.until) }
            for distrust in [nodeState.failedCopies, nodeState.failedLeads] {
                if let distrust {
                    situation.scheduleWakeUp(at: distrust.endOfProbation(policy) ?? distrust.until)
                }
            }
        }
    }
}
