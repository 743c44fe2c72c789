internal import MusterAllocator
internal import MusterIntents
internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Rule 6.9: what remains of a change when its groups are as it wants them?
///
/// A join records that the node has joined. A removal or a replacement goes through these stages:
///
/// 1. No group has the node again, and no command is in progress that may add it.
/// 2. Its servers are stopped, if its agent is heard. A silent node gets the stop when it returns.
/// 3. The engine has made up the copies of protected groups that the node had.
/// 4. The disk is recorded as removed, so that it never returns by itself.
///
/// A node that replaces itself has its disk cleared after 2, and then comes in again.
struct ChangeEnding: AllocatingComponent {
    private let intent: NodeChange
    /// The seat of the change that is about the whole node; nil if it has not asked for one.
    private let wholeNode: Seat?

    init(_ intent: NodeChange, wholeNode: Seat?) {
        self.intent = intent
        self.wholeNode = wholeNode
    }

    var allocator: Allocator { intent.allocator }
    private var change: Change { intent.change }
    private var node: NodeID { intent.change.node }

    var verdict: Verdict {
        switch change.kind {
        case .promote, .demote, .transfer: .act(intent.end(nil))
        case .join: endOfJoin
        case .remove, .leave, .replace: endOfRemoval
        }
    }

    private var endOfJoin: Verdict {
        if let wholeNode, !wholeNode.isDone { return waits.forSeat(wholeNode) }
        if let refusal = nodes[node].flatMap({ cluster.refusalIfMemberOnOtherDisk($0.identity) }) {
            return .act(intent.end(refusal))
        }
        return .act(Events(.node(.joined(node))).then(change.answers(nil)))
    }

    private var endOfRemoval: Verdict {
        let joined: [Event] = change.newcomer.map { [.node(.joined($0.node))] } ?? []
        if intent.isMemberAgain { return verdictOnMember(successorJoined: joined) }
        // The command of a move may still make the node a member.
        let commanded = seats.all.filter {
            $0.node == node && $0.group != nil && $0.step.outstanding?.command.require != nil
        }
        if let outcome = waits.forActiveSeats(commanded) { return outcome }
        if wholeNode == nil, let refusal = strategy.refusalToFinish(removal: change) {
            return .wait(waits.wait(for: refusal, since: change.began))
        }
        if change.isOnOldStore { return stopAndClearDisk }
        if wholeNode == nil {
            if mayBeInUnreportedGroup {
                return waits.forUnreportedGroups(of: node, since: change.began)
            }
            if let wait = waitForProofOfDeletion { return wait }
        }
        if !change.isInPlace,
            situation.canReceiveStop(change.own) || wholeNode?.step.outstanding != nil,
            wholeNode.map(cluster.isOpen) ?? true
        {
            return wholeNode.map(waits.forSeat) ?? .act(askForStop)
        }
        if let copying = Replenishment(situation).wait(beforeEndOf: change) { return copying }
        guard !isRemovalRecorded || !joined.isEmpty,
            let over = Events(intent.recordOfRemoval + joined)
        else { return .act(intent.end(nil)) }
        return .act(over.then(change.answers(nil)))
    }

    /// What follows if a group still has the member that the change takes out, or has it again.
    ///
    /// - Parameter joined: the events with which its successor has joined.
    private func verdictOnMember(successorJoined joined: [Event]) -> Verdict {
        if joined.isEmpty, let wait = strategy.waitForReplicas(toLeave: node) { return wait }
        // Rule 1.7: the server has added itself again before it was stopped.
        if cluster.groups(of: node).contains(where: cluster.votesOnStart),
            case let again = intent.wantedSeats, !again.isEmpty
        {
            return .act(intent.begin(with: again))
        }
        // Somebody has added the member again. It is not stopped, and a successor stays.
        let ended = Events(.change(.ended(node, .superseded(node))))
        return .act(ended.then(joined + change.answers(.superseded(node))))
    }

    /// Rules 1.4 and 1.5: after a useless disk has left all groups, its servers are stopped, it is recorded as
    /// removed, and it is cleared. A node that is down is waited for as long as a learner without progress.
    private var stopAndClearDisk: Verdict {
        if wholeNode?.want == .stopped && wholeNode?.isDone == true {
            let blank = WantedSeats(situation).seat(forWholeNode: change.own, .blank, of: change)
            return .act(
                intent.begin(with: [blank] + intent.wantedSeats)
                    .after(intent.recordOfRemoval + removalOfOtherDisks))
        }
        if situation.isManaged, let known = nodes[node], known.liveness == .down,
            situation.hasCome(known.livenessSince + policy.catchUpTimeout)
        {
            return .act(ChangeRecovery(intent).stall(.nodeDown(node)))
        }
        if let wholeNode, !wholeNode.isDone { return waits.forSeat(wholeNode) }
        return wholeNode == nil && situation.canReceiveStop(change.own)
            ? .act(askForStop) : waits.forAgent(of: node)
    }

    /// The events that remove the node's other disks for good, which the change has taken out of groups.
    private var removalOfOtherDisks: [Event] {
        // A group may have one of these disks again.
        let members = cluster.groups(of: node).compactMap { groups[$0]?.member(node)?.store }
        var stores = SortedMap<StoreID, Bool>()
        for seat in seats.of(intent.owner)
        where seat.store != change.store && tombstones[seat.store] == nil
            && !members.contains(seat.store)
        {
            stores[seat.store] = true
        }
        return stores.keys.map { .node(.removed(node, store: $0, reason: .replaced)) }
    }

    private var askForStop: Events {
        let stopped = WantedSeats(situation).seat(forWholeNode: change.own, .stopped, of: change)
        return Events(.seats(.wanted([stopped], of: node)))
    }

    /// Whether the node lists a group whose members nobody has reported. That group may need it.
    /// A node that is down cannot report, and a disk that is lost has nothing.
    private var mayBeInUnreportedGroup: Bool {
        guard let known = nodes[node], known.identity.store == change.store,
            known.liveness != .down, tombstones[change.store] == nil
        else { return false }
        return cluster.unreportedGroups(of: node).contains {
            strategy.mayBeMember(known, ofUnreported: $0)
        }
    }

    /// Rule 2.11: the node may be in no group only because its group was reported as deleted. The word of
    /// one member stops no server, so the node is heard first. Nil if there is no such doubt.
    private var waitForProofOfDeletion: Verdict? {
        guard groups.isEmpty, strategy.asksForSeats(change), tombstones[change.store] == nil,
            let deletion = cluster.breaks.last, deletion.at >= change.began,
            situation.canReceiveStop(change.own)
        else { return nil }
        // Reports about an incarnation that has ended do not count for a while.
        let unheard = deletion.ended == nil ? .zero : ClusterState.reportDelayMax
        let end = deletion.at + unheard + policy.lease * 2
        if !situation.hasCome(end) {
            return .wait(Wait(.unreported([deletion.group]), until: .time(end)))
        }
        return ServerSigns(situation).groupThatOutlivesItsDeletion(on: node).map {
            .wait(Wait(.unreported([$0]), until: .evidence(overdueAt: waits.overdue(end))))
        }
    }

    /// Whether the journal already has the removal of this disk, so that the change has only stopped its
    /// servers. If somebody else has removed the member, the removal is recorded with the first stop.
    private var isRemovalRecorded: Bool {
        guard let tombstone = tombstones[change.store], !intent.hasTakenOut else { return false }
        let started = nodes[node]?.started ?? .zero
        return tombstone.reason != .external || tombstone.stopped || started > tombstone.at
    }
}
