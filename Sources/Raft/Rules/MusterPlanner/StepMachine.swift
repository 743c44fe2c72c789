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
/// A step *fails* if its attempts are used up or it cannot succeed any more. The owner of the seat
/// decides what follows then.
struct StepMachine: PlannerComponent {
    let context: SeatContext

    init(_ context: SeatContext) { self.context = context }

    /// What the step does next.
    var verdict: Verdict {
        switch step.phase {
        case .ready: verdictWhileReady()
        case .issued(let issuedCommand): PendingCommand(context, issuedCommand).verdictWhileIssued
        case .inDoubt(let issuedCommand):
            PendingCommand(context, issuedCommand).verdictWhileOutcomeIsUnknown
        case .failed: .settled
        }
    }

    private func verdictWhileReady() -> Verdict {
        // If the node's disk is being cleared or its server stopped, that has to finish before the
        // node joins a group.
        let isEntering = seat.want.isEntry && step.name.isEntry
        if isEntering, let nodeLevelSeat = seats[node, nil], !nodeLevelSeat.isDone {
            return waitBuilder.waitForSeat(nodeLevelSeat)
        }
        let (replacement, effect) = (ReplacementOrder(context), StepEffect(context))
        if let refusal = replacement.refusalIfSuccessorIsLost {
            return .act(eventsFailingStep(refusal))
        }
        if seat.want == .out, let first = replacement.seatThatGoesFirst {
            // The old member now waits only for its successor. If the journal still has another
            // reason for the wait, restart the step to clear that reason.
            return step.blocked == nil
                ? waitBuilder.waitForSeat(first) : verdictSwitchingToStep(step.name)
        }
        if let other = verdictIfOtherStepIsNeeded { return other }
        if effect.isObserved(since: nil) { return .act(effect.eventsFinishingStep()) }
        if let refusal = refusalIfTransferExpired ?? refusalIfRemovedMeanwhile {
            return .act(eventsFailingStep(refusal))
        }
        // The node has restarted with another disk. Wait for the owning change to plan again for
        // that disk.
        if step.name.isEntry, nodes.look(node, { $0.identity.store != store }) == true {
            return .wait(waitBuilder.wait(for: .nodeReplaced(in: group, node), since: step.since))
        }
        if now < step.notBefore {
            return .wait(Wait(.attempt(step.attempt), until: .time(step.notBefore)))
        }
        if let refusal = refusalIfHeldOrPaused {
            return verdictWhileBlocked(by: RefusalError(refusal))
        }
        if let first = replacement.seatThatGoesFirst {
            // This successor waits for the old member to leave, which may in turn need the
            // successor's server to run. Restart that server if it has stopped, or both would wait
            // forever.
            return mayRestartServer && hasServerStopped
                ? verdictSwitchingToStep(.start) : waitBuilder.waitForSeat(first)
        }
        do {
            return try verdictAttemptingStep()
        } catch {
            let needsServer = error.refusal.code == .notHealthy || error.refusal.code == .notSeeded
            // Start the server again if it has stopped, or after a timeout. The timeout is needed
            // because an agent that watches the wrong server never reports the stop.
            let restartsServer =
                needsServer && mayRestartServer
                && (hasServerStopped || situation.hasReached(restartDeadline))
            return restartsServer ? verdictSwitchingToStep(.start) : verdictWhileBlocked(by: error)
        }
    }

    /// Tries to carry out the current step, usually by issuing its command.
    private func verdictAttemptingStep() throws(RefusalError) -> Verdict {
        let (entry, exit) = (JoinSteps(context), LeaveSteps(context))
        try throwIfRefused(entry.refusalIfNewcomerIsInvalid)
        switch step.name {
        case .clear:
            return try StepCommands(context).verdictCommandingWholeNode(.prepare, .prepareNode)
        case .seed: return try entry.verdictCopyingData()
        case .start: return try entry.verdictStartingServer()
        case .learner: return try entry.verdictAddingMember()
        case .catchUp: return try entry.verdictWhileCatchingUp()
        case .promote: return try entry.verdictPromotingLearner()
        case .transfer: return try exit.verdictTransferringLeadership()
        case .demote:
            return try StepCommands(context).verdictChangingMembers(.demote, .demoteMember)
        case .remove: return try exit.verdictRemovingMember()
        case .takeBack: return try exit.verdictRemovingNewcomer()
        case .stop: return try exit.verdictStoppingServer()
        case .done: return .settled
        }
    }

    /// Waits because the step was refused. For `catchUp`, the wait counts from the learner's last
    /// progress. For other steps, it keeps its start time as long as the refusals have the same
    /// remedy.
    private func verdictWhileBlocked(by refused: RefusalError) -> Verdict {
        let hasSameRemedy = step.blocked?.code.remedy == refused.refusal.code.remedy
        let earlierWaitStart = hasSameRemedy ? step.blockedSince : nil
        let since = step.name == .catchUp ? lastProgressTime : earlierWaitStart ?? now
        return waitBuilder.recordedWait(refused, in: .step(node, group), since: since, of: seat)
    }

    /// Switches to another step if the group's members have changed so that the current step no
    /// longer fits; nil otherwise.
    private var verdictIfOtherStepIsNeeded: Verdict? {
        let next = SeatPlan(seat, observedGroup).nextStep
        if step.name.leads(to: next) { return nil }
        let isDone = next == .done || step.name == .remove && next.isEntry
        return isDone
            ? .act(StepEffect(context).eventsFinishingStep()) : verdictSwitchingToStep(next)
    }

    /// Rule 7.7: the refusal if the node is held without an override, or if automation is paused
    /// and the pause applies to this seat. A `stop` step is never refused here.
    private var refusalIfHeldOrPaused: Refusal? {
        if step.name == .stop { return nil }
        if cluster.isHeld(node, at: now) && options.overrides.contains(.held) { return nil }
        let refusal = automation.refusalIfHeldOrPaused(node)
        return refusal?.code == .paused && !options.waitsWhileAutomationIsPaused ? nil : refusal
    }

    /// The refusal if a leadership transfer has not happened in time. It expires so that it cannot
    /// surprise an operator much later.
    private var refusalIfTransferExpired: Refusal? {
        guard seat.want == .leader,
            situation.hasReached(options.changeStartTime + Policy.transferRequestMax)
        else { return nil }
        return .lapsed(in: group, node, Policy.transferRequestMax)
    }

    /// The refusal if somebody has removed the joining member before its promotion.
    private var refusalIfRemovedMeanwhile: Refusal? {
        let shouldBeMember =
            step.name == .catchUp || step.name == .promote
            || step.name == .start && capabilities.startsAfterAdd
        return shouldBeMember && !observedGroup.recordedState.has(node)
            ? .notMember(in: group, node) : nil
    }

    /// Whether the joining node is past its `start` step and its agent is reachable, so that its
    /// server can be started again.
    private var mayRestartServer: Bool {
        let isStarted =
            step.name == .learner
            ? !capabilities.startsAfterAdd : step.name == .promote && options.addsNewMember
        return isStarted && situation.hasRecentHeartbeat(node)
    }

    /// Whether the node's own agent has said during this step that its server does not run.
    private var hasServerStopped: Bool {
        observedGroup.reports.selfReport(node).map {
            $0.state == .stopped && $0.heard.appended > step.since
        }
            ?? false
    }
}
