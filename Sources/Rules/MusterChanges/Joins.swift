internal import MusterAdmission
package import MusterAllocator
internal import MusterIntents
package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rules 6.3 and 6.4: how a join begins, by automation or by request. `JoinAdmission` says who may join.
package struct Joins: AllocatingComponent {
    package let allocator: Allocator

    package init(_ allocator: Allocator) { self.allocator = allocator }

    /// The events of a request to add a node.
    ///
    /// - Parameter wipe: the disk whose data the request gives up; nil if it gives up none.
    package func add(
        _ request: Request, _ node: NodeID, as role: Role, to selection: GroupSelection,
        wipe: StoreID?
    ) throws(Obstacle) -> Events {
        let admission = RequestAdmission(situation)
        try refuse(admission.refusalIfUnmanaged)
        guard let known = nodes[node] else { throw Obstacle(.unknownNode(node)) }
        try refuse(admission.refusalIfNamesAreUnknown(in: request.action))
        if let owner = cluster.changeOwner(occupying: node), let change = changes[owner],
            !change.isStalled
        {
            if change.kind == .join && change.role == role {
                return request.accepted(joiningChangeOf: node)
            }
            throw Obstacle(.busy(node, with: change, at: now))
        }
        if known.liveness != .up { throw Obstacle(.nodeDown(node)) }
        try refuse(
            refusalToJoin(known, as: role, in: selection) ?? strategy.refusalIfViewsAreUnusable)
        if groups.isEmpty { throw Obstacle(.noLeader(Term(0))) }
        var join = Change(
            .join, of: node, on: known.identity.store, role: role, because: .request, for: request,
            groups: selection, in: situation)
        guard let wanted = seatsIfNeeded(by: join) else { return request.completed }
        if let wipe, wipe != join.store { throw Obstacle(.otherStore(node, "\(join.store)")) }
        join.wipes = wipe != nil
        // A disk with data is cleared first, but only if the request names it. A node that was
        // announced as blank may have got data since then.
        let clears = join.wipes && !(known.blank && known.groups.isEmpty)
        if clears || tombstones[join.store] != nil {
            try refuse(ProtectedCopies(situation).refusal(for: Departure(join)))
        }
        return request.accepted.then(begin(join, with: wanted, clearsDisk: clears).all)
    }

    /// Starts the join of a node, or the promotion of a learner that should vote.
    func automatic(of known: NodeState) -> Verdict {
        let (node, isMember) = (known.identity.node, cluster.isMember(known.identity.node))
        if let refusal = JoinAdmission(situation).refusalByJoinPolicy(node) {
            return isMember ? .settled : .staysOutside(node, refusal)
        }
        let join = automaticJoin(of: known)
        if let refusal = refusalToJoin(known, as: known.role, in: join.groups) {
            return .staysOutside(node, refusal)
        }
        if let unusable = strategy.refusalIfViewsAreUnusable {
            let seen = unusable.group.flatMap { evidence.group($0).view?.heard.appended }
            return .wait(waits.wait(for: unusable, since: max(known.started, seen ?? cluster.at)))
        }
        if let wanted = seatsIfNeeded(by: join) {
            return automation.verdict(limiting: .act(begin(join, with: wanted)))
        }
        if isMember { return .settled }
        // The node has nothing to join, because somebody has removed it from each group by hand.
        return .staysOutside(node, .tombstoned(node, Tombstone.Reason.external.rawValue))
    }

    /// The join that automation would start.
    ///
    /// - Parameter selection: nil for all groups, or only its own if the node is a member already.
    func automaticJoin(of known: NodeState, to selection: GroupSelection? = nil) -> Change {
        let node = known.identity.node
        let groups = selection ?? (cluster.isMember(node) ? .list(cluster.groups(of: node)) : .all)
        return Change(
            .join, of: node, on: known.identity.store, role: known.role, because: .policy,
            groups: groups, in: situation)
    }

    /// The seats of a join; nil if it has nothing to do.
    func seatsIfNeeded(by join: Change) -> [Seat]? {
        let wanted = NodeChange(allocator, join).wantedSeats
        return strategy.isNeedless(join, wanting: wanted) ? nil : wanted
    }

    /// Begins the same join from the current state, for the node's present disk.
    func beginAgain(_ join: Change, _ known: NodeState) -> Events {
        let earlier = NodeChange(allocator, join)
        // The member on the old disk has to leave first. That needs a replacement.
        if let refusal = cluster.refusalIfMemberOnOtherDisk(known.identity) {
            return earlier.end(refusal)
        }
        let isSameDisk = join.store == known.identity.store
        // The data on a removed disk is cleared only if a request since the removal has asked for this join.
        if let tombstone = tombstones[known.identity.store], tombstone.reason != .silence,
            !known.blank, !(isSameDisk && join.reason == .request && tombstone.at <= join.began)
        {
            return earlier.end(.tombstoned(join.node, tombstone.reason.rawValue))
        }
        var again = join.resumed
        (again.store, again.began) = (known.identity.store, now)
        let clears = isSameDisk && seats[join.node, nil]?.step.name == .clear
        again.wipes = clears && join.wipes
        guard let wanted = seatsIfNeeded(by: again) else { return earlier.end(nil) }
        return begin(again, with: wanted, clearsDisk: clears)
    }

    private func refusalToJoin(_ known: NodeState, as role: Role, in selection: GroupSelection)
        -> Refusal?
    {
        let (admission, node) = (JoinAdmission(situation), known.identity.node)
        return admission.refusalIfNodeIsUnfit(known) ?? strategy.refusalToJoin(node, as: role)
            ?? admission.refusalIfRoleHasNoPlace(role, of: node, in: selection)
    }

    /// Starts a join. A disk that was removed is always cleared first.
    private func begin(_ join: Change, with wanted: [Seat], clearsDisk: Bool = false) -> Events {
        let isToClear =
            (clearsDisk || tombstones[join.store] != nil) && !cluster.isMember(join.node)
        let blank = WantedSeats(situation).seat(forWholeNode: join.own, .blank, of: join)
        return NodeChange(allocator, join).begin(with: (isToClear ? [blank] : []) + wanted)
    }
}

extension Verdict {
    /// The node is not let in. The cluster lacks nothing meanwhile, so this waits for a request, not for a person.
    static func staysOutside(_ node: NodeID, _ refusal: Refusal) -> Verdict {
        var wait = Wait(.refusal(refusal), until: .request)
        wait.entry = .admission(node)
        return .wait(wait)
    }
}
