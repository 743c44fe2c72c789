internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Rule 6.12: in a replacement, does the successor join first, or does the old member leave first?
///
/// Normally the successor is promoted first, so that the group never has fewer voters. The old
/// member leaves first if it is unhealthy or silent, if both nodes have the same address, or if the
/// group cannot safely grow.
///
/// For example, n4 replaces the dead n3 in a group of three. n3 is removed before n4 is promoted,
/// because four voters would need a majority of three.
struct ReplacementOrder: PlannerComponent {
    let context: SeatContext

    init(_ context: SeatContext) { self.context = context }

    /// The replacement's other seat (old member or successor), if this seat must wait for it;
    /// otherwise nil.
    var seatThatGoesFirst: Seat? {
        guard let name = seat.instead, name != node, let other = seats[name, group],
            other.owner == seat.owner, !other.isDone
        else { return nil }
        if seat.want == .out && other.step.hasFailed { return other }
        let (old, new) = seat.want == .out ? (seat, other) : (other, seat)
        guard old.want == .out, new.want.isEntry, observedGroup.isVoter(old.node) else {
            return nil
        }
        let first = successorGoesFirst(new, insteadOf: old) ? new : old
        return first == seat ? nil : other
    }

    private func successorGoesFirst(_ new: Seat, insteadOf old: Seat) -> Bool {
        // The only voter cannot leave first, however unhealthy it is.
        if observedGroup.voters == [old.node] { return true }
        // Rule 6.15: no member may be removed while a server is adding itself. Letting the old
        // member go first would deadlock.
        if observedGroup.mayAddItselfAsVoter(new) { return true }
        let capabilities = observedGroup.capabilities(for: new.node)
        var isOldHealthy: Bool { observedGroup.healthyVoters.contains(old.node) }
        let isMember = observedGroup.view(of: new.node) != nil
        if !isMember {
            let needsAllVoters = capabilities.addNeedsAllVoters && !isOldHealthy
            if needsAllVoters || nodes.shareAddress(old.node, new.node) { return false }
        }
        let joinsAsVoter =
            new.step.name == .learner && capabilities.learnersMax == 0
            || new.step.name == .start && capabilities.votesOnStart
        // The successor takes all steps before the one that gives it a vote while the old member
        // stays. If somebody has added it manually as a learner, starting it gives it no vote, even
        // on an engine that normally has no learners.
        let getsItsVoteNext = new.step.name == .promote || joinsAsVoter && !isMember
        if !getsItsVoteNext { return true }
        if options.oldMemberLeavesFirst || !isOldHealthy { return false }
        let quorum = VoterCounts(
            voters: observedGroup.voters.count, healthy: observedGroup.healthyVoters.count)
        return quorum.canSafelyAddVoter && quorum.voters < Int(policy.votersMax)
    }

    /// The refusal if the successor has been down for too long, has lost log entries, or became a
    /// voter but no longer is one. The replacement can then choose another successor.
    var refusalIfSuccessorIsLost: Refusal? {
        guard seat.want != .givenUp, let other = seat.instead,
            let successor = nodes[seat.want == .out ? other : node]
        else { return nil }
        let name = successor.identity.node
        if name != node {
            // If the successor's own steps are unfinished, they report the failure, so the old
            // member's step does not.
            guard seats[name, group]?.isDone ?? true else { return nil }
            if cluster.isVoter(node, in: group) && !cluster.isVoter(name, in: group) {
                return .notMember(in: group, name)
            }
        }
        if !options.isReplacedInPlace, tombstones[successor.identity.store] == nil,
            let lostEntries = cluster.disk(of: successor).missingEntries
        {
            return lostEntries
        }
        let isDownForTooLong =
            successor.agent == .down
            && situation.hasReached(successor.livenessSince + policy.catchUpTimeout)
        return isDownForTooLong ? .nodeDown(in: group, name) : nil
    }

    /// Why the old member may not leave this group yet; nil if it may. Its successor must be up,
    /// and able to start. If the successor is a member already, it must have caught up.
    var refusalIfSuccessorIsNotReady: Refusal? {
        guard let name = seat.instead else { return nil }
        guard let nodeState = nodes[name], nodeState.identity.store == options.successorDisk,
            nodeState.conflict == nil, situation.hasRecentHeartbeat(name)
        else { return .nodeDown(in: group, name) }
        if name == node { return nil }
        if let refusal = ChangeConditions(observedGroup).refusalIfCannotStart(name, insteadOf: node)
            ?? NewcomerFitness(situation).refusal(of: nodeState, overriding: options.overrides)
        {
            return refusal
        }
        // Keep a live member while its successor is held for maintenance or flapping, because such
        // a successor cannot be promoted.
        if !observedGroup.isDead(node),
            let refusal = automation.refusalIfHeld(name) ?? automation.refusalIfFlapping(name),
            !(refusal.override.map(options.overrides.contains) ?? false)
        {
            return refusal
        }
        let isReady =
            observedGroup.view(of: name) == nil || observedGroup.healthyVoters.contains(name)
        return isReady ? nil : observedGroup.refusalIfNotCaughtUp(name)
    }
}
