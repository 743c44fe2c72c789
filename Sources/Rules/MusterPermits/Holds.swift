internal import MusterAdmission
internal import MusterLiveness
package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rule 7.7: holds of nodes and pauses of all automation, from their requests to their expiry.
///
/// A hold says that somebody works on a node. Automation leaves the node alone, and no proof counts on it. Unlike
/// a permit, a hold does not end when the node has restarted. Everything here expires, so nothing that a person
/// forgets keeps a dead node for ever.
package struct Holds: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    private var admission: RequestAdmission { RequestAdmission(situation) }

    /// Holds a node, unless a group would lose its majority. A group whose own settings ask for only one or two
    /// replicas pauses instead.
    package func hold(_ request: Request, _ node: NodeID, for length: Duration) throws(Obstacle)
        -> [Event]
    {
        try refuse(admission.refusalIfUnmanaged)
        guard let known = nodes[node] else { throw Obstacle(.unknownNode(node)) }
        let interval = try interval(of: length, for: request)
        let harms = ProtectedCopies(situation).harms(ofRestarting: node)
        if var refusal = refusalIfGroupNeeds(node, for: cluster.waiting(request.id)) {
            if !harms.isEmpty { refusal.besides = harms.sentence }
            throw Obstacle(refusal)
        }
        try refuse(.of(harms, without: node, accepting: request.risks))
        // A permit in the old form is stored where the hold will be, so it is converted first.
        return (known.grantOfOldPermit.map { [.node($0)] } ?? []) + [.node(.held(node, interval))]
    }

    /// Ends the permit that the request names, or else the hold, the drain and all permits of the node.
    package func release(_ request: Request, _ node: NodeID) throws(Obstacle) -> [Event] {
        try refuse(admission.refusalIfUnknown(node))
        if let id = request.permit {
            return try PermitRequest(situation, request, about: node).release(id)
        }
        let known = nodes[node]
        var events =
            admission.dropWaitingRequests(for: request) { $0.holdsNode && $0.node == node }
            + (known?.endOfAllPermits ?? [])
        if known?.ordinaryHold != nil || known?.drained != nil {
            events.append(.node(.released(node, why: .request)))
        }
        if !events.isEmpty {
            return events + RemovalDeadlines(situation).restart(of: node, because: .released)
        }
        // A script that releases its node at the end may come after its permit has ended by itself.
        if known?.lastPermitEnd?.why == .back || known?.plannedStop != nil { return [] }
        throw Obstacle(.notHeld(node))
    }

    /// Pauses all automation.
    package func pause(_ request: Request, for length: Duration) throws(Obstacle) -> [Event] {
        try refuse(admission.refusalIfUnmanaged)
        return [.cluster(.paused(try interval(of: length, for: request)))]
    }

    /// Ends the pause.
    package func resume() throws(Obstacle) -> [Event] {
        if cluster.pause == nil { throw Obstacle(.notHeld(nil)) }
        return [.cluster(.resumed(why: .request))]
            + RemovalDeadlines(situation).restartAll(because: .released)
    }

    /// The events that record which holds, permits and pauses have expired.
    package var expirations: [Event] {
        var events: [Event] = []
        if let pause = cluster.pause, situation.hasCome(pause.until) {
            events.append(.cluster(.resumed(why: .expired)))
        }
        nodes.eachValue { known in
            if let hold = known.ordinaryHold, situation.hasCome(hold.until) {
                events.append(.node(.released(known.identity.node, why: .expired)))
            }
            for permit in known.permits?.all ?? [] where situation.hasCome(permit.interval.until) {
                events += permit.end(on: known.identity.node, .expired)
            }
            // The end of damping needs no event, but the node counts again from then on.
            if let calm = known.flaps.calm(after: now) { situation.wake(at: calm) }
        }
        return events
    }

    /// The time of a hold, a permit or a pause that begins now.
    func interval(of length: Duration, for request: Request) throws(Obstacle) -> Interval {
        let limit = Interval.lengthMax
        if length <= .zero || length > limit {
            throw Obstacle(.outOfRange(length.milliseconds, limit))
        }
        return Interval(
            since: now, until: now + length, principal: request.principal, reason: request.reason)
    }

    /// The refusal if a group would have no majority of healthy voters that are not held.
    private func refusalIfGroupNeeds(_ node: NodeID, for request: WaitingRequest?) -> Refusal? {
        for id in groups.keys where cluster.isVoter(node, in: id) {
            let conditions = StopConditions(ObservedGroup(situation, id, askedBy: node))
            if conditions.needsEveryVoter || conditions.isTooYoung(for: request) { continue }
            if let unusable = conditions.group.refusalIfViewIsUnusable,
                !unusable.code.isOnlyChangeInFlight
            {
                return unusable
            }
            if let refusal = conditions.refusalIfNoMajority(without: node) { return refusal }
        }
        return nil
    }
}

extension NodeState {
    /// The events with which a request ends all permits of the node.
    package var endOfAllPermits: [Event] {
        (permits?.all ?? []).flatMap { $0.end(on: identity.node, .request) }
    }
}
