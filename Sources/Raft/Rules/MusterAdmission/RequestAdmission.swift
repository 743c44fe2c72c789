package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Section 7 of the rules: may this request begin something?
///
/// These are the checks that many kinds of request share. Every request passes `refusalAtArrival`
/// first. The component that carries the request out then asks for the other checks that it needs.
///
/// For example, `muster remove n4` was appended at 10:00 and is valid for one minute. A manager
/// that reads it at 10:05 refuses it as expired, because its sender has given up, and may have
/// decided otherwise since.
package struct RequestAdmission: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The refusal if the request has expired, was made for an outdated membership version, or is
    /// about a node that is held for maintenance.
    ///
    /// - Parameter appendedAt: when the request was appended to the log; nil to skip the check for
    ///   expiry.
    package func refusalAtArrival(of request: Request, appendedAt: Timestamp?) -> Refusal? {
        refusalIfOutOfDate(request, appendedAt) ?? refusalIfAboutHeldNode(request)
    }

    /// Rule 7.7: refuses a request about a node that is held for maintenance, unless the request
    /// overrides the hold. If the request also names an unknown group or successor, that error is
    /// reported instead.
    package func refusalIfAboutHeldNode(_ request: Request) -> Refusal? {
        switch request.action {
        case .hold, .permit, .finish, .release, .readdress, .named:
            return nil
        case .extend where request.permit != nil: return nil
        default: break
        }
        guard let node = request.action.node, !request.overrides.contains(.held),
            let held = automation.refusalIfHeld(node)
        else { return nil }
        return refusalIfNamesAreUnknown(in: request.action) ?? held
    }

    /// The refusal if the cluster has no policy.
    package var refusalIfClusterHasNoPolicy: Refusal? {
        situation.hasPolicy ? nil : Refusal.standalone()
    }

    /// The refusal if the state has no record of the node and it is no member.
    package func refusalIfUnknown(_ node: NodeID) -> Refusal? {
        nodes[node] == nil && !cluster.isMember(node) ? Refusal.unknownNode(node) : nil
    }

    /// The refusal if the request names an unknown group or successor.
    package func refusalIfNamesAreUnknown(in action: Request.Action) -> Refusal? {
        let named: [GroupID]
        switch action {
        case .transfer(let group, _): named = [group]
        case .add(_, _, .list(let list), _): named = list
        case .replace(_, let successor): return successor.flatMap { refusalIfUnknown($0) }
        default: return nil
        }
        return named.first { groups[$0] == nil }.map { Refusal.unknownGroup(in: $0) }
    }

    /// The refusal if the node already takes part in a change.
    package func refusalIfBusy(_ node: NodeID) -> Refusal? {
        cluster.nodeWithChange(blocking: node).flatMap { changes[$0] }.map {
            .busy(node, with: $0, at: now)
        }
    }

    /// The refusal for a request to cancel or postpone a removal, if the node has no pending
    /// removal.
    package func refusalBecauseNoRemovalIsPending(of node: NodeID) -> Refusal {
        refusalIfBusy(node) ?? Refusal.nothingToCancel(node)
    }

    // MARK: Requests that wait for evidence

    /// Rule 7.12: the event that defers a request until missing reports arrive, or the request
    /// expires. Nil if the request has to be rejected now.
    package func eventDeferringRequest(
        _ request: Request, after refusal: Refusal, appendedAt: Timestamp
    ) -> Event? {
        let end = now + (request.validFor - max(.zero, referenceTime(for: appendedAt) - appendedAt))
        guard end > now, cluster.waiting.count < WaitingRequest.countMax,
            PendingEvidence(situation).expectsReportsSoon(after: refusal)
        else { return nil }
        var waiting = WaitingRequest(
            request, correlation: situation.correlation, since: now, until: end, refusal: refusal)
        // The stored form of a waiting request has no permit id, because requests about an existing
        // permit never wait.
        waiting.request.permit = nil
        waiting.sequence = cluster.head.sequence.next
        if request.action.holdsNode, let node = request.action.node {
            let unreported = cluster.unreportedGroups(of: node)
            let hasGroups = !unreported.isEmpty || !cluster.groups(of: node).isEmpty
            waiting.unreported = hasGroups ? unreported : nil
        }
        return .request(.waits(waiting))
    }

    /// The events that reject the matching waiting requests, because the request `later` cancels
    /// them.
    package func eventsRejectingWaitingRequests(
        for later: Request, where isIncluded: (Request.Action) -> Bool
    )
        -> [Event]
    {
        cluster.waiting.filter { isIncluded($0.request.action) }.flatMap {
            $0.rejectionEvents(.supersededBy($0.request.action.node, later.id.text)).all
        }
    }

    // MARK: Expiry of requests

    private func refusalIfOutOfDate(_ request: Request, _ appendedAt: Timestamp?) -> Refusal? {
        if let appendedAt {
            let age = referenceTime(for: appendedAt) - appendedAt
            if age > request.validFor { return .expired(age, request.validFor) }
        }
        let version = cluster.membershipVersion
        guard let wanted = request.onlyAt, wanted != version else { return nil }
        return .changed(version, wanted)
    }

    /// Rules 3.1 and 7.2: the "current time" for computing a request's age. Normally that is the
    /// newest append time in the log. If the log's clock was set back before the request, it is the
    /// time of the last heartbeat.
    private func referenceTime(for appended: Timestamp) -> Timestamp {
        guard let newest = evidence.newestHeartbeat?.appended else { return now }
        let last = evidence.heartbeatAfterClockRegression?.appended ?? newest
        let lease = policy.lease
        let wasClockSetBack = last < max(cluster.heard, newest) - lease && appended <= last + lease
        return wasClockSetBack ? last : max(now, newest)
    }
}
