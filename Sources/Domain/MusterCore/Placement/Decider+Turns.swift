internal import MusterModel

// Rule 8.3: when a move begins its copy.

extension Decider {
    /// Whether the group's move may work: only some copies are made at the same time, and groups that
    /// tolerate the fewest failures come first.
    func hasTurn(_ group: GroupID) -> Bool {
        !seats.isCopyWaiting(in: group) || turns.mayBegin[group] != nil
    }

    var waitForTurn: Verdict {
        .wait(Wait(.turn(limit: policy?.movesMax ?? 0), until: .others(turns.holders)))
    }

    /// Which moves may copy.
    struct Turns {
        /// The groups whose moves have waited, and may begin.
        var mayBegin = SortedMap<GroupID, Bool>()
        /// The moves that use the allowed copies.
        var holders: [Matter] = []
    }

    func nextTurns() -> Turns {
        var waiting: [(group: GroupID, spare: Int, isRepair: Bool)] = []
        var result = Turns()
        for seat in seats.all where seat.want.isEntry && seat.step.name.isEntry {
            guard case .move(let group)? = seat.owner else { continue }
            guard seats.isCopyWaiting(in: group),
                let (voters, why) = groups.look(group, { ($0.voters, $0.move?.why) })
            else {
                result.holders.append(.move(group))
                continue
            }
            let spare = spare(in: voters)
            // A group without a majority cannot begin, and a blocked move lets the others pass.
            if spare < 0 || seats.of(group).contains(where: { $0.step.blocked != nil }) {
                result.mayBegin[group] = true
            }
            waiting.append((group, spare, why == .missing || why == .lost))
        }
        let free = Int(policy?.movesMax ?? 0) - result.holders.count
        if free <= 0 { return Turns(holders: result.holders) }
        waiting.removeAll { result.mayBegin[$0.group] != nil }
        waiting.sort { left, right in
            if left.isRepair != right.isRepair { return left.isRepair }
            return (left.spare, left.group) < (right.spare, right.group)
        }
        for entry in waiting.prefix(free) {
            result.mayBegin[entry.group] = true
            result.holders.append(.move(entry.group))
        }
        return result
    }

    /// How many voters may fail, as far as the state shows.
    func spare(in voters: [NodeID]) -> Int {
        let up = voters.count { node in nodes.look(node) { $0.liveness == .up } ?? false }
        return up - Proof.quorum(of: voters.count)
    }
}
