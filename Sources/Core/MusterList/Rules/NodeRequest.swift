import MusterValues

/// What does an operator's request about one node do?
struct NodeRequest {
    private let request: ListRequest
    private let approved: SequenceNumber?

    /// - Parameter approved: the proposal that the request carries out; nil if there is none.
    init(_ request: ListRequest, approving approved: SequenceNumber? = nil) {
        self.request = request
        self.approved = approved
    }

    func carryOut(_ change: ListRequest.Change, of name: NodeID, _ draft: inout Draft)
        throws(ListRefusal)
    {
        guard let node = draft.list.nodes[name] else { throw .unknownNode(name) }
        if !request.overridesHold, let refusal = draft.refusalIfHeld(node) { throw refusal }
        try draft.decide(about: node) { draft throws(ListRefusal) in
            if case .extend(let delay) = change { return try extend(by: delay, &draft) }
            if let refusal = draft.whole.refusalIfGroupsAreReported { throw refusal }
            draft.withdrawProposals(approving: approved)
            switch change {
            case .add(let role, let store):
                try check(role, store, of: draft.node)
                try add(&draft)
            case .copyAgain: try copyAgain(&draft)
            case .retry: try retry(&draft)
            case .adopt: try adopt(&draft)
            case .remove: try remove(&draft)
            case .cancel: try cancel(&draft)
            case .forget: try forget(&draft)
            case .extend: break
            }
        }
    }

    // MARK: Joins

    private func check(_ role: Role?, _ store: StoreID?, of node: ListedNode) throws(ListRefusal) {
        if let role, role != node.profile.role {
            throw .notForLists(instead: "a node states its role when it starts")
        }
        if let store, store != node.profile.store {
            throw .otherStore(node.name, has: node.profile.store)
        }
    }

    private func add(_ draft: inout NodeDraft) throws(ListRefusal) {
        if draft.node.isSynced { return }
        if let refusal = draft.whole.refusalIfSuspended ?? refusalIfUnfit(draft.node) {
            throw refusal
        }
        if draft.policy.hasData, draft.list.origin != nil, !draft.hasOtherSource {
            throw .noSource(draft.name)
        }
        draft.whole.record(.request(request.id, .accepted))
        draft.record(.joinRequested(request.id))
        Joins.advance(&draft)
    }

    private func copyAgain(_ draft: inout NodeDraft) throws(ListRefusal) {
        guard draft.node.isMember else { throw .notMember(draft.name) }
        // A copy of unconfirmed data must not replace the last confirmed data.
        if !request.acceptsLoss, draft.hasOtherSource,
            let refusal = DataTrust.refusalIfDataIsNeeded(draft)
        {
            throw refusal
        }
        draft.loseData(.request)
        try add(&draft)
    }

    private func retry(_ draft: inout NodeDraft) throws(ListRefusal) {
        guard draft.node.copy != nil || draft.node.failure != nil else {
            throw .notStalled(draft.name)
        }
        draft.cancelCopy(.request)
        try add(&draft)
    }

    /// Rule 10.3: the data of the node counts as that of the list.
    private func adopt(_ draft: inout NodeDraft) throws(ListRefusal) {
        let (node, list) = (draft.node, draft.list)
        if node.isDataUnconfirmed { return draft.record(.dataConfirmed) }
        if node.isSynced { return }
        if let refusal = refusalIfUnfit(node) { throw refusal }
        // A removed node has missed writes since then.
        let isOfAdoptedService = list.origin == .adopted && node.departure == nil
        let isOnDiskOfMember =
            node.profile.store != nil
            && list.nodes.all.contains { $0.isSynced && $0.profile.store == node.profile.store }
        let mayHaveSameData =
            node.profile.blank == false
            && (isOfAdoptedService || isOnDiskOfMember || list.awaitsConfirmation)
        let outdated =
            draft.policy.hasData && !mayHaveSameData ? list.nodes.sorted(where: \.isSynced) : []
        if !outdated.isEmpty && !request.acceptsLoss {
            throw .otherData(node.name, members: outdated.count)
        }

        draft.cancelCopy(.request)
        for member in outdated { draft.whole.record(.node(member.name, .dataLost(.request))) }
        for target in list.index.copies.keys where !outdated.isEmpty && target != node.name {
            draft.whole.record(.node(target, .copyCancelled(.sourceGone)))
        }
        draft.admit(.adopted)
    }

    private func refusalIfUnfit(_ node: ListedNode) -> ListRefusal? {
        if node.isLeaving { return .ended(node.name, .nodeLeaves) }
        if node.refusal?.code == .otherKind { return node.refusal }
        return node.liveness == .up ? nil : .nodeDown(node.name)
    }

    // MARK: Removals

    private func remove(_ draft: inout NodeDraft) throws(ListRefusal) {
        if !request.acceptsLoss, let refusal = DataTrust.refusalIfDataIsNeeded(draft) {
            throw refusal
        }
        if draft.node.isMember {
            // An approval only lets the delay have its effect, so the node may return by itself.
            if approved != nil { return draft.remove(because: .silence) }
            draft.remove(because: .request)
        }
        exclude(&draft)
    }

    private func cancel(_ draft: inout NodeDraft) throws(ListRefusal) {
        if draft.node.removal != nil && !draft.node.isLeaving {
            return draft.record(.removalCancelled(why: .request))
        }
        if let successor = draft.node.replacement.flatMap({ draft.list.nodes[$0.successor] }),
            successor.isSynced
        {
            return Replacements.fail(because: .superseded(draft.name, by: request.id), &draft)
        }
        guard draft.node.isCandidate else { throw .nothingToCancel(draft.name) }
        exclude(&draft)
    }

    /// The delay counts from now if the deadline has passed, as it can for a blocked removal.
    private func extend(by delay: Duration, _ draft: inout NodeDraft) throws(ListRefusal) {
        guard let removal = draft.node.removal else { throw .nothingToCancel(draft.name) }
        draft.record(.removalRescheduled(due: max(removal.due, draft.now) + delay, why: .extended))
    }

    private func exclude(_ draft: inout NodeDraft) {
        draft.endJoin(.request, .superseded(draft.name, by: request.id))
        if !draft.node.isExcluded { draft.record(.excluded) }
    }

    /// The node may count as up, because nobody has to report the end of a node that is no member.
    private func forget(_ draft: inout NodeDraft) throws(ListRefusal) {
        if draft.node.isMember { throw .stillMember(draft.name) }
        draft.endJoin(.request, .superseded(draft.name, by: request.id))
        draft.record(.forgotten)
    }
}
