internal import MusterAdmission
internal import MusterLiveness
package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rule 7.7: starts maintenance holds of nodes and pauses of all automation, and lets claims expire.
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
        let claim = try ClaimRequest(situation, request).claim(
            for: length, among: nodeState.hasOldPermit ? Claims() : nodeState.ordinaryHolds)
        let harms = ProtectedCopies(situation).harms(ofRestarting: node)
        if var refusal = refusalIfGroupNeeds(node, for: cluster.waitingRequest(request.id)) {
            if !harms.isEmpty { refusal.besides = harms.sentence }
            throw RefusalError(refusal)
        }
        try throwIfRefused(.of(harms, without: node, accepting: request.risks))
        // Old releases stored a permit in the field of the hold. Convert such a permit first, so
        // that the hold does not overwrite it.
        return (nodeState.eventConvertingLegacyPermit.map { [.node($0)] } ?? []) + [
            .node(.held(node, claim))
        ]
    }

    /// Pauses all automation.
    package func eventsPausingAutomation(_ request: Request, for length: Duration)
        throws(RefusalError) -> [Event]
    {
        try throwIfRefused(requestAdmission.refusalIfClusterHasNoPolicy)
        return [
            .cluster(
                .paused(
                    try ClaimRequest(situation, request).claim(for: length, among: cluster.pauses)))
        ]
    }

    /// The events that record which holds, permits and pauses have expired.
    package var expiryEvents: [Event] {
        var events: [Event] = []
        for pause in cluster.pauses.all where situation.hasReached(pause.until) {
            events += LiveClaim.pause(pause).eventsToEnd(.expired)
        }
        nodes.eachValue { nodeState in
            for hold in nodeState.ordinaryHolds.all where situation.hasReached(hold.until) {
                events += LiveClaim.hold(nodeState.identity.node, hold).eventsToEnd(.expired)
            }
            for permit in nodeState.permits?.all ?? []
            where situation.hasReached(permit.claim.until) {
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
