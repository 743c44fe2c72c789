internal import MusterAdmission
package import MusterAllocator
internal import MusterIntents
package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rule 6.11: promotions, demotions and transfers of leadership. They happen only by request.
package struct RoleChanges: AllocatingComponent {
    package let allocator: Allocator

    package init(_ allocator: Allocator) { self.allocator = allocator }

    /// The events of a request to give a learner the vote. It starts if that is possible in at least one group.
    package func promote(_ request: Request, _ node: NodeID) throws(Obstacle) -> Events {
        try refuse(refusalForRoleChange(.promote, of: node))
        if let change = changes[node], change.kind == .promote, !change.isStalled {
            return request.accepted(joiningChangeOf: node)
        }
        if nodes[node]?.role == .readonly { throw Obstacle(.readonly(node)) }
        let learnsIn = cluster.groups(of: node).filter { !cluster.isVoter(node, in: $0) }
        if learnsIn.isEmpty { return request.completed }
        let proofs = proofs(.promote, of: node, in: learnsIn, request)
        if let refusal = proofs.first?.refusal, proofs.allSatisfy({ $0.refusal != nil }) {
            throw Obstacle(refusal, proofs)
        }
        return begin(.promote, of: node, request, proofs)
    }

    /// The events of a request to make a voter a learner. It starts only if that is possible in all groups.
    package func demote(_ request: Request, _ node: NodeID) throws(Obstacle) -> Events {
        try refuse(refusalForRoleChange(.demote, of: node))
        if let change = changes[node], change.kind == .demote, !change.isStalled {
            return request.accepted(joiningChangeOf: node)
        }
        let votesIn = cluster.groups(of: node).filter { cluster.isVoter(node, in: $0) }
        if votesIn.isEmpty { return request.completed }
        if let group = votesIn.first(where: { !situation.capabilities(of: $0).demote }) {
            throw Obstacle(.unsupported(in: group, node, "demote"))
        }
        // A member on a lost disk is replaced, not demoted.
        try refuse(nodes[node].flatMap { cluster.refusalIfMemberOnOtherDisk($0.identity) })
        let proofs = proofs(.demote, of: node, in: votesIn, request)
        if let refusal = proofs.compactMap(\.refusal).first
            ?? QuorumProver(situation)
            .refusalIfBelowMinimumVoters(after: proofs, overrides: request.overrides)
        {
            throw Obstacle(refusal, proofs)
        }
        return begin(.demote, of: node, request, proofs)
    }

    /// The events of a request to make a voter the leader of a group.
    package func transfer(_ request: Request, _ group: GroupID, to node: NodeID) throws(Obstacle)
        -> Events
    {
        try refuse(
            RequestAdmission(situation).refusalIfNamesAreUnknown(in: request.action)
                ?? refusalForRoleChange(.transfer, of: node))
        if let change = changes[node], change.kind == .transfer {
            if seats[node, group] != nil { return request.accepted(joiningChangeOf: node) }
            throw Obstacle(.busy(node, with: change, at: now))
        }
        if let move = groups[group]?.move {
            throw Obstacle(.busy(move.change.node, with: move.change, group: group, at: now))
        }
        if !cluster.isVoter(node, in: group) { throw Obstacle(.notMember(in: group, node)) }
        try refuse(LeadershipTargets(ObservedGroup(situation, group)).refusalIfUnsupported)
        let proofs = proofs(.transfer, of: node, in: [group], request)
        if let refusal = proofs.first?.refusal {
            if refusal.code == .isLeader { return request.completed }
            throw Obstacle(refusal, proofs)
        }
        return begin(.transfer, of: node, request, proofs)
    }

    /// Why a request cannot change the role of the member, without regard to its groups; nil if it can.
    private func refusalForRoleChange(_ kind: Change.Kind, of node: NodeID) -> Refusal? {
        let admission = RequestAdmission(situation)
        if let refusal = admission.refusalIfUnmanaged ?? admission.refusalIfUnknown(node) {
            return refusal
        }
        if kind != .transfer, let refusal = strategy.refusalToChangeRole(of: node) {
            return refusal
        }
        if !cluster.isMember(node) { return .notMember(node) }
        guard let owner = cluster.changeOwner(occupying: node), let change = changes[owner] else {
            return nil
        }
        let givesWay = change.isStalled ? change.kind.givesWayToRemoval : change.kind == kind
        return owner == node && givesWay ? nil : .busy(node, with: change, at: now)
    }

    private func proofs(
        _ change: Proof.Change, of node: NodeID, in list: [GroupID], _ request: Request
    ) -> [Proof] {
        list.map {
            QuorumProver(situation)
                .prove(change, of: node, in: $0, askedBy: node, overrides: request.overrides)
        }
    }

    private func begin(_ kind: Change.Kind, of node: NodeID, _ request: Request, _ proofs: [Proof])
        -> Events
    {
        // The disk of a member that was never heard is known only from its groups.
        let store =
            nodes[node]?.identity.store
            ?? cluster.groups(of: node).lazy.compactMap { groups[$0]?.member(node)?.store }.first
            ?? Identifier(high: 0, low: 0)
        let change = Change(
            kind, of: node, on: store,
            role: kind == .demote ? .replica : nodes[node]?.role ?? .voter,
            because: .request, for: request,
            groups: kind == .transfer ? .list(proofs.map(\.group)) : .all, in: situation)
        return request.accepted.then(NodeChange(allocator, change).begin(proofs: proofs).all)
    }
}
