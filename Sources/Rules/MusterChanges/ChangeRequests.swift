internal import MusterAdmission
package import MusterAllocator
internal import MusterIntents
package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 7.6: the requests about a change or a removal that exists already: `cancel`, `extend` and `retry`.
package struct ChangeRequests: AllocatingComponent {
    package let allocator: Allocator

    package init(_ allocator: Allocator) { self.allocator = allocator }

    private var admission: RequestAdmission { RequestAdmission(situation) }

    // MARK: Cancel and extend

    /// Cancels the waiting requests about the node, and its change or its pending removal.
    package func cancel(_ request: Request, _ node: NodeID) throws(Obstacle) -> [Event] {
        let dropped = admission.dropWaitingRequests(for: request) { $0.node == node }
        if !dropped.isEmpty, changes[node] == nil, nodes[node]?.removal == nil { return dropped }
        return try dropped + cancelChange(of: node, request).all
    }

    /// Puts the pending removal of the node off.
    package func extendRemoval(of node: NodeID, by delay: Duration) throws(Obstacle) -> [Event] {
        guard let removal = nodes[node]?.removal else {
            throw Obstacle(
                admission.refusalIfUnknown(node) ?? admission.refusalWithoutPendingRemoval(of: node)
            )
        }
        // The deadline of a blocked removal may be in the past.
        return [.removal(.rescheduled(node, due: max(removal.due, now) + delay, why: .extended))]
    }

    private func cancelChange(of node: NodeID, _ request: Request) throws(Obstacle) -> Events {
        try refuse(admission.refusalIfUnknown(node))
        let stays = Event.removal(.cancelled(node, why: .request))
        guard let change = changes[node] else {
            if nodes[node]?.removal != nil { return Events(stays) }
            throw Obstacle(admission.refusalWithoutPendingRemoval(of: node))
        }
        try refuse(Removals(allocator).refusalIfVoteIsPending(inChangeOf: node))
        let intent = NodeChange(allocator, change)
        let (own, reason) = (seats.of(intent.owner), Refusal.supersededBy(node, request.id.text))
        // While the node stays silent, no other removal or replacement is to start.
        let after = nodes[node]?.liveness == .down && change.kind != .join ? [stays] : []
        switch change.kind {
        case .promote, .demote, .transfer: return intent.end(reason)
        // The successor votes in one group, and automation would never add it to the others.
        case .replace
        where cluster.hasReplaced(change.showing(own)) && own.contains(where: \.step.name.isEntry),
            .replace where intent.hasTakenOut:
            throw Obstacle(.tooLate(node))
        case .join, .replace:
            let over = change.isStalled ? intent.end(reason) : ChangeRecovery(intent).giveUp(reason)
            return over.then(after)
        case .remove, .leave: break
        }
        let untouched = own.filter { $0.group != nil && !$0.isDone && !$0.hasLeft }
        // The only voter of a group cannot leave it, so its removal would never end.
        let isOnlyVoter = untouched.contains { $0.group.flatMap { groups[$0]?.voters } == [node] }
        guard
            untouched.count == own.count || !untouched.isEmpty && change.reason == .silence
                || isOnlyVoter
        else { throw Obstacle(.tooLate(node)) }
        return cancelRemovalAndRejoin(change, reason).then(after)
    }

    /// Ends a removal. The node joins the groups again that it has left, or that its join was to bring it into.
    func cancelRemovalAndRejoin(_ removal: Change, _ reason: Refusal) -> Events {
        let (own, over) = (
            seats.of(.change(removal.node)), NodeChange(allocator, removal).end(reason)
        )
        let (joins, joinAdmission) = (Joins(allocator), JoinAdmission(situation))
        guard let known = nodes[removal.node], known.identity.store == removal.store,
            !known.leaving,
            joinAdmission.refusalIfNodeIsUnfit(known) == nil, !own.isEmpty
        else { return over }
        let wasJoining = own.contains(where: \.step.added) && joinAdmission.isInvited(removal.node)
        let left = own.filter { $0.hasLeft || $0.isDone }.compactMap(\.group)
        let join = joins.automaticJoin(of: known, to: wasJoining ? .all : .list(left))
        guard let wanted = joins.seatsIfNeeded(by: join) else { return over }
        return over.then(NodeChange(allocator, join).begin(with: wanted).all)
    }

    // MARK: Retry

    /// Continues a change at once that is stalled, or that pauses because it keeps failing.
    package func retry(_ request: Request, _ node: NodeID) throws(Obstacle) -> Events {
        try refuse(admission.refusalIfUnknown(node))
        let (plan, refusal) = try nextAttempt(of: node, request)
        let answered = plan.all.flatMap { event -> [Event] in
            switch event {
            case .change(.started(var again, let proofs)):
                again.principal = request.principal
                again.requests.append(request.id)
                again.accept(request.overrides, risking: request.riskedGroups)
                return request.accepted.all + [.change(.started(again, proofs: proofs))]
            case .change(.ended(_, let refusal)):
                return [event, .request(.completed(request.id, refusal))]
            default: return [event]
            }
        }
        // A plan that only proposes a replacement has neither begun nor ended the change.
        guard answered.count > plan.all.count, let events = Events(answered) else {
            throw Obstacle(refusal)
        }
        return events
    }

    /// The events of the next attempt, and the refusal for the case that they do not continue the change.
    private func nextAttempt(of node: NodeID, _ request: Request) throws(Obstacle) -> (
        Events, Refusal
    ) {
        if var change = changes[node], case .stalled(let stalled, _) = change.phase {
            // The overrides of the request count for the proofs of this attempt.
            change.accept(request.overrides, risking: request.riskedGroups)
            let plan = try ChangeRecovery(NodeChange(allocator, change)).planAgain()
            return (try plan.events(orElse: stalled), stalled)
        }
        let notStalled = Refusal.notStalled(node)
        guard changes[node] == nil, let known = nodes[node], known.repetition?.isLong == true,
            case .act(let plan) = known.removal == nil
                ? ChangeTriggers(allocator).verdict(on: node)
                : Removals(allocator).verdict(onSilent: node)
        else { throw Obstacle(notStalled) }
        return (plan, notStalled)
    }
}
