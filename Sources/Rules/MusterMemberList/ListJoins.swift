internal import MusterAdmission
internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Rules 10.1 to 10.4: what is the next step of a node that is up, but no member with the data?
///
/// The first node founds the cluster. Each later node copies the data from a member, and so does a member
/// that has lost it. An open copy has no deadline, because only the node knows how long it takes.
struct ListJoins: ListComponent {
    let situation: Situation

    func advance(_ decision: inout NodeDecision) {
        let (node, listing) = (decision.node, decision.node.listing)
        guard node.isCandidate, listing.copy == nil || !hasData else { return }
        let isRequested = !listing.requests.isEmpty
        let founds = isRequested ? list.index.memberCount == 0 : list.origin == nil

        if let refusal = refusalIfSuspended
            ?? (isRequested ? nil : refusalOfAutomation(node, founds: founds))
        {
            decision.withdrawProposals()
            return wait(for: refusal, &decision)
        }
        guard isRequested || mayAutomationAct(&decision) else { return }
        decision.withdrawProposals()
        if founds || !hasData { return decision.admit(founds ? .founded : .copied) }

        if let failure = listing.failure, !situation.hasReached(failure.retryAt) { return }
        guard let source = freeSource(for: node) else {
            return wait(for: .noSource(decision.name), &decision)
        }
        decision.record(.list(.copyOrdered(command(copyingTo: node, from: source))))
    }

    /// Rule 10.4: plans the next attempt. Requests fail when the quick attempts are used up.
    func recordFailure(_ reason: String, _ decision: inout NodeDecision) {
        guard let source = decision.node.listing.source else { return }
        let count = attempt(of: decision.node)
        let isStalled = count >= policy.attemptsMax
        let pause = isStalled ? policy.stallRetry : policy.backoff(afterFailures: count)
        let failure = Listing.Failure(
            count: count, source: source, reason: reason, retryAt: now + pause)
        decision.record(.list(.copyFailed(decision.name, failure)))
        if isStalled { decision.failRequests(.copyFailed(decision.name, count, reason)) }
    }

    private func refusalOfAutomation(_ node: NodeState, founds: Bool) -> Refusal? {
        let name = node.identity.node
        if node.listing.isExcluded { return .excluded(name) }
        if node.listing.isMember { return node.refused == .ownData(name) ? node.refused : nil }
        // This comes first, so that nobody adds an unlisted node without knowing what that overwrites.
        if hasData && !founds && !node.blank { return .ownData(name) }
        return JoinAdmission(situation).refusalByJoinPolicy(name)
    }

    private func mayAutomationAct(_ decision: inout NodeDecision) -> Bool {
        let name = decision.name
        if let refusal = automation.refusalIfHeldOrPaused(name) {
            wait(for: refusal, &decision)
            return false
        }
        return decision.node.listing.isMember
            ? decision.mayAct(.replacement, .replace(node: name, with: name))
            : decision.mayAct(
                .join, .add(node: name, role: decision.node.role, groups: .all, wipe: nil))
    }

    private func wait(for refusal: Refusal, _ decision: inout NodeDecision) {
        if decision.node.refused == refusal { return }
        decision.record(
            .node(.joinRefused(decision.name, store: decision.node.identity.store, refusal)))
    }

    /// After a failure, the search begins behind the last source, so that the attempts go round all of them.
    private func freeSource(for node: NodeState) -> NodeID? {
        let (name, index) = (node.identity.node, list.index)
        // This decision may have cancelled the copies to and from the node.
        let busy = index.copies.filter { $0.key != name && $0.value != name }.map(\.value)
        guard busy.count < policy.concurrentSyncsMax else { return nil }
        func isFree(_ source: NodeID) -> Bool {
            source != name && busy.count { $0 == source } < policy.concurrentSyncsPerSourceMax
        }
        let failed = node.listing.failure.flatMap { index.sources.place(holding: $0.source) }
        let sources = index.sources.keys
        return sources.dropFirst(failed.map { $0 + 1 } ?? 0).first(where: isFree)
            ?? sources.first(where: isFree)
    }

    private func command(copyingTo node: NodeState, from source: NodeID) -> Command {
        var command = Command(
            action: .syncGroup(source: source, scope: .full), group: MemberList.group,
            node: node.identity.node, store: node.identity.store, executor: node.identity,
            require: nil,
            notAfter: now + policy.catchUpTimeout, attempt: attempt(of: node))
        command.address = nodes[source]?.address ?? ""
        return command
    }

    private func attempt(of node: NodeState) -> UInt32 {
        UInt32(clamping: UInt64(node.listing.failure?.count ?? 0) + 1)
    }
}
