internal import MusterAdmission
package import MusterAllocator
internal import MusterIntents
internal import MusterLiveness
package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rule 6.8: how does the removal of a node begin? The cause is silence, an announced leave, or a
/// request.
///
/// A removal begins only if all of this is true:
///
/// 1. No protected group needs the node's copies (`ProtectedCopies`).
/// 2. Each of the node's groups keeps a healthy majority and its minimum size (`QuorumProver`). So
///    a node does not leave some groups only to find that another group cannot spare it.
///
/// Each later step is proved again. With replica placement, each move has its own proof instead,
/// and the removal ends when the moves have emptied the node.
///
/// For example, n3 is silent in a group of three voters with a minimum of three. If a spare node is
/// up, automation replaces n3 with it. Otherwise the removal waits, with the refusal `floor`.
package struct Removals: ComponentWithAllocator {
    package let allocator: Allocator

    package init(_ allocator: Allocator) { self.allocator = allocator }

    /// What becomes of the pending removal of a silent node.
    package func verdict(onSilent node: NodeID) -> Verdict {
        PendingRemovals(situation).verdictIfRemovalIsNotDue(of: node)
            ?? automation.applyingMode(to: verdictOnAutomaticRemoval(of: node, because: .silence))
    }

    /// The events of a request to remove a node.
    package func eventsForRemoveRequest(_ request: Request, _ node: NodeID) throws(RefusalError)
        -> NonEmptyEvents
    {
        let admission = RequestAdmission(situation)
        try throwIfRefused(
            admission.refusalIfClusterHasNoPolicy ?? admission.refusalIfUnknown(node))
        if let change = changes[node], !change.isStalled {
            if change.removesNode {
                let overrides = change.overrides + request.overrides
                try throwIfRefused(
                    strategy.refusalIfTooFewNodes(without: node, overrides: overrides))
                return NodeChange(allocator, change).eventsAttachingRequest(request)
            }
            if !change.kind.givesWayToRemoval {
                throw RefusalError(.busy(node, with: change, at: now))
            }
        } else if changes[node] == nil, let busy = admission.refusalIfBusy(node) {
            throw RefusalError(busy)
        } else if !cluster.isMember(node) {
            // The node is already removed, but the engine may keep its server until an operator
            // accepts the loss of its copies. Record that acceptance.
            if let nodeState = nodes[node], tombstones[nodeState.identity.store] != nil,
                nodeState.inventory != nil, !request.risks.isEmpty
            {
                return try LastCopyGuard(situation, nodeState).eventsAcceptingLoss(by: request)
            }
            throw RefusalError(.notMember(node))
        }
        return try verdictStartingRemoval(of: node, because: .request, for: request).events(
            orThrow: .notMember(node))
    }

    /// Starts an automatic removal of the node, or waits if the removal is refused.
    ///
    /// - Parameter earlier: the running change that the removal supersedes.
    package func verdictOnAutomaticRemoval(
        of node: NodeID, because reason: Change.Reason, after earlier: Change? = nil
    ) -> Verdict {
        verdictWaitingIfRefused(for: node) { () throws(RefusalError) in
            try verdictStartingRemoval(of: node, because: reason, after: earlier)
        }
    }

    /// Returns the result of `plan`. If `plan` throws a refusal, returns a wait whose reason the
    /// journal records.
    ///
    /// - Parameter since: when the wait began. The default is the node's removal deadline or,
    ///   without one, the node's start.
    func verdictWaitingIfRefused(
        for node: NodeID, since: Timestamp? = nil, _ plan: () throws(RefusalError) -> Verdict
    ) -> Verdict {
        do {
            return try plan()
        } catch {
            let due = since ?? nodes.look(node) { $0.removal?.due ?? $0.started } ?? now
            return waitBuilder.recordedWait(error, in: .removal(node), since: due)
        }
    }

    /// Starts the removal of a node, or a replacement if a group would become too small.
    ///
    /// - Parameters:
    ///   - request: the operator's request; nil for an automatic removal.
    ///   - earlier: the change that this removal retries or supersedes.
    func verdictStartingRemoval(
        of node: NodeID, because reason: Change.Reason, for request: Request? = nil,
        after earlier: Change? = nil
    ) throws(RefusalError) -> Verdict {
        try throwIfRefused(refusalIfServerMayAddItself(inChangeOf: node))
        var removal = Change(
            reason == .leave ? .leave : .remove, of: node, on: diskToRemove(of: node),
            role: nodes[node]?.role ?? .voter, because: reason, for: request, in: situation)
        if reason == .policy {
            removal.riskedGroups = SecondMemberRemoval(allocator).groupsWithAcceptedLoss(for: node)
        }
        if let earlier { removal.correlation = earlier.correlation }
        // A retry keeps the overrides of the original request.
        if let earlier, earlier.kind.isRemoval {
            (removal.overrides, removal.riskedGroups) = (earlier.overrides, earlier.riskedGroups)
        }
        // Skip this check for the automatic removal of a second member. Its `remove` step checks
        // the copies instead, with the rules for a former disk (`SecondMemberCopies`).
        if request != nil || SecondMembers(cluster).owner(of: node, on: removal.store) == nil {
            try throwIfRefused(strategy.refusalToBegin(removal: removal, for: request))
        }
        let proofs = proofs(of: removal)
        var refusal = proofs.compactMap(\.refusal).first
        if refusal == nil, request != nil || reason == .leave {
            refusal = QuorumProver(situation)
                .refusalIfBelowMinimumVoters(after: proofs, overrides: removal.overrides)
        }
        if refusal?.code == .floor || refusal == nil && needsSuccessor(proofs),
            let replacement = Replacements(allocator).replacementInsteadOfRemoval(
                of: node, because: reason)
        {
            return replacement
        }
        if let refusal { throw RefusalError(refusal, proofs) }
        let precedingEvents =
            (request?.acceptanceEvents.all ?? [])
            + eventsSupersedingChange(of: node, by: removal.kind)
        // Keep the finished seats of the earlier attempt. They show that the node has left some
        // groups, so that the removal continues even if the node returns.
        let done = seats.of(.change(node)).filter { seat in
            earlier?.reason == .silence && seat.isDone && seat.want == .out
                && seat.group.flatMap { groups[$0]?.has(node) } == false
        }
        let nodeChange = NodeChange(allocator, removal)
        return .act(
            nodeChange.eventsToStart(with: done + nodeChange.wantedSeats, proofs: proofs)
                .prepending(precedingEvents))
    }

    /// The events that cancel the node's running change, such as a join, in favour of a removal or
    /// a replacement.
    func eventsSupersedingChange(of node: NodeID, by kind: Change.Kind) -> [Event] {
        guard let old = changes[node], old.kind.givesWayToRemoval else { return [] }
        return [.change(.superseded(node, by: kind))]
            + old.eventsAnsweringRequests(.ended(node, .removalComesFirst))
    }

    /// Rule 6.15: the refusal to end the change of a node while its server may make itself a voter.
    func refusalIfServerMayAddItself(inChangeOf node: NodeID) -> Refusal? {
        let group = seats.of(.change(node)).first(
            where: WantedSeats(situation).mayBecomeVoterByItself)?.group
        return group.flatMap { ObservedGroup(situation, $0).refusalIfChangeIsInFlight }
    }

    /// The disk with which the node's groups list it. If the node has restarted with a new disk,
    /// this is the former disk.
    func diskToRemove(of node: NodeID) -> StoreID {
        let old = changes[node]
        if let old, old.kind.givesWayToRemoval { return old.store }
        let stores = cluster.groups(of: node).compactMap { groups[$0]?.member(node)?.store }
        // Some groups may already have the new disk. The old one still has to leave the others.
        if let store = stores.first(where: { $0 != nodes[node]?.identity.store }) ?? stores.first {
            return store
        }
        return old?.store ?? nodes[node]?.identity.store ?? Identifier(high: 0, low: 0)
    }

    /// The quorum proofs that a removal needs in order to start. Groups with a command in progress
    /// for the node are skipped, and are proved at their next step.
    ///
    /// For a leader, these proofs do not check that another voter can take over. The transfer step
    /// checks that later.
    private func proofs(of removal: Change) -> [Proof] {
        let node = removal.node
        return strategy.groupsNeedingProof(byRemovalOf: node)
            .filter { seats[node, $0]?.step.outstanding == nil }
            .map { group in
                let member = ObservedGroup(situation, group, askedBy: node).view(of: node)?.member
                return QuorumProver(situation).prove(
                    member?.role == .learner ? .removeLearner : .removeVoter, of: node, in: group,
                    askedBy: node, overrides: removal.overrides)
            }
    }

    /// Whether a group would be below its minimum size until a successor is promoted.
    private func needsSuccessor(_ proofs: [Proof]) -> Bool {
        proofs.contains {
            $0.change == .removeVoter && $0.overridden.isEmpty
                && Int($0.votersAfter) < cluster.minimumVoters(of: $0.group)
        }
    }
}
