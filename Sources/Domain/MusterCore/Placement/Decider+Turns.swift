internal import MusterModel

// Rule 8.3: when a move begins its copy. Only some copies are made at the same time, in the cluster and
// to each node. More urgent ones take the places of others.

extension Decider {
    /// Whether the group's move may work.
    func hasTurn(_ group: GroupID) -> Bool {
        !seats.isCopyWaiting(in: group) || turns.mayBegin[group] != nil
    }

    /// Whether the group's move ends, because a more urgent one needs its place.
    func isDisplaced(in group: GroupID) -> Bool {
        seats.of(group).contains { copy(for: $0)?.canYield == true }
            && turns.displaced.contains(group)
    }

    /// What a move waits for that does not have its turn.
    func waitForTurn(of move: Move) -> Verdict {
        let policy = limits
        let sameNode = turns.holders.filter { $0.node == move.newNode }
        guard let node = move.newNode, turns.holders.count < Int(policy.movesMax), !sameNode.isEmpty
        else {
            return .wait(
                Wait(.turn(limit: policy.movesMax), until: .others(turns.holders.map(\.matter))))
        }
        return .wait(
            Wait(
                .turnOnNode(node, limit: policy.copiesPerNode),
                until: .others(sameNode.map(\.matter))))
    }

    /// Which moves may copy.
    struct Turns {
        /// The groups whose moves have waited, and may begin.
        var mayBegin = SortedMap<GroupID, Bool>()
        /// The moves that use the allowed copies.
        fileprivate var holders: [Copy] = []
        /// The groups whose moves end, because more urgent ones need their places.
        var displaced: [GroupID] = []
    }

    /// A move that copies, or waits for that.
    fileprivate struct Copy {
        let group: GroupID
        /// The node that gets the replica.
        let node: NodeID
        let urgency: Urgency
        /// How many voters of its group may fail.
        let spare: Int
        let began: Timestamp
        /// Whether it can end without a loss: no person waits for it, and it is not nearly done.
        let canYield: Bool

        var matter: Matter { .move(group) }
    }

    /// The most urgent first.
    fileprivate enum Urgency: Comparable {
        /// The group lacks a replica that works.
        case repair
        /// A person wants the replica elsewhere, or its disk is nearly full.
        case drain
        case balance
    }

    func nextTurns() -> Turns {
        let policy = limits
        let (limit, limitOfNode) = (Int(policy.movesMax), policy.copiesPerNode)
        var (waiting, result): ([Copy], Turns) = ([], Turns())
        for copy in seats.all.compactMap(copy(for:)) {
            if seats.isCopyWaiting(in: copy.group) {
                waiting.append(copy)
            } else {
                result.holders.append(copy)
            }
        }
        // The holders that may have to yield, the first candidate last.
        var yielding = result.holders.filter(\.canYield).sorted {
            ($0.urgency, $0.began) < ($1.urgency, $1.began)
        }
        // The node of each place. A displaced move has given its place to one that still waits.
        var places = result.holders.map(\.node)
        let free = limit - places.count
        // A repair that was blocked has begun without a place.
        let mostUrgent = result.holders.map(\.urgency).min() ?? .balance
        while places.count > limit, let other = yielding.last, other.urgency > mostUrgent {
            result.displaced.append(yielding.removeLast().group)
            if let place = places.firstIndex(of: other.node) { places.remove(at: place) }
        }
        waiting.sort { ($0.urgency, $0.spare, $0.group) < ($1.urgency, $1.spare, $1.group) }
        for copy in waiting {
            let isNodeBusy = places.count { $0 == copy.node } >= limitOfNode
            // A group without a majority cannot begin, and a blocked move lets the others pass.
            if copy.spare < 0 || seats.of(copy.group).contains(where: { $0.step.blocked != nil }) {
                let couldYield = yielding.count { $0.urgency > copy.urgency }
                if free + couldYield > 0 && !isNodeBusy { result.mayBegin[copy.group] = true }
            } else if places.count < limit && !isNodeBusy {
                result.mayBegin[copy.group] = true
                result.holders.append(copy)
                places.append(copy.node)
            } else if let index = yielding.lastIndex(where: {
                $0.urgency > copy.urgency && (!isNodeBusy || $0.node == copy.node)
            }) {
                let other = yielding.remove(at: index)
                result.displaced.append(other.group)
                if let place = places.firstIndex(of: other.node) { places[place] = copy.node }
            }
        }
        return result
    }

    /// Whether the old member of a move has left, or the new one votes, or a command for that is in progress.
    func isPastReturn(_ move: Move, in group: GroupID) -> Bool {
        newcomerVotes(move, in: group)
            || seats.of(.move(group)).contains { seat in
                let action = seat.step.outstanding?.command.action
                return seat.hasLeft || action == .promoteMember || action == .addMember(as: .voter)
            }
    }

    /// Whether the node that gets the replica is a voter with its present disk.
    func newcomerVotes(_ move: Move, in group: GroupID) -> Bool {
        guard let member = move.newNode.flatMap({ groups[group]?.member($0) }) else { return false }
        return member.role == .voter && member.isOn(move.change.joiner.store)
    }

    /// Whether a move that waits for its turn has to be judged before: its target has failed, or its group
    /// has lost another voter.
    func isOvertaken(_ move: Move, in group: GroupID) -> Bool {
        let began = move.change.began
        let hasTargetFailed = move.newNode.flatMap {
            nodes.look($0) {
                $0.liveness == .down || $0.failedCopies.map { $0.last >= began } == true
            }
        }
        let voters = groups.look(group) { $0.voters } ?? []
        return hasTargetFailed == true
            || voters.contains { $0 != move.oldNode && nodes.look($0, { $0.liveness }) == .down }
    }

    /// Nil if the seat is no copy of a move.
    private func copy(for seat: Seat) -> Copy? {
        guard seat.want.isEntry, seat.step.name.isEntry, case .move(let group)? = seat.owner,
            let state = groups[group], let move = state.move
        else { return nil }
        // The end of a move would not stop a copy by a command, nor remove a learner that was there before.
        let canYield =
            move.change.requests.isEmpty && seat.step.added && seat.step.name != .promote
            && !isPastReturn(move, in: group)
        return Copy(
            group: group, node: seat.node, urgency: urgency(of: move, in: state),
            spare: spare(in: state.voters),
            began: move.change.began, canYield: canYield)
    }

    private func urgency(of move: Move, in state: GroupState) -> Urgency {
        switch move.why {
        case .missing: return .repair
        case .lost:
            guard let old = move.oldNode.flatMap(state.member) else { return .repair }
            let works = nodes.look(old.node) {
                $0.liveness == .up && old.isOn($0.identity.store) && $0.regressed == nil
            }
            return works == true ? .drain : .repair
        case .request, .space: return .drain
        case .surplus, .zones, .load, .leaders: return .balance
        }
    }

    /// How many voters may fail, as far as the state shows.
    func spare(in voters: [NodeID]) -> Int {
        let up = voters.count { node in nodes.look(node) { $0.liveness == .up } ?? false }
        return up - Proof.quorum(of: voters.count)
    }
}
