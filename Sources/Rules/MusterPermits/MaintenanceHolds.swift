internal import MusterAdmission
internal import MusterLiveness
package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rule 7.7: starts and ends maintenance holds of nodes, and pauses of all automation.
///
/// A hold says that somebody is working on a node. Automation does not touch a held node, and
/// quorum proofs do not count it. Holds and pauses always expire, so a forgotten hold cannot keep a
/// dead node forever.
///
/// For example, n2 is held for an hour and switched off. It is not removed during that hour. In a
/// group of three, a hold of n3 is refused meanwhile, because only n1 would be left.
package struct MaintenanceHolds: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    private var requestAdmission: RequestAdmission { RequestAdmission(situation) }

    /// Puts a node on hold, unless a group would have no healthy majority without it. Groups that
    /// are configured with only one or two replicas are not checked.
    package func eventsHoldingNode(_ request: Request, _ node: NodeID, for length: Duration)
        throws(RefusalError)
        -> [Event]
    {
        try throwIfRefused(requestAdmission.refusalIfClusterHasNoPolicy)
        guard let nodeState = nodes[node] else { throw RefusalError(.unknownNode(node)) }
        let interval = try validatedInterval(of: length, for: request)
        let harms = ProtectedCopies(situation).harms(ofRestarting: node)
        if var refusal = refusalIfGroupNeeds(node, for: cluster.waitingRequest(request.id)) {
            if !harms.isEmpty { refusal.besides = harms.sentence }
            throw RefusalError(refusal)
        }
        try throwIfRefused(.of(harms, without: node, accepting: request.risks))
        // Old releases stored a permit in the field of the hold. Convert such a permit first, so
        // that the hold does not overwrite it.
        return (nodeState.eventConvertingLegacyPermit.map { [.node($0)] } ?? []) + [
            .node(.held(node, interval))
        ]
    }

    /// Ends the permit that the request names. If it names none, this ends the node's hold, its
    /// drain and the permits that `permitsEnded` chooses.
    package func eventsReleasingNode(_ request: Request, _ node: NodeID) throws(RefusalError)
        -> [Event]
    {
        try throwIfRefused(requestAdmission.refusalIfUnknown(node))
        if let id = request.permit {
            return try PermitRequest(situation, request, about: node).eventsReleasingPermit(id)
        }
        let nodeState = nodes[node]
        let endsHoldOrDrain = nodeState?.ordinaryHold != nil || nodeState?.drained != nil
        let permits = try permitsEnded(
            by: request, of: nodeState, besideHoldOrDrain: endsHoldOrDrain)
        var events =
            requestAdmission.eventsRejectingWaitingRequests(for: request) {
                $0.holdsNode && $0.node == node
            }
            + permits.flatMap { $0.eventsToEnd(on: node, .request) }
        if endsHoldOrDrain { events.append(.node(.released(node, why: .request))) }
        if !events.isEmpty {
            return events
                + RemovalDeadlines(situation).eventsRestartingDelay(of: node, because: .released)
        }
        // Succeed if the node's permit has already ended normally, because a script may release the
        // node afterwards.
        if nodeState?.lastPermitEnd?.why == .back || nodeState?.plannedStop != nil { return [] }
        throw RefusalError(.notHeld(node))
    }

    /// The permits that a release ends if it names none.
    ///
    /// Whoever ends a hold, a drain or their own permit may not know that somebody else is about to stop
    /// the node. So other people's permits end only if the release can mean nothing else.
    private func permitsEnded(
        by request: Request, of nodeState: NodeState?, besideHoldOrDrain: Bool
    ) throws(RefusalError) -> [Permit] {
        guard let nodeState, let all = nodeState.permits?.all, let oldest = all.first else {
            return []
        }
        let own = all.filter { $0.interval.principal == request.principal }
        if besideHoldOrDrain || !own.isEmpty { return own }
        if mayMeanEndedHold(request, of: nodeState, insteadOf: oldest) {
            let owner = oldest.interval.principal.text
            throw RefusalError(.anothersPermit(nodeState.identity.node, 1, owner))
        }
        return all
    }

    /// Whether a release may be meant for a hold, permit or drain that is gone. Its sender may repeat the
    /// release, or may not know that their own hold has ended.
    private func mayMeanEndedHold(
        _ request: Request, of nodeState: NodeState, insteadOf other: Permit
    ) -> Bool {
        let ended = nodeState.endedHolds.recent(at: now)
        let mayLackAnEnd =
            LostPermits(situation).mayHaveLostHolds(of: nodeState)
            || ended.count == EndedHolds.countMax
        return mayLackAnEnd
            || ended.contains {
                $0.owner == request.principal
                    || $0.end.why != .renewed && $0.end.at > other.interval.since
            }
    }

    /// Pauses all automation.
    package func eventsPausingAutomation(_ request: Request, for length: Duration)
        throws(RefusalError) -> [Event]
    {
        try throwIfRefused(requestAdmission.refusalIfClusterHasNoPolicy)
        return [.cluster(.paused(try validatedInterval(of: length, for: request)))]
    }

    /// Ends the pause of automation, and restarts all removal delays.
    package func eventsResumingAutomation() throws(RefusalError) -> [Event] {
        if cluster.pause == nil { throw RefusalError(.notHeld(nil)) }
        return [.cluster(.resumed(why: .request))]
            + RemovalDeadlines(situation).eventsRestartingAllDelays(because: .released)
    }

    /// The events that record which holds, permits and pauses have expired.
    package var expiryEvents: [Event] {
        var events: [Event] = []
        if let pause = cluster.pause, situation.hasReached(pause.until) {
            events.append(.cluster(.resumed(why: .expired)))
        }
        nodes.eachValue { nodeState in
            if let hold = nodeState.ordinaryHold, situation.hasReached(hold.until) {
                events.append(.node(.released(nodeState.identity.node, why: .expired)))
            }
            for permit in nodeState.permits?.all ?? []
            where situation.hasReached(permit.interval.until) {
                events += permit.eventsToEnd(on: nodeState.identity.node, .expired)
            }
            // Wake up when the node stops counting as flapping. No event marks that time, but
            // blocked work may continue then.
            if let flappingEnd = nodeState.flaps.endOfFlapping(after: now) {
                situation.scheduleWakeUp(at: flappingEnd)
            }
        }
        return events
    }

    /// The interval of a hold, permit or pause that starts now. Throws if `length` is out of range.
    func validatedInterval(of length: Duration, for request: Request) throws(RefusalError)
        -> Interval
    {
        let limit = Interval.lengthMax
        if length <= .zero || length > limit {
            throw RefusalError(.outOfRange(length.milliseconds, limit))
        }
        return Interval(
            since: now, until: now + length, principal: request.principal, reason: request.reason)
    }

    /// The refusal if a group in which the node votes cannot be shown to keep a healthy majority
    /// without the node. Held voters do not count as healthy.
    private func refusalIfGroupNeeds(_ node: NodeID, for request: WaitingRequest?) -> Refusal? {
        for id in groups.keys where cluster.isVoter(node, in: id) {
            let conditions = StopConditions(ObservedGroup(situation, id, askedBy: node))
            if conditions.needsEveryVoter || conditions.isNewGroupWithUnknownHealth(for: request) {
                continue
            }
            if let unusable = conditions.group.refusalIfViewIsUnusable,
                !unusable.code.isCausedByChangeInFlight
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
    package var eventsEndingAllPermits: [Event] {
        (permits?.all ?? []).flatMap { $0.eventsToEnd(on: identity.node, .request) }
    }
}
