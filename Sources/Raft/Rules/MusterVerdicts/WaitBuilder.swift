package import MusterModel
internal import MusterState

/// Section 9 of the rules: what ends a wait?
///
/// A rule only names the refusal that stops it. The code of the refusal has a `Remedy`, and this
/// type turns the remedy into the end of the wait: a time, a report, the progress of another work
/// item, or an operator. So no wait is without an end, and `muster status` can tell the waits that
/// need an operator from the other waits.
///
/// For example, a removal is refused with `floor`, because the group would become too small. If
/// another node is joining, the removal waits for the seat of that node. Otherwise it waits for an
/// operator.
package struct WaitBuilder: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The time at which a wait for a report is overdue, if the wait began at `since`.
    package func overdueTime(_ since: Timestamp) -> Timestamp { since + policy.catchUpTimeout }

    /// Builds the wait that a refusal causes. The journal does not record its reason.
    ///
    /// - Parameters:
    ///   - since: when the wait began, which determines when it is overdue.
    ///   - seat: the seat whose step is refused; nil if the refusal is not about a seat.
    package func wait(for refusal: Refusal, since: Timestamp, of seat: Seat? = nil) -> Wait {
        // Start the timeout no earlier than the end of the last hold among the group's voters. A
        // held voter does not count towards the quorum, so delays are expected until then.
        let voters = refusal.group.flatMap { groups.look($0) { $0.voters } } ?? []
        let holdExpiries = voters.compactMap { nodes.look($0) { $0.hold?.until } ?? nil }
        let evidence = Wait.EndCondition.evidence(
            overdueAt: overdueTime(holdExpiries.reduce(since, max)))
        let until: Wait.EndCondition =
            switch refusal.code.remedy {
            case .time: expiryTime(of: refusal).map(Wait.EndCondition.time) ?? evidence
            case .otherChange: untilBlockingWorkProgresses(refusal, before: seat) ?? evidence
            case .memberCountChange: untilMemberCountChanges(refusal, for: seat) ?? .person
            case .evidence where isRefusedBecauseLeaderIsOnlyVoter(refusal):
                untilMemberCountChanges(refusal, for: seat) ?? .person
            case .evidence: evidence
            case .person: .person
            }
        return Wait(.refusal(refusal), until: until)
    }

    /// Builds the wait that a refusal causes, and has the journal record the reason in
    /// `journalField`.
    package func recordedWait(
        _ refused: RefusalError, in journalField: Wait.JournalField, since: Timestamp,
        of seat: Seat? = nil
    ) -> Verdict {
        var wait = wait(for: refused.refusal, since: since, of: seat)
        (wait.journalField, wait.proofs) = (journalField, refused.proofs)
        return .wait(wait)
    }

    /// Waits until the seat makes progress. If the seat's step has failed, this waits for the
    /// change that owns the seat, because that change handles the failure.
    package func waitForSeat(_ seat: Seat) -> Verdict {
        if seat.step.hasFailed, case .change(let node)? = seat.owner {
            return .wait(Wait(.seat(seat), until: .others([.change(node)])))
        }
        return .wait(Wait(.seat(seat), until: .others([WorkItem(seat)])))
    }

    /// Waits for the matching seats that are still in progress; nil if there is no such seat.
    package func waitForActiveSeats(
        _ candidates: [Seat], where matches: (Seat) -> Bool = { _ in true }
    )
        -> Verdict?
    {
        let all = candidates.span
        var first: Int?
        var workItems: [WorkItem] = []
        for position in all.indices
        where matches(all[position]) && cluster.needsPlanning(all[position]) {
            first = first ?? position
            workItems.append(WorkItem(all[position]))
        }
        return first.map { .wait(Wait(.seat(candidates[$0]), until: .others(workItems))) }
    }

    /// Waits for the running change in which the node takes part; nil if no change blocks the node.
    package func waitForChange(of node: NodeID) -> Verdict? {
        guard let owner = cluster.nodeWithChange(blocking: node), let change = changes[owner] else {
            return nil
        }
        let busy = Refusal.busy(node, with: change, at: now)
        return .wait(Wait(.refusal(busy), until: .others([.change(owner)])))
    }

    /// Waits for the first report of the members of each group that the node says it hosts.
    package func waitForUnreportedGroups(of node: NodeID, since: Timestamp) -> Verdict {
        let groups = cluster.unreportedGroups(of: node)
        return .wait(Wait(.unreported(groups), until: .evidence(overdueAt: overdueTime(since))))
    }

    /// A wait until placement has moved the replicas of the node to other nodes.
    package func waitForReplicas(toLeave node: NodeID) -> Verdict {
        .wait(Wait(.replicas(node), until: .others([.placement])))
    }

    /// A wait for the agent of a node.
    package func waitForAgent(of node: NodeID) -> Verdict {
        guard let nodeState = nodes[node] else {
            return .wait(wait(for: .nodeDown(node), since: now))
        }
        // If the agent sends heartbeats, count the timeout from when the node came up. Otherwise
        // each heartbeat would restart the timeout, and the wait would never be overdue.
        let heard = nodeState.lastHeard(evidence)
        let isHeard = now - heard <= policy.lease
        let since = isHeard ? max(nodeState.started, nodeState.livenessSince) : heard
        return .wait(wait(for: .nodeDown(node), since: since))
    }

    /// Waits until each group has been reported again after the cluster has adopted other data,
    /// such as a restored backup. Nil if no report is missing.
    package var waitForReportsAfterAdoption: Verdict? {
        guard DataAdoption(cluster).awaitsReportsAfterAdoption else { return nil }
        let overdueAt = overdueTime(cluster.engineSince ?? now)
        return .wait(
            Wait(
                .unreported(DataAdoption(cluster).groupsUnreportedSinceAdoption),
                until: .evidence(overdueAt: overdueAt)))
    }

    // MARK: What ends a refusal

    /// When a time-limited refusal, such as a hold or a pause, expires; nil if that is not known.
    private func expiryTime(of refusal: Refusal) -> Timestamp? {
        if refusal.code == .paused { return cluster.pause?.until }
        guard let nodeState = refusal.nodes.first.flatMap({ nodes[$0] }) else { return nil }
        if refusal.code == .held { return nodeState.hold?.until }
        if refusal.code == .damped { return nodeState.flaps.endOfFlapping(after: now) }
        return nodeState.returned.map { $0 + policy.trustDelay }
    }

    /// Ends the wait when a seat or change that causes the refusal makes progress. Nil if there is
    /// no such seat or change.
    private func untilBlockingWorkProgresses(_ refusal: Refusal, before waiting: Seat?) -> Wait
        .EndCondition?
    {
        if refusal.code == .busy {
            let owners = refusal.nodes.compactMap(cluster.nodeWithChange(blocking:))
            return owners.isEmpty ? nil : .others(owners.map(WorkItem.change))
        }
        // The limit of concurrent copies applies to the whole cluster, so the end of any copy can
        // help.
        if refusal.code == .syncSlot {
            let copying = situation.seatsCopyingData
            return copying.isEmpty ? nil : .others(copying.map(WorkItem.init))
        }
        let candidates = refusal.group == nil ? seats.all[...] : seats.of(refusal.group)
        return untilProgressOfSeats(in: candidates, except: waiting) {
            refusal.nodes.contains($0.node)
        }
    }

    /// For a group with too many or too few members, waits for the seats that will remove or add a
    /// member. Nil if there are no such seats.
    private func untilMemberCountChanges(_ refusal: Refusal, for waiting: Seat?) -> Wait
        .EndCondition?
    {
        untilProgressOfSeats(in: seats.of(refusal.group), except: waiting) { seat in
            if refusal.code == .learnerSlot { return refusal.nodes.contains(seat.node) }
            return refusal.code == .votersMax ? seat.isExit : seat.want == .voter
        }
    }

    private func untilProgressOfSeats(
        in candidates: ArraySlice<Seat>, except waiting: Seat?, where helps: (Seat) -> Bool
    ) -> Wait.EndCondition? {
        let waitingItem = waiting.map(WorkItem.init)
        let helpingSeats = candidates.filter {
            helps($0) && cluster.needsPlanning($0) && WorkItem($0) != waitingItem
        }
        return helpingSeats.isEmpty ? nil : .others(helpingSeats.map(WorkItem.init))
    }

    /// Whether a leader has nobody to hand over to, because it is the only voter.
    private func isRefusedBecauseLeaderIsOnlyVoter(_ refusal: Refusal) -> Bool {
        refusal.code == .noTransferTarget && refusal.nodes.count == 1
    }
}
