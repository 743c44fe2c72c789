internal import MusterAdmission
package import MusterAllocator
internal import MusterIntents
package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 7.6: the requests about a change or a removal that exists already: `cancel`, `extend` and
/// `retry`.
package struct RequestsOnExistingChanges: ComponentWithAllocator {
    package let allocator: Allocator

    package init(_ allocator: Allocator) { self.allocator = allocator }

    private var requestAdmission: RequestAdmission { RequestAdmission(situation) }

    // MARK: Cancel and extend

    /// Cancels the waiting requests about the node, and its change or its pending removal.
    package func eventsForCancelRequest(_ request: Request, _ node: NodeID) throws(RefusalError)
        -> [Event]
    {
        let dropped = requestAdmission.eventsRejectingWaitingRequests(for: request) {
            $0.node == node
        }
        if !dropped.isEmpty, changes[node] == nil, nodes[node]?.removal == nil { return dropped }
        return try dropped + eventsCancellingChange(of: node, request).all
    }

    /// Postpones the node's pending removal by `delay`.
    package func eventsPostponingRemoval(of node: NodeID, by delay: Duration) throws(RefusalError)
        -> [Event]
    {
        guard let removal = nodes[node]?.removal else {
            throw RefusalError(
                requestAdmission.refusalIfUnknown(node)
                    ?? requestAdmission.refusalBecauseNoRemovalIsPending(of: node)
            )
        }
        // Count from now if the deadline has already passed, as it can for a blocked removal.
        return [.removal(.rescheduled(node, due: max(removal.due, now) + delay, why: .extended))]
    }

    private func eventsCancellingChange(of node: NodeID, _ request: Request) throws(RefusalError)
        -> NonEmptyEvents
    {
        try throwIfRefused(requestAdmission.refusalIfUnknown(node))
        let removalCancelled = Event.removal(.cancelled(node, why: .request))
        guard let change = changes[node] else {
            if nodes[node]?.removal != nil { return NonEmptyEvents(removalCancelled) }
            throw RefusalError(requestAdmission.refusalBecauseNoRemovalIsPending(of: node))
        }
        try throwIfRefused(Removals(allocator).refusalIfServerMayAddItself(inChangeOf: node))
        let nodeChange = NodeChange(allocator, change)
        let (ownedSeats, reason) = (
            seats.of(nodeChange.owner), Refusal.supersededBy(node, request.id.text)
        )
        // If the node is down, record the cancellation, so that automation does not try to remove
        // it again during this outage.
        let cancellationEvents =
            nodes[node]?.agent == .down && change.kind != .join ? [removalCancelled] : []
        switch change.kind {
        case .promote, .demote, .transfer: return nodeChange.eventsToEnd(reason)
        // It is too late to cancel in two cases. The successor may vote in some groups but not in
        // all, and automation would not finish adding it. Or the old member may already have left a
        // group.
        case .replace
        where cluster.hasPromotedSuccessor(change.withProgress(ownedSeats))
            && ownedSeats.contains(where: \.step.name.isEntry),
            .replace where nodeChange.mayHaveLeftAnyGroup:
            throw RefusalError(.tooLate(node))
        case .join, .replace:
            let ending =
                change.isStalled
                ? nodeChange.eventsToEnd(reason)
                : ChangeRecovery(nodeChange).eventsUndoingChange(reason)
            return ending.appending(cancellationEvents)
        case .remove, .leave: break
        }
        let seatsNotYetLeft = ownedSeats.filter { $0.group != nil && !$0.isDone && !$0.hasLeft }
        // Always allow cancelling the removal of a group's only voter, because that removal could
        // never finish.
        let isOnlyVoter = seatsNotYetLeft.contains {
            $0.group.flatMap { groups[$0]?.voters } == [node]
        }
        guard
            seatsNotYetLeft.count == ownedSeats.count
                || !seatsNotYetLeft.isEmpty && change.reason == .silence
                || isOnlyVoter
        else { throw RefusalError(.tooLate(node)) }
        return eventsCancellingRemovalAndRejoining(change, reason).appending(cancellationEvents)
    }

    /// The events that cancel a removal and let the node rejoin the groups that it has already
    /// left. If the removal had interrupted a join, that join starts again.
    func eventsCancellingRemovalAndRejoining(_ removal: Change, _ reason: Refusal) -> NonEmptyEvents
    {
        let (ownedSeats, ending) = (
            seats.of(.change(removal.node)), NodeChange(allocator, removal).eventsToEnd(reason)
        )
        let (joins, joinAdmission) = (Joins(allocator), JoinAdmission(situation))
        guard let nodeState = nodes[removal.node], nodeState.identity.store == removal.store,
            !nodeState.leaving,
            joinAdmission.refusalIfNodeIsUnfit(nodeState) == nil, !ownedSeats.isEmpty
        else { return ending }
        let wasJoining =
            ownedSeats.contains(where: \.step.added)
            && joinAdmission.mayJoinAutomatically(removal.node)
        let left = ownedSeats.filter { $0.hasLeft || $0.isDone }.compactMap(\.group)
        let join = joins.automaticJoin(of: nodeState, to: wasJoining ? .all : .list(left))
        guard let wanted = joins.seatsIfNeeded(by: join) else { return ending }
        return ending.appending(NodeChange(allocator, join).eventsToStart(with: wanted).all)
    }

    // MARK: Retry

    /// Retries a stalled or repeatedly failing change at once, without waiting for its backoff.
    package func eventsForRetryRequest(_ request: Request, _ node: NodeID) throws(RefusalError)
        -> NonEmptyEvents
    {
        try throwIfRefused(requestAdmission.refusalIfUnknown(node))
        let (plan, refusal) = try nextAttempt(of: node, request)
        let planWithAnswer = plan.all.flatMap { event -> [Event] in
            switch event {
            case .change(.started(var updated, let proofs)):
                updated.principal = request.principal
                updated.requests.append(request.id)
                updated.accept(request.overrides, risking: request.riskedGroups)
                return request.acceptanceEvents.all + [.change(.started(updated, proofs: proofs))]
            case .change(.ended(_, let refusal)):
                return [event, .request(.completed(request.id, refusal))]
            default: return [event]
            }
        }
        // An answer was added above only if the plan starts or ends the change. If none was added,
        // as for a mere proposal, refuse the request.
        guard planWithAnswer.count > plan.all.count, let events = NonEmptyEvents(planWithAnswer)
        else {
            throw RefusalError(refusal)
        }
        return events
    }

    /// The events of the change's next attempt, and the refusal to report if those events do not
    /// restart or end the change.
    private func nextAttempt(of node: NodeID, _ request: Request) throws(RefusalError) -> (
        NonEmptyEvents, Refusal
    ) {
        if var change = changes[node], case .stalled(let stalled, _) = change.phase {
            // The overrides of the request count for the proofs of this attempt.
            change.accept(request.overrides, risking: request.riskedGroups)
            let plan = try ChangeRecovery(NodeChange(allocator, change)).verdictRetryingChange()
            return (try plan.events(orThrow: stalled), stalled)
        }
        let notStalled = Refusal.notStalled(node)
        guard changes[node] == nil, let nodeState = nodes[node],
            nodeState.repetition?.isLong == true,
            case .act(let plan) = nodeState.removal == nil
                ? ChangeTriggers(allocator).verdict(on: node)
                : Removals(allocator).verdict(onSilent: node)
        else { throw RefusalError(notStalled) }
        return (plan, notStalled)
    }
}
