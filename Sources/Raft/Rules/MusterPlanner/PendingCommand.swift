internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Section 5 of the rules: what has become of a command in progress?
///
/// A change of members is never repeated blindly. If its outcome is unknown, it is *in doubt*, and
/// its group takes no other change. The doubt ends when a view shows that the command has taken
/// effect, or can no longer do so. A command that only affects the agent's own node is safe to
/// repeat.
///
/// For example, the command to remove n4 times out. A later leader then reports a committed
/// configuration that still has n4. The command can no longer take effect, so it is issued again.
struct PendingCommand: PlannerComponent {
    let context: SeatContext
    private let issuedCommand: IssuedCommand

    init(_ context: SeatContext, _ issuedCommand: IssuedCommand) {
        self.context = context
        self.issuedCommand = issuedCommand
    }

    private var command: Command { issuedCommand.command }
    private var stepEffect: StepEffect { StepEffect(context) }

    /// The verdict while the command may still be carried out.
    var verdictWhileIssued: Verdict {
        if stepEffect.isObserved(since: issuedCommand) {
            return .act(stepEffect.eventsFinishingStep())
        }
        if let refusal = refusalIfAnotherNodeWasElected { return .act(eventsFailingStep(refusal)) }
        if hasLocalCommandExpired {
            return .act(
                eventsAfterFailure(CommandFailure(code: .expired, retryable: true, leaderHint: nil))
            )
        }
        let isLost = issuedCommand.succeeded == nil && isExecutorGone
        if command.require != nil && (situation.hasPassed(command.notAfter) || isLost) {
            return .act(NonEmptyEvents(.command(.inDoubt(issuedCommand.id, node, group))))
        }
        let overdueAt = waitBuilder.overdueTime(issuedCommand.succeeded ?? deadline)
        return verdictRequestingLeaderReport
            ?? .wait(Wait(.command(issuedCommand), until: .evidence(overdueAt: overdueAt)))
    }

    /// The verdict while nobody knows whether the command has had an effect.
    var verdictWhileOutcomeIsUnknown: Verdict {
        func resolutionEvents(effect: Bool) -> NonEmptyEvents {
            NonEmptyEvents(.command(.doubtResolved(issuedCommand.id, node, group, effect: effect)))
        }
        if stepEffect.isObserved(since: issuedCommand) {
            return .act(
                resolutionEvents(effect: true).appending(stepEffect.eventsFinishingStep().all))
        }
        if let refusal = refusalIfAnotherNodeWasElected {
            return .act(resolutionEvents(effect: false).appending(eventsFailingStep(refusal).all))
        }
        if canNoLongerTakeEffect {
            return .act(
                resolutionEvents(effect: false).appending(
                    eventsFailingStepUnlessRetried(canRepeat: true)))
        }
        let overdueAt = waitBuilder.overdueTime(issuedCommand.issued)
        return verdictRequestingLeaderReport
            ?? .wait(Wait(.unknownOutcome(issuedCommand), until: .evidence(overdueAt: overdueAt)))
    }

    /// The events after the command has failed without an effect. They schedule a retry, or fail
    /// the step.
    ///
    /// - Parameter agentMessage: the agent's description of the failure.
    func eventsAfterFailure(_ failure: CommandFailure, agentMessage: String = "") -> NonEmptyEvents
    {
        let canRepeat: Bool
        switch failure.code {
        case .notLeader, .preconditionFailed, .expired: canRepeat = true
        case .rejected, .unsupported, .failed: canRepeat = failure.retryable
        }
        let event = Event.command(
            .failed(issuedCommand.id, node, group, failure, notBefore: now + backoff))
        return NonEmptyEvents(event).appending(
            eventsFailingStepUnlessRetried(canRepeat: canRepeat, agentMessage: agentMessage))
    }

    // MARK: Outcomes

    /// Rule 5.4: whether the newest view shows that the command cannot take effect later.
    private var canNoLongerTakeEffect: Bool {
        guard let leaderReport = observedGroup.latestLeaderReport, leaderReport.view.confirmed,
            leaderReport.view.changePermitted,
            !leaderReport.view.pending, let require = command.require,
            leaderReport.heard.appended > command.notAfter + policy.lease
        else { return false }
        // A report that is older than the journal, or lists other members, proves nothing about
        // this command.
        if let recordedConfiguration = observedGroup.recordedState.configuration,
            leaderReport.view.version < recordedConfiguration.version
                || !recordedConfiguration.agrees(with: leaderReport.view.members.map(\.member))
        {
            return false
        }
        // The command cannot take effect after a new term has begun, or after the group's history
        // was reset. If the engine has no terms, the agent makes them up, so a higher term counts
        // only together with a different leader.
        let isSameLeaderWithoutTerms =
            leaderReport.view.missing[.term] && leaderReport.leader.node == require.leader
        if leaderReport.term > require.term && !isSameLeaderWithoutTerms
            || cluster.predatesHistoryReset(issuedCommand)
        {
            return true
        }
        return issuedCommand.succeeded != nil || hasExecutorRestarted
    }

    /// The refusal if a leadership transfer to this node has led to the election of another node.
    /// Such a transfer is not retried.
    private var refusalIfAnotherNodeWasElected: Refusal? {
        guard seat.want == .leader, let require = command.require,
            let leaderReport = observedGroup.latestLeaderReport, leaderReport.view.confirmed,
            leaderReport.term > require.term,
            leaderReport.leader.node != node
        else { return nil }
        return .otherLeader(in: group, leaderReport.leader.node, node, leaderReport.term)
    }

    /// Whether a command that changes no members has timed out, or its agent is gone. Such a
    /// command is safe to issue again.
    private var hasLocalCommandExpired: Bool {
        guard command.require == nil, issuedCommand.succeeded == nil else { return false }
        return situation.hasPassed(deadline) || isExecutorGone
    }

    /// When the command times out. The deadline of a data copy is extended as long as the copy
    /// makes progress.
    private var deadline: Timestamp {
        guard case .syncGroup = command.action,
            let copy = evidence.node(node)?.copies.first(where: { $0.progress.group == group })
        else { return command.notAfter }
        return max(command.notAfter, copy.moved + policy.copyLimit)
    }

    private var hasExecutorRestarted: Bool {
        let executor = command.executor
        guard let nodeState = nodes[executor.node] else { return true }
        return nodeState.identity.store != executor.store
            || nodeState.identity.start > executor.start
    }

    private var isExecutorGone: Bool {
        hasExecutorRestarted || nodes[command.executor.node]?.agent == .down
    }

    // MARK: Views

    /// Asks the leader's agent for a fresh report about the group; nil if it is too early to ask.
    private var verdictRequestingLeaderReport: Verdict? {
        guard group != nil, command.require != nil, let leader = observedGroup.leader,
            let next = nextLeaderReportRequestTime, situation.hasReached(next)
        else { return nil }
        let observeCommand = StepCommands(context).makeCommand(
            .observeGroup, for: leader, within: policy.observeLimit)
        return .act(NonEmptyEvents(.command(.observationAsked(observeCommand))))
    }

    /// When the leader may next be asked for a report; nil while the command is still running. The
    /// interval doubles each time, so that a long wait adds little to the journal.
    private var nextLeaderReportRequestTime: Timestamp? {
        if let asked = issuedCommand.observeAsked {
            return asked + max(policy.backoffMax, asked - issuedCommand.issued)
        }
        if case .inDoubt = step.phase { return .zero }
        return issuedCommand.succeeded.map { $0 + policy.observationInterval }
    }

    // MARK: Attempts

    /// The events that fail the step because its command will not be retried. Empty if there will
    /// be a retry, or if the step is no longer needed.
    private func eventsFailingStepUnlessRetried(canRepeat: Bool, agentMessage: String = "")
        -> [Event]
    {
        if canRepeat && step.attempt < attemptsMax { return [] }
        if !step.name.leads(to: SeatPlan(seat, observedGroup).nextStep) { return [] }
        let makeRefusal = canRepeat ? Refusal.attemptsUsedUp : Refusal.commandRejected
        var refusal = makeRefusal(in: group, node, step.attempt, command.action.name)
        if options.recordsAgentMessage, !agentMessage.isEmpty {
            refusal.said = agentMessage.cut(toBytes: 300)
        }
        return eventsFailingStep(refusal).all
    }

    private var attemptsMax: UInt32 { step.name == .seed ? 3 : policy.attemptsMax }

    private var backoff: Duration { policy.backoff(afterFailures: step.attempt) }
}
