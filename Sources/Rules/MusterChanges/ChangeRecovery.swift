internal import MusterAdmission
internal import MusterAllocator
internal import MusterIntents
internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Rule 6.6: what becomes of a change that fails?
///
/// It *gives up* its seats: the learners that it has added leave again, and a server that is in no group is
/// stopped. Then it ends, or it *stalls* if it is still needed. A stalled change wants nothing. After a pause it
/// is planned again from the current state, so nothing has to remember how far it had come.
///
/// For example, the learner n4 makes no progress. Its join takes it out of the group, stops its server, and
/// stalls. If n4 restarts with a new disk, the join is tried at once; otherwise after the pause.
struct ChangeRecovery: AllocatingComponent {
    private let intent: NodeChange

    init(_ intent: NodeChange) { self.intent = intent }

    var allocator: Allocator { intent.allocator }
    private var change: Change { intent.change }
    private var node: NodeID { intent.change.node }

    // MARK: Failures

    /// What follows if the node that comes in runs with another disk; nil if it does not.
    func verdictIfOnAnotherDisk(_ own: [Seat]) -> Verdict? {
        guard !change.kind.isRemoval, intent.isOnAnotherDisk, let known = nodes[change.joiner.node]
        else { return nil }
        // Clearing a disk gives it a new identity. That step ends first.
        if let clearing = own.first, clearing.step.name == .clear, clearing.step.hasCommand {
            return waits.forSeat(clearing)
        }
        if change.kind == .join, !own.contains(where: \.step.added) {
            return .act(Joins(allocator).beginAgain(change, known))
        }
        if change.isOnOldStore && intent.hasTakenOut && known.blank {
            // A node that leaves does not come in again.
            if known.leaving { return .act(intent.end(.superseded(node))) }
            return continueReplacement(with: node).map(Verdict.act) ?? waits.forAgent(of: node)
        }
        return .act(giveUp(.nodeReplaced(known.identity.node)))
    }

    /// What follows if a step has failed for good; nil if none has.
    func verdictAfterFailedStep(_ own: [Seat]) -> Verdict? {
        for seat in own {
            guard let refusal = seat.step.failure else { continue }
            // The removal ends in spite of a failed stop. The removed disk gets the stop command again later.
            if seat.want == .stopped && !change.isOnOldStore && tombstones[change.store] == nil {
                continue
            }
            // Only a request brings a member back that was removed by hand.
            if change.kind == .join && refusal.code == .notMember { continue }
            // A learner that only lacks its vote stays a member.
            let stays =
                change.kind == .join ? seat.step.name == .promote : change.kind.givesWayToRemoval
            if stays || seat.group == nil { return .act(stall(refusal)) }
            // A replacement first finishes the other groups, above all those that have lost the old member.
            let failed = own.filter { $0.step.hasFailed }.map(\.group)
            let isReplacingElsewhere = change.showing(own).steps.contains { group, step in
                step.name != .done && !failed.contains(group)
                    && (step.removed || step.blocked == nil)
            }
            let others =
                change.kind == .replace && isReplacingElsewhere ? waits.forActiveSeats(own) : nil
            return others ?? .act(giveUp(refusal))
        }
        return nil
    }

    /// Takes back the learners of the change, stops a server that is then in no group, and stalls or ends.
    func giveUp(_ refusal: Refusal) -> Events {
        let wanted = WantedSeats(situation)
        // A member whose disk has lost entries stays, because only a member can replace itself.
        var cleanup =
            refusal.code == .storeRegressed ? [] : wanted.seatsThatTakeBack(seats.of(intent.owner))
        let isOver = refusal.code == .superseded || refusal.code == .nodeReplaced
        let isRetried: Bool
        switch change.kind {
        case .join: isRetried = refusal.code != .superseded || change.reason != .request
        // If an automatic replacement ended, automation would start it again without a pause.
        case .replace: isRetried = intent.hasTakenOut || change.reason == .policy && !isOver
        case .remove, .leave: isRetried = true
        case .promote, .demote, .transfer: isRetried = false
        }
        if change.kind == .join || change.kind == .replace, situation.canReceiveStop(change.joiner),
            cluster.groups(of: change.joiner.node).count <= cleanup.count
        {
            cleanup.append(wanted.seat(forWholeNode: change.joiner, .stopped, of: nil))
        }
        return (isRetried ? stall(refusal) : intent.end(refusal)).after(change.ask(for: cleanup))
    }

    /// Records that the change waits for another attempt, and answers its requests with the failure.
    func stall(_ refusal: Refusal) -> Events {
        Events(.change(.stalled(node, refusal, retryAt: now + policy.stallRetry)))
            .then(change.answers(refusal))
    }

    // MARK: Stalled changes

    /// A stalled change is planned again when its pause is over.
    func verdictWhileStalled(_ own: [Seat]) -> Verdict? {
        guard case .stalled(let refusal, let retryAt) = change.phase else { return nil }
        if change.kind == .replace && intent.hasTakenOut,
            let events = fillEmptiedPlaces(own, after: refusal, retryAt)
        {
            return .act(events)
        }
        if now < retryAt, !intent.hasJoinerStarted(since: retryAt - policy.stallRetry) {
            return .wait(Wait(.stalled(refusal), until: .time(retryAt)))
        }
        if change.isAutomatic, let halted = automation.refusalIfHeldOrPaused(node) {
            return .wait(waits.wait(for: halted, since: now))
        }
        return Removals(allocator).planOrWait(for: node, since: retryAt) { () throws(Obstacle) in
            try planAgain()
        }
    }

    /// Plans a stalled change again.
    func planAgain() throws(Obstacle) -> Verdict {
        switch change.kind {
        case .join:
            guard let known = nodes[node], known.liveness == .up else {
                return waits.forAgent(of: node)
            }
            if let conflict = known.conflict { return .wait(waits.wait(for: conflict, since: now)) }
            return .act(Joins(allocator).beginAgain(change, known))
        case .promote, .demote, .transfer:
            let wanted = intent.wantedSeats
            if wanted.isEmpty { return .act(intent.end(nil)) }
            return .act(NodeChange(allocator, change.resumed).begin(with: wanted))
        case .replace:
            // If the old member has left no group, the replacement ends and is decided anew.
            if !intent.hasTakenOut { return .act(intent.end(nil)) }
            return continueReplacement(with: change.joiner.node).map(Verdict.act)
                ?? .wait(waits.wait(for: .noReplacement(node), since: now))
        case .remove, .leave:
            // If only the stop has failed, the change ends. Another one for that stop begins at once.
            if seats.of(intent.owner).allSatisfy({ $0.group == nil }) {
                return .act(intent.end(nil))
            }
            return try Removals(allocator).plan(of: node, because: change.reason, after: change)
        }
    }

    /// What becomes of a stalled replacement whose old member has left: it ends, or continues with
    /// another disk or node. Nil if neither is possible now.
    private func fillEmptiedPlaces(_ own: [Seat], after refusal: Refusal, _ retryAt: Timestamp)
        -> Events?
    {
        let hasLeft = change.isInPlace && nodes[node]?.leaving == true && !cluster.isMember(node)
        if hasLeft || lacksNoVoter(own) {
            return intent.isMemberAgain
                ? intent.end(.superseded(node)) : Events(intent.recordOfRemoval) ?? intent.end(nil)
        }
        // A leader that has refused the command would refuse it for another successor too.
        let isRefused = refusal.code == .commandRejected || refusal.code == .attemptsUsedUp
        if isRefused && !situation.hasCome(retryAt) { return nil }
        for name in [change.joiner.node] + SuccessorAdmission(situation).candidates(for: node) {
            // The disk that has just failed waits for the pause.
            if name == change.joiner.node && !intent.isOnAnotherDisk { continue }
            if let events = continueReplacement(with: name) { return events }
        }
        return nil
    }

    /// Whether the groups of a replacement have lost its old member, and lack no voter.
    private func lacksNoVoter(_ own: [Seat]) -> Bool {
        if change.isOnOldStore || change.isInPlace && intent.isOnAnotherDisk { return false }
        return own.compactMap { $0.group.flatMap { groups[$0] } }.allSatisfy { group in
            !group.has(node, on: change.store)
                && (group.voters.count >= group.desired
                    || group.voters.contains(change.joiner.node))
        }
    }

    /// Continues a replacement with that node as the successor; nil if the node cannot be the successor.
    private func continueReplacement(with name: NodeID) -> Events? {
        guard let known = nodes[name], known.liveness == .up, known.conflict == nil,
            !known.stopAnnounced, !known.leaving, evidence.node(name)?.identity == known.identity,
            // A person may have removed the successor from one group before it joined another.
            tombstones[known.identity.store] == nil || cluster.isMemberOnItsDisk(known.identity)
                || name == node && known.identity.store == change.store,
            // Another member on a lost disk needs a replacement itself.
            name == node
                || known.role != .readonly
                    && JoinAdmission(situation).refusalIfNodeIsUnfit(known) == nil,
            (cluster.changeOwner(involving: name) ?? node) == node
        else { return nil }
        var again = change.resumed
        again.newcomer = Change.Newcomer(node: name, store: known.identity.store)
        return NodeChange(allocator, again).begin()
    }
}
