internal import MusterAdmission
package import MusterAllocator
internal import MusterIntents
package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rule 6.12: how a replacement begins. `SuccessorAdmission` says which node can be the successor.
///
/// A replacement starts only with a quorum proof for each group in which the old member votes. For
/// example, an operator replaces n3 by n4 while n2 is down. The request is refused, because n1
/// alone would be no majority of n1 and n2.
package struct Replacements: ComponentWithAllocator {
    package let allocator: Allocator

    package init(_ allocator: Allocator) { self.allocator = allocator }

    private var successorAdmission: SuccessorAdmission { SuccessorAdmission(situation) }
    private var removals: Removals { Removals(allocator) }

    /// The events of a request to replace a node.
    ///
    /// - Parameter successor: nil for any suitable node.
    package func eventsForReplaceRequest(
        _ request: Request, _ node: NodeID, with successor: NodeID?
    )
        throws(RefusalError) -> NonEmptyEvents
    {
        let admission = RequestAdmission(situation)
        try throwIfRefused(
            admission.refusalIfClusterHasNoPolicy ?? admission.refusalIfUnknown(node)
                ?? admission.refusalIfNamesAreUnknown(in: request.action))
        if let nodeState = nodes[node],
            onlyAcceptsLossOfLastCopies(request, of: nodeState, successor)
        {
            return try LastCopyGuard(situation, nodeState).eventsAcceptingLoss(by: request)
        }
        try throwIfRefused(strategy.refusalToReplace(node))
        if let owner = cluster.nodeWithChange(blocking: node), let change = changes[owner] {
            if owner == node && change.kind == .replace && !change.isStalled,
                successor == nil || successor == change.joiningNode.node
            {
                return request.risks.isEmpty && !request.overrides.contains(.settings)
                    ? request.acceptanceEvents(joiningChangeOf: node)
                    : NodeChange(allocator, change).eventsAttachingRequest(request)
            }
            let canBeSuperseded =
                change.kind == .remove
                || change.kind == .replace && !seats.mayHaveLeftAnyGroup(change.node)
                || change.isInPlace && successor == node
            if owner != node || !change.isStalled || !canBeSuperseded {
                throw RefusalError(.busy(node, with: change, at: now))
            }
        }
        if !cluster.isMember(node) { throw RefusalError(.notMember(node)) }
        return try eventsStartingReplacement(
            of: node, with: successor, because: .request, for: request)
    }

    /// Replaces a node whose removal would make a group too small. This applies to a silent node,
    /// and to a leaving node that has lost its data. Nil in other cases, or if there is no
    /// successor.
    func replacementInsteadOfRemoval(of node: NodeID, because reason: Change.Reason) -> Verdict? {
        guard let successor = successorAdmission.bestSuccessor(for: node) else { return nil }
        switch reason {
        case .silence: return verdictOnAutomaticReplacement(of: node, with: nil, because: .silence)
        case .leave:
            guard cluster.disk(of: node)?.needsRejoin == true else { return nil }
            return verdictOnAutomaticReplacement(of: node, with: successor, because: .policy)
        case .request, .policy, .replaced: return nil
        }
    }

    /// Starts or proposes an automatic replacement, or waits if the replacement is refused.
    func verdictOnAutomaticReplacement(
        of node: NodeID, with successor: NodeID?, because reason: Change.Reason
    )
        -> Verdict
    {
        removals.verdictWaitingIfRefused(for: node) { () throws(RefusalError) in
            automation.applyingMode(
                to: .act(try eventsStartingReplacement(of: node, with: successor, because: reason)))
        }
    }

    /// Whether the request only has to accept the loss of the node's last copies, and needs no new
    /// change. That is so if automation will add the node again once the loss is accepted, or if
    /// the node works on its present disk.
    private func onlyAcceptsLossOfLastCopies(
        _ request: Request, of nodeState: NodeState, _ successor: NodeID?
    ) -> Bool {
        let node = nodeState.identity.node
        let returnsByItself =
            !strategy.replaces(node) || !cluster.isMember(node)
            || changes[node]?.isInPlace == true || !SecondMembers(cluster).all(of: node).isEmpty
        guard successor ?? node == node else { return false }
        if ProtectedCopies(situation).refusalIfLastCopiesAreMissing(on: node) != nil {
            let works = cluster.disk(of: nodeState) == .works && nodeState.serverFailure == nil
            return returnsByItself || works && successor == node
        }
        // The risks of clearing the present disk belong to the change that clears it.
        guard returnsByItself, changes[node]?.rejoinsAfterClearingDisk != true else {
            return false
        }
        let isOnNewDisk =
            nodeState.content.wasEmptyAtStart
            || cluster.refusalIfMemberOnOtherDisk(nodeState.identity) != nil
        return successor != nil && !request.risks.isEmpty && isOnNewDisk
    }

    /// The events that start a replacement.
    ///
    /// - Parameters:
    ///   - wanted: the successor; nil to choose any suitable node.
    ///   - request: the operator's request; nil for an automatic replacement.
    private func eventsStartingReplacement(
        of node: NodeID, with wanted: NodeID?, because reason: Change.Reason,
        for request: Request? = nil
    ) throws(RefusalError) -> NonEmptyEvents {
        var store = removals.diskToRemove(of: node)
        let successor = try chooseSuccessor(wanted, of: node, on: store, for: request)
        let name = successor.identity.node
        // If the node replaces itself and its disk is not empty, it leaves all groups, has the disk
        // cleared, and then rejoins.
        let isRemoved = tombstones[successor.identity.store] != nil
        let clearsDisk = name == node && (!cluster.disk(of: successor).isEmpty || isRemoved)
        if clearsDisk { store = successor.identity.store }
        let groupsAsVoter = cluster.groups(of: node).filter { group in
            // Skip groups in which the node already votes with its new disk, because nothing is
            // removed there.
            let memberDisk = groups[group]?.member(node)?.store ?? store
            return cluster.isVoter(node, in: group) && (memberDisk == store || clearsDisk)
        }
        try throwIfRefused(refusalIfLearnerWouldVote(successor, insteadOf: node))

        var change = Change(
            .replace, of: node, on: store, role: groupsAsVoter.isEmpty ? successor.role : .voter,
            because: reason, for: request, in: situation)
        change.newcomer = Change.NodeOnDisk(node: name, store: successor.identity.store)
        if reason == .policy {
            change.riskedGroups = SecondMemberRemoval(allocator).groupsWithAcceptedLoss(for: node)
        }
        let join = changes[name]
        if let join, !join.isStalled { change.requests += join.requests }
        // Keep the start time of the stalled replacement. That marks this change as its retry,
        // which rejoins the groups that the node has already left.
        if let earlier = changes[node], earlier.isInPlace { change.began = earlier.began }
        try throwIfRefused(ProtectedCopies(situation).refusalToRemove(disk: DepartingDisk(change)))
        let proofs = groupsAsVoter.map {
            WantedSeats(situation).proveReplacement(change, in: $0, overrides: change.overrides)
        }
        if let refusal = proofs.compactMap(\.refusal).first { throw RefusalError(refusal, proofs) }

        var precedingEvents =
            (request?.acceptanceEvents.all ?? [])
            + removals.eventsSupersedingChange(of: node, by: .replace)
        if let join {
            precedingEvents.append(.change(.superseded(name, by: .replace)))
            precedingEvents += join.isStalled ? [.change(.ended(name, nil))] : []
        }
        return NodeChange(allocator, change).eventsToStart(proofs: proofs).prepending(
            precedingEvents)
    }

    /// Chooses the successor, and throws if it is unfit. If `wanted` is nil, the best spare node is
    /// chosen. But a node that has returned without its data becomes its own successor.
    private func chooseSuccessor(
        _ wanted: NodeID?, of node: NodeID, on store: StoreID, for request: Request?
    ) throws(RefusalError) -> NodeState {
        let hasReturnedWithoutData =
            switch cluster.disk(of: node) {
            case .lostEntries: true
            default: nodes[node].map { $0.identity.store != store } ?? false
            }
        guard
            let name = wanted ?? (hasReturnedWithoutData ? node : nil)
                ?? successorAdmission.bestSuccessor(for: node, byRequest: request != nil),
            let successor = nodes[name]
        else { throw RefusalError(.noReplacement(node)) }
        try throwIfRefused(successorAdmission.refusalIfUnfit(successor, for: node))
        try throwIfRefused(
            NewcomerFitness(situation).refusal(of: successor, overriding: request?.overrides ?? []))
        if let refusal = successorAdmission.refusalIfHeldOrFlapping(name, for: node),
            !(request?.overrides.contains { $0 == refusal.override } ?? false)
        {
            throw RefusalError(refusal)
        }
        for group in cluster.groups(of: node) {
            let conditions = ChangeConditions(ObservedGroup(situation, group, askedBy: node))
            try throwIfRefused(conditions.refusalIfCannotStart(name, insteadOf: node))
        }
        return successor
    }

    /// Rule 1.8: the refusal if the node is a learner of a group whose engine would give its
    /// successor a vote.
    private func refusalIfLearnerWouldVote(_ successor: NodeState, insteadOf node: NodeID)
        -> Refusal?
    {
        let name = successor.identity.node
        if name == node && successor.role == .voter { return nil }
        return cluster.groups(of: node).lazy
            .filter {
                !cluster.isVoter(node, in: $0) && (name == node || groups[$0]?.has(name) != true)
            }
            .compactMap { JoinAdmission(situation).refusalIfEngineHasOnlyVoters(in: $0, for: name) }
            .first
    }
}
