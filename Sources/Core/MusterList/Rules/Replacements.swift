import MusterValues

/// Rule 10.20: how does one node take the place of another?
///
/// The successor joins as by any request. The request is answered when the old member is removed, which takes a
/// decision of its own, because each decision changes at most one member.
enum Replacements {
    static func request(
        _ request: ListRequest, of old: NodeID, by successor: NodeID, _ draft: inout Draft
    ) throws(ListRefusal) {
        guard let member = draft.list.nodes[old] else { throw .unknownNode(old) }
        guard let new = draft.list.nodes[successor] else { throw .unknownNode(successor) }
        guard member.isMember else { throw .notMember(old) }
        guard new.liveness == .up else { throw .nodeDown(successor) }
        if new.isLeaving { throw .ended(successor, .nodeLeaves) }
        if new.isSynced, !isWarmingUp(new, beside: member) {
            return try NodeRequest(request).carryOut(.remove, of: old, &draft)
        }

        if let open = member.replacement { throw .beingReplaced(old, by: open.successor) }
        if !request.overridesHold, let refusal = draft.refusalIfHeld(member) { throw refusal }
        if member.mayHaveNewestData && !request.acceptsLoss { throw .newestData(old) }
        if draft.policy.hasData && !new.isSynced && new.hasOwnData { throw .ownData(successor) }
        let replacement = Replacement(
            successor: successor, request: request.id, acceptsLoss: request.acceptsLoss)
        draft.record(.node(old, .standing(.replacementRequested(replacement))))
        if new.isSynced { return draft.record(.request(request.id, .accepted)) }
        try NodeRequest(request).carryOut(.add(role: nil, store: nil), of: successor, &draft)
    }

    /// Removes the member if its successor has the data, and ends a replacement that has failed.
    static func advance(_ draft: inout NodeDraft) {
        guard let replacement = draft.node.replacement else { return }
        let successor = draft.list.nodes[replacement.successor]
        if successor?.requests.contains(replacement.request) == true { return }
        if let successor, isWarmingUp(successor, beside: draft.node) { return }
        let obstacle =
            successor?.isSynced == true && successor?.liveness == .up
                && successor?.isLeaving == false
            ? draft.whole.refusalIfSuspended
                ?? (replacement.acceptsLoss ? nil : DataTrust.refusalIfDataIsNeeded(draft))
            : .nodeDown(replacement.successor)
        guard let obstacle else {
            draft.remove(because: .request)
            return draft.record(.excluded)
        }
        fail(because: obstacle, &draft)
    }

    /// Ends the replacement of the member, which stays.
    static func fail(because obstacle: ListRefusal, _ draft: inout NodeDraft) {
        guard let request = draft.node.replacement?.request else { return }
        draft.record(.replacementEnded)
        if draft.list.isOpen(request) { draft.whole.record(.request(request, .failed(obstacle))) }
    }

    /// Whether the successor has the data, but cannot take over the traffic of the old member yet.
    static func isWarmingUp(_ successor: ListedNode, beside old: ListedNode) -> Bool {
        successor.isSynced && successor.liveness != .down && !successor.isLeaving
            && successor.notReady != nil && old.notReady == nil
    }
}

extension Draft {
    /// Whether the request is a replacement whose old member is still there.
    func isReplacement(_ request: RequestID) -> Bool {
        let isNew = outcome.events.contains { event in
            guard case .node(_, .standing(.replacementRequested(let new))) = event else {
                return false
            }
            return new.request == request
        }
        return isNew
            || list.index.departing.contains {
                list.nodes[$0]?.replacement?.request == request
            }
    }
}

extension MemberList {
    /// Whether the request was accepted, and has no outcome yet.
    func isOpen(_ request: RequestID) -> Bool {
        answers.last { $0.request == request }?.outcome == .accepted
    }
}
