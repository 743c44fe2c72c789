package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Section 7 of the rules: may this request begin something?
///
/// These are the checks that many kinds of request share. Every request passes `refusalAtArrival` first. The
/// component that carries the request out then asks for the other checks that it needs.
///
/// For example, `muster remove n4` was appended at 10:00 and is valid for one minute. A manager that reads it at
/// 10:05 refuses it as expired, because its sender has given up, and may have decided otherwise since.
package struct RequestAdmission: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The refusal if the request has expired, names another version of the membership, or is about a held node.
    ///
    /// - Parameter said: when the request was appended; nil if its age is not to be checked.
    package func refusalAtArrival(of request: Request, said: Timestamp?) -> Refusal? {
        refusalIfOutOfDate(request, said) ?? refusalIfAboutHeldNode(request)
    }

    /// Rule 7.7: a request about a held node needs an override. Unknown names are refused first,
    /// because the override would not help.
    package func refusalIfAboutHeldNode(_ request: Request) -> Refusal? {
        switch request.action {
        case .hold, .holdUntilBack, .holdUntilFinished, .finish, .release, .readdress: return nil
        case .extend where request.permit != nil: return nil
        default: break
        }
        guard let node = request.action.node, !request.overrides.contains(.held),
            let held = automation.refusalIfHeld(node)
        else { return nil }
        return refusalIfNamesAreUnknown(in: request.action) ?? held
    }

    /// The refusal if the cluster has no policy.
    package var refusalIfUnmanaged: Refusal? { situation.isManaged ? nil : Refusal.standalone() }

    /// The refusal if the node was never heard and is no member.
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

    /// The refusal if a change occupies the node.
    package func refusalIfBusy(_ node: NodeID) -> Refusal? {
        cluster.changeOwner(occupying: node).flatMap { changes[$0] }.map {
            .busy(node, with: $0, at: now)
        }
    }

    /// The refusal to cancel or put off a removal of the node that is not pending.
    package func refusalWithoutPendingRemoval(of node: NodeID) -> Refusal {
        refusalIfBusy(node) ?? Refusal.nothingToCancel(node)
    }

    // MARK: Requests that wait for evidence

    /// Rule 7.12: the event that lets a refused request wait for evidence, for the rest of its validity.
    /// Nil if it is refused at once.
    package func wait(of request: Request, after refusal: Refusal, said: Timestamp) -> Event? {
        let end = now + (request.validFor - max(.zero, clock(for: said) - said))
        guard end > now, cluster.waiting.count < WaitingRequest.countMax,
            PendingEvidence(situation).isAboutToCome(after: refusal)
        else { return nil }
        var waiting = WaitingRequest(
            request, correlation: situation.correlation, since: now, until: end, refusal: refusal)
        // A request that names an existing permit never waits, so the state does not store that name.
        waiting.request.permit = nil
        waiting.sequence = cluster.head.sequence.next
        if request.action.holdsNode, let node = request.action.node {
            let unreported = cluster.unreportedGroups(of: node)
            let hasGroups = !unreported.isEmpty || !cluster.groups(of: node).isEmpty
            waiting.unreported = hasGroups ? unreported : nil
        }
        return .request(.waits(waiting))
    }

    /// The events that refuse the waiting requests which a later request takes back.
    package func dropWaitingRequests(for later: Request, where isMeant: (Request.Action) -> Bool)
        -> [Event]
    {
        cluster.waiting.filter { isMeant($0.request.action) }.flatMap {
            $0.refused(.supersededBy($0.request.action.node, later.id.text)).all
        }
    }

    // MARK: Age

    private func refusalIfOutOfDate(_ request: Request, _ said: Timestamp?) -> Refusal? {
        if let said {
            let age = clock(for: said) - said
            if age > request.validFor { return .expired(age, request.validFor) }
        }
        let version = cluster.membershipVersion
        guard let wanted = request.onlyAt, wanted != version else { return nil }
        return .changed(version, wanted)
    }

    /// The time against which the age of a request is measured (rules 3.1 and 7.2): the newest
    /// append time that the manager knows. If the log's clock went back, requests since then are
    /// measured against the last heartbeat.
    private func clock(for appended: Timestamp) -> Timestamp {
        guard let newest = evidence.newest?.appended else { return now }
        let last = evidence.behind?.appended ?? newest
        let lease = policy.lease
        let isBehind = last < max(cluster.heard, newest) - lease && appended <= last + lease
        return isBehind ? last : max(now, newest)
    }
}
