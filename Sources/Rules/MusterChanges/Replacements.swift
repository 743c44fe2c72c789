internal import MusterAdmission
package import MusterAllocator
internal import MusterIntents
package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rule 6.12: how a replacement begins. `SuccessorAdmission` says which node can be the successor.
package struct Replacements: AllocatingComponent {
    package let allocator: Allocator

    package init(_ allocator: Allocator) { self.allocator = allocator }

    private var successors: SuccessorAdmission { SuccessorAdmission(situation) }
    private var removals: Removals { Removals(allocator) }

    /// The events of a request to replace a node.
    ///
    /// - Parameter successor: nil for any suitable node.
    package func replace(_ request: Request, _ node: NodeID, with successor: NodeID?)
        throws(Obstacle) -> Events
    {
        let admission = RequestAdmission(situation)
        try refuse(
            admission.refusalIfUnmanaged ?? admission.refusalIfUnknown(node)
                ?? admission.refusalIfNamesAreUnknown(in: request.action))
        if let known = nodes[node], onlyGivesUpLastCopies(request, of: known, successor) {
            return try LastCopyGuard(situation, known).giveUp(by: request)
        }
        try refuse(strategy.refusalToReplace(node))
        if let owner = cluster.changeOwner(occupying: node), let change = changes[owner] {
            if owner == node && change.kind == .replace && !change.isStalled,
                successor == nil || successor == change.joiner.node
            {
                return request.risks.isEmpty
                    ? request.accepted(joiningChangeOf: node)
                    : NodeChange(allocator, change).add(request)
            }
            let givesWay =
                change.kind == .remove || change.kind == .replace && !seats.hasTakenOut(change.node)
                || change.isInPlace && successor == node
            if owner != node || !change.isStalled || !givesWay {
                throw Obstacle(.busy(node, with: change, at: now))
            }
        }
        if !cluster.isMember(node) { throw Obstacle(.notMember(node)) }
        return try plan(of: node, with: successor, because: .request, for: request)
    }

    /// A replacement instead of a removal that would make a group too small. That is done for a silent
    /// node, and for one that leaves and has lost its disk. Nil if there is no successor.
    func insteadOfRemoval(of node: NodeID, because reason: Change.Reason) -> Verdict? {
        guard let successor = successors.best(for: node) else { return nil }
        switch reason {
        case .silence: return automatic(of: node, with: nil, because: .silence)
        case .leave:
            guard let known = nodes[node], cluster.mustRejoin(known) else { return nil }
            return automatic(of: node, with: successor, because: .policy)
        case .request, .policy, .replaced: return nil
        }
    }

    /// Starts or proposes a replacement that nobody has asked for, or waits for what forbids it.
    func automatic(of node: NodeID, with successor: NodeID?, because reason: Change.Reason)
        -> Verdict
    {
        removals.planOrWait(for: node) { () throws(Obstacle) in
            automation.verdict(limiting: .act(try plan(of: node, with: successor, because: reason)))
        }
    }

    /// Whether automation brings the node back by itself, and only lacks a person's word on its last copies.
    private func onlyGivesUpLastCopies(
        _ request: Request, of known: NodeState, _ successor: NodeID?
    )
        -> Bool
    {
        let node = known.identity.node
        let returnsByItself =
            !cluster.replacesLostDisksInPlace || !cluster.isMember(node)
            || changes[node]?.isInPlace == true
        guard successor ?? node == node, returnsByItself else { return false }
        if ProtectedCopies(situation).refusalIfLastCopiesAreMissing(on: node) != nil { return true }
        let isOnNewDisk = known.blank || cluster.refusalIfMemberOnOtherDisk(known.identity) != nil
        return successor != nil && !request.risks.isEmpty && isOnNewDisk
    }

    /// - Parameters:
    ///   - wanted: the successor; nil for any suitable node.
    ///   - request: nil for automation.
    private func plan(
        of node: NodeID, with wanted: NodeID?, because reason: Change.Reason,
        for request: Request? = nil
    ) throws(Obstacle) -> Events {
        var store = removals.diskToRemove(of: node)
        let successor = try chooseSuccessor(wanted, of: node, on: store, for: request)
        let name = successor.identity.node
        // A node with data leaves all its groups, and comes in again when that disk is cleared.
        let isRemoved = tombstones[successor.identity.store] != nil
        let clearsDisk = name == node && (!cluster.isStillBlank(successor) || isRemoved)
        if clearsDisk { store = successor.identity.store }
        let votesIn = cluster.groups(of: node).filter { group in
            // No member leaves a group in which the node already votes with its new disk.
            let memberDisk = groups[group]?.member(node)?.store ?? store
            return cluster.isVoter(node, in: group) && (memberDisk == store || clearsDisk)
        }
        try refuse(refusalIfLearnerWouldVote(successor, insteadOf: node))

        var change = Change(
            .replace, of: node, on: store, role: votesIn.isEmpty ? successor.role : .voter,
            because: reason, for: request, in: situation)
        change.newcomer = Change.Newcomer(node: name, store: successor.identity.store)
        let join = changes[name]
        if let join, !join.isStalled { change.requests += join.requests }
        // It continues a stalled replacement, and so fills the places which that one has emptied.
        if let earlier = changes[node], earlier.isInPlace { change.began = earlier.began }
        try refuse(ProtectedCopies(situation).refusal(for: Departure(change)))
        let proofs = votesIn.map {
            WantedSeats(situation).proveReplacement(change, in: $0, overrides: change.overrides)
        }
        if let refusal = proofs.compactMap(\.refusal).first { throw Obstacle(refusal, proofs) }

        var before =
            (request?.accepted.all ?? []) + removals.supersedeChange(of: node, by: .replace)
        if let join {
            before.append(.change(.superseded(name, by: .replace)))
            before += join.isStalled ? [.change(.ended(name, nil))] : []
        }
        return NodeChange(allocator, change).begin(proofs: proofs).after(before)
    }

    /// The wanted successor if it is fit. If none is wanted, a node that is back with a useless disk replaces
    /// itself, and any other node gets the best spare.
    private func chooseSuccessor(
        _ wanted: NodeID?, of node: NodeID, on store: StoreID, for request: Request?
    ) throws(Obstacle) -> NodeState {
        let isBack =
            nodes[node].map { $0.identity.store != store || cluster.hasLostEntries($0) } ?? false
        guard
            let name = wanted ?? (isBack ? node : nil)
                ?? successors.best(for: node, byRequest: request != nil),
            let successor = nodes[name]
        else { throw Obstacle(.noReplacement(node)) }
        try refuse(successors.refusalIfUnfit(successor, for: node))
        if let refusal = successors.refusalIfUnreliable(name, for: node),
            !(request?.overrides.contains { $0 == refusal.override } ?? false)
        {
            throw Obstacle(refusal)
        }
        for group in cluster.groups(of: node) {
            let conditions = ChangeConditions(ObservedGroup(situation, group, askedBy: node))
            try refuse(conditions.refusalIfCannotStart(name, insteadOf: node))
        }
        return successor
    }

    /// Rule 1.8: the refusal if the node is a learner of a group whose engine would give its successor a vote.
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
