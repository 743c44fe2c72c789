internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Carries out the current step of a seat. Each verdict advances the step at most once.
///
/// ```
///            a proof holds            the effect is observed
///  ready ───────────────────► issued ───────────────────────► done: the next step is ready
///    ▲                         │   │                            ▲
///    │    it had no effect     │   │ no outcome in time         │ the effect is observed
///    ├─────────────────────────┘   ▼                            │
///    └───────────────────────── in doubt ───────────────────────┘
///         a view shows that it can have no effect any more
/// ```
///
/// A step *fails* if its attempts are used up or it cannot succeed any more. The owner of the seat decides
/// what follows then.
struct StepMachine: StepRule {
    let work: SeatWork

    init(_ work: SeatWork) { self.work = work }

    /// What the step does next.
    var verdict: Verdict {
        switch step.phase {
        case .ready: ready()
        case .issued(let outstanding): CommandWatch(work, outstanding).whileIssued
        case .inDoubt(let outstanding): CommandWatch(work, outstanding).whileInDoubt
        case .failed: .settled
        }
    }

    private func ready() -> Verdict {
        // The disk is cleared, or its server stopped, before the node enters a group.
        let isEntering = seat.want.isEntry && step.name.isEntry
        if isEntering, let wholeNode = seats[node, nil], !wholeNode.isDone {
            return waits.forSeat(wholeNode)
        }
        let (replacement, effect) = (ReplacementOrder(work), StepEffect(work))
        if let refusal = replacement.refusalIfSuccessorIsLost { return .act(fail(refusal)) }
        if seat.want == .out, let first = replacement.seatThatGoesFirst {
            // If the step was blocked when it had its turn, begin it again to drop that reason.
            return step.blocked == nil ? waits.forSeat(first) : begin(step.name)
        }
        if let other = changeToPlannedStep { return other }
        if effect.isObserved(since: nil) { return .act(effect.finishStep()) }
        if let refusal = refusalIfWishForLeaderLapsed ?? refusalIfRemovedMeanwhile {
            return .act(fail(refusal))
        }
        // The node has another disk now, so the owner will ask for other seats.
        if step.name.isEntry, nodes.look(node, { $0.identity.store != store }) == true {
            return .wait(waits.wait(for: .nodeReplaced(in: group, node), since: step.since))
        }
        if now < step.notBefore {
            return .wait(Wait(.attempt(step.attempt), until: .time(step.notBefore)))
        }
        if let refusal = refusalIfHeldOrPaused { return blocked(by: Obstacle(refusal)) }
        if let first = replacement.seatThatGoesFirst {
            // The old member does not leave before the server of its successor runs.
            return mayStartAgain && hasServerEnded ? begin(.start) : waits.forSeat(first)
        }
        do {
            return try attempt()
        } catch {
            let needsServer = error.refusal.code == .notHealthy || error.refusal.code == .notSeeded
            // An agent that watched the wrong server never reports the exit of the right one. So the server is also
            // started again after `catchUpTimeout`.
            let starts =
                needsServer && mayStartAgain
                && (hasServerEnded || situation.hasCome(restartDeadline))
            return starts ? begin(.start) : blocked(by: error)
        }
    }

    /// The next command of the step, or what the step does instead.
    private func attempt() throws(Obstacle) -> Verdict {
        let (entry, exit) = (EntrySteps(work), ExitSteps(work))
        try refuse(entry.refusalIfNewcomerIsInvalid)
        switch step.name {
        case .clear: return try StepCommands(work).forWholeNode(.prepare, .prepareNode)
        case .seed: return try entry.copyData()
        case .start: return try entry.startServer()
        case .learner: return try entry.addMember()
        case .catchUp: return try entry.catchUp()
        case .promote: return try entry.promote()
        case .transfer: return try exit.transferLeadership()
        case .demote: return try StepCommands(work).changeMembers(.demote, .demoteMember)
        case .remove: return try exit.removeMember()
        case .takeBack: return try exit.takeBackNewcomer()
        case .stop: return try exit.stopServer()
        case .done: return .settled
        }
    }

    /// A wait for an obstacle. A learner that makes progress is not overdue, however long it needs.
    private func blocked(by obstacle: Obstacle) -> Verdict {
        let isAsBefore = step.blocked?.code.remedy == obstacle.refusal.code.remedy
        let before = isAsBefore ? step.blockedSince : nil
        let since = step.name == .catchUp ? lastProgress : before ?? now
        return waits.recorded(obstacle, in: .step(node, group), since: since, of: seat)
    }

    /// Changes to the step that the members need now; nil if the current step leads there.
    private var changeToPlannedStep: Verdict? {
        let next = SeatPlan(seat, observed).next
        if step.name.leads(to: next) { return nil }
        let isDone = next == .done || step.name == .remove && next.isEntry
        return isDone ? .act(StepEffect(work).finishStep()) : begin(next)
    }

    /// Rule 7.7: no command is issued while the node is held, or while automation is paused. The server of a
    /// node that has left is stopped nevertheless.
    private var refusalIfHeldOrPaused: Refusal? {
        if step.name == .stop { return nil }
        if cluster.isHeld(node, at: now) && terms.overrides.contains(.held) { return nil }
        let refusal = automation.refusalIfHeldOrPaused(node)
        return refusal?.code == .paused && !terms.obeysPause ? nil : refusal
    }

    /// A wish for a leader expires quickly, so that nobody is surprised by a late transfer.
    private var refusalIfWishForLeaderLapsed: Refusal? {
        guard seat.want == .leader, situation.hasCome(terms.began + Policy.transferRequestMax)
        else {
            return nil
        }
        return .lapsed(in: group, node, Policy.transferRequestMax)
    }

    /// The refusal if somebody has removed the member while it was on its way to a vote.
    private var refusalIfRemovedMeanwhile: Refusal? {
        let shouldBeMember =
            step.name == .catchUp || step.name == .promote
            || step.name == .start && capabilities.startsAfterAdd
        return shouldBeMember && !observed.recorded.has(node) ? .notMember(in: group, node) : nil
    }

    /// Whether the node waits for its vote with a server that this seat has started.
    private var mayStartAgain: Bool {
        let isStarted =
            step.name == .learner
            ? !capabilities.startsAfterAdd : step.name == .promote && terms.bringsNewcomer
        return isStarted && situation.isHeard(node)
    }

    /// Whether the node's own agent has said during this step that its server does not run.
    private var hasServerEnded: Bool {
        observed.reports.own(node).map { $0.state == .stopped && $0.heard.appended > step.since }
            ?? false
    }
}
