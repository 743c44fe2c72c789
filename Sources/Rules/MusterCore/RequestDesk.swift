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

/// Section 7 of the rules: hands each request to the component that carries it out, and records the answer.
///
/// ```
///                         ┌─► completed   it has had its whole effect
///  request ─► admission ──┼─► accepted    it has started a change, and is answered at its end
///                ▲        ├─► rejected    with the reason, and the proofs that show it
///                └────────┴── waits       for evidence that is about to come
/// ```
///
/// A request with an id that the state knows has no effect, so a sender may repeat it.
struct RequestDesk: AllocatingComponent {
    let allocator: Allocator

    init(_ allocator: Allocator) { self.allocator = allocator }

    private var admission: RequestAdmission { RequestAdmission(situation) }

    /// The events of a new request.
    ///
    /// - Parameter said: when the request was appended; nil for a dry run.
    func answer(_ request: Request, said: Timestamp?) -> [Event] {
        let isKnown = cluster.requests.contains { $0.id == request.id }
        if isKnown || cluster.waiting(request.id) != nil { return [] }
        do {
            return try situation.decidingRequest(isDryRun: said == nil) { () throws(Obstacle) in
                try refuse(admission.refusalAtArrival(of: request, said: said))
                return try carryOut(request).all
            }
        } catch {
            let wait = said.flatMap { admission.wait(of: request, after: error.refusal, said: $0) }
            return [wait ?? .request(.rejected(request.id, error.refusal, proofs: error.proofs))]
        }
    }

    /// Rule 7.12: decides a request again that waits for evidence.
    func verdict(on waiting: WaitingRequest) -> Verdict {
        let (request, hasExpired) = (waiting.request, situation.hasCome(waiting.until))
        do {
            let events = try situation.decidingRequest(correlation: waiting.correlation) {
                () throws(Obstacle) in
                try refuse(admission.refusalAtArrival(of: request, said: nil))
                return try carryOut(request)
            }
            guard hasExpired else { return .act(events.after([waiting.ended])) }
            let age = now - waiting.until + request.validFor
            return .act(waiting.refused(.expired(age, request.validFor)))
        } catch {
            guard !hasExpired, PendingEvidence(situation).isAboutToCome(after: error.refusal) else {
                return .act(waiting.refused(error.refusal, proofs: error.proofs))
            }
            return .wait(Wait(.refusal(error.refusal), until: .time(waiting.until)))
        }
    }

    private func carryOut(_ request: Request) throws(Obstacle) -> Events {
        func done(_ events: [Event]) -> Events { request.completed.after(events) }
        func permits(of node: NodeID) throws(Obstacle) -> PermitRequest {
            try PermitRequest(situation, request, about: node)
        }
        let (holds, moves) = (Holds(situation), PlacementRequests(allocator))
        let (roles, running) = (RoleChanges(allocator), ChangeRequests(allocator))
        switch request.action {
        // Changes of nodes.
        case .add(let node, let role, let groups, let wipe):
            return try Joins(allocator).add(request, node, as: role, to: groups, wipe: wipe)
        case .remove(let node): return try Removals(allocator).remove(request, node)
        case .replace(let node, let successor):
            return try Replacements(allocator).replace(request, node, with: successor)
        case .promote(let node): return try roles.promote(request, node)
        case .demote(let node): return try roles.demote(request, node)
        case .transfer(let group, let node): return try roles.transfer(request, group, to: node)
        case .readdress(let node): return try correctAddress(of: node, request)
        case .approve(let proposal): return try approve(proposal, request)
        case .retry(let node): return try running.retry(request, node)
        case .cancel(let node): return try done(running.cancel(request, node))
        case .extend(let node, let delay) where request.permit == nil:
            return try done(running.extendRemoval(of: node, by: delay))
        // Replicas.
        case .move(let group, let old, let new):
            return try moves.move(request, of: group, from: old, to: new)
        case .drain(let node): return try moves.drain(request, node)
        case .cancelMove(let group): return try done(moves.cancelMove(request, of: group).all)
        case .place: return try done(moves.place(request))
        // Permits, holds and pauses.
        case .holdUntilBack(let node, let length):
            return try done(permits(of: node).grant(until: .back, for: length))
        case .holdUntilFinished(let node, let length):
            return try done(permits(of: node).grant(until: .finished, for: length))
        case .extend(let node, let delay): return try done(permits(of: node).extend(by: delay))
        case .finish(let node, let settling, let needsBoot):
            return try permits(of: node).finish(settling: settling, needsBoot: needsBoot)
        case .hold(let node, let length): return try done(holds.hold(request, node, for: length))
        case .release(let node): return try done(holds.release(request, node))
        case .pause(let length): return try done(holds.pause(request, for: length))
        case .resume: return try done(holds.resume())
        // The cluster.
        case .configure(let patch): return try done(configure(patch))
        case .adopt(let node):
            try refuse(admission.refusalIfUnmanaged ?? node.flatMap(admission.refusalIfUnknown))
            return try done(Adoption(situation).events(adopting: node))
        case .forget(let node?): return try done(Forgetting(allocator).forget(node, by: request.id))
        case .forget(nil): return try done(Forgetting(allocator).forgetCluster(by: request.id))
        }
    }

    private func configure(_ patch: PolicyPatch) throws(Obstacle) -> [Event] {
        let new = patch.applied(to: policy)
        try refuse(new.invalidity)
        // Without placement, nodes join all groups. That would collide with a move in progress.
        if new.replicas == 0, cluster.isPlaced, let (group, move) = cluster.movesByGroup.first {
            throw Obstacle(.busy(move.change.node, with: move.change, group: group, at: now))
        }
        if new == cluster.policy { return [] }
        return [.cluster(.policyConfigured(new))]
            + RemovalDeadlines(situation).events(afterPolicyBecomes: new)
    }

    private func correctAddress(of node: NodeID, _ request: Request) throws(Obstacle) -> Events {
        try refuse(admission.refusalIfUnmanaged)
        guard let known = nodes[node] else { throw Obstacle(.unknownNode(node)) }
        return try AddressRepair(situation, known).events(for: request)
    }

    /// Carries out the request that a proposal contains.
    private func approve(_ id: SequenceNumber, _ request: Request) throws(Obstacle) -> Events {
        guard let entry = cluster.proposals.first(where: { $0.id == id && $0.withheld == nil })
        else {
            let why = cluster.proposalsPast.last { $0.id == id }?.why
            throw Obstacle(.noProposal(why?.nodes ?? [], id, why?.sentence))
        }
        var proposed = request
        proposed.action = entry.action
        try refuse(
            OpenProposals(allocator).refusalIfOutdated(entry)
                ?? admission.refusalIfAboutHeldNode(proposed))
        return try carryOut(proposed).after([.proposal(.ended(entry.rule, entry.node, nil))])
    }
}
