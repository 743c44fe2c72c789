internal import MusterAdmission
internal import MusterAllocator
internal import MusterChanges
internal import MusterLiveness
internal import MusterModel
internal import MusterPermits
internal import MusterReports
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Section 7 of the rules: hands each request to the component that carries it out, and records the
/// answer.
///
/// ```
///                         ┌─► completed   it has had its whole effect
///  request ─► admission ──┼─► accepted    it has started a change, and is answered at its end
///                ▲        ├─► rejected    with the reason, and the proofs that show it
///                └────────┴── waits       for evidence that is about to come
/// ```
///
/// A request has no effect if its id is already recorded in the state, so a sender may safely
/// repeat a request.
struct RequestDispatcher: ComponentWithAllocator {
    let allocator: Allocator

    init(_ allocator: Allocator) { self.allocator = allocator }

    private var requestAdmission: RequestAdmission { RequestAdmission(situation) }

    /// The events of a new request.
    ///
    /// - Parameter appendedAt: when the request was appended; nil for a dry run.
    func eventsAnswering(_ request: Request, appendedAt: Timestamp?) -> [Event] {
        let isKnown = cluster.requests.contains { $0.id == request.id }
        if isKnown || cluster.waitingRequest(request.id) != nil { return [] }
        do {
            return try situation.withRequestContext(isDryRun: appendedAt == nil) {
                () throws(RefusalError) in
                try throwIfRefused(
                    requestAdmission.refusalAtArrival(of: request, appendedAt: appendedAt))
                return try dispatch(request).all
            }
        } catch {
            let wait = appendedAt.flatMap {
                requestAdmission.eventDeferringRequest(
                    request, after: error.refusal, appendedAt: $0)
            }
            return [wait ?? .request(.rejected(request.id, error.refusal, proofs: error.proofs))]
        }
    }

    /// Rule 7.12: decides again on a request that has been waiting for fresh reports.
    func verdict(on waiting: WaitingRequest) -> Verdict {
        let (request, hasExpired) = (waiting.request, situation.hasReached(waiting.until))
        do {
            let events = try situation.withRequestContext(correlation: waiting.correlation) {
                () throws(RefusalError) in
                try throwIfRefused(requestAdmission.refusalAtArrival(of: request, appendedAt: nil))
                return try dispatch(request)
            }
            guard hasExpired else { return .act(events.prepending([waiting.waitEndedEvent])) }
            let age = now - waiting.until + request.validFor
            return .act(waiting.rejectionEvents(.expired(age, request.validFor)))
        } catch {
            guard !hasExpired, PendingEvidence(situation).expectsReportsSoon(after: error.refusal)
            else { return .act(waiting.rejectionEvents(error.refusal, proofs: error.proofs)) }
            return .wait(Wait(.refusal(error.refusal), until: .time(waiting.until)))
        }
    }

    private func dispatch(_ request: Request) throws(RefusalError) -> NonEmptyEvents {
        func withCompletion(_ events: [Event]) -> NonEmptyEvents {
            request.completionEvents.prepending(events)
        }
        func permitRequest(of node: NodeID) throws(RefusalError) -> PermitRequest {
            try PermitRequest(situation, request, about: node)
        }
        let (holds, moves) = (MaintenanceHolds(situation), PlacementRequests(allocator))
        let (roles, changeRequests) = (RoleChanges(allocator), RequestsOnExistingChanges(allocator))
        switch request.action.unnamed {
        // Requests that change a node's membership.
        case .add(let node, let role, let groups, let wipe):
            return try Joins(allocator).eventsForAddRequest(
                request, node, as: role, to: groups, wipe: wipe)
        case .remove(let node): return try Removals(allocator).eventsForRemoveRequest(request, node)
        case .replace(let node, let successor):
            return try Replacements(allocator).eventsForReplaceRequest(
                request, node, with: successor)
        case .promote(let node): return try roles.eventsStartingPromotion(request, node)
        case .demote(let node): return try roles.eventsStartingDemotion(request, node)
        case .transfer(let group, let node):
            return try roles.eventsStartingTransfer(request, group, to: node)
        case .readdress(let node): return try eventsCorrectingAddress(of: node, request)
        case .approve(let proposal): return try eventsApprovingProposal(proposal, request)
        case .retry(let node): return try changeRequests.eventsForRetryRequest(request, node)
        case .cancel(let node):
            return try withCompletion(changeRequests.eventsForCancelRequest(request, node))
        case .extend(let node, let delay) where request.permit == nil:
            return try withCompletion(changeRequests.eventsPostponingRemoval(of: node, by: delay))
        // Requests that move replicas.
        case .move(let group, let old, let new):
            return try moves.eventsStartingMove(request, of: group, from: old, to: new)
        case .drain(let node): return try moves.eventsStartingDrain(request, node)
        case .cancelMove(let group):
            return try withCompletion(moves.eventsCancellingMove(request, of: group).all)
        case .place: return try withCompletion(moves.eventsStartingDueMoves(request))
        // Requests about permits, holds and pauses.
        case .permit(let node, let length):
            return try withCompletion(permitRequest(of: node).eventsGrantingPermit(for: length))
        case .extend(let node, let delay):
            return try withCompletion(permitRequest(of: node).eventsExtendingPermit(by: delay))
        case .finish(let node, let settling, let needsBoot):
            return try permitRequest(of: node).eventsRecordingOwnerFinished(
                settling: settling, needsBoot: needsBoot)
        case .hold(let node, let length):
            return try withCompletion(holds.eventsHoldingNode(request, node, for: length))
        case .release, .resume:
            return try withCompletion(ClaimRequest(situation, request).eventsEndingClaims())
        case .pause(let length):
            return try withCompletion(holds.eventsPausingAutomation(request, for: length))
        case .named: preconditionFailure("a claim has one name")
        // Requests about the cluster as a whole.
        case .configure(let patch):
            return try withCompletion(eventsChangingPolicy(patch, by: request.id))
        case .adopt(let node):
            try throwIfRefused(
                requestAdmission.refusalIfClusterHasNoPolicy
                    ?? node.flatMap(requestAdmission.refusalIfUnknown))
            return try withCompletion(AdoptRequests(situation).events(adopting: node))
        case .forget(let node?):
            return try withCompletion(
                ForgetRequests(allocator).eventsForgettingNode(node, by: request.id))
        case .forget(nil):
            return try withCompletion(
                ForgetRequests(allocator).eventsForgettingCluster(by: request.id))
        }
    }

    private func eventsChangingPolicy(_ patch: PolicyPatch, by request: RequestID)
        throws(RefusalError) -> [Event]
    {
        let new = patch.applied(to: policy)
        try throwIfRefused(new.invalidity)
        // Placement cannot be switched off during a move, because nodes would then join all groups
        // and conflict with that move.
        if new.replicas == 0, cluster.isPlaced,
            let (group, move) = cluster.movesByGroup.first
        {
            throw RefusalError(.busy(move.change.node, with: move.change, group: group, at: now))
        }
        if new == cluster.policy { return [] }
        return try (new.membership == .events ? eventsMakingWayForList(by: request) : []) + [
            .cluster(.policyConfigured(new))
        ]
            + RemovalDeadlines(situation).events(afterPolicyBecomes: new)
    }

    /// Rule 10.11: the events that have to come before a policy that makes the cluster a list of members.
    private func eventsMakingWayForList(by request: RequestID) throws(RefusalError) -> [Event] {
        let hasRaftNodes = nodes.hasValue { !$0.groups.isEmpty || $0.isAdmitted || $0.hasPermit }
        guard groups.isEmpty, changes.isEmpty, !hasRaftNodes else {
            throw RefusalError(
                .invalidPolicy(
                    "the cluster has Raft groups, whose members lifecycle events cannot decide"))
        }
        return cluster.waiting.flatMap { $0.rejectionEvents(.supersededBy(nil, request.text)).all }
            + (cluster.freeze == nil ? [] : [.cluster(.thawed)])
    }

    private func eventsCorrectingAddress(of node: NodeID, _ request: Request) throws(RefusalError)
        -> NonEmptyEvents
    {
        try throwIfRefused(requestAdmission.refusalIfClusterHasNoPolicy)
        guard let nodeState = nodes[node] else { throw RefusalError(.unknownNode(node)) }
        return try AddressRepair(situation, nodeState).events(for: request)
    }

    /// Carries out the request that a proposal contains.
    private func eventsApprovingProposal(_ id: SequenceNumber, _ request: Request)
        throws(RefusalError) -> NonEmptyEvents
    {
        guard let proposal = cluster.proposals.first(where: { $0.id == id && $0.withheld == nil })
        else {
            let why = cluster.proposalsPast.last { $0.id == id }?.why
            throw RefusalError(.noProposal(why?.nodes ?? [], id, why?.sentence))
        }
        var proposed = request
        proposed.action = proposal.action
        try throwIfRefused(
            OpenProposals(allocator).refusalIfOutdated(proposal)
                ?? requestAdmission.refusalIfAboutHeldNode(proposed))
        return try dispatch(proposed).prepending([
            .proposal(.ended(proposal.rule, proposal.node, nil))
        ])
    }
}
