internal import MusterIntents
internal import MusterLiveness
package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rules 7.11 and 7.13: grants, extends and finishes permits. A permit allows its owner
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
    package func eventsGrantingPermit(for length: Duration) throws(RefusalError) -> [Event] {
        let claim = try ClaimRequest(situation, request).newClaim(for: length)
        var permit = Permit(id: request.id, claim: claim)
        (permit.granted, permit.sender) = (cluster.head.sequence.next, request.sender)
        let renewed = permits.filter { wasGrantedForThisRequest($0) || $0.claim.name == claim.name }
        if renewed.isEmpty, permits.count >= Permits.countMax {
            try throwIfRefused(automation.refusalIfHeld(node))
        }
        permit.claim.until = renewed.map(\.claim.until).reduce(permit.claim.until, max)
        permit.isRenewal = !renewed.isEmpty
        let grant = try StopProof(situation, request, nodeState).grantIfSafe(permit)
        return renewed.flatMap { $0.eventsToEnd(on: node, .renewed) } + [
            .node(.stopAllowed(node, grant: grant))
        ] + eventsTransferringLeaderships
    }

    /// A request may still wait in a backup, while an agent brings its permit back (rule 7.14).
    private func wasGrantedForThisRequest(_ permit: Permit) -> Bool {
        permit.id == request.id && permit.claim.principal == request.principal
    }

    /// Records that the permit's owner has finished working on the node. The request completes when
    /// the node is healthy again and the permit ends.
    package func eventsRecordingOwnerFinished(settling: Duration, needsBoot: Bool)
        throws(RefusalError)
        -> NonEmptyEvents
    {
        var permit = try permitOfRequester()
        if settling < .zero || settling > Claim.lengthMax {
            throw RefusalError(.outOfRange(settling.milliseconds, Claim.lengthMax))
        }
        if needsBoot && permit.machineStart == nil { throw RefusalError(.bootUnknown(node)) }
        permit.finish = Permit.Finish(
            requests: (permit.finish?.requests ?? []) + [request.id], at: now,
            settling: settling, needsBoot: needsBoot)
        return request.acceptanceEvents.appending(
            ClaimRequest(situation, request).eventsTakingBackRequests + [
                .node(.permitChanged(node, permit, why: .finished))
            ])
    }

    /// Postpones the expiry of the requester's permit, up to the maximum length of a permit.
    package func eventsExtendingPermit(by delay: Duration) throws(RefusalError) -> [Event] {
        var permit = try permitOfRequester()
        let latest = permit.claim.since + Claim.lengthMax
        permit.claim.until = min(permit.claim.until + max(.zero, delay), latest)
        return [.node(.permitChanged(node, permit, why: .extended))]
    }

    /// The permit that the request names, by its name or by its id.
    private func permitOfRequester() throws(RefusalError) -> Permit {
        guard let key = request.claimName ?? request.permit else {
            throw RefusalError(.unclearClaim(node, "give the name or the id of your permit"))
        }
        try throwIfRefused(ClaimRequest(situation, request).refusalIfNameIsTaken)
        let named = permits.last {
            now < $0.claim.until && key == (request.claimName == nil ? $0.id : $0.claim.name)
        }
        guard let permit = named else { throw RefusalError(.noPermit(node, key.text)) }
        // By the id, a unit may finish what a person has begun with sudo.
        guard permit.claim.principal == request.principal else {
            throw RefusalError(.anothersPermit(node, 1, permit.claim.owner))
        }
        return permit
    }

    /// The events that start transferring the node's leaderships. A group is skipped if it has no
    /// suitable new leader now, or if a move or transfer is already running in it.
    private var eventsTransferringLeaderships: [Event] {
        guard situation.hasPolicy, nodeState.serverFailure?.extent != .service,
            !cluster.isPaused(at: now),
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
