internal import MusterAdmission
package import MusterAllocator
internal import MusterIntents
package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rule 6.11: promotions, demotions and transfers of leadership. They happen only by request.
package struct RoleChanges: ComponentWithAllocator {
    package let allocator: Allocator

    package init(_ allocator: Allocator) { self.allocator = allocator }

    /// The events for a request to promote a learner. The promotion starts if it is safe in at
    /// least one group.
    package func eventsStartingPromotion(_ request: Request, _ node: NodeID) throws(RefusalError)
        -> NonEmptyEvents
    {
        try throwIfRefused(refusalForRoleChange(.promote, of: node))
        if let change = changes[node], change.kind == .promote, !change.isStalled {
            return request.acceptanceEvents(joiningChangeOf: node)
        }
        if nodes[node]?.role == .readonly { throw RefusalError(.readonlyNodeCannotVote(node)) }
        let groupsAsLearner = cluster.groups(of: node).filter { !cluster.isVoter(node, in: $0) }
        if groupsAsLearner.isEmpty { return request.completionEvents }
        let proofs = proofs(.promote, of: node, in: groupsAsLearner, request)
        if let refusal = proofs.first?.refusal, proofs.allSatisfy({ $0.refusal != nil }) {
            throw RefusalError(refusal, proofs)
        }
        return eventsToStart(.promote, of: node, request, proofs)
    }

    /// The events for a request to demote a voter. The demotion starts only if it is safe in all
    /// groups.
    package func eventsStartingDemotion(_ request: Request, _ node: NodeID) throws(RefusalError)
        -> NonEmptyEvents
    {
        try throwIfRefused(refusalForRoleChange(.demote, of: node))
        if let change = changes[node], change.kind == .demote, !change.isStalled {
            return request.acceptanceEvents(joiningChangeOf: node)
        }
        let groupsAsVoter = cluster.groups(of: node).filter { cluster.isVoter(node, in: $0) }
        if groupsAsVoter.isEmpty { return request.completionEvents }
        if let group = groupsAsVoter.first(where: { !situation.capabilities(of: $0).demote }) {
            throw RefusalError(.unsupported(in: group, node, "demote"))
        }
        // A member on a lost disk is replaced, not demoted.
        try throwIfRefused(nodes[node].flatMap { cluster.refusalIfMemberOnOtherDisk($0.identity) })
        let proofs = proofs(.demote, of: node, in: groupsAsVoter, request)
        if let refusal = proofs.compactMap(\.refusal).first
            ?? QuorumProver(situation)
            .refusalIfBelowMinimumVoters(after: proofs, overrides: request.overrides)
        {
            throw RefusalError(refusal, proofs)
        }
        return eventsToStart(.demote, of: node, request, proofs)
    }

    /// The events of a request to make a voter the leader of a group.
    package func eventsStartingTransfer(_ request: Request, _ group: GroupID, to node: NodeID)
        throws(RefusalError)
        -> NonEmptyEvents
    {
        try throwIfRefused(
            RequestAdmission(situation).refusalIfNamesAreUnknown(in: request.action)
                ?? refusalForRoleChange(.transfer, of: node))
        if let change = changes[node], change.kind == .transfer {
            if seats[node, group] != nil { return request.acceptanceEvents(joiningChangeOf: node) }
            throw RefusalError(.busy(node, with: change, at: now))
        }
        if let move = groups[group]?.move {
            throw RefusalError(.busy(move.change.node, with: move.change, group: group, at: now))
        }
        if !cluster.isVoter(node, in: group) { throw RefusalError(.notMember(in: group, node)) }
        try throwIfRefused(LeadershipTargets(ObservedGroup(situation, group)).refusalIfUnsupported)
        let proofs = proofs(.transfer, of: node, in: [group], request)
        if let refusal = proofs.first?.refusal {
            if refusal.code == .isLeader { return request.completionEvents }
            throw RefusalError(refusal, proofs)
        }
        return eventsToStart(.transfer, of: node, request, proofs)
    }

    /// The checks for a change of role that do not depend on any group; nil if all of them pass.
    private func refusalForRoleChange(_ kind: Change.Kind, of node: NodeID) -> Refusal? {
        let admission = RequestAdmission(situation)
        if let refusal = admission.refusalIfClusterHasNoPolicy ?? admission.refusalIfUnknown(node) {
            return refusal
        }
        if kind != .transfer, let refusal = strategy.refusalToChangeRole(of: node) {
            return refusal
        }
        if !cluster.isMember(node) { return .notMember(node) }
        guard let owner = cluster.nodeWithChange(blocking: node), let change = changes[owner] else {
            return nil
        }
        let allowsRequest = change.isStalled ? change.kind.givesWayToRemoval : change.kind == kind
        return owner == node && allowsRequest ? nil : .busy(node, with: change, at: now)
    }

    private func proofs(
        _ change: Proof.Change, of node: NodeID, in list: [GroupID], _ request: Request
    ) -> [Proof] {
        list.map {
            QuorumProver(situation)
                .prove(change, of: node, in: $0, askedBy: node, overrides: request.overrides)
        }
    }

    private func eventsToStart(
        _ kind: Change.Kind, of node: NodeID, _ request: Request, _ proofs: [Proof]
    )
        -> NonEmptyEvents
    {
        // If the member's agent has never reported, take the disk from the configuration of one of
        // its groups.
        let store =
            nodes[node]?.identity.store
            ?? cluster.groups(of: node).lazy.compactMap { groups[$0]?.member(node)?.store }.first
            ?? Identifier(high: 0, low: 0)
        let change = Change(
            kind, of: node, on: store,
            role: kind == .demote ? .replica : nodes[node]?.role ?? .voter,
            because: .request, for: request,
            groups: kind == .transfer ? .list(proofs.map(\.group)) : .all, in: situation)
        return request.acceptanceEvents.appending(
            NodeChange(allocator, change).eventsToStart(proofs: proofs).all)
    }
}
