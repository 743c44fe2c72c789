internal import MusterModel

/// Carries out the current step of a seat. Each verdict advances it at most once.
final class StepMachine {
    let decider: Decider
    let seat: Seat
    /// The change that asks for the seat.
    let change: Change
    let context: GroupContext

    init(_ decider: Decider, _ seat: Seat) {
        self.decider = decider
        self.seat = seat
        change = decider.cluster.record(of: seat)
        context = GroupContext(decider, seat.group ?? GroupID(unchecked: ""), mover: seat.node)
    }

    var step: Step { @inline(__always) _read { yield seat.step } }
    var node: NodeID { seat.node }
    /// Nil: the step is for the whole node.
    var group: GroupID? { seat.group }

    /// The disk that the step is about. A member on a lost disk leaves before the seat's one comes in.
    var store: StoreID {
        let lost = seat.want.isEntry && step.name == .remove ? context.register.member(node) : nil
        return step.outstanding?.command.store ?? lost?.store ?? seat.store
    }

    var policy: Policy { @inline(__always) _read { yield decider.limits } }
    var cluster: ClusterState { decider.cluster }
    var evidence: EvidenceReader { decider.evidence }
    var now: Timestamp { decider.now }

    /// What the step does next.
    var verdict: Verdict {
        switch step.phase {
        case .ready: ready()
        case .issued(let outstanding): issued(outstanding)
        case .inDoubt(let outstanding): inDoubt(outstanding)
        // Its change decides what follows.
        case .failed: .settled
        }
    }

    private func ready() -> Verdict {
        // The disk is cleared, or its server stopped, before the node enters a group.
        let isEntering = seat.want.isEntry && step.name.isEntry
        if isEntering, let chore = decider.seats[node, nil], !chore.isDone {
            return decider.wait(for: chore)
        }
        if let over = lostSuccessor { return .act(fail(over)) }
        if seat.want == .out, let first = precedingSeat {
            // A reason from its earlier turn does not apply any more.
            return step.blocked == nil ? decider.wait(for: first) : begin(step.name)
        }
        if let planned = plannedStep { return planned }
        if hasEffect(since: nil) { return .act(done()) }
        if let over = lapse ?? takenOut { return .act(fail(over)) }
        // A node on another disk gets other seats.
        if step.name.isEntry, cluster.nodes.look(node, { $0.identity.store != store }) == true {
            return .wait(decider.wait(for: .nodeReplaced(in: group, node), since: step.since))
        }
        if now < step.notBefore {
            return .wait(Wait(.attempt(step.attempt), until: .time(step.notBefore)))
        }
        if let standstill { return blocked(by: Obstacle(standstill)) }
        if let first = precedingSeat {
            // The old member does not leave before the server of its successor runs.
            return mayStartAgain && hasServerEnded ? begin(.start) : decider.wait(for: first)
        }
        do {
            return try attempt()
        } catch {
            let needsServer = error.refusal.code == .notHealthy || error.refusal.code == .notSeeded
            // An agent that had seen another node's server says nothing about its own.
            let starts =
                needsServer && mayStartAgain && (hasServerEnded || decider.hasCome(patience))
            return starts ? begin(.start) : blocked(by: error)
        }
    }

    /// Begins a step in place of the current one.
    func begin(_ name: Step.Name) -> Verdict { .act(Events(.step(.started(node, group, name)))) }

    /// Ends the step, because it cannot succeed any more.
    func fail(_ refusal: Refusal) -> Events {
        Events(.step(.failed(node, group, step.name, refusal)))
    }

    /// A wait for an obstacle. A learner that makes progress is not overdue, however long it needs.
    private func blocked(by obstacle: Obstacle) -> Verdict {
        let isAsBefore = step.blocked?.code.remedy == obstacle.refusal.code.remedy
        let before = isAsBefore ? step.blockedSince : nil
        let since = step.name == .catchUp ? lastProgress : before ?? now
        return decider.wait(for: obstacle, .step(node, group), since: since, of: seat)
    }

    /// A wait for the next view of the group.
    var waitForView: Verdict {
        .wait(Wait(.view(context.group), until: .evidence(overdueAt: decider.overdue(step.since))))
    }

    /// Rule 7.7: no command is issued while the node is held, or while automation is paused.
    /// Commands in progress run to their end, and what ended changes have left is cleaned up.
    private var standstill: Refusal? {
        if step.name == .stop { return nil }
        if cluster.isHeld(node, at: now) && change.overrides.contains(.held) { return nil }
        let refusal = decider.standstill(of: node)
        return refusal?.code == .paused && (!change.isAutomatic || seat.owner == nil)
            ? nil : refusal
    }

    /// Continues with the planned step; nil if the current step leads to it.
    private var plannedStep: Verdict? {
        let next = SeatPlan(seat, context).next
        if step.name.leads(to: next) { return nil }
        return next == .done || step.name == .remove && next.isEntry ? .act(done()) : begin(next)
    }

    /// The refusal if somebody has removed the member while it was on its way to a vote.
    private var takenOut: Refusal? {
        let isInside =
            step.name == .catchUp || step.name == .promote
            || step.name == .start
                && decider.capabilities(of: context.group, for: node).startsAfterAdd
        return isInside && !context.register.has(node) ? .notMember(in: group, node) : nil
    }

    /// Whether the node waits for its vote with a server that this seat has started.
    private var mayStartAgain: Bool {
        let startsFirst = !decider.capabilities(of: context.group, for: node).startsAfterAdd
        let isStarted =
            step.name == .learner ? startsFirst : step.name == .promote && change.kind != .promote
        return isStarted && context.isHeard(node)
    }

    /// Whether the node's own agent has said during this step that its server does not run.
    private var hasServerEnded: Bool {
        context.seen.own(node).map { $0.state == .stopped && $0.heard.appended > step.since }
            ?? false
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
        if !change.isInPlace, cluster.tombstones[known.identity.store] == nil,
            let short = known.regressed
        {
            return short
        }
        return successorLimit.flatMap { decider.hasCome($0) ? .nodeDown(in: group, name) : nil }
    }

    /// Until when a successor that is down is waited for; nil if it is up.
    private var successorLimit: Timestamp? {
        successor.flatMap { $0.liveness == .down ? $0.livenessSince + policy.catchUpTimeout : nil }
    }
}
