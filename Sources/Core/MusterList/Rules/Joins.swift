import MusterValues

/// Rules 10.1 to 10.4: what is the next step of a node that is up, but no member with the data?
///
/// The first node founds the list. Each later node copies the data from a member, and so does a member
/// that has lost it. An open copy has no deadline, because only the node knows how long it takes.
enum Joins {
    static func advance(_ draft: inout NodeDraft) {
        let node = draft.node
        guard node.isCandidate, node.copy == nil || !draft.policy.hasData,
            node.refusal?.code != .otherKind
        else { return }
        let isRequested = !node.requests.isEmpty
        let founds = draft.list.origin == nil

        if let refusal = draft.whole.refusalIfSuspended
            ?? (isRequested ? nil : refusalOfAutomation(draft, founds: founds))
        {
            draft.withdrawProposals()
            return wait(for: refusal, &draft)
        }
        guard isRequested || mayAutomationAct(&draft) else { return }
        draft.withdrawProposals()
        if founds { return draft.admit(.founded) }
        guard draft.policy.hasData else { return draft.admit(.copied) }

        if let failure = node.failure, !draft.whole.hasReached(failure.retryAt) { return }
        guard let source = freeSource(&draft) else {
            return wait(for: .noSource(node.name), &draft)
        }
        var order = CopyOrder(
            source: source, address: draft.list.nodes[source]?.profile.address ?? "",
            store: node.profile.store, attempt: attempt(of: node), overwrites: mayOverwrite(draft))
        order.process = node.profile.mark.process
        draft.record(.copyOrdered(order))
    }

    /// Rule 10.4: plans the next attempt. Requests fail when the quick attempts are used up.
    static func recordFailure(_ reason: String, _ draft: inout NodeDraft) {
        guard let source = draft.node.copy?.order.source else { return }
        let (count, policy) = (attempt(of: draft.node), draft.policy)
        let isStalled = count >= policy.attemptsMax
        let pause =
            isStalled
            ? policy.stallRetry
            : .backoff(afterFailures: count, from: policy.backoffMin, to: policy.backoffMax)
        let failure = CopyFailure(
            count: count, source: source, reason: reason, retryAt: draft.now + pause)
        draft.record(.copyFailed(failure))
        if isStalled { draft.failRequests(.copyFailed(draft.name, failure)) }
    }

    private static func refusalOfAutomation(_ draft: NodeDraft, founds: Bool) -> ListRefusal? {
        let (node, policy) = (draft.node, draft.policy)
        if node.isExcluded { return .excluded(node.name) }
        // This comes first, so that nobody adds an unlisted node without knowing what that overwrites.
        let hasOtherData = founds ? node.profile.founded != nil : node.hasOwnData
        if policy.hasData && hasOtherData { return .ownData(node.name) }
        if node.isMember { return nil }
        // An empty founder would take the place of the data that waits for a person.
        if founds, policy.hasData,
            draft.list.nodes.all.contains(where: { $0.profile.founded != nil })
        {
            return .noSource(node.name)
        }
        return policy.restrictsJoins && !policy.listed.contains(node.name)
            ? .notListed(node.name) : nil
    }

    private static func mayAutomationAct(_ draft: inout NodeDraft) -> Bool {
        if let refusal = draft.whole.refusalIfHeldOrPaused(draft.node) {
            wait(for: refusal, &draft)
            return false
        }
        return draft.mayAct(draft.node.isMember ? .replacement : .join)
    }

    private static func wait(for refusal: ListRefusal, _ draft: inout NodeDraft) {
        if draft.node.refusal != refusal { draft.record(.joinRefused(refusal)) }
    }

    /// Rule 10.2. A request to replace another member says nothing about the data of this node.
    private static func mayOverwrite(_ draft: NodeDraft) -> Bool {
        let node = draft.node
        // A removed node has had the data since it said that it was blank.
        let isBlank = node.profile.blank == true && node.departure?.at ?? .zero < node.started
        return isBlank || node.isMember && node.isDataGivenUp
            || node.requests.contains { !draft.whole.isReplacement($0) }
    }

    /// After a failure, the search begins behind the last source, so that the attempts go round all of them.
    private static func freeSource(_ draft: inout NodeDraft) -> NodeID? {
        let busy = busySources(&draft)
        let (list, policy, whole) = (draft.list, draft.policy, draft.whole)
        guard busy.count < policy.concurrentSyncsMax else { return nil }
        // This decision may have taken the data from the node itself, and may have displaced others.
        func isFree(_ source: NodeID) -> Bool {
            !whole.isChanged(source)
                && busy.count { $0 == source } < policy.concurrentSyncsPerSourceMax
        }
        // Rule 10.16: a node rather waits for confirmed data than copies unconfirmed data.
        let hasConfirmed = list.index.sources.contains { !whole.isChanged($0) }
        let sources = hasConfirmed ? list.index.sources : list.index.unconfirmedSources
        if let failed = draft.node.failure?.source, sources.contains(failed),
            let next = sources.first(where: { $0 > failed && isFree($0) })
        {
            return next
        }
        return sources.first(where: isFree)
    }

    /// Rule 10.4: the source of each open copy whose node shows that it still runs, or has only just begun.
    private static func busySources(_ draft: inout NodeDraft) -> [NodeID] {
        var busy: [NodeID] = []
        for (name, source) in draft.list.index.copies where !draft.whole.endsCopy(to: name) {
            guard let target = draft.list.nodes[name], target.liveness == .up,
                let copy = target.copy
            else { continue }
            let limit = copy.since + draft.policy.copyLimit
            if target.isWatched(under: draft.policy) || !draft.whole.hasReached(limit) {
                busy.append(source)
            }
        }
        return busy
    }

    private static func attempt(of node: ListedNode) -> UInt32 {
        UInt32(clamping: UInt64(node.failure?.count ?? 0) + 1)
    }
}
