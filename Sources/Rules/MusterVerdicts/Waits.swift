package import MusterModel
internal import MusterState

/// Section 9 of the rules: what ends a wait?
///
/// A rule only names the refusal that stops it. The code of the refusal has a `Remedy`, and this type
/// turns the remedy into the end of the wait: a time, a report, the progress of another matter, or a person.
/// So no wait is without an end, and `muster status` can tell the waits that need somebody from the others.
///
/// For example, a removal is refused with `floor`, because the group would become too small. If another
/// node is joining, the removal waits for the seat of that node. Otherwise it waits for a person.
package struct Waits: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// When a wait for evidence that began at that moment needs a person.
    package func overdue(_ since: Timestamp) -> Timestamp { since + policy.catchUpTimeout }

    /// A wait for a refusal that the journal does not record.
    ///
    /// - Parameters:
    ///   - since: from when a wait for evidence counts.
    ///   - seat: the seat that waits; nil if no seat does.
    package func wait(for refusal: Refusal, since: Timestamp, of seat: Seat? = nil) -> Wait {
        // A held voter does not count in proofs. That is expected, so the wait is not overdue meanwhile.
        let voters = refusal.group.flatMap { groups.look($0) { $0.voters } } ?? []
        let holds = voters.compactMap { nodes.look($0) { $0.hold?.until } ?? nil }
        let evidence = Wait.Wake.evidence(overdueAt: overdue(holds.reduce(since, max)))
        let until: Wait.Wake =
            switch refusal.code.remedy {
            case .time: end(of: refusal).map(Wait.Wake.time) ?? evidence
            case .turn: mattersThatGoFirst(refusal, before: seat) ?? evidence
            case .room: seatsThatMakeRoom(refusal, for: seat) ?? .person
            case .evidence where isAboutOnlyVoter(refusal):
                seatsThatMakeRoom(refusal, for: seat) ?? .person
            case .evidence: evidence
            case .person: .person
            }
        return Wait(.refusal(refusal), until: until)
    }

    /// A wait for an obstacle that the journal records in that entry.
    package func recorded(
        _ obstacle: Obstacle, in entry: Wait.Entry, since: Timestamp, of seat: Seat? = nil
    ) -> Verdict {
        var wait = wait(for: obstacle.refusal, since: since, of: seat)
        (wait.entry, wait.proofs) = (entry, obstacle.proofs)
        return .wait(wait)
    }

    /// A wait for a seat. If its step has failed, the wait is for the change that decides what follows.
    package func forSeat(_ seat: Seat) -> Verdict {
        if seat.step.hasFailed, case .change(let node)? = seat.owner {
            return .wait(Wait(.seat(seat), until: .others([.change(node)])))
        }
        return .wait(Wait(.seat(seat), until: .others([Matter(seat)])))
    }

    /// A wait for those of the seats that match and are worked on; nil if there is no such seat.
    package func forActiveSeats(_ own: [Seat], where matches: (Seat) -> Bool = { _ in true })
        -> Verdict?
    {
        let all = own.span
        var first: Int?
        var matters: [Matter] = []
        for place in all.indices where matches(all[place]) && cluster.isWorkedOn(all[place]) {
            first = first ?? place
            matters.append(Matter(all[place]))
        }
        return first.map { .wait(Wait(.seat(own[$0]), until: .others(matters))) }
    }

    /// A wait for the change that occupies the node; nil if there is none.
    package func forChange(of node: NodeID) -> Verdict? {
        guard let owner = cluster.changeOwner(occupying: node), let change = changes[owner] else {
            return nil
        }
        let busy = Refusal.busy(node, with: change, at: now)
        return .wait(Wait(.refusal(busy), until: .others([.change(owner)])))
    }

    /// A wait for the groups that a node lists, and whose members nobody has reported.
    package func forUnreportedGroups(of node: NodeID, since: Timestamp) -> Verdict {
        let groups = cluster.unreportedGroups(of: node)
        return .wait(Wait(.unreported(groups), until: .evidence(overdueAt: overdue(since))))
    }

    /// A wait until placement has moved the replicas of the node to other nodes.
    package func forReplicas(toLeave node: NodeID) -> Verdict {
        .wait(Wait(.replicas(node), until: .others([.placement])))
    }

    /// A wait for the agent of a node.
    package func forAgent(of node: NodeID) -> Verdict {
        guard let known = nodes[node] else { return .wait(wait(for: .nodeDown(node), since: now)) }
        // If the agent is heard and the wait goes on, its heartbeats must not keep it from becoming overdue.
        let heard = known.lastHeard(evidence)
        let isHeard = now - heard <= policy.lease
        let since = isHeard ? max(known.started, known.livenessSince) : heard
        return .wait(wait(for: .nodeDown(node), since: since))
    }

    /// A wait for the first reports after the cluster has accepted other data; nil if they have come.
    package var forAcceptedGroups: Verdict? {
        guard cluster.isUnseenSinceAcceptance else { return nil }
        let overdueAt = overdue(cluster.engineSince ?? now)
        return .wait(
            Wait(.unreported(cluster.unseenGroups), until: .evidence(overdueAt: overdueAt)))
    }

    // MARK: The ends of refusals

    /// When a refusal ends by itself; nil if that is not known.
    private func end(of refusal: Refusal) -> Timestamp? {
        if refusal.code == .paused { return cluster.pause?.until }
        guard let known = refusal.nodes.first.flatMap({ nodes[$0] }) else { return nil }
        if refusal.code == .held { return known.hold?.until }
        if refusal.code == .damped { return known.flaps.calm(after: now) }
        return known.returned.map { $0 + policy.trustDelay }
    }

    /// The seats or changes of the nodes that the refusal names; nil if they have none.
    private func mattersThatGoFirst(_ refusal: Refusal, before waiting: Seat?) -> Wait.Wake? {
        if refusal.code == .busy {
            let owners = refusal.nodes.compactMap(cluster.changeOwner(occupying:))
            return owners.isEmpty ? nil : .others(owners.map(Matter.change))
        }
        // All groups share one limit of copies.
        if refusal.code == .syncSlot {
            let copying = situation.copyingSeats
            return copying.isEmpty ? nil : .others(copying.map(Matter.init))
        }
        let candidates = refusal.group == nil ? seats.all[...] : seats.of(refusal.group)
        return otherSeats(among: candidates, than: waiting) { refusal.nodes.contains($0.node) }
    }

    /// The seats that free a place in the group, or bring the voter that it lacks; nil if there are none.
    private func seatsThatMakeRoom(_ refusal: Refusal, for waiting: Seat?) -> Wait.Wake? {
        otherSeats(among: seats.of(refusal.group), than: waiting) { seat in
            if refusal.code == .learnerSlot { return refusal.nodes.contains(seat.node) }
            return refusal.code == .votersMax ? seat.isExit : seat.want == .voter
        }
    }

    private func otherSeats(
        among candidates: ArraySlice<Seat>, than waiting: Seat?, where helps: (Seat) -> Bool
    ) -> Wait.Wake? {
        let own = waiting.map(Matter.init)
        let found = candidates.filter { helps($0) && cluster.isWorkedOn($0) && Matter($0) != own }
        return found.isEmpty ? nil : .others(found.map(Matter.init))
    }

    /// Whether a leader has nobody to hand over to, because it is the only voter.
    private func isAboutOnlyVoter(_ refusal: Refusal) -> Bool {
        refusal.code == .noTransferTarget && refusal.nodes.count == 1
    }
}
