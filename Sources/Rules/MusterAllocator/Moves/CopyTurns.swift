internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Rule 8.3: which moves may copy now?
///
/// Only some copies are made at the same time, in the cluster and to each node. A repair comes before a drain,
/// and a drain before balance. A more urgent move *displaces* one that can still end without a loss.
///
/// For example, two copies are allowed, and both are taken by balance. A node dies, and g7 needs a repair. The
/// later move for balance ends, and the repair of g7 takes its place.
struct CopyTurns {
    /// The groups whose moves end, because more urgent ones need their places.
    private(set) var displaced: [GroupID] = []
    /// The groups whose moves have waited, and may begin.
    private var beginning = SortedMap<GroupID, Bool>()
    /// The moves that use the allowed copies.
    private var running: [Copy] = []

    /// A move that copies, or waits for that.
    private struct Copy {
        let group: GroupID
        /// The node that gets the replica.
        let node: NodeID
        let urgency: Urgency
        /// How many voters of its group may fail.
        let spare: Int
        let began: Timestamp
        let canYield: Bool

        /// Nil if the seat is no copy of a move.
        init?(_ seat: Seat, in cluster: ClusterState) {
            guard seat.want.isEntry, seat.step.name.isEntry, case .move(let group)? = seat.owner,
                let state = cluster.groups[group], let move = state.move
            else { return nil }
            (self.group, node, began) = (group, seat.node, move.change.began)
            urgency = Urgency(of: move, in: state, cluster)
            spare = cluster.spareVoters(among: state.voters)
            // The end of a move would not stop a copy by a command, nor remove a learner that was there before.
            canYield =
                move.change.requests.isEmpty && seat.step.added && seat.step.name != .promote
                && !move.isPastReturn(in: group, cluster)
        }
    }

    /// The most urgent first.
    private enum Urgency: Comparable {
        /// The group lacks a replica that works.
        case repair
        /// A person wants the replica elsewhere, or its disk is nearly full.
        case drain
        case balance

        init(of move: Move, in state: GroupState, _ cluster: ClusterState) {
            switch move.why {
            case .missing: self = .repair
            case .lost:
                let stillWorks = move.oldNode.flatMap(state.member).flatMap { old in
                    cluster.nodes.look(old.node) {
                        $0.liveness == .up && old.isOn($0.identity.store) && $0.regressed == nil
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
        let (limit, limitOfNode) = (Int(situation.policy.movesMax), situation.policy.copiesPerNode)
        var waiting: [Copy] = []
        for copy in seats.all.compactMap({ Copy($0, in: situation.cluster) }) {
            if seats.isCopyWaiting(in: copy.group) {
                waiting.append(copy)
            } else {
                running.append(copy)
            }
        }
        // The running moves that may have to yield. The last one yields first.
        var yielding = running.filter(\.canYield).sorted {
            ($0.urgency, $0.began) < ($1.urgency, $1.began)
        }
        // The target node of each copy. The place of a displaced move is kept for the move that displaced it.
        var places = running.map(\.node)
        let free = limit - places.count
        // More moves than allowed can run, because a blocked repair begins without a place.
        let mostUrgent = running.map(\.urgency).min() ?? .balance
        while places.count > limit, let other = yielding.last, other.urgency > mostUrgent {
            displaced.append(yielding.removeLast().group)
            if let place = places.firstIndex(of: other.node) { places.remove(at: place) }
        }
        waiting.sort { ($0.urgency, $0.spare, $0.group) < ($1.urgency, $1.spare, $1.group) }
        for copy in waiting {
            let isNodeBusy = places.count { $0 == copy.node } >= limitOfNode
            // A move that is blocked, or whose group has no majority, may try but takes no place from others.
            if copy.spare < 0 || seats.of(copy.group).contains(where: { $0.step.blocked != nil }) {
                let couldYield = yielding.count { $0.urgency > copy.urgency }
                if free + couldYield > 0 && !isNodeBusy { beginning[copy.group] = true }
            } else if places.count < limit && !isNodeBusy {
                beginning[copy.group] = true
                running.append(copy)
                places.append(copy.node)
            } else if let index = yielding.lastIndex(where: {
                $0.urgency > copy.urgency && (!isNodeBusy || $0.node == copy.node)
            }) {
                let other = yielding.remove(at: index)
                displaced.append(other.group)
                if let place = places.firstIndex(of: other.node) { places[place] = copy.node }
            }
        }
    }

    /// Whether the move of the group, which has waited for its turn, may begin.
    func mayBegin(_ group: GroupID) -> Bool { beginning[group] != nil }

    /// Whether the move of the group copies, and could end without a loss: no person waits for it, and it is
    /// not nearly done.
    static func canYield(in group: GroupID, _ cluster: ClusterState) -> Bool {
        cluster.seats.of(group).contains { Copy($0, in: cluster)?.canYield == true }
    }

    /// What a move waits for that does not have its turn.
    func wait(of move: Move, _ policy: Policy) -> Wait {
        let sameNode = running.filter { $0.node == move.newNode }
        guard let node = move.newNode, running.count < Int(policy.movesMax), !sameNode.isEmpty
        else {
            return Wait(
                .turn(limit: policy.movesMax), until: .others(running.map { .move($0.group) }))
        }
        return Wait(
            .turnOnNode(node, limit: policy.copiesPerNode),
            until: .others(sameNode.map { .move($0.group) }))
    }
}

extension Move {
    /// Whether its old member has left, or the new one votes, or a command for either is in progress.
    func isPastReturn(in group: GroupID, _ cluster: ClusterState) -> Bool {
        targetVotes(in: group, cluster)
            || cluster.seats.of(.move(group)).contains { seat in
                let action = seat.step.outstanding?.command.action
                return seat.hasLeft || action == .promoteMember || action == .addMember(as: .voter)
            }
    }

    /// Whether the node that gets the replica is a voter with its present disk.
    func targetVotes(in group: GroupID, _ cluster: ClusterState) -> Bool {
        guard let member = newNode.flatMap({ cluster.groups[group]?.member($0) }) else {
            return false
        }
        return member.role == .voter && member.isOn(change.joiner.store)
    }
}

extension ClusterState {
    /// How many of these voters may fail, as far as the state shows; negative without a majority.
    func spareVoters(among voters: [NodeID]) -> Int {
        let up = voters.count { node in nodes.look(node) { $0.liveness == .up } ?? false }
        return up - Proof.quorum(of: voters.count)
    }
}
