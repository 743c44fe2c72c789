internal import MusterIntents
internal import MusterLiveness
package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// The answer to a request that asks for a permit, or is about one (rules 7.11 and 7.13).
package struct PermitRequest: RuleComponent {
    package let situation: Situation
    private let request: Request
    private let known: NodeState

    /// - Throws: the refusal if the node is unknown.
    package init(_ situation: Situation, _ request: Request, about node: NodeID) throws(Obstacle) {
        guard let known = situation.cluster.nodes[node] else { throw Obstacle(.unknownNode(node)) }
        self.situation = situation
        self.request = request
        self.known = known
    }

    private var node: NodeID { known.identity.node }
    private var permits: [Permit] { known.permits?.all ?? [] }

    /// Grants a permit. Each request has its own proof, and is about a stop that is still to come.
    package func grant(until ending: Permit.Ending, for length: Duration) throws(Obstacle)
        -> [Event]
    {
        var permit = Permit(
            id: request.id, interval: try Holds(situation).interval(of: length, for: request),
            ending: ending)
        (permit.granted, permit.sender) = (cluster.head.sequence.next, request.sender)
        let earlier = ending == .back ? permits.first(where: isRepeated) : nil
        if earlier == nil, permits.count >= Permits.countMax {
            try refuse(automation.refusalIfHeld(node))
        }
        permit.interval.until = max(permit.interval.until, earlier?.interval.until ?? .zero)
        let grant = try StopProof(situation, request, known).grant(permit)
        return (earlier?.end(on: node, .renewed) ?? []) + [.node(.stopAllowed(node, grant: grant))]
            + transfers
    }

    /// Whether the request only asks again for the stop that this permit allows. Programs repeat a
    /// request whose answer they have lost, and then stop the node once. Only the session tells two
    /// programs with one name apart, so a request without one never renews.
    private func isRepeated(_ permit: Permit) -> Bool {
        permit.awaitsStop && permit.lastStop == nil && request.sender?.session != nil
            && permit.interval.principal == request.principal
            && permit.interval.reason == request.reason && permit.sender == request.sender
    }

    /// Notes that the owner has finished. The request is answered when the permit ends.
    package func finish(settling: Duration, needsBoot: Bool) throws(Obstacle) -> Events {
        var permit = try ownPermit()
        if settling < .zero || settling > Interval.lengthMax {
            throw Obstacle(.outOfRange(settling.milliseconds, Interval.lengthMax))
        }
        if needsBoot && permit.machineStart == nil { throw Obstacle(.bootUnknown(node)) }
        permit.finish = Permit.Finish(
            requests: (permit.finish?.requests ?? []) + [request.id], at: now,
            settling: settling, needsBoot: needsBoot)
        return request.accepted.then([.node(.permitChanged(node, permit, why: .finished))])
    }

    /// Puts the expiry of the owner's permit off, up to the longest time that a permit can last.
    package func extend(by delay: Duration) throws(Obstacle) -> [Event] {
        var permit = try ownPermit()
        let latest = permit.interval.since + Interval.lengthMax
        permit.interval.until = min(permit.interval.until + max(.zero, delay), latest)
        return [.node(.permitChanged(node, permit, why: .extended))]
    }

    /// Ends the permit that the request names, whoever owns it, or takes the request for it back. A permit
    /// that has ended needs nothing.
    func release(_ id: RequestID) throws(Obstacle) -> [Event] {
        if let waiting = cluster.waiting(id), waiting.request.action.asksForPermit,
            waiting.request.action.node == node
        {
            return waiting.refused(.supersededBy(node, request.id.text)).all
        }
        guard let permit = known.permits?[id] else {
            let isKnownRequest = cluster.requests.contains { $0.id == id }
            if isKnownRequest { return [] }
            throw Obstacle(.noPermit(node, id.text))
        }
        return permit.end(on: node, .request)
            + RemovalDeadlines(situation).restart(of: node, because: .released)
    }

    /// The permit that the request names, or else the only one of its principal.
    private func ownPermit() throws(Obstacle) -> Permit {
        let meant = permits.filter {
            now < $0.interval.until && $0.id == request.permit ?? $0.id
        }
        let own = meant.filter { $0.interval.principal == request.principal }
        if own.count > 1 {
            let ids = own.map(\.id.text).joined(separator: ", ")
            throw Obstacle(.severalPermits(node, own.count, ids))
        }
        if let permit = own.first { return permit }
        guard let other = meant.first else { throw Obstacle(.noPermit(node, request.permit?.text)) }
        throw Obstacle(.anothersPermit(node, 1, other.interval.principal.text))
    }

    /// Starts the transfers of the node's leaderships, as far as they are possible now.
    private var transfers: [Event] {
        guard situation.isManaged, !cluster.isPaused(at: now),
            [policy.join, policy.promotion, policy.removal, policy.replacement].contains(.act)
        else { return [] }
        var shares = SortedMap<NodeID, [GroupID]>()
        for group in cluster.groups(of: node) where cluster.groups[group]?.move == nil {
            let observed = ObservedGroup(situation, group, askedBy: node)
            let isUnderWay = observed.wantedSeats.contains {
                cluster.changes[$0.node]?.kind == .transfer
            }
            guard observed.leader?.node == node, !isUnderWay else { continue }
            let target = LeadershipTargets(observed).candidates(insteadOf: node)
                .filter {
                    cluster.changeOwner(occupying: $0) == nil && cluster.nodes[$0]?.leaving == false
                }
                .min { shares[$0]?.count ?? 0 < shares[$1]?.count ?? 0 }
            if let target { shares.update(target, default: []) { $0.append(group) } }
        }
        return shares.flatMap { target, share -> [Event] in
            guard let other = cluster.nodes[target] else { return [] }
            var change = Change(
                .transfer, of: target, on: other.identity.store, role: other.role,
                because: .request, groups: .list(share), in: situation)
            // The permit stands whatever becomes of them, so its request does not wait.
            change.principal = request.principal
            let wanted = share.flatMap {
                WantedSeats(situation).seats(for: change, in: $0, owner: .change(target))
            }
            return [.change(.started(change, proofs: []))] + change.ask(for: wanted)
        }
    }
}
