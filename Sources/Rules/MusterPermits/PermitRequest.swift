internal import MusterIntents
internal import MusterLiveness
package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rules 7.11 and 7.13: grants, extends, finishes and releases permits. A permit allows its owner
/// to stop a node.
package struct PermitRequest: RuleComponent {
    package let situation: Situation
    private let request: Request
    private let nodeState: NodeState

    /// - Throws: the refusal if the node is unknown.
    package init(_ situation: Situation, _ request: Request, about node: NodeID)
        throws(RefusalError)
    {
        guard let nodeState = situation.cluster.nodes[node] else {
            throw RefusalError(.unknownNode(node))
        }
        self.situation = situation
        self.request = request
        self.nodeState = nodeState
    }

    private var node: NodeID { nodeState.identity.node }
    private var permits: [Permit] { nodeState.permits?.all ?? [] }

    /// Grants a permit to stop the node. The stop is proved safe again for each request, even if
    /// the node has other permits.
    package func eventsGrantingPermit(until ending: Permit.Ending, for length: Duration)
        throws(RefusalError)
        -> [Event]
    {
        var permit = Permit(
            id: request.id,
            interval: try MaintenanceHolds(situation).validatedInterval(of: length, for: request),
            ending: ending)
        (permit.granted, permit.sender) = (cluster.head.sequence.next, request.sender)
        let renewedPermit =
            permits.first(where: wasGrantedForThisRequest)
            ?? (ending == .back ? permits.first(where: isRenewalOf) : nil)
        if renewedPermit == nil, permits.count >= Permits.countMax {
            try throwIfRefused(automation.refusalIfHeld(node))
        }
        permit.interval.until = max(permit.interval.until, renewedPermit?.interval.until ?? .zero)
        let grant = try StopProof(situation, request, nodeState).grantIfSafe(permit)
        return (renewedPermit?.eventsToEnd(on: node, .renewed) ?? []) + [
            .node(.stopAllowed(node, grant: grant))
        ]
            + eventsTransferringLeaderships
    }

    /// A request may still wait in a backup, while an agent brings its permit back (rule 7.14).
    private func wasGrantedForThisRequest(_ permit: Permit) -> Bool {
        permit.id == request.id && permit.interval.principal == request.principal
    }

    /// Whether this request is a retry of the request that obtained `permit`, and the permit is
    /// still unused. A client retries if the answer was lost. Both requests must come from the same
    /// session, because two programs may use the same name.
    private func isRenewalOf(_ permit: Permit) -> Bool {
        permit.awaitsStop && permit.lastStop == nil && request.sender?.session != nil
            && permit.interval.principal == request.principal
            && permit.interval.reason == request.reason && permit.sender == request.sender
    }

    /// Records that the permit's owner has finished working on the node. The request completes when
    /// the node is healthy again and the permit ends.
    package func eventsRecordingOwnerFinished(settling: Duration, needsBoot: Bool)
        throws(RefusalError)
        -> NonEmptyEvents
    {
        var permit = try permitOfRequester()
        if settling < .zero || settling > Interval.lengthMax {
            throw RefusalError(.outOfRange(settling.milliseconds, Interval.lengthMax))
        }
        if needsBoot && permit.machineStart == nil { throw RefusalError(.bootUnknown(node)) }
        permit.finish = Permit.Finish(
            requests: (permit.finish?.requests ?? []) + [request.id], at: now,
            settling: settling, needsBoot: needsBoot)
        return request.acceptanceEvents.appending([
            .node(.permitChanged(node, permit, why: .finished))
        ])
    }

    /// Postpones the expiry of the requester's permit, up to the maximum length of a permit.
    package func eventsExtendingPermit(by delay: Duration) throws(RefusalError) -> [Event] {
        var permit = try permitOfRequester()
        let latest = permit.interval.since + Interval.lengthMax
        permit.interval.until = min(permit.interval.until + max(.zero, delay), latest)
        return [.node(.permitChanged(node, permit, why: .extended))]
    }

    /// Ends the permit with this id, whoever owns it. If the permit has not been granted yet, its
    /// request is cancelled. If it has already ended, nothing happens.
    func eventsReleasingPermit(_ id: RequestID) throws(RefusalError) -> [Event] {
        if let waitingRequest = cluster.waitingRequest(id),
            waitingRequest.request.action.asksForPermit,
            waitingRequest.request.action.node == node
        {
            return waitingRequest.rejectionEvents(.supersededBy(node, request.id.text)).all
        }
        guard let permit = nodeState.permits?[id] else {
            let isKnownRequest = cluster.requests.contains { $0.id == id }
            if isKnownRequest { return [] }
            throw RefusalError(.noPermit(node, id.text))
        }
        return permit.eventsToEnd(on: node, .request)
            + RemovalDeadlines(situation).eventsRestartingDelay(of: node, because: .released)
    }

    /// The permit that the request names or, if it names none, the requester's only permit for this
    /// node.
    private func permitOfRequester() throws(RefusalError) -> Permit {
        let matching = permits.filter {
            now < $0.interval.until && $0.id == request.permit ?? $0.id
        }
        let permitsOfRequester = matching.filter { $0.interval.principal == request.principal }
        if permitsOfRequester.count > 1 {
            let ids = permitsOfRequester.map(\.id.text).joined(separator: ", ")
            throw RefusalError(.severalPermits(node, permitsOfRequester.count, ids))
        }
        if let permit = permitsOfRequester.first { return permit }
        guard let other = matching.first else {
            throw RefusalError(.noPermit(node, request.permit?.text))
        }
        throw RefusalError(.anothersPermit(node, 1, other.interval.principal.text))
    }

    /// The events that start transferring the node's leaderships. A group is skipped if it has no
    /// suitable new leader now, or if a move or transfer is already running in it.
    private var eventsTransferringLeaderships: [Event] {
        guard situation.hasPolicy, !nodeState.hasPartialFailure, !cluster.isPaused(at: now),
            [policy.join, policy.promotion, policy.removal, policy.replacement].contains(.act)
        else { return [] }
        var groupsByTarget = SortedMap<NodeID, [GroupID]>()
        for group in cluster.groups(of: node) where cluster.groups[group]?.move == nil {
            let observed = ObservedGroup(situation, group, askedBy: node)
            let isTransferInProgress = observed.wantedSeats.contains {
                cluster.changes[$0.node]?.kind == .transfer
            }
            guard observed.leader?.node == node, !isTransferInProgress else { continue }
            let target = LeadershipTargets(observed).candidates(insteadOf: node)
                .filter {
                    cluster.nodeWithChange(blocking: $0) == nil
                        && cluster.nodes[$0]?.leaving == false
                }
                .min { groupsByTarget[$0]?.count ?? 0 < groupsByTarget[$1]?.count ?? 0 }
            if let target { groupsByTarget.update(target, default: []) { $0.append(group) } }
        }
        return groupsByTarget.flatMap { target, groupsOfTarget -> [Event] in
            guard let other = cluster.nodes[target] else { return [] }
            var change = Change(
                .transfer, of: target, on: other.identity.store, role: other.role,
                because: .request, groups: .list(groupsOfTarget), in: situation)
            // Do not attach the request to the transfer, because the permit is valid even if the
            // transfer fails.
            change.principal = request.principal
            let wanted = groupsOfTarget.flatMap {
                WantedSeats(situation).seats(for: change, in: $0, owner: .change(target))
            }
            return [.change(.started(change, proofs: []))] + change.eventsRequestingSeats(wanted)
        }
    }
}
