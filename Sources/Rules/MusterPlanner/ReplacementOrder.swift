internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Rule 6.12: which of the two seats of a replacement goes first, and can the successor still come?
///
/// The successor gets its vote first if it can, so that the group never has fewer voters. The old member leaves
/// first if it is dead or silent, if the engine or the address allows no other order, or if the group could not
/// grow safely.
struct ReplacementOrder: StepRule {
    let work: SeatWork

    init(_ work: SeatWork) { self.work = work }

    /// The other seat of the replacement, if that one has to take its step first; nil otherwise.
    var seatThatGoesFirst: Seat? {
        guard let name = seat.instead, name != node, let other = seats[name, group],
            other.owner == seat.owner, !other.isDone
        else { return nil }
        if seat.want == .out && other.step.hasFailed { return other }
        let (old, new) = seat.want == .out ? (seat, other) : (other, seat)
        guard old.want == .out, new.want.isEntry, observed.isVoter(old.node) else { return nil }
        let first = successorGoesFirst(new, insteadOf: old) ? new : old
        return first == seat ? nil : other
    }

    private func successorGoesFirst(_ new: Seat, insteadOf old: Seat) -> Bool {
        // The only voter cannot leave first, however unhealthy it is.
        if observed.voters == [old.node] { return true }
        // Rule 6.15: no member leaves while a server adds itself, so the two seats would wait for each other.
        if observed.isAddingItself(new) { return true }
        let capabilities = observed.capabilities(for: new.node)
        var isOldHealthy: Bool { observed.healthyVoters.contains(old.node) }
        if observed.view(of: new.node) == nil {
            let needsAllVoters = capabilities.addNeedsAllVoters && !isOldHealthy
            if needsAllVoters || nodes.shareAddress(old.node, new.node) { return false }
        }
        // The step `promote` also occurs on an engine without learners, if somebody has added one by hand.
        let getsItsVoteNext =
            new.step.name == .promote || new.step.name == .learner && capabilities.learnersMax == 0
            || new.step.name == .start && capabilities.votesOnStart
        if !getsItsVoteNext { return true }
        if terms.oldMemberLeavesFirst || !isOldHealthy { return false }
        let quorum = Quorum(voters: observed.voters.count, healthy: observed.healthyVoters.count)
        return quorum.canGrow && quorum.voters < Int(policy.votersMax)
    }

    /// The refusal if the successor was down for too long, has lost acknowledged entries, or has lost its
    /// vote again. Then another node can take its place.
    var refusalIfSuccessorIsLost: Refusal? {
        guard seat.want != .givenUp, let other = seat.instead,
            let successor = nodes[seat.want == .out ? other : node]
        else { return nil }
        let name = successor.identity.node
        if name != node {
            // While the successor still has a step, it is that step which fails.
            guard seats[name, group]?.isDone ?? true else { return nil }
            if cluster.isVoter(node, in: group) && !cluster.isVoter(name, in: group) {
                return .notMember(in: group, name)
            }
        }
        if !terms.isReplacedInPlace, tombstones[successor.identity.store] == nil,
            let lostEntries = successor.regressed
        {
            return lostEntries
        }
        let isDownForTooLong =
            successor.liveness == .down
            && situation.hasCome(successor.livenessSince + policy.catchUpTimeout)
        return isDownForTooLong ? .nodeDown(in: group, name) : nil
    }

    /// Why the old member may not leave this group yet; nil if it may. Its successor must be up, and
    /// able to start. If the successor is a member already, it must have caught up.
    var refusalIfSuccessorIsNotReady: Refusal? {
        guard let name = seat.instead else { return nil }
        guard let known = nodes[name], known.identity.store == terms.successorStore,
            known.conflict == nil, situation.isHeard(name)
        else { return .nodeDown(in: group, name) }
        if name == node { return nil }
        if let refusal = ChangeConditions(observed).refusalIfCannotStart(name, insteadOf: node) {
            return refusal
        }
        // A voter that works does not leave before its successor can be promoted.
        if !observed.isDead(node),
            let refusal = automation.refusalIfHeld(name) ?? automation.refusalIfDamped(name),
            !(refusal.override.map(terms.overrides.contains) ?? false)
        {
            return refusal
        }
        let isReady = observed.view(of: name) == nil || observed.healthyVoters.contains(name)
        return isReady ? nil : observed.refusalIfNotCaughtUp(name)
    }
}
