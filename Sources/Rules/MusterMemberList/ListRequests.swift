internal import MusterAdmission
internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// What do the requests of operators mean for a list of members?
///
/// A request for a copy is answered when the node has the data. All others are answered at once.
struct ListRequests: ListComponent {
    let situation: Situation

    /// Nil if the request is answered as in any cluster.
    func events(for request: Request, approving proposal: SequenceNumber? = nil)
        throws(RefusalError) -> [Event]?
    {
        func decide(
            _ name: NodeID, _ step: (Request, inout NodeDecision) throws(RefusalError) -> Void
        ) throws(RefusalError) -> [Event] {
            try throwIfRefused(refusalIfRaftIsReported)
            guard let node = nodes[name] else { throw RefusalError(.unknownNode(name)) }
            var decision = NodeDecision(node, situation)
            decision.withdrawProposals(approving: proposal)
            try step(request, &decision)
            let isAccepted = decision.events.contains(.request(.accepted(request.id, nil)))
            return decision.events + (isAccepted ? [] : request.completionEvents.all)
        }

        switch request.action.unnamed {
        case .add(let node, _, _, _): return try decide(node, add)
        case .replace(let node, let successor) where successor == node:
            return try decide(node, copyAgain)
        case .retry(let node): return try decide(node, retry)
        case .remove(let node): return try decide(node, remove)
        case .cancel(let node): return try decide(node, cancel)
        case .adopt(let node?): return try decide(node, adopt)
        case .forget(let node?): return try decide(node, forget)
        case .adopt(nil):
            let isInDoubt = list.awaitsConfirmation || list.raftReport != nil
            return (isInDoubt ? [.list(.confirmed)] : [])
                + request.completionEvents.all
        case .approve(let id):
            guard let open = cluster.proposals.first(where: { $0.id == id && $0.withheld == nil })
            else { return nil }
            var proposed = request
            proposed.action = open.action
            try throwIfRefused(RequestAdmission(situation).refusalIfAboutHeldNode(proposed))
            return try events(for: proposed, approving: id)
        case .configure, .extend, .hold, .release, .pause, .resume, .named, .forget(nil): return nil
        case .replace:
            throw RefusalError(.onlyForRaft("add the new node, and then remove the old one"))
        case .holdUntilBack, .holdUntilFinished, .finish:
            throw RefusalError(.onlyForRaft("a plain hold keeps a stopped node in the list"))
        case .promote, .demote, .transfer, .drain, .move, .cancelMove, .place, .readdress:
            throw RefusalError(
                .onlyForRaft("a node states its role and its address when it starts"))
        }
    }

    // MARK: Joins

    private func add(_ request: Request, _ decision: inout NodeDecision) throws(RefusalError) {
        let name = decision.name
        try throwIfRefused(RequestAdmission(situation).refusalIfNamesAreUnknown(in: request.action))
        if case .add(_, let role, _, let disk) = request.action {
            if role != .voter && role != decision.node.role {
                throw RefusalError(.onlyForRaft("a node states its role when it starts"))
            }
            if let disk, disk != decision.node.identity.store {
                throw RefusalError(.otherStore(name, decision.node.identity.store.description))
            }
        }
        if decision.node.listing.isSynced { return }
        try throwIfRefused(refusalIfSuspended ?? refusalIfAway(decision.node))
        if hasData, list.index.memberCount > 0, !hasSource(besides: name) {
            throw RefusalError(.noSource(name))
        }
        decision.record(.request(.accepted(request.id, nil)))
        decision.record(.list(.joinRequested(name, request.id)))
        joins.advance(&decision)
    }

    private func copyAgain(_ request: Request, _ decision: inout NodeDecision) throws(RefusalError)
    {
        guard decision.node.listing.isMember else { throw RefusalError(.notMember(decision.name)) }
        decision.loseData(.request)
        try add(request, &decision)
    }

    private func retry(_ request: Request, _ decision: inout NodeDecision) throws(RefusalError) {
        let listing = decision.node.listing
        guard listing.copy != nil || listing.failure != nil else {
            throw RefusalError(.notStalled(decision.name))
        }
        decision.cancelCopy(.request)
        try add(request, &decision)
    }

    /// Rule 10.3: the data of the node counts as that of the cluster.
    private func adopt(_ request: Request, _ decision: inout NodeDecision) throws(RefusalError) {
        if decision.node.listing.isSynced { return }
        try throwIfRefused(refusalIfAway(decision.node))
        // A removed node has missed writes since then.
        let isOfAdoptedService = list.origin == .adopted && decision.node.listing.departure == nil
        let mayHaveSameData =
            !decision.node.blank && (isOfAdoptedService || list.awaitsConfirmation)
        let outdated =
            hasData && !mayHaveSameData ? nodes.filter(\.value.listing.isSynced).map(\.key) : []
        if !outdated.isEmpty && !acceptsLoss(request) {
            throw RefusalError(.otherData(decision.name, outdated.count))
        }

        decision.cancelCopy(.request)
        for member in outdated { decision.record(.list(.dataLost(member, how: .request))) }
        for target in list.index.copies.keys where !outdated.isEmpty && target != decision.name {
            decision.record(.list(.copyCancelled(target, why: .sourceGone)))
        }
        decision.admit(.adopted)
    }

    private func refusalIfAway(_ node: NodeState) -> Refusal? {
        if node.leaving { return .ended(node.identity.node, .nodeLeaves) }
        return node.liveness == .up ? nil : .nodeDown(node.identity.node)
    }

    // MARK: Removals

    private func remove(_ request: Request, _ decision: inout NodeDecision) throws(RefusalError) {
        if !acceptsLoss(request) { try throwIfRefused(removals.refusalIfLastCopy(decision.node)) }
        if decision.node.listing.isMember {
            // An approval only lets the delay have its effect, so the node may return by itself.
            if decision.events.contains(.proposal(.ended(.removal, decision.name, nil))) {
                return decision.remove(because: .silence)
            }
            decision.remove(because: .request)
        }
        exclude(request, &decision)
    }

    private func cancel(_ request: Request, _ decision: inout NodeDecision) throws(RefusalError) {
        if decision.node.removal != nil && !decision.node.leaving {
            return decision.record(.removal(.cancelled(decision.name, why: .request)))
        }
        guard decision.node.isCandidate else { throw RefusalError(.nothingToCancel(decision.name)) }
        exclude(request, &decision)
    }

    private func exclude(_ request: Request, _ decision: inout NodeDecision) {
        decision.endJoin(.request, .supersededBy(decision.name, request.id.text))
        if !decision.node.listing.isExcluded { decision.record(.list(.excluded(decision.name))) }
    }

    /// The node may count as up, because nobody has to report the end of a node that is no member.
    private func forget(_ request: Request, _ decision: inout NodeDecision) throws(RefusalError) {
        if decision.node.listing.isMember { throw RefusalError(.stillMember(decision.name)) }
        decision.endJoin(.request, .supersededBy(decision.name, request.id.text))
        decision.record(.node(.forgotten(decision.name)))
    }

    private func acceptsLoss(_ request: Request) -> Bool {
        request.overrides.contains(.protected)
            || request.riskedGroups.contains { $0 == "*" || $0 == MemberList.group.text }
    }
}
