internal import MusterModel

// Rule 6.12: how a replacement starts, and which nodes can be newcomers.

extension Decider {

    /// Starts the replacement of a node.
    ///
    /// - Parameters:
    ///   - newcomer: nil: any suitable node.
    ///   - request: nil for automation.
    func planReplacement(
        of node: NodeID, with newcomer: NodeID?, _ reason: Change.Reason, _ request: Request? = nil
    ) throws(Obstacle) -> Events {
        let (change, proofs) = try replacement(of: node, with: newcomer, reason, request)
        var events = request.map { accepted($0).all } ?? []
        events += supersede(node, by: .replace)
        if let join = changes[change.joiner.node] {
            events.append(.change(.superseded(change.joiner.node, by: .replace)))
            events += join.isStalled ? [.change(.ended(change.joiner.node, nil))] : []
        }
        return start(change, seats(for: change), proofs).after(events)
    }

    /// A replacement instead of a removal that the minimum size does not allow. Only for a silent
    /// node, and for one that leaves and has lost its disk. Nil if there is no newcomer.
    func replaceInstead(_ node: NodeID, _ reason: Change.Reason) -> Verdict? {
        guard let newcomer = bestNewcomer(for: node) else { return nil }
        switch reason {
        case .silence: return replaceByItself(node, with: nil, .silence)
        case .leave:
            guard let known = nodes[node], cluster.hasLostItsSeat(known) else { return nil }
            return replaceByItself(node, with: newcomer, .policy)
        case .request, .policy, .replaced: return nil
        }
    }

    /// A replacement by automation.
    func replaceByItself(
        _ node: NodeID, with newcomer: NodeID?, _ reason: Change.Reason
    ) -> Verdict {
        byItself(about: node) { () throws(Obstacle) in
            automatic(.act(try planReplacement(of: node, with: newcomer, reason)))
        }
    }

    private func replacement(
        of node: NodeID, with newcomer: NodeID?, _ reason: Change.Reason, _ request: Request?
    ) throws(Obstacle) -> (Change, [Proof]) {
        var store = storeToRemove(node, changes[node])
        let isBack = nodes[node].map { $0.identity.store != store || cluster.isShort($0) } ?? false
        guard
            let name = newcomer ?? (isBack ? node : nil)
                ?? bestNewcomer(for: node, byRequest: request != nil),
            let known = nodes[name]
        else { throw Obstacle(.noReplacement(node)) }
        try refuse(unfit(name, known, for: node))
        if let refusal = unreliable(name, for: node),
            !(request?.overrides.contains { $0 == refusal.override } ?? false)
        {
            throw Obstacle(refusal)
        }
        for group in cluster.groups(of: node) {
            try refuse(GroupContext(self, group, mover: node).cannotStart(name, insteadOf: node))
        }
        // A node with data leaves all its groups, and comes in again when that disk is cleared.
        let isRemoved = tombstones[known.identity.store] != nil
        let clears = name == node && (!cluster.isStillBlank(known) || isRemoved)
        if clears { store = known.identity.store }
        let votes = cluster.groups(of: node).filter { group in
            // No member leaves a group in which the node already votes with its new disk.
            let seat = groups[group]?.member(node)?.store ?? store
            return cluster.isVoter(node, in: group) && (seat == store || clears)
        }
        for group in cluster.groups(of: node) where !cluster.isVoter(node, in: group) {
            if name == node && known.role == .voter { continue }
            if groups[group]?.has(name) == true && name != node { continue }
            try refuse(onlyVoters(in: group, for: name))
        }
        let role = votes.isEmpty ? known.role : .voter
        var change = newChange(.replace, node, store, role, reason, request)
        change.newcomer = Change.Newcomer(node: name, store: known.identity.store)
        if let join = changes[name], !join.isStalled { change.requests += join.requests }
        // It continues a stalled replacement, and so fills the places that this has emptied.
        if let earlier = changes[node], earlier.isInPlace { change.began = earlier.began }
        try refuse(protection(against: change))
        let proofs = votes.map { proveReplacement(change, in: $0, request) }
        if let refusal = proofs.compactMap(\.refusal).first { throw Obstacle(refusal, proofs) }
        return (change, proofs)
    }

    /// The proof with which the replacement of a voter begins in a group. The only voter of a group
    /// leaves when the newcomer votes. So the newcomer's first step is proved instead of the removal.
    func proveReplacement(_ change: Change, in group: GroupID, _ request: Request?) -> Proof {
        var (operation, subject) = (Proof.Change.replaceVoter, change.node)
        let canGrow = limits.votersMax > 1
        if canGrow, groups[group]?.voters == [change.node], !change.isInPlace,
            let step = seats(for: change, in: group, owner: .change(change.node)).last?.step.name,
            step.isEntry
        {
            subject = change.joiner.node
            let hasLearners = capabilities(of: group, for: subject).learnersMax > 0
            operation = step != .learner ? .start : hasLearners ? .addLearner : .addVoter
        }
        return prove(
            operation, of: subject, in: group, mover: change.node,
            overrides: request?.overrides ?? [])
    }

    // MARK: Who can come in

    /// The best replacement for a node; nil if there is none. Best is a node that can start its
    /// server, then one whose zone gets no majority of the voters, then a replica that is already a
    /// learner of the node's groups, then the lowest name.
    ///
    /// - Parameter byRequest: whether nodes count that join only by request.
    func bestNewcomer(for node: NodeID, byRequest: Bool = false) -> NodeID? {
        let fit = newcomers(for: node, byRequest: byRequest).filter { name in
            guard let known = nodes[name] else { return false }
            return unreliable(name, for: node) == nil && unfit(name, known, for: node) == nil
        }
        let starting = fit.filter { problemAtStart(of: $0, insteadOf: node) == nil }
        let able = starting.isEmpty ? fit : starting
        let spread = able.filter { !wouldConcentrate($0, insteadOf: node) }
        let best = spread.isEmpty ? able : spread
        return best.first { nodes[$0]?.role == .replica } ?? best.first
    }

    /// Whether a group would stop with the newcomer's zone if the newcomer voted in place of the
    /// node.
    private func wouldConcentrate(_ newcomer: NodeID, insteadOf node: NodeID) -> Bool {
        guard let zone = nodes[newcomer]?.zone else { return false }
        return groupsToFill(for: node).contains { group in
            let others = (groups[group]?.voters ?? []).filter { $0 != node }
            return cluster.indispensableZone(of: others + [newcomer]) == zone
        }
    }

    /// Possible newcomers, without regard to the evidence.
    func newcomers(for node: NodeID, byRequest: Bool = false) -> [NodeID] {
        guard let policy else { return [] }
        let wanted = groupsToFill(for: node)
        return nodes.filter { name, known in
            if name == node || known.liveness != .up { return false }
            switch known.role {
            case .readonly: return false
            case .replica: return wanted.allSatisfy { groups[$0]?.member(name)?.role == .learner }
            case .voter:
                let mayJoin =
                    byRequest || changes[name]?.kind == .join || policy.joinPolicy == .open
                    || policy.listed.contains(name)
                return mayJoin && !wanted.contains { cluster.isVoter(name, in: $0) }
            }
        }.map(\.key)
    }

    /// The groups in which the node votes, or voted until its replacement removed it.
    private func groupsToFill(for node: NodeID) -> [GroupID] {
        groups.compactMap { group, state in
            if cluster.isVoter(node, in: group) { return group }
            let hasLeft =
                changes[node]?.kind == .replace && seats[node, group]?.step.removed == true
            return hasLeft && state.voters.count < Int(state.desired) ? group : nil
        }
    }

    /// Why a newcomer is unreliable; a request can override this. Nil if it is not.
    private func unreliable(_ name: NodeID, for node: NodeID) -> Refusal? {
        if name == node { return nil }
        return holding(of: name) ?? damping(of: name)
    }

    /// Why a node cannot replace another one; nil if it can.
    private func unfit(_ name: NodeID, _ known: NodeState, for node: NodeID) -> Refusal? {
        let isInPlace = name == node
        let context = GroupContext(self, GroupID(unchecked: ""), mover: node)
        if known.liveness != .up || !context.isHeard(name) || known.stopAnnounced {
            return .nodeDown(name)
        }
        if known.role == .readonly && !isInPlace { return .readonly(name) }
        if known.leaving { return .busy([name], nil, nil, Change.Kind.leave.rawValue) }
        if let tombstone = tombstones[known.identity.store], !isInPlace {
            return .tombstoned(name, tombstone.reason.rawValue)
        }
        if let conflict = known.conflict { return conflict }
        if isInPlace { return cluster.isStillBlank(known) ? nil : reasonToKeepData(of: known) }
        if let refusal = inadmissible(known) { return refusal }
        let wanted = cluster.groups(of: node)
        if let group = wanted.first(where: { cluster.isVoter(name, in: $0) }) {
            return .alreadyMember(in: group, name)
        }
        guard let owner = cluster.owner(of: name), owner != node, let change = changes[owner] else {
            return nil
        }
        let canTakeOver =
            change.kind == .join && change.store == known.identity.store
            && seats.of(.change(owner)).allSatisfy { seat in
                seat.group.map { wanted.contains($0) && seat.want != .givenUp } ?? seat.isDone
            }
        return canTakeOver ? nil : .busy(name, with: change, at: now)
    }

    /// Why a replacement in place may not clear the node's disk; nil if it may. The proofs of its groups
    /// show that the others have the same data, but not for a group that nobody else knows.
    private func reasonToKeepData(of known: NodeState) -> Refusal? {
        let node = known.identity.node
        if cluster.isShort(known) { return nil }
        if !cluster.hasUselessData(known) { return .alreadyMember(node) }
        if let foreign = foreignness(known) ?? earlierData(known) { return foreign }
        if !known.strays.isEmpty { return .storeWithData(node) }
        return cluster.unconfirmedGroups(of: node).first.map { .maybeMember(in: $0, node) }
    }
}

extension Refusal {
    /// The refusal because a readonly node is to vote.
    static func readonly(_ node: NodeID) -> Refusal {
        Refusal.unsupported(node, "a readonly node never votes")
    }
}
