internal import MusterModel

// Rule 6.8: a removal starts only with a proof for each group of the node.

extension Decider {
    /// Starts the removal of a node.
    ///
    /// - Parameters:
    ///   - request: nil for silence and leave.
    ///   - earlier: the change that it continues or supersedes by itself.
    func planRemoval(
        of node: NodeID, _ reason: Change.Reason, _ request: Request? = nil,
        after earlier: Change? = nil
    ) throws(Obstacle) -> Verdict {
        try refuse(pendingVote(inChangeOf: node))
        var change = newChange(
            reason == .leave ? .leave : .remove, node, storeToRemove(node, changes[node]),
            nodes[node]?.role ?? .voter, reason, request)
        if let earlier { change.correlation = earlier.correlation }
        // A retry keeps the overrides of the request.
        if let earlier, earlier.kind.isRemoval {
            (change.overrides, change.riskedGroups) = (earlier.overrides, earlier.riskedGroups)
        }
        // Where replicas are placed, they move to other nodes first.
        if cluster.isPlaced, let request {
            try refuse(noRoom(without: node, request.overrides))
            if !request.overrides.contains(.frozen) { try refuse(cluster.guarded) }
        }
        // The repair of placed groups does not wait for protected ones. The end of the removal does.
        if !cluster.isPlaced || request != nil { try refuse(protection(against: change)) }
        var proofs: [Proof] = []
        // After a command in progress, the next step has its own proof.
        for group in cluster.isPlaced ? [] : cluster.groups(of: node)
        where seats[node, group]?.step.outstanding == nil {
            // The removal of a leader is proved as if it had already handed its leadership over.
            // The step that does so waits for a target.
            let member = GroupContext(self, group, mover: node).view(of: node)?.member
            proofs.append(
                prove(
                    member?.role == .learner ? .removeLearner : .removeVoter, of: node, in: group,
                    mover: node, overrides: change.overrides))
        }
        let refusal =
            proofs.compactMap(\.refusal).first
            ?? (request == nil && reason != .leave
                ? nil : shortage(after: proofs, change.overrides))
        if refusal?.code == .floor || refusal == nil && needsSuccessor(proofs),
            let replaced = replaceInstead(node, reason)
        {
            return replaced
        }
        if let refusal { throw Obstacle(refusal, proofs) }
        let before = (request.map { accepted($0).all } ?? []) + supersede(node, by: change.kind)
        // A removal for silence that has begun goes on if the node returns, so its retry keeps what is done.
        let done = seats.of(.change(node)).filter { seat in
            earlier?.reason == .silence && seat.isDone && seat.want == .out
                && seat.group.flatMap { groups[$0]?.has(node) } == false
        }
        return .act(start(change, done + seats(for: change), proofs).after(before))
    }

    /// The refusal if a group cannot lose this voter and those that leave already.
    func shortage(after proofs: [Proof], _ overrides: [Request.Override]) -> Refusal? {
        if overrides.contains(.belowFloor) { return nil }
        return proofs.compactMap { GroupContext(self, $0.group, mover: nil).shortage(after: $0) }
            .first
    }

    /// The same by automation.
    func removeByItself(_ node: NodeID, _ reason: Change.Reason, after earlier: Change? = nil)
        -> Verdict
    {
        byItself(about: node) { () throws(Obstacle) in
            try planRemoval(of: node, reason, after: earlier)
        }
    }

    /// A plan of automation to remove or replace the node, or a wait for what forbids it.
    ///
    /// - Parameter since: when it became due; nil: at the node's deadline, or else at its start.
    func byItself(
        about node: NodeID, since: Timestamp? = nil, _ plan: () throws(Obstacle) -> Verdict
    ) -> Verdict {
        do {
            return try plan()
        } catch {
            let due = since ?? nodes.look(node) { $0.removal?.due ?? $0.started } ?? now
            return wait(for: error, .removal(node), since: due)
        }
    }

    /// A change that starts now, by a request or by automation.
    func newChange(
        _ kind: Change.Kind, _ node: NodeID, _ store: StoreID, _ role: Role,
        _ reason: Change.Reason,
        _ request: Request? = nil, groups: GroupSelection = .all
    ) -> Change {
        var change = Change(
            kind: kind, node: node, store: store, reason: reason, principal: request?.principal,
            requests: request.map { [$0.id] } ?? [], role: role, groups: groups,
            overrides: request?.overrides ?? [], began: now, correlation: correlation)
        change.riskedGroups = request?.riskedGroups ?? []
        return change
    }

    /// Whether a group is below its minimum size until a successor is promoted.
    private func needsSuccessor(_ proofs: [Proof]) -> Bool {
        proofs.contains {
            $0.change == .removeVoter && $0.overridden.isEmpty
                && Int($0.votersAfter) < cluster.floor(of: $0.group)
        }
    }

    /// The events that end a change of the node which a removal or replacement supersedes.
    func supersede(_ node: NodeID, by kind: Change.Kind) -> [Event] {
        guard let old = changes[node], old.kind.isSuperseded else { return [] }
        return [.change(.superseded(node, by: kind))]
            + answers(old, Refusal.superseded(node))
    }

    /// The store of the member. If the node returned with another disk, that is the old one. It is
    /// also known for a member that was never heard.
    func storeToRemove(_ node: NodeID, _ old: Change?) -> StoreID {
        if let old, old.kind.isSuperseded { return old.store }
        let stores = cluster.groups(of: node).compactMap { groups[$0]?.member(node)?.store }
        // Some groups may already have the new disk. The old one still has to leave the others.
        if let store = stores.first(where: { $0 != nodes[node]?.identity.store }) ?? stores.first {
            return store
        }
        return old?.store ?? nodes[node]?.identity.store ?? Identifier(high: 0, low: 0)
    }
}
