internal import MusterModel

// Requests of operators. Refusals are events, too (rule 7.5).

extension Decider {
    /// - Parameter said: when the request was appended; nil for a dry run.
    func decideRequest(_ request: Request, said: Timestamp?) -> [Event] {
        let isKnown = cluster.requests.contains { $0.id == request.id }
        if isKnown || cluster.waiting(request.id) != nil { return [] }
        do {
            return try asking(isDry: said == nil) { () throws(Obstacle) in
                try refuse(outOfDate(request, said) ?? untouchable(request))
                return try act(request).all
            }
        } catch {
            let waits = said.flatMap { said in
                let rest = request.validFor - max(.zero, clock(for: said) - said)
                return PendingEvidence(self).wait(request, for: error.refusal, until: now + rest)
            }
            return [waits ?? .request(.rejected(request.id, error.refusal, proofs: error.proofs))]
        }
    }

    /// Rule 7.12: decides a request that waits for evidence again.
    func verdict(on waiting: WaitingRequest) -> Verdict {
        let (request, hasExpired) = (waiting.request, hasCome(waiting.until))
        do {
            let events = try asking(as: waiting.correlation) { () throws(Obstacle) in
                try refuse(outOfDate(request, nil) ?? untouchable(request))
                return try act(request)
            }
            guard hasExpired else { return .act(events.after([waiting.ended])) }
            let age = now - waiting.until + request.validFor
            return .act(waiting.refused(.expired(age, request.validFor)))
        } catch {
            guard !hasExpired, PendingEvidence(self).isAboutToCome(after: error.refusal) else {
                return .act(waiting.refused(error.refusal, proofs: error.proofs))
            }
            return .wait(Wait(.refusal(error.refusal), until: .time(waiting.until)))
        }
    }

    /// The events of a valid request.
    func act(_ request: Request) throws(Obstacle) -> Events {
        switch request.action {
        case .add(let node, let role, let groups, let wipe):
            return try add(request, node, role, groups, wipe)
        case .remove(let node): return try remove(request, node)
        case .promote(let node): return try promote(request, node)
        case .demote(let node): return try demote(request, node)
        case .transfer(let group, let node): return try transfer(request, group, to: node)
        case .replace(let node, let newcomer): return try replace(request, node, with: newcomer)
        case .retry(let node): return try retry(request, node)
        case .approve(let proposal): return try approve(request, proposal)
        case .move(let group, let old, let new):
            return try moveReplica(request, of: group, from: old, to: new)
        case .drain(let node): return try drain(request, node)
        case .readdress(let node):
            try refuse(standalone)
            guard let known = nodes[node] else { throw Obstacle(.unknownNode(node)) }
            return try AddressRepair(self, known).events(for: request)
        case .finish(let node, let settling, let needsBoot):
            return try PermitRequest(self, request, about: node)
                .finish(settling: settling, needsBoot: needsBoot)
        case .configure, .cancel, .cancelMove, .extend, .hold, .release, .place, .pause, .resume,
            .adopt, .holdUntilBack, .holdUntilFinished,
            .forget:
            return completed(request).after(try settle(request))
        }
    }

    /// The answer to a request whose effect is there.
    func completed(_ request: Request) -> Events { Events(.request(.completed(request.id, nil))) }

    /// The answer to a request that waits for a change.
    ///
    /// - Parameter node: the node whose change is in progress already; nil: the request starts one.
    func accepted(_ request: Request, joining node: NodeID? = nil) -> Events {
        Events(.request(.accepted(request.id, node)))
    }

    /// The events of a plan for a request. A request does not wait to begin: it is refused.
    func atOnce(_ plan: Verdict, otherwise refusal: Refusal) throws(Obstacle) -> Events {
        if case .act(let events) = plan { return events }
        throw Obstacle(plan.wait?.refusal ?? refusal, plan.wait?.proofs ?? [])
    }

    func refuse(_ refusal: Refusal?) throws(Obstacle) {
        if let refusal { throw Obstacle(refusal) }
    }

    /// The refusal if there is no policy; nil otherwise.
    var standalone: Refusal? { isManaged ? nil : Refusal.standalone() }

    func absent(_ node: NodeID) -> Refusal? {
        nodes[node] == nil && !cluster.isMember(node) ? Refusal.unknownNode(node) : nil
    }

    /// The refusal if the request names an unknown group or newcomer.
    func unknown(_ action: Request.Action) -> Refusal? {
        let named: [GroupID]
        switch action {
        case .transfer(let group, _): named = [group]
        case .add(_, _, .list(let list), _): named = list
        case .replace(_, let newcomer): return newcomer.flatMap { absent($0) }
        default: return nil
        }
        return named.first { groups[$0] == nil }.map { Refusal.unknownGroup(in: $0) }
    }

    /// Rule 7.7: requests about a held node need an override. Unknown names are refused first,
    /// because the override would not help.
    func untouchable(_ request: Request) -> Refusal? {
        switch request.action {
        case .hold, .holdUntilBack, .holdUntilFinished, .finish, .release, .readdress: return nil
        case .extend where request.permit != nil: return nil
        default: break
        }
        guard let node = request.action.node, !request.overrides.contains(.held),
            let held = holding(of: node)
        else { return nil }
        return unknown(request.action) ?? held
    }

    /// The refusal if the node takes part in a change; nil otherwise.
    func whatIsUnderWay(of node: NodeID) -> Refusal? {
        cluster.holder(of: node).flatMap { changes[$0] }.map { .busy(node, with: $0, at: now) }
    }

    /// The refusal if a request has expired, or names another version of the membership.
    private func outOfDate(_ request: Request, _ said: Timestamp?) -> Refusal? {
        if let said {
            let age = clock(for: said) - said
            if age > request.validFor {
                return .expired(age, request.validFor)
            }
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
        let lease = limits.lease
        let isBehind = last < max(cluster.heard, newest) - lease && appended <= last + lease
        return isBehind ? last : max(now, newest)
    }

    // MARK: Add

    private func add(
        _ request: Request, _ node: NodeID, _ role: Role, _ selection: GroupSelection,
        _ wipe: StoreID?
    ) throws(Obstacle) -> Events {
        try refuse(standalone)
        guard let known = nodes[node] else {
            throw Obstacle(.unknownNode(node))
        }
        try refuse(unknown(request.action))
        if let owner = cluster.holder(of: node), let change = changes[owner], !change.isStalled {
            if change.kind == .join && change.role == role {
                return accepted(request, joining: node)
            }
            throw Obstacle(.busy(node, with: change, at: now))
        }
        if known.liveness != .up { throw Obstacle(.nodeDown(node)) }
        try refuse(
            inadmissible(known) ?? noReplica(role, of: node)
                ?? noPlace(for: node, role, in: selection) ?? noUsableView)
        if groups.isEmpty { throw Obstacle(.noLeader(Term(0))) }
        var change = newJoin(known, role, selection, .request, request)
        let wanted = seats(for: change)
        if isNeedless(change, wanted) { return completed(request) }
        if let wipe, wipe != change.store { throw Obstacle(.otherStore(node, "\(change.store)")) }
        change.wipes = wipe != nil
        // A store with data is cleared first, but only if the request names it. A node that was
        // announced as blank may have got data since then.
        let clears = change.wipes && !(known.blank && known.groups.isEmpty)
        if clears || tombstones[change.store] != nil { try refuse(protection(against: change)) }
        return accepted(request).then(startJoin(change, wanted, clears: clears).all)
    }

    // MARK: Remove

    private func remove(_ request: Request, _ node: NodeID) throws(Obstacle) -> Events {
        try refuse(standalone ?? absent(node))
        if let change = changes[node], !change.isStalled {
            if change.removesNode {
                if cluster.isPlaced {
                    try refuse(noRoom(without: node, change.overrides + request.overrides))
                }
                return join(request, change)
            }
            if !change.kind.isSuperseded { throw Obstacle(.busy(node, with: change, at: now)) }
        } else if changes[node] == nil, let busy = whatIsUnderWay(of: node) {
            throw Obstacle(busy)
        } else if !cluster.isMember(node) {
            // An engine may keep a removed server until a person gives up the copies on it.
            if let known = nodes[node], tombstones[known.identity.store] != nil,
                known.inventory != nil, !request.risks.isEmpty
            {
                return try LastCopyGuard(self, known).giveUp(by: request)
            }
            throw Obstacle(.notMember(node))
        }
        return try atOnce(planRemoval(of: node, .request, request), otherwise: .notMember(node))
    }

    /// A request for a removal or replacement that is already running waits for its end. Its overrides
    /// count from now on.
    func join(_ request: Request, _ change: Change) -> Events {
        var again = change
        again.accept(request.overrides, risking: request.riskedGroups)
        // A removal for silence ends when the node is heard. A person wants it removed in any case.
        if again == change && change.reason != .silence {
            return accepted(request, joining: change.node)
        }
        again.requests.append(request.id)
        if again.reason == .silence {
            again.reason = .request
            again.principal = request.principal
        }
        return accepted(request).then(start(again, seats.of(.change(change.node))).all)
    }

    /// Why no pending removal can be cancelled or extended.
    func nothingPending(of node: NodeID) -> Refusal {
        whatIsUnderWay(of: node) ?? Refusal.nothingToCancel(node)
    }
}
