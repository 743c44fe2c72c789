internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Rule 8.3: which moves may copy data now?
///
/// The number of concurrent copies is limited, for the cluster and for each target node. Repairs
/// get a slot first, then drains, then rebalancing. An urgent move preempts a less urgent move that
/// can still be cancelled safely.
///
/// For example, two copies are allowed, and rebalancing uses both. A node dies, and g7 needs a
/// repair. The newer rebalancing move is cancelled, and the repair of g7 gets its slot.
struct CopySlots {
    /// The groups whose moves have to be cancelled, because more urgent moves need their copy
    /// slots.
    private(set) var preemptedGroups: [GroupID] = []
    /// The groups whose queued moves may now start copying.
    private var groupsAllowedToStart = SortedMap<GroupID, Bool>()
    /// The copies that occupy a slot.
    private var runningCopies: [ReplicaCopy] = []

    /// The data copy of one move, either running or queued.
    private struct ReplicaCopy {
        let group: GroupID
        /// The node that gets the replica.
        let targetNode: NodeID
        let urgency: Urgency
        /// How many more voters of the group can fail before it loses its majority.
        let toleratedFailures: Int
        let began: Timestamp
        let canBePreempted: Bool

        /// Returns nil unless the seat adds a replica as part of a move.
        init?(_ seat: Seat, in cluster: ClusterState) {
            guard seat.want.isEntry, seat.step.name.isEntry, case .move(let group)? = seat.owner,
                let state = cluster.groups[group], let move = state.move
            else { return nil }
            (self.group, targetNode, began) = (group, seat.node, move.change.began)
            urgency = Urgency(of: move, in: state, cluster)
            toleratedFailures = cluster.toleratedFailures(among: state.voters)
            // Preemption removes the learner, so it is allowed only if this move has added that
            // learner.
            canBePreempted =
                move.change.requests.isEmpty && seat.step.added && seat.step.name != .promote
                && !move.isTooLateToCancel(in: group, cluster)
        }
    }

    /// The priority of a copy, with the most urgent case first.
    private enum Urgency: Comparable {
        /// The group lacks a replica that works.
        case repair
        /// An operator wants the replica elsewhere, or its disk is nearly full.
        case drain
        case balance

        init(of move: Move, in state: GroupState, _ cluster: ClusterState) {
            switch move.why {
            case .missing: self = .repair
            case .lost:
                let stillWorks = move.oldNode.flatMap(state.member).flatMap { old in
                    cluster.nodes.look(old.node) {
                        $0.agent.isHeard && $0.hasData(of: old)
                    }
                }
                self = stillWorks == true ? .drain : .repair
            case .request, .space: self = .drain
            case .surplus, .zones, .load, .leaders: self = .balance
            }
        }
    }

    init(_ situation: Situation) {
        let seats = situation.cluster.seats
        let (limit, limitPerNode) = (Int(situation.policy.movesMax), situation.policy.copiesPerNode)
        var queuedPositions: [Int] = []
        let allSeats = seats.all
        for position in allSeats.indices where allSeats[position].want.isEntry {
            guard case .move(let group)? = allSeats[position].owner else { continue }
            if seats.isCopyWaiting(in: group) {
                queuedPositions.append(position)
            } else if let copy = ReplicaCopy(allSeats[position], in: situation.cluster) {
                runningCopies.append(copy)
            }
        }
        // The running moves that can be preempted, sorted so that the last is preempted first.
        var preemptible = runningCopies.filter(\.canBePreempted).sorted {
            ($0.urgency, $0.began) < ($1.urgency, $1.began)
        }
        // The target node of each occupied slot. A preempted move's slot is reserved for the move
        // that preempted it.
        var slotTargets = runningCopies.map(\.targetNode)
        let free = limit - slotTargets.count
        // The limit can be exceeded, because a blocked repair may start without a slot. Preempt
        // less urgent moves until the limit holds again.
        let mostUrgent = runningCopies.map(\.urgency).min() ?? .balance
        while slotTargets.count > limit, let other = preemptible.last, other.urgency > mostUrgent {
            preemptedGroups.append(preemptible.removeLast().group)
            if let position = slotTargets.firstIndex(of: other.targetNode) {
                slotTargets.remove(at: position)
            }
        }
        // Without a free slot, a queued copy matters only if it is more urgent than one that it could
        // preempt. So a long queue is not ranked while it stands still.
        if free <= 0 {
            let leastUrgent = preemptible.last?.urgency ?? .repair
            queuedPositions.removeAll { position in
                guard leastUrgent > .repair, let group = allSeats[position].group,
                    let state = situation.cluster.groups[group], let move = state.move
                else { return true }
                return Urgency(of: move, in: state, situation.cluster) >= leastUrgent
            }
        }
        var waiting = queuedPositions.compactMap {
            ReplicaCopy(allSeats[$0], in: situation.cluster)
        }
        waiting.sort {
            ($0.urgency, $0.toleratedFailures, $0.group) < (
                $1.urgency, $1.toleratedFailures, $1.group
            )
        }
        for copy in waiting {
            let isNodeBusy = slotTargets.count { $0 == copy.targetNode } >= limitPerNode
            // A move that is blocked, or whose group has no majority, may try to start. It reserves
            // no slot, because it will probably make no progress.
            if copy.toleratedFailures < 0
                || seats.of(copy.group).contains(where: { $0.step.blocked != nil })
            {
                let preemptibleCount = preemptible.count { $0.urgency > copy.urgency }
                if free + preemptibleCount > 0 && !isNodeBusy {
                    groupsAllowedToStart[copy.group] = true
                }
            } else if slotTargets.count < limit && !isNodeBusy {
                groupsAllowedToStart[copy.group] = true
                runningCopies.append(copy)
                slotTargets.append(copy.targetNode)
            } else if let index = preemptible.lastIndex(where: {
                $0.urgency > copy.urgency && (!isNodeBusy || $0.targetNode == copy.targetNode)
            }) {
                let other = preemptible.remove(at: index)
                preemptedGroups.append(other.group)
                if let position = slotTargets.firstIndex(of: other.targetNode) {
                    slotTargets[position] = copy.targetNode
                }
            }
        }
    }

    /// Whether the group's queued move may start copying now.
    func mayStartCopy(_ group: GroupID) -> Bool { groupsAllowedToStart[group] != nil }

    /// Whether the group's move can be cancelled to free its copy slot: the move has added its
    /// learner, is not about to finish, and has no waiting request.
    static func canBePreempted(in group: GroupID, _ cluster: ClusterState) -> Bool {
        cluster.seats.of(group).contains { ReplicaCopy($0, in: cluster)?.canBePreempted == true }
    }

    /// The wait of a move that has no copy slot. It names the limit that was reached, and the moves
    /// that hold the slots.
    func wait(of move: Move, _ policy: Policy) -> Wait {
        let sameNode = runningCopies.filter { $0.targetNode == move.newNode }
        guard let node = move.newNode, runningCopies.count < Int(policy.movesMax), !sameNode.isEmpty
        else {
            return Wait(
                .copyLimit(limit: policy.movesMax),
                until: .others(runningCopies.map { .move($0.group) })
            )
        }
        return Wait(
            .copyLimitOfNode(node, limit: policy.copiesPerNode),
            until: .others(sameNode.map { .move($0.group) }))
    }
}

extension Move {
    /// Whether the move's old member has left or its new member votes, or a command to that effect
    /// is in progress.
    func isTooLateToCancel(in group: GroupID, _ cluster: ClusterState) -> Bool {
        isTargetVoter(in: group, cluster)
            || cluster.seats.of(.move(group)).contains { seat in
                let action = seat.step.outstanding?.command.action
                return seat.hasLeft || action == .promoteMember || action == .addMember(as: .voter)
            }
    }

    /// Whether the node that gets the replica is a voter with its present disk.
    func isTargetVoter(in group: GroupID, _ cluster: ClusterState) -> Bool {
        guard let member = newNode.flatMap({ cluster.groups[group]?.member($0) }) else {
            return false
        }
        return member.role == .voter && member.isOn(change.joiningNode.store)
    }
}

extension ClusterState {
    /// How many more of these voters can fail before the majority is lost, by their recorded
    /// liveness. Negative if it is lost already.
    func toleratedFailures(among voters: [NodeID]) -> Int {
        let up = voters.count { node in nodes.look(node) { $0.agent.isHeard } ?? false }
        return up - Proof.quorum(of: voters.count)
    }
}
