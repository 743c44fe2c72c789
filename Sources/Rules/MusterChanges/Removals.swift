internal import MusterAdmission
package import MusterAllocator
internal import MusterIntents
internal import MusterLiveness
package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rule 6.8: how a removal begins: for silence, because the node leaves, or by request.
///
/// A removal begins only with a proof for each group that it takes the node out of, unless a command for the node is
/// in progress there. So it does not take a node
/// out of some groups and then find that another one cannot spare it. Each later step is proved again.
///
/// If a group would become too small and a spare node is there, automation replaces the node instead.
package struct Removals: AllocatingComponent {
    package let allocator: Allocator

    package init(_ allocator: Allocator) { self.allocator = allocator }

    /// What becomes of the pending removal of a silent node.
    package func verdict(onSilent node: NodeID) -> Verdict {
        PendingRemovals(situation).verdictBeforeRemoval(of: node)
            ?? automation.verdict(limiting: automatic(of: node, because: .silence))
    }

    /// The events of a request to remove a node.
    package func remove(_ request: Request, _ node: NodeID) throws(Obstacle) -> Events {
        let admission = RequestAdmission(situation)
        try refuse(admission.refusalIfUnmanaged ?? admission.refusalIfUnknown(node))
        if let change = changes[node], !change.isStalled {
            if change.removesNode {
                let overrides = change.overrides + request.overrides
                try refuse(strategy.refusalIfTooFewNodes(without: node, overrides: overrides))
                return NodeChange(allocator, change).add(request)
            }
            if !change.kind.givesWayToRemoval { throw Obstacle(.busy(node, with: change, at: now)) }
        } else if changes[node] == nil, let busy = admission.refusalIfBusy(node) {
            throw Obstacle(busy)
        } else if !cluster.isMember(node) {
            // An engine may keep a removed server until a person gives up the copies on it.
            if let known = nodes[node], tombstones[known.identity.store] != nil,
                known.inventory != nil, !request.risks.isEmpty
            {
                return try LastCopyGuard(situation, known).giveUp(by: request)
            }
            throw Obstacle(.notMember(node))
        }
        return try plan(of: node, because: .request, for: request).events(orElse: .notMember(node))
    }

    /// Starts a removal that nobody has asked for, or waits for what forbids it.
    ///
    /// - Parameter earlier: the change that it supersedes.
    package func automatic(
        of node: NodeID, because reason: Change.Reason, after earlier: Change? = nil
    )
        -> Verdict
    {
        planOrWait(for: node) { () throws(Obstacle) in
            try plan(of: node, because: reason, after: earlier)
        }
    }

    /// A plan of automation to remove or replace the node, or a recorded wait for what forbids it.
    ///
    /// - Parameter since: when it became due; nil for the node's deadline, or else its start.
    func planOrWait(
        for node: NodeID, since: Timestamp? = nil, _ plan: () throws(Obstacle) -> Verdict
    ) -> Verdict {
        do {
            return try plan()
        } catch {
            let due = since ?? nodes.look(node) { $0.removal?.due ?? $0.started } ?? now
            return waits.recorded(error, in: .removal(node), since: due)
        }
    }

    /// Starts the removal of a node, or its replacement instead.
    ///
    /// - Parameters:
    ///   - request: nil for automation.
    ///   - earlier: the change that it continues or supersedes.
    func plan(
        of node: NodeID, because reason: Change.Reason, for request: Request? = nil,
        after earlier: Change? = nil
    ) throws(Obstacle) -> Verdict {
        try refuse(refusalIfVoteIsPending(inChangeOf: node))
        var removal = Change(
            reason == .leave ? .leave : .remove, of: node, on: diskToRemove(of: node),
            role: nodes[node]?.role ?? .voter, because: reason, for: request, in: situation)
        if let earlier { removal.correlation = earlier.correlation }
        // Another attempt keeps the overrides of the request.
        if let earlier, earlier.kind.isRemoval {
            (removal.overrides, removal.riskedGroups) = (earlier.overrides, earlier.riskedGroups)
        }
        try refuse(strategy.refusalToBegin(removal: removal, for: request))
        let proofs = proofs(of: removal)
        var refusal = proofs.compactMap(\.refusal).first
        if refusal == nil, request != nil || reason == .leave {
            refusal = QuorumProver(situation)
                .refusalIfBelowMinimumVoters(after: proofs, overrides: removal.overrides)
        }
        if refusal?.code == .floor || refusal == nil && needsSuccessor(proofs),
            let replacement = Replacements(allocator).insteadOfRemoval(of: node, because: reason)
        {
            return replacement
        }
        if let refusal { throw Obstacle(refusal, proofs) }
        let before = (request?.accepted.all ?? []) + supersedeChange(of: node, by: removal.kind)
        // A removal for silence that has begun goes on if the node returns. So another attempt keeps the
        // seats that show that it has begun.
        let done = seats.of(.change(node)).filter { seat in
            earlier?.reason == .silence && seat.isDone && seat.want == .out
                && seat.group.flatMap { groups[$0]?.has(node) } == false
        }
        let intent = NodeChange(allocator, removal)
        return .act(intent.begin(with: done + intent.wantedSeats, proofs: proofs).after(before))
    }

    /// The events that end a change of the node which gives way to a removal or a replacement.
    func supersedeChange(of node: NodeID, by kind: Change.Kind) -> [Event] {
        guard let old = changes[node], old.kind.givesWayToRemoval else { return [] }
        return [.change(.superseded(node, by: kind))] + old.answers(.superseded(node))
    }

    /// Rule 6.15: the refusal to end the change of a node while its server may make itself a voter.
    func refusalIfVoteIsPending(inChangeOf node: NodeID) -> Refusal? {
        let group = seats.of(.change(node)).first(where: WantedSeats(situation).awaitsVote)?.group
        return group.flatMap { ObservedGroup(situation, $0).refusalIfChangeIsInFlight }
    }

    /// The disk with which the node is a member. If the node has returned with another disk, that is the old
    /// one. It is also known for a member that was never heard.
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

    /// The proofs with which a removal begins. A group with a command for the node in progress needs none,
    /// because the step after that command has its own proof.
    ///
    /// The removal of a leader is proved as if it had already handed its leadership over. The step that does
    /// so waits for a target.
    private func proofs(of removal: Change) -> [Proof] {
        let node = removal.node
        return strategy.groupsLeft(byRemovalOf: node)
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
