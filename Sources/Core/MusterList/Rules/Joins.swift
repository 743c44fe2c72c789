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
        let founds = isRequested ? draft.list.index.memberCount == 0 : draft.list.origin == nil

        if let refusal = draft.whole.refusalIfSuspended
            ?? (isRequested ? nil : refusalOfAutomation(draft, founds: founds))
        {
            draft.withdrawProposals()
            return wait(for: refusal, &draft)
        }
        guard isRequested || mayAutomationAct(&draft) else { return }
        draft.withdrawProposals()
        if founds { return found(&draft) }
        guard draft.policy.hasData else { return draft.admit(.copied) }

        if let failure = node.failure, !draft.whole.hasReached(failure.retryAt) { return }
        guard let source = freeSource(draft) else { return wait(for: .noSource(node.name), &draft) }
        let order = CopyOrder(
            source: source, address: draft.list.nodes[source]?.profile.address ?? "",
            store: node.profile.store, attempt: attempt(of: node))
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

    /// Rule 10.1. The very first member also says whether the list has data, unless an operator has.
    private static func found(_ draft: inout NodeDraft) {
        if draft.list.origin == nil, draft.policy.sync == nil, !draft.node.profile.keepsData {
            var policy = draft.policy
            policy.sync = .nothing
            draft.whole.record(.list(.configured(policy)))
        }
        draft.admit(.founded)
    }

    private static func refusalOfAutomation(_ draft: NodeDraft, founds: Bool) -> ListRefusal? {
        let (node, policy) = (draft.node, draft.policy)
        if node.isExcluded { return .excluded(node.name) }
        if node.isMember { return node.refusal?.code == .ownData ? node.refusal : nil }
        // This comes first, so that nobody adds an unlisted node without knowing what that overwrites.
        if policy.hasData && !founds && !node.profile.isBlank { return .ownData(node.name) }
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

    /// After a failure, the search begins behind the last source, so that the attempts go round all of them.
    private static func freeSource(_ draft: NodeDraft) -> NodeID? {
        let (name, index, policy) = (draft.name, draft.list.index, draft.policy)
        // This decision may have cancelled the copies to and from the node.
        let busy = index.copies.filter { $0.key != name && $0.value != name }.map(\.value)
        guard busy.count < policy.concurrentSyncsMax else { return nil }
        func isFree(_ source: NodeID) -> Bool {
            source != name && busy.count { $0 == source } < policy.concurrentSyncsPerSourceMax
        }
        let failed = draft.node.failure.flatMap { index.sources.place(holding: $0.source) }
        let sources = index.sources.keys
        return sources.dropFirst(failed.map { $0 + 1 } ?? 0).first(where: isFree)
            ?? sources.first(where: isFree)
    }

    private static func attempt(of node: ListedNode) -> UInt32 {
        UInt32(clamping: UInt64(node.failure?.count ?? 0) + 1)
    }
}
