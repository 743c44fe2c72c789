internal import MusterModel

// Rule 6.11: promotions, demotions and transfers of leadership by request.

extension Decider {

    func promote(_ request: Request, _ node: NodeID) throws(Obstacle) -> Events {
        try refuse(barred(node, for: .promote))
        if let change = changes[node], change.kind == .promote, !change.isStalled {
            return accepted(request, joining: node)
        }
        if nodes[node]?.role == .readonly { throw Obstacle(.readonly(node)) }
        let learns = cluster.groups(of: node).filter { !cluster.isVoter(node, in: $0) }
        if learns.isEmpty { return completed(request) }
        // The promotion starts if it is possible in at least one group.
        let proofs = proofs(.promote, of: node, in: learns, request)
        if let refusal = proofs.first?.refusal, proofs.allSatisfy({ $0.refusal != nil }) {
            throw Obstacle(refusal, proofs)
        }
        return begin(.promote, node, request, proofs)
    }

    func demote(_ request: Request, _ node: NodeID) throws(Obstacle) -> Events {
        try refuse(barred(node, for: .demote))
        if let change = changes[node], change.kind == .demote, !change.isStalled {
            return accepted(request, joining: node)
        }
        let votes = cluster.groups(of: node).filter { cluster.isVoter(node, in: $0) }
        if votes.isEmpty { return completed(request) }
        if let group = votes.first(where: { !capabilities(of: $0).demote }) {
            throw Obstacle(.unsupported(in: group, node, "demote"))
        }
        // The member on the lost disk is replaced.
        try refuse(nodes[node].flatMap { cluster.boundElsewhere($0.identity) })
        let proofs = proofs(.demote, of: node, in: votes, request)
        if let refusal = proofs.compactMap(\.refusal).first
            ?? shortage(after: proofs, request.overrides)
        {
            throw Obstacle(refusal, proofs)
        }
        return begin(.demote, node, request, proofs)
    }

    func transfer(_ request: Request, _ group: GroupID, to node: NodeID) throws(Obstacle)
        -> Events
    {
        try refuse(unknown(request.action) ?? barred(node, for: .transfer))
        if let change = changes[node], change.kind == .transfer {
            if seats[node, group] != nil { return accepted(request, joining: node) }
            throw Obstacle(.busy(node, with: change, at: now))
        }
        if let move = groups[group]?.move {
            throw Obstacle(.busy(move.change.node, with: move.change, group: group, at: now))
        }
        if !cluster.isVoter(node, in: group) {
            throw Obstacle(.notMember(in: group, node))
        }
        if !capabilities(of: group).transfer {
            throw Obstacle(.unsupported(in: group, nil, "transfer"))
        }
        let proofs = proofs(.transfer, of: node, in: [group], request)
        if let refusal = proofs.first?.refusal {
            // The node already leads the group.
            if refusal.code == .isLeader { return completed(request) }
            throw Obstacle(refusal, proofs)
        }
        return begin(.transfer, node, request, proofs)
    }

    func replace(_ request: Request, _ node: NodeID, with newcomer: NodeID?) throws(Obstacle)
        -> Events
    {
        try refuse(standalone ?? absent(node) ?? unknown(request.action))
        // Where automation brings the node back, or is doing so, it only lacks a person's word.
        let goesOnByItself =
            cluster.isPlaced || !cluster.isMember(node) || changes[node]?.isInPlace == true
        if newcomer ?? node == node, goesOnByItself, let known = nodes[node],
            missingCopies(of: node, accepting: AcceptedRisks()) != nil
                || newcomer != nil && !request.risks.isEmpty && isOnNewDisk(known)
        {
            return try LastCopyGuard(self, known).giveUp(by: request)
        }
        if cluster.isPlaced {
            let text = "the replicas of a removed node move to other nodes; remove it instead"
            throw Obstacle(.unsupported(node, text))
        }
        if let owner = cluster.holder(of: node), let change = changes[owner] {
            if owner == node && change.kind == .replace && !change.isStalled,
                newcomer == nil || newcomer == change.joiner.node
            {
                return request.risks.isEmpty
                    ? accepted(request, joining: node) : join(request, change)
            }
            let givesWay =
                change.kind == .remove || change.kind == .replace && !hasTakenOut(change)
                || change.isInPlace && newcomer == node
            if owner != node || !change.isStalled || !givesWay {
                throw Obstacle(.busy(node, with: change, at: now))
            }
        }
        if !cluster.isMember(node) { throw Obstacle(.notMember(node)) }
        return try planReplacement(of: node, with: newcomer, .request, request)
    }

    private func isOnNewDisk(_ known: NodeState) -> Bool {
        known.blank || cluster.boundElsewhere(known.identity) != nil
    }

    /// Why a request cannot change the member, without regard to its groups; nil if it can.
    private func barred(_ node: NodeID, for kind: Change.Kind) -> Refusal? {
        if let refusal = standalone ?? absent(node) { return refusal }
        if cluster.isPlaced && kind != .transfer {
            return .unsupported(node, "replicas of placed groups all vote")
        }
        if !cluster.isMember(node) { return .notMember(node) }
        guard let owner = cluster.holder(of: node), let change = changes[owner] else { return nil }
        let givesWay = change.isStalled ? change.kind.isSuperseded : change.kind == kind
        return owner == node && givesWay ? nil : .busy(node, with: change, at: now)
    }

    func proofs(
        _ change: Proof.Change, of node: NodeID, in list: [GroupID], _ request: Request?
    ) -> [Proof] {
        let overrides = request?.overrides ?? []
        return list.map { prove(change, of: node, in: $0, mover: node, overrides: overrides) }
    }

    private func begin(
        _ kind: Change.Kind, _ node: NodeID, _ request: Request, _ proofs: [Proof]
    ) -> Events {
        let change = newChange(
            kind, node, nodes[node]?.identity.store ?? storeToRemove(node, nil),
            kind == .demote ? .replica : nodes[node]?.role ?? .voter, .request, request,
            groups: kind == .transfer ? .list(proofs.map(\.group)) : .all)
        return accepted(request).then(start(change, seats(for: change), proofs).all)
    }
}
