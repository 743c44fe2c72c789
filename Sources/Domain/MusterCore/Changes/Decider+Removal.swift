internal import MusterModel

// Rule 6.8: a removal starts only with a proof for each group of the node.

extension Decider {
    /// Starts the removal of a node.
    ///
    /// - Parameters:
    ///   - request: nil for silence and leave.
    ///   - earlier: the change that it continues or supersedes by itself.
    func planRemoval(
        of node: NodeID, _ reason: Saga.Reason, _ request: Request? = nil,
        after earlier: Saga? = nil
    ) throws(Obstacle) -> [Event] {
        var saga = newSaga(
            reason == .leave ? .leave : .remove, node, storeToRemove(node, sagas[node]),
            nodes[node]?.role ?? .voter, reason, request)
        if let earlier { saga.correlation = earlier.correlation }
        // A retry keeps the overrides of the request.
        if let earlier, earlier.kind.isRemoval { saga.overrides = earlier.overrides }
        // Where replicas are placed, they move to other nodes first.
        if cluster.isPlaced, let request {
            try refuse(noRoom(without: node, request.overrides))
            if !request.overrides.contains(.frozen) { try refuse(cluster.guarded) }
        }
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
                    mover: node, overrides: saga.overrides))
        }
        let refusal =
            proofs.compactMap(\.refusal).first
            ?? (request == nil && reason != .leave ? nil : shortage(after: proofs, saga.overrides))
        if refusal?.code == .floor || refusal == nil && needsSuccessor(proofs),
            let replaced = replaceInstead(node, reason)
        {
            return replaced
        }
        if let refusal { throw Obstacle(refusal, proofs) }
        let accepted: [Event] = request.map { [.request(.accepted($0.id, nil))] } ?? []
        return accepted + supersede(node, by: saga.kind) + start(saga, seats(for: saga), proofs)
    }

    /// The refusal if a group cannot lose this voter and those that leave already.
    func shortage(after proofs: [Proof], _ overrides: [Request.Override]) -> Refusal? {
        if overrides.contains(.belowFloor) { return nil }
        return proofs.compactMap { GroupContext(self, $0.group, mover: nil).shortage(after: $0) }
            .first
    }

    /// The same by automation.
    func removeByItself(_ node: NodeID, _ reason: Saga.Reason, after earlier: Saga? = nil)
        -> [Event]
    {
        byItself(about: node) { () throws(Obstacle) in
            try planRemoval(of: node, reason, after: earlier)
        }
    }

    /// A plan of automation to remove or replace the node, or why it cannot start, if that is new.
    func byItself(about node: NodeID, _ plan: () throws(Obstacle) -> [Event]) -> [Event] {
        do {
            return try plan()
        } catch {
            guard let known = nodes[node],
                !error.refusal.isSaid(by: known.removal?.blocked ?? known.refused)
            else { return [] }
            let blocked = Event.removal(.blocked(node, error.refusal, proofs: error.proofs))
            if known.removal != nil { return [blocked] }
            // A node that leaves has no deadline. Its proofs are reported, too.
            return [.node(.refused(node, store: known.identity.store, refusal: error.refusal))]
                + (known.leaving ? [blocked] : [])
        }
    }

    /// A change that starts now, by a request or by automation.
    func newSaga(
        _ kind: Saga.Kind, _ node: NodeID, _ store: StoreID, _ role: Role, _ reason: Saga.Reason,
        _ request: Request? = nil, groups: GroupSelection = .all
    ) -> Saga {
        Saga(
            kind: kind, node: node, store: store, reason: reason, principal: request?.principal,
            requests: request.map { [$0.id] } ?? [], role: role, groups: groups,
            overrides: request?.overrides ?? [], began: now, correlation: correlation)
    }

    /// Whether a group is below its minimum size until a successor is promoted.
    private func needsSuccessor(_ proofs: [Proof]) -> Bool {
        proofs.contains {
            $0.change == .removeVoter && $0.overridden.isEmpty
                && Int($0.votersAfter) < cluster.floor(of: $0.group)
        }
    }

    /// The events that end a saga of the node which a removal or replacement supersedes.
    func supersede(_ node: NodeID, by kind: Saga.Kind) -> [Event] {
        guard let old = sagas[node], old.kind.isSuperseded else { return [] }
        return [.saga(.superseded(node, by: kind))]
            + answers(old, Refusal.superseded(node))
    }

    /// The store of the member. If the node returned with another disk, that is the old one. It is
    /// also known for a member that was never heard.
    func storeToRemove(_ node: NodeID, _ old: Saga?) -> StoreID {
        if let old, old.kind.isSuperseded { return old.store }
        let stores = groups.compactMap { $0.value.member(node)?.store }
        // Some groups may already have the new disk. The old one still has to leave the others.
        if let store = stores.first(where: { $0 != nodes[node]?.identity.store }) ?? stores.first {
            return store
        }
        return old?.store ?? nodes[node]?.identity.store ?? Identifier(high: 0, low: 0)
    }
}
