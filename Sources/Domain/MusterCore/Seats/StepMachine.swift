internal import MusterModel

/// Carries out the current step of a seat. Each evaluation makes at most one move.
struct StepMachine {
    let decider: Decider
    let seat: Seat
    /// The change that asks for the seat.
    let saga: Saga
    let context: GroupContext

    init(_ decider: Decider, _ seat: Seat) {
        self.decider = decider
        self.seat = seat
        saga = decider.cluster.record(of: seat)
        context = GroupContext(decider, seat.group ?? GroupID(unchecked: ""), mover: seat.node)
    }

    var step: Step { seat.step }
    var node: NodeID { seat.node }
    /// Nil: the step is for the whole node.
    var group: GroupID? { seat.group }

    /// The disk that the step is about. A member on a lost disk leaves before the seat's one comes in.
    var store: StoreID {
        let lost = seat.want.isEntry && step.name == .remove ? context.register.member(node) : nil
        return step.outstanding?.command.store ?? lost?.store ?? seat.store
    }

    var policy: Policy { context.policy }
    var cluster: ClusterState { decider.cluster }
    var evidence: EvidenceReader { decider.evidence }
    var now: Timestamp { decider.now }

    /// The events of the next move; empty if there is none.
    func move() -> [Event] {
        switch step.phase {
        case .ready: ready()
        case .issued(let outstanding): issued(outstanding)
        case .inDoubt(let outstanding): inDoubt(outstanding)
        case .failed: []
        }
    }

    private func ready() -> [Event] {
        // The disk is cleared, or its server stopped, before the node enters a group.
        let isEntering = seat.want.isEntry && step.name.isEntry
        if isEntering, let chore = decider.seats[node, nil], !chore.isDone { return [] }
        if let over = lostSuccessor { return fail(over) }
        // A reason from its earlier turn does not apply any more.
        if seat.want == .out && waitsForOtherSeat {
            return step.blocked == nil ? [] : [.step(.started(node, group, step.name))]
        }
        if let turn { return turn }
        if hasEffect(since: nil) { return done() }
        if let over = lapse ?? takenOut { return fail(over) }
        // A node on another disk gets other seats.
        let isGone =
            step.name.isEntry && cluster.nodes.look(node) { $0.identity.store != store } == true
        if isGone || now < step.notBefore { return [] }
        if let standstill { return report(Obstacle(standstill)) }
        if waitsForOtherSeat { return [] }
        do {
            return try attempt()
        } catch {
            if [.notHealthy, .notSeeded].contains(error.refusal.code), isServerStopped {
                return [.step(.started(node, group, .start))]
            }
            return report(error)
        }
    }

    /// Ends the step, because it cannot succeed any more.
    func fail(_ refusal: Refusal) -> [Event] { [.step(.failed(node, group, step.name, refusal))] }

    /// Reports why the step is blocked, if the reason is new.
    private func report(_ obstacle: Obstacle) -> [Event] {
        if obstacle.refusal.isSaid(by: step.blocked, anyGroup: true) { return [] }
        return [.step(.blocked(node, group, obstacle.refusal, proof: obstacle.proofs.first))]
    }

    /// Rule 7.7: no command is issued while the node is held, or while automation is paused.
    /// Commands in progress run to their end, and what ended changes have left is cleaned up.
    private var standstill: Refusal? {
        if step.name == .stop { return nil }
        if cluster.isHeld(node, at: now) && saga.overrides.contains(.held) { return nil }
        let refusal = decider.standstill(of: node)
        return refusal?.code == .paused && (!saga.isAutomatic || seat.owner == nil) ? nil : refusal
    }

    /// Continues with the planned step; nil if the current step leads to it.
    private var turn: [Event]? {
        let next = SeatPlan(seat, context).next
        if step.name.leads(to: next) { return nil }
        return next == .done || step.name == .remove && next.isEntry
            ? done() : [.step(.started(node, group, next))]
    }

    /// The refusal if somebody has removed the member while it was on its way to a vote.
    private var takenOut: Refusal? {
        let isInside =
            step.name == .catchUp || step.name == .promote
            || step.name == .start
                && decider.capabilities(of: context.group, for: node).startsAfterAdd
        return isInside && !context.register.has(node) ? .notMember(in: group, node) : nil
    }

    /// Whether a node that waits for its vote has to be started again: its own agent says that its
    /// server has ended, or it had seen another node's server and says nothing now.
    private var isServerStopped: Bool {
        let startsFirst = !decider.capabilities(of: context.group, for: node).startsAfterAdd
        guard step.name == .learner ? startsFirst : step.name == .promote && saga.kind != .promote,
            context.isHeard(node)
        else { return false }
        let isSaid = context.seen.own(node).map {
            $0.state == .stopped && $0.heard.appended > step.since
        }
        return isSaid ?? false || now >= patience
    }

    /// The node that comes in with the replacement that this seat belongs to.
    private var successor: NodeState? {
        guard seat.want != .givenUp, let other = seat.instead else { return nil }
        return cluster.nodes[seat.want == .out ? other : node]
    }

    /// Rule 6.12: the refusal if the successor was down for too long, has lost acknowledged entries, or
    /// has lost its vote again. Then another node can take its place.
    private var lostSuccessor: Refusal? {
        guard let known = successor else { return nil }
        let name = known.identity.node
        if name != node {
            // While the successor has a step, that one fails.
            guard decider.seats[name, group]?.isDone ?? true else { return nil }
            if cluster.isVoter(node, in: group) && !cluster.isVoter(name, in: group) {
                return .notMember(in: group, name)
            }
        }
        if !saga.isInPlace, cluster.tombstones[known.identity.store] == nil,
            let short = known.regressed
        {
            return short
        }
        return successorLimit.flatMap { now < $0 ? nil : .nodeDown(in: group, name) }
    }

    /// Until when a successor that is down is waited for; nil if it is up.
    var successorLimit: Timestamp? {
        successor.flatMap { $0.liveness == .down ? $0.livenessSince + policy.catchUpTimeout : nil }
    }

    // MARK: A command in progress

    private func issued(_ outstanding: Outstanding) -> [Event] {
        let command = outstanding.command
        if hasEffect(since: outstanding) { return done() }
        if let won = wonByAnother(outstanding) { return fail(won) }
        if isExpired(outstanding) {
            let failure = CommandFailure(code: .expired, retryable: true, leaderHint: nil)
            return failed(outstanding, failure)
        }
        let isLost = outstanding.succeeded == nil && isGone(command.executor)
        if command.require != nil && (now > command.notAfter || isLost) {
            return [.command(.inDoubt(outstanding.id, node, group))]
        }
        return lookAgain(outstanding)
    }

    private func inDoubt(_ outstanding: Outstanding) -> [Event] {
        if hasEffect(since: outstanding) {
            return [.command(.doubtResolved(outstanding.id, node, group, effect: true))] + done()
        }
        let resolved = Event.command(.doubtResolved(outstanding.id, node, group, effect: false))
        if let won = wonByAnother(outstanding) { return [resolved] + fail(won) }
        if !isSettled(outstanding) { return lookAgain(outstanding) }
        return [resolved] + giveUp(outstanding, canRepeat: true)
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
        if seen.term > require.term { return true }
        return outstanding.succeeded != nil || isReplaced(outstanding.command.executor)
    }

    /// Asks the leader's agent for a new view, if the command has no visible effect yet.
    private func lookAgain(_ outstanding: Outstanding) -> [Event] {
        guard group != nil, outstanding.command.require != nil, let leader = context.leader,
            let next = nextLook(outstanding), now >= next
        else { return [] }
        return [
            .command(.observationAsked(command(.observeGroup, for: leader, policy.observeLimit)))
        ]
    }

    /// When a new view may be asked for; nil while the command has no outcome.
    func nextLook(_ outstanding: Outstanding) -> Timestamp? {
        if let asked = outstanding.observeAsked { return asked + policy.backoffMax }
        if case .inDoubt = step.phase { return .zero }
        return outstanding.succeeded.map { $0 + policy.observationInterval }
    }

    /// Commands that affect only the agent's own node are safe to repeat after their deadline, or
    /// after a restart of the agent.
    private func isExpired(_ outstanding: Outstanding) -> Bool {
        let command = outstanding.command
        guard command.require == nil, outstanding.succeeded == nil else { return false }
        var limit = command.notAfter
        if case .syncGroup = command.action { limit = max(limit, copyLimit ?? limit) }
        return now > limit || isGone(command.executor)
    }

    /// Until when the copy of the group's data may be without progress; nil if there is none.
    var copyLimit: Timestamp? {
        evidence.node(node)?.copies.first { $0.progress.group == group }.map {
            $0.moved + policy.copyLimit
        }
    }

    /// After a failure without effect: another attempt, or the end of the step.
    func failed(_ outstanding: Outstanding, _ failure: CommandFailure) -> [Event] {
        let canRepeat: Bool
        switch failure.code {
        case .notLeader, .preconditionFailed, .expired: canRepeat = true
        case .rejected, .unsupported, .failed: canRepeat = failure.retryable
        }
        let event = Event.command(
            .failed(
                outstanding.id, node, group, failure, notBefore: now + backoff))
        return [event] + giveUp(outstanding, canRepeat: canRepeat)
    }

    /// Ends the step if there is no other attempt, unless the seat wants something else by now.
    private func giveUp(_ outstanding: Outstanding, canRepeat: Bool) -> [Event] {
        if canRepeat && step.attempt < attemptsMax { return [] }
        if !step.name.leads(to: SeatPlan(seat, context).next) { return [] }
        let why = canRepeat ? Refusal.attemptsUsedUp : Refusal.commandRejected
        return fail(why(in: group, node, step.attempt, outstanding.command.action.name))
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
