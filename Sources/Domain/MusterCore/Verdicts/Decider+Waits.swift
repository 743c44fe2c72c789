import MusterModel

// How the rules say that they wait. What ends a wait for a refusal follows from its code.

extension Decider {
    /// When a wait for evidence that began at that moment needs a person.
    func overdue(_ since: Timestamp) -> Timestamp { since + limits.catchUpTimeout }

    /// A wait for a refusal that the journal does not record.
    ///
    /// - Parameters:
    ///   - since: from when a wait for evidence counts.
    ///   - seat: the one that waits; nil: none.
    func wait(for refusal: Refusal, since: Timestamp, of seat: Seat? = nil) -> Wait {
        // A held voter does not count in proofs, and that is no reason to call anybody.
        let voters = refusal.group.flatMap { groups.look($0) { $0.voters } } ?? []
        let holds = voters.compactMap { nodes.look($0) { $0.hold?.until } ?? nil }
        let evidence = Wait.Wake.evidence(overdueAt: overdue(holds.reduce(since, max)))
        let until: Wait.Wake =
            switch refusal.code.remedy {
            case .time: end(of: refusal).map(Wait.Wake.time) ?? evidence
            case .turn: turn(after: refusal, of: seat) ?? evidence
            case .room: room(despite: refusal, for: seat) ?? .person
            case .evidence:
                isAlone(refusal) ? room(despite: refusal, for: seat) ?? .person : evidence
            case .person: .person
            }
        return Wait(.refusal(refusal), until: until)
    }

    /// A wait for an obstacle that the journal records.
    func wait(
        for obstacle: Obstacle, _ entry: Wait.Entry, since: Timestamp, of seat: Seat? = nil
    ) -> Verdict {
        var wait = wait(for: obstacle.refusal, since: since, of: seat)
        (wait.entry, wait.proofs) = (entry, obstacle.proofs)
        return .wait(wait)
    }

    /// A wait for a seat. If its step has failed, its change decides what follows.
    func wait(for seat: Seat) -> Verdict {
        if seat.step.hasFailed, case .change(let node)? = seat.owner {
            return .wait(Wait(.seat(seat), until: .others([.change(node)])))
        }
        return .wait(Wait(.seat(seat), until: .others([Matter(seat)])))
    }

    /// A wait for those of the seats that are meant and worked on; nil if none is.
    func wait(forAnyOf own: [Seat], where isMeant: (Seat) -> Bool = { _ in true }) -> Verdict? {
        let all = own.span
        var first: Int?
        var matters: [Matter] = []
        for place in all.indices where isMeant(all[place]) && cluster.isWorking(all[place]) {
            first = first ?? place
            matters.append(Matter(all[place]))
        }
        return first.map { .wait(Wait(.seat(own[$0]), until: .others(matters))) }
    }

    /// A wait for the change in which the node takes part; nil if there is none.
    func waitForChange(of node: NodeID) -> Verdict? {
        guard let owner = cluster.holder(of: node), let change = changes[owner] else { return nil }
        let busy = Refusal.busy(node, with: change, at: now)
        return .wait(Wait(.refusal(busy), until: .others([.change(owner)])))
    }

    /// A wait for the groups that a node lists, and whose members nobody has reported.
    func waitForGroups(of node: NodeID, since: Timestamp) -> Verdict {
        let groups = cluster.unreportedGroups(of: node)
        return .wait(Wait(.unreported(groups), until: .evidence(overdueAt: overdue(since))))
    }

    /// A wait for the agent of a node.
    func waitForAgent(of node: NodeID) -> Verdict {
        guard let known = nodes[node] else { return .wait(wait(for: .nodeDown(node), since: now)) }
        // Heartbeats that do not end the wait do not put it off either.
        let heard = known.lastHeard(evidence)
        let isHeard = now - heard <= limits.lease
        let since = isHeard ? max(known.started, known.livenessSince) : heard
        return .wait(wait(for: .nodeDown(node), since: since))
    }

    /// A wait for the first reports after the cluster has accepted other data; nil if it has them.
    var waitForAcceptedGroups: Verdict? {
        guard cluster.isUnseenSinceAcceptance else { return nil }
        let overdueAt = overdue(cluster.engineSince ?? now)
        return .wait(
            Wait(.unreported(cluster.unseenGroups), until: .evidence(overdueAt: overdueAt)))
    }

    /// When a refusal ends by itself; nil if that is not known.
    private func end(of refusal: Refusal) -> Timestamp? {
        if refusal.code == .paused { return cluster.pause?.until }
        guard let known = refusal.nodes.first.flatMap({ nodes[$0] }) else { return nil }
        if refusal.code == .held { return known.hold?.until }
        if refusal.code == .damped { return known.flaps.calm(after: now) }
        return known.returned.map { $0 + limits.trustDelay }
    }

    /// The seats or changes of the nodes that have the turn; nil if they have none.
    private func turn(after refusal: Refusal, of waiting: Seat?) -> Wait.Wake? {
        if refusal.code == .busy {
            let owners = refusal.nodes.compactMap(cluster.holder(of:))
            return owners.isEmpty ? nil : .others(owners.map(Matter.change))
        }
        // The limit of copies is one for all groups.
        if refusal.code == .syncSlot {
            return copies.isEmpty ? nil : .others(copies.map(Matter.init))
        }
        return others(
            among: refusal.group == nil ? seats.all[...] : seats.of(refusal.group), than: waiting
        ) {
            refusal.nodes.contains($0.node)
        }
    }

    /// The seats that make room in the group of a refusal; nil if there are none.
    private func room(despite refusal: Refusal, for waiting: Seat?) -> Wait.Wake? {
        others(among: seats.of(refusal.group), than: waiting) { seat in
            if refusal.code == .learnerSlot { return refusal.nodes.contains(seat.node) }
            return refusal.code == .votersMax ? seat.isExit : seat.want == .voter
        }
    }

    private func others(
        among candidates: ArraySlice<Seat>, than waiting: Seat?, where helps: (Seat) -> Bool
    ) -> Wait.Wake? {
        let own = waiting.map(Matter.init)
        let found = candidates.filter { helps($0) && cluster.isWorking($0) && Matter($0) != own }
        return found.isEmpty ? nil : .others(found.map(Matter.init))
    }

    /// Whether a leader has nobody to hand over to, because it is the only voter.
    private func isAlone(_ refusal: Refusal) -> Bool {
        refusal.code == .noTransferTarget && refusal.nodes.count == 1
    }
}
