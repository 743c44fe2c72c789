internal import MusterCore
internal import MusterModel
internal import MusterState

/// Checks decisions independently of `decide`, with the state that a decision extends and the
/// evidence that it contains.
struct DecisionRules {
    let before: ClusterState
    let decision: Decision
    let input: Input
    /// The rules that the decision breaks.
    private(set) var broken: [Breach] = []

    init(before: ClusterState, decision: Decision, input: Input) {
        self.before = before
        self.decision = decision
        self.input = input
        checkSpeaker()
        for event in decision.events { check(event) }
    }

    private mutating func fail(_ promise: Promise, _ text: String) {
        broken.append(Breach(promise, text))
    }

    private mutating func check(_ event: Event) {
        switch event {
        case .command(.issued(let command, let proofs)):
            check(command, proofs)
            checkFloor(command)
        case .change(.started(let change, _))
        where change.kind == .remove && change.reason == .silence:
            checkSilence(change.node)
        case .node(.started(let up, replaced: nil)): checkStart(up)
        case .group(.desiredChanged(let group, let count))
        where count < before.groups[group]?.desired ?? 0 && !isLowered:
            fail(.neverBelowTheFloor, "automation lowers the size of \(group) to \(count)")
        case .step(.blocked(let owner, let group, let refusal, _))
        where isSaid(refusal, owner, group):
            fail(.refusalsAreSaidOnce, "\(owner) is told again what holds it back: \(refusal.code)")
        case .command(.failed(let id, _, _, _, _)) where isDoubted(id):
            fail(.doubtIsResolved, "\(id) failed, though nobody knows what it did")
        default: break
        }
    }

    private func majority(_ count: Int) -> Int { count / 2 + 1 }

    // MARK: Commands

    private mutating func check(_ command: Command, _ proofs: [Proof]) {
        let what = "\(command.action.name) \(command.node)"
        guard let group = command.group else { return }
        let seen = decision.evidence?.groups[group]
        if case .syncGroup(let source, _) = command.action, source != seen?.view?.leader.node {
            return fail(.onlyWhoCaughtUpVotes, "\(what) copies from \(source), which does not lead")
        }
        if case .startMember = command.action,
            let store = before.groups[group]?.member(command.node)?.store, store != command.store
        {
            return fail(.disksAreToldApart, "\(what) is a server on another disk than the member's")
        }
        var addsItself = false
        if case .startMember = command.action, before.groups[group]?.member(command.node) == nil {
            addsItself =
                before.nodes[command.node]?.listed(group)?.capabilities.votesOnStart == true
        }
        guard command.require != nil || addsItself else { return }
        guard let proof = proofs.first(where: { $0.group == group }), proof.refusal == nil,
            let view = seen?.view, let known = before.groups[group]?.configuration
        else { return fail(.changesAreProved, "\(what) has no proof") }
        if !view.view.confirmed || view.view.pending || !view.view.changePermitted {
            fail(.changesAreProved, "\(what) rests on a view that allows no change")
        }
        if let closed = before.groups[group]?.closedAt, view.view.version <= closed {
            fail(.oneChangeAtATime, "\(what) rests on a view from before the last change")
        }
        let voters = known.members.filter { $0.role == .voter }
        if proof.voters != voters.map(\.node) {
            fail(.changesAreProved, "\(what) counts other voters")
        }
        if proof.missing != view.view.missing {
            fail(.changesAreProved, "\(what) hides a weaker proof")
        }
        checkCount(command, proof, voters, what)
        if case .promoteMember = command.action {
            let stable = seen?.members[command.node]?.caughtUpSince.map { decision.at - $0 }
            let wanted = before.policy?.stabilization ?? .zero
            if stable ?? .zero < wanted {
                fail(.onlyWhoCaughtUpVotes, "\(what) before it has caught up")
            }
        }
    }

    private mutating func checkCount(
        _ command: Command, _ proof: Proof, _ voters: [Member], _ what: String
    ) {
        let isVoter = voters.contains { $0.node == command.node }
        var after = voters.count
        var left = proof.healthy.count
        switch command.action {
        case .promoteMember, .addMember(as: .voter), .startMember:
            after += 1
        case .removeMember where isVoter, .demoteMember:
            after -= 1
            left = proof.healthy.count { $0 != command.node }
        default: break
        }
        if proof.healthy.count < majority(voters.count) {
            fail(.changesAreProved, "\(what) without a healthy majority")
        }
        if Int(proof.neededAfter) != majority(after) {
            fail(.changesAreProved, "\(what) needs \(proof.neededAfter) of \(after) after it")
        }
        if voters.count > 1, after != voters.count, left < majority(after) {
            fail(.changesAreProved, "\(what) leaves \(left) of \(after)")
        }
        if after < voters.count,
            decision.evidence?.groups[proof.group]?.view?.leader.node == command.node
        {
            fail(.changesAreProved, "\(what) takes out the leader")
        }
        for node in proof.healthy {
            let store = voters.first { $0.node == node }?.store
            if let store, store != before.nodes[node]?.identity.store {
                fail(.disksAreToldApart, "\(what) counts \(node), which has another disk")
            }
            if before.nodes[node]?.regressed != nil {
                fail(.disksAreToldApart, "\(what) counts \(node), which lost what it acknowledged")
            }
        }
    }

    // MARK: The size of a group

    /// Whether the wanted number of voters may fall with the decision: a person asked for it, a
    /// node leaves, or somebody changed the group by hand.
    private var isLowered: Bool {
        decision.events.contains { event in
            switch event {
            case .group(.driftDetected), .group(.recreated), .request(.completed): return true
            case .step(.done(let node, _, _, _)):
                let reason = before.changes[node]?.reason
                return reason == .request || reason == .leave
            default: return false
            }
        }
    }

    /// The minimum size (membership rule 4.3), implemented independently.
    private mutating func checkFloor(_ command: Command) {
        guard command.action == .removeMember || command.action == .demoteMember,
            let group = command.group, let known = before.groups[group],
            let members = known.configuration?.members, let policy = before.policy
        else { return }
        let voters = members.filter { $0.role == .voter }
        guard voters.contains(where: { $0.node == command.node }) else { return }
        let change = before.owningChange(of: before.seats[command.node, group]?.owner)
        let isWilled = change?.overrides.contains(.belowFloor) == true || change?.kind == .replace
        let wanted = Int(known.desired)
        let least = max(min(Int(policy.votersMin), wanted), wanted / 2 + 1)
        // A node that is about to become a voter replaces one that leaves.
        let coming = before.seats.of(group).count { seat in
            seat.want == .voter && before.isInProgress(seat)
                && !voters.contains { $0.node == seat.node && $0.store == seat.store }
        }
        if voters.count - 1 + coming < least, !isWilled {
            fail(
                .neverBelowTheFloor,
                "\(command.action.name) \(command.node) takes \(group) below the floor")
        }
    }

    // MARK: Disks and starts

    /// A message of an earlier start of a node must have no effect.
    private mutating func checkSpeaker() {
        guard case .fact(let fact) = input.content, let identity = fact.speaker,
            let known = before.nodes[identity.node], known.identity.store == identity.store,
            identity.start < known.identity.start
        else { return }
        for event in decision.events {
            if case .node(.identityConflict) = event { continue }
            fail(
                .noStaleIncarnation,
                "a stale incarnation of \(identity.node) changes something: \(event)")
        }
    }

    /// A store that announces fewer entries than before must not be accepted as the same voter.
    private mutating func checkStart(_ up: NodeUp) {
        let node = up.identity.node
        guard case .input(_, let said, _) = decision.cause, let known = before.nodes[node],
            known.identity.store == up.identity.store
        else { return }
        let isRefused = decision.events.contains {
            if case .node(.refused(node, _, _)) = $0 { true } else { false }
        }
        if isRefused { return }
        for entry in up.groups {
            // The only voter continues with what it has.
            guard before.groups[entry.group]?.voters != [node],
                let seat = before.groups[entry.group]?.member(node), let last = entry.last,
                seat.store == nil || seat.store == up.identity.store
            else { continue }
            let isShort = known.notes.contains {
                $0.match.group == entry.group && $0.noted <= said && $0.match.index > last
            }
            if isShort {
                fail(.disksAreToldApart, "\(node) comes back with less, and nobody says so")
            }
        }
    }

    // MARK: Silence

    private mutating func checkSilence(_ node: NodeID) {
        if before.blind != nil { fail(.silenceIsProved, "\(node) is removed by a blind manager") }
        if before.freeze != nil { fail(.silenceIsProved, "\(node) is removed in a freeze") }
        if before.nodes[node]?.removal == nil { fail(.silenceIsProved, "no removal was pending") }
        let delay = before.policy?.removalDelay ?? .zero
        if decision.at < before.gapHandled + delay {
            fail(.gapsRestartDeadlines, "\(node) is removed too early after a gap")
        }
        let groups = before.groups.filter { $0.value.member(node) != nil }.map(\.key)
        let unproved = groups.filter { group in
            let since = decision.evidence?.groups[group]?.members[node]?.outOfContactSince
            return since.map { decision.at - $0 < delay } ?? true
        }
        // Rule 8.4: among placed groups, one proof is enough if no leader contradicts it.
        let isExcused = before.isPlaced && unproved.count < groups.count
        for group in unproved where !isExcused || isReached(node, in: group) {
            fail(.silenceIsProved, "\(node) is removed, which the leader of \(group) reaches")
        }
    }

    /// Whether a confirmed leader has reported contact with the node, both within a lease.
    private func isReached(_ node: NodeID, in group: GroupID) -> Bool {
        guard let lease = before.policy?.lease, let seen = decision.evidence?.groups[group]?.view,
            let age = seen.view.members.first(where: { $0.member.node == node })?.contactAge
        else { return false }
        return seen.view.confirmed && seen.leader.node != node && age <= lease
            && decision.at - seen.heard.appended <= lease
    }

    private func isSaid(_ refusal: Refusal, _ owner: NodeID, _ group: GroupID?) -> Bool {
        guard decision.events.count == 1 else { return false }
        let old = before.seats[owner, group]?.step.blocked
        // Somebody extended a hold or a pause, so its end is new information.
        let hasEnd = refusal.code == .held || refusal.code == .paused
        if hasEnd && old?.numbers != refusal.numbers { return false }
        return old?.code == refusal.code && old?.nodes == refusal.nodes
    }

    /// Whether the agent reported an unknown result of a change that may still take effect.
    private func isDoubted(_ id: CommandID) -> Bool {
        guard case .fact(.commandOutcomeUnknown) = input.content else { return false }
        return before.outstandingCommands.contains { $0.0 == id && $0.1.require != nil }
    }
}

extension Fact {
    /// The node that speaks about itself.
    fileprivate var speaker: NodeIdentity? {
        switch self {
        case .nodeUp(let up): up.identity
        case .nodeStopping(let identity), .nodeLeaving(let identity, _): identity
        case .groupObserved(let report): report.observer
        default: nil
        }
    }
}
