internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Section 5 of the rules: what has become of a command in progress?
///
/// A change of members is never repeated blindly. If its outcome is unknown, it is *in doubt*, and its group
/// takes no other change. The doubt ends when a view shows the effect, or shows that there can be none any more.
/// A command that only affects the agent's own node is safe to repeat.
struct CommandWatch: StepRule {
    let work: SeatWork
    private let outstanding: Outstanding

    init(_ work: SeatWork, _ outstanding: Outstanding) {
        self.work = work
        self.outstanding = outstanding
    }

    private var command: Command { outstanding.command }
    private var effect: StepEffect { StepEffect(work) }

    /// The verdict while the command may still be carried out.
    var whileIssued: Verdict {
        if effect.isObserved(since: outstanding) { return .act(effect.finishStep()) }
        if let refusal = refusalIfAnotherNodeWasElected { return .act(fail(refusal)) }
        if mayBeRepeated {
            return .act(failed(CommandFailure(code: .expired, retryable: true, leaderHint: nil)))
        }
        let isLost = outstanding.succeeded == nil && isExecutorGone
        if command.require != nil && (situation.hasPassed(command.notAfter) || isLost) {
            return .act(Events(.command(.inDoubt(outstanding.id, node, group))))
        }
        let overdueAt = waits.overdue(outstanding.succeeded ?? deadline)
        return requestForView
            ?? .wait(Wait(.command(outstanding), until: .evidence(overdueAt: overdueAt)))
    }

    /// The verdict while nobody knows whether the command has had an effect.
    var whileInDoubt: Verdict {
        func resolved(effect: Bool) -> Events {
            Events(.command(.doubtResolved(outstanding.id, node, group, effect: effect)))
        }
        if effect.isObserved(since: outstanding) {
            return .act(resolved(effect: true).then(effect.finishStep().all))
        }
        if let refusal = refusalIfAnotherNodeWasElected {
            return .act(resolved(effect: false).then(fail(refusal).all))
        }
        if canHaveNoEffectAnyMore {
            return .act(resolved(effect: false).then(failStepWithoutAttempts(canRepeat: true)))
        }
        let overdueAt = waits.overdue(outstanding.issued)
        return requestForView
            ?? .wait(Wait(.doubt(outstanding), until: .evidence(overdueAt: overdueAt)))
    }

    /// The events after a failure without effect: they lead to another attempt, or end the step.
    ///
    /// - Parameter said: the agent's own words.
    func failed(_ failure: CommandFailure, said: String = "") -> Events {
        let canRepeat: Bool
        switch failure.code {
        case .notLeader, .preconditionFailed, .expired: canRepeat = true
        case .rejected, .unsupported, .failed: canRepeat = failure.retryable
        }
        let event = Event.command(
            .failed(outstanding.id, node, group, failure, notBefore: now + backoff))
        return Events(event).then(failStepWithoutAttempts(canRepeat: canRepeat, said: said))
    }

    // MARK: Outcomes

    /// Rule 5.4: whether the newest view shows that the command cannot take effect later.
    private var canHaveNoEffectAnyMore: Bool {
        guard let seen = observed.observation, seen.view.confirmed, seen.view.changePermitted,
            !seen.view.pending, let require = command.require,
            seen.heard.appended > command.notAfter + policy.lease
        else { return false }
        // The view is older than the journal, or shows a change that is not in the journal yet.
        if let known = observed.recorded.configuration,
            seen.view.version < known.version
                || !known.agrees(with: seen.view.members.map(\.member))
        {
            return false
        }
        // A later term ends the command, and so does a break in the group's history. On an engine without
        // terms, the agent numbers the leaderships, and may give the same one another number.
        let isSameLeadership = seen.view.missing[.term] && seen.leader.node == require.leader
        if seen.term > require.term && !isSameLeadership
            || cluster.isFromEarlierHistory(outstanding)
        {
            return true
        }
        return outstanding.succeeded != nil || hasExecutorRestarted
    }

    /// The refusal if the seat wants the leadership, and another node has won it. The transfer is not repeated then.
    private var refusalIfAnotherNodeWasElected: Refusal? {
        guard seat.want == .leader, let require = command.require,
            let seen = observed.observation, seen.view.confirmed, seen.term > require.term,
            seen.leader.node != node
        else { return nil }
        return .otherLeader(in: group, seen.leader.node, node, seen.term)
    }

    /// Whether the command affects only the agent's own node, and its deadline is over or its agent is gone.
    private var mayBeRepeated: Bool {
        guard command.require == nil, outstanding.succeeded == nil else { return false }
        return situation.hasPassed(deadline) || isExecutorGone
    }

    /// Until when the command may take. A copy goes on while it makes progress.
    private var deadline: Timestamp {
        guard case .syncGroup = command.action,
            let copy = evidence.node(node)?.copies.first(where: { $0.progress.group == group })
        else { return command.notAfter }
        return max(command.notAfter, copy.moved + policy.copyLimit)
    }

    private var hasExecutorRestarted: Bool {
        let executor = command.executor
        guard let known = nodes[executor.node] else { return true }
        return known.identity.store != executor.store || known.identity.start > executor.start
    }

    private var isExecutorGone: Bool {
        hasExecutorRestarted || nodes[command.executor.node]?.liveness == .down
    }

    // MARK: Views

    /// Asks the leader's agent for a new view; nil if that is not due.
    private var requestForView: Verdict? {
        guard group != nil, command.require != nil, let leader = observed.leader,
            let next = nextRequestForView, situation.hasCome(next)
        else { return nil }
        let look = StepCommands(work).command(
            .observeGroup, for: leader, within: policy.observeLimit)
        return .act(Events(.command(.observationAsked(look))))
    }

    /// When a new view may be asked for; nil while the command has no outcome. The time between two
    /// requests doubles, so that the journal hardly grows however long the outcome stays unknown.
    private var nextRequestForView: Timestamp? {
        if let asked = outstanding.observeAsked {
            return asked + max(policy.backoffMax, asked - outstanding.issued)
        }
        if case .inDoubt = step.phase { return .zero }
        return outstanding.succeeded.map { $0 + policy.observationInterval }
    }

    // MARK: Attempts

    /// The events that end the step if it gets no other attempt. Empty if it does, or if the seat needs
    /// another step by now.
    private func failStepWithoutAttempts(canRepeat: Bool, said: String = "") -> [Event] {
        if canRepeat && step.attempt < attemptsMax { return [] }
        if !step.name.leads(to: SeatPlan(seat, observed).next) { return [] }
        let why = canRepeat ? Refusal.attemptsUsedUp : Refusal.commandRejected
        var refusal = why(in: group, node, step.attempt, command.action.name)
        // The failure of a move counts against its node, and is shown long after the agent's report is gone.
        if case .move? = seat.owner, !said.isEmpty { refusal.said = said.cut(toBytes: 300) }
        return fail(refusal).all
    }

    private var attemptsMax: UInt32 { step.name == .seed ? 3 : policy.attemptsMax }

    private var backoff: Duration {
        let doublings = min(Int(step.attempt) - 1, 20)
        return min(policy.backoffMax, policy.backoffMin * (1 << max(0, doublings)))
    }
}
