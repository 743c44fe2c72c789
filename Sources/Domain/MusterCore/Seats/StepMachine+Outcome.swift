import MusterModel

// Section 5: a command in progress, until its effect is observed or it can have none any more.

extension StepMachine {
    func issued(_ outstanding: Outstanding) -> Verdict {
        let command = outstanding.command
        if hasEffect(since: outstanding) { return .act(done()) }
        if let won = wonByAnother(outstanding) { return .act(fail(won)) }
        if isExpired(outstanding) {
            let failure = CommandFailure(code: .expired, retryable: true, leaderHint: nil)
            return .act(failed(outstanding, failure))
        }
        let isLost = outstanding.succeeded == nil && isGone(command.executor)
        if command.require != nil && (decider.isOver(command.notAfter) || isLost) {
            return .act(Events(.command(.inDoubt(outstanding.id, node, group))))
        }
        let overdueAt = decider.overdue(outstanding.succeeded ?? deadline(of: command))
        return lookAgain(outstanding)
            ?? .wait(Wait(.command(outstanding), until: .evidence(overdueAt: overdueAt)))
    }

    func inDoubt(_ outstanding: Outstanding) -> Verdict {
        func resolved(effect: Bool) -> Events {
            Events(.command(.doubtResolved(outstanding.id, node, group, effect: effect)))
        }
        if hasEffect(since: outstanding) { return .act(resolved(effect: true).then(done().all)) }
        if let won = wonByAnother(outstanding) {
            return .act(resolved(effect: false).then(fail(won).all))
        }
        if isSettled(outstanding) {
            return .act(resolved(effect: false).then(giveUp(outstanding, canRepeat: true)))
        }
        let overdueAt = decider.overdue(outstanding.issued)
        return lookAgain(outstanding)
            ?? .wait(Wait(.doubt(outstanding), until: .evidence(overdueAt: overdueAt)))
    }

    /// Rule 5.4: whether the newest view is settled, so that the command can have no effect any
    /// more.
    private func isSettled(_ outstanding: Outstanding) -> Bool {
        guard let seen = context.observation, seen.view.confirmed, seen.view.changePermitted,
            !seen.view.pending, let require = outstanding.command.require,
            seen.heard.appended > outstanding.command.notAfter + policy.lease
        else { return false }
        // The view is older than the journal, or shows a change that is not in the journal yet.
        if let known = context.register.configuration,
            seen.view.version < known.version
                || !known.agrees(with: seen.view.members.map(\.member))
        {
            return false
        }
        // An agent may give the same leadership another number. The terms of another history say nothing.
        let isSameLeadership = seen.view.missing[.term] && seen.leader.node == require.leader
        if seen.term > require.term && !isSameLeadership || cluster.isLeftBehind(outstanding) {
            return true
        }
        return outstanding.succeeded != nil || isReplaced(outstanding.command.executor)
    }

    /// Asks the leader's agent for a new view; nil if that is not due.
    private func lookAgain(_ outstanding: Outstanding) -> Verdict? {
        guard group != nil, outstanding.command.require != nil, let leader = context.leader,
            let next = nextLook(outstanding), decider.hasCome(next)
        else { return nil }
        let look = command(.observeGroup, for: leader, policy.observeLimit)
        return .act(Events(.command(.observationAsked(look))))
    }

    /// When a new view may be asked for; nil while the command has no outcome. The time between two
    /// requests doubles, so that the journal hardly grows however long the outcome stays unknown.
    private func nextLook(_ outstanding: Outstanding) -> Timestamp? {
        if let asked = outstanding.observeAsked {
            return asked + max(policy.backoffMax, asked - outstanding.issued)
        }
        if case .inDoubt = step.phase { return .zero }
        return outstanding.succeeded.map { $0 + policy.observationInterval }
    }

    /// Commands that affect only the agent's own node are safe to repeat after their deadline, or
    /// after a restart of the agent.
    private func isExpired(_ outstanding: Outstanding) -> Bool {
        let command = outstanding.command
        guard command.require == nil, outstanding.succeeded == nil else { return false }
        return decider.isOver(deadline(of: command)) || isGone(command.executor)
    }

    /// Until when a command may take. A copy goes on while it makes progress.
    private func deadline(of command: Command) -> Timestamp {
        guard case .syncGroup = command.action,
            let copy = evidence.node(node)?.copies.first(where: { $0.progress.group == group })
        else { return command.notAfter }
        return max(command.notAfter, copy.moved + policy.copyLimit)
    }

    /// After a failure without effect: another attempt, or the end of the step.
    ///
    /// - Parameter said: the agent's own words.
    func failed(_ outstanding: Outstanding, _ failure: CommandFailure, said: String = "") -> Events
    {
        let canRepeat: Bool
        switch failure.code {
        case .notLeader, .preconditionFailed, .expired: canRepeat = true
        case .rejected, .unsupported, .failed: canRepeat = failure.retryable
        }
        let event = Event.command(
            .failed(
                outstanding.id, node, group, failure, notBefore: now + backoff))
        return Events(event).then(giveUp(outstanding, canRepeat: canRepeat, said: said))
    }

    /// Ends the step if there is no other attempt, unless the seat wants something else by now.
    private func giveUp(_ outstanding: Outstanding, canRepeat: Bool, said: String = "") -> [Event] {
        if canRepeat && step.attempt < attemptsMax { return [] }
        if !step.name.leads(to: SeatPlan(seat, context).next) { return [] }
        let why = canRepeat ? Refusal.attemptsUsedUp : Refusal.commandRejected
        var refusal = why(in: group, node, step.attempt, outstanding.command.action.name)
        // The failure of a move counts for its node, and is shown long after its input is gone.
        if case .move? = seat.owner, !said.isEmpty { refusal.said = said.cut(toBytes: 300) }
        return fail(refusal).all
    }

    private var attemptsMax: UInt32 { step.name == .seed ? 3 : policy.attemptsMax }

    private var backoff: Duration {
        let doublings = min(Int(step.attempt) - 1, 20)
        return min(policy.backoffMax, policy.backoffMin * (1 << max(0, doublings)))
    }

    private func isReplaced(_ executor: NodeIdentity) -> Bool {
        guard let known = cluster.nodes[executor.node] else { return true }
        return known.identity.store != executor.store || known.identity.start > executor.start
    }

    private func isGone(_ executor: NodeIdentity) -> Bool {
        isReplaced(executor) || cluster.nodes[executor.node]?.liveness == .down
    }
}
