package import MusterModel

// The progress of changes, computed from their seats.

extension ClusterState {
    /// A change with its current step in each group; nil if there is no such change.
    package func progress(of owner: Seat.Owner?) -> Saga? {
        owner.flatMap { change($0)?.showing(seats.of($0)) }
    }

    /// The changes of nodes with their progress, in node order.
    package var changes: [Saga] { sagas.keys.compactMap { progress(of: .saga($0)) } }

    /// The moves with their progress, in group order.
    package var movesByGroup: [(group: GroupID, move: Move)] {
        groups.keys.enumerated().compactMap { index, group in
            guard let move = groups.look(at: index, { $0.move }) else { return nil }
            return (group, Move(change: move.change.showing(seats.of(.move(group))), why: move.why))
        }
    }

    /// The same without the groups.
    package var moves: [Move] { movesByGroup.map(\.move) }

    /// Everything in progress.
    package var allChanges: [Saga] { changes + moves.map(\.change) + leftovers }

    /// For each node, what ended changes have left.
    package var leftovers: [Saga] {
        var left = SortedMap<NodeID, [Seat]>()
        for seat in seats.all where seat.owner == nil {
            left.update(seat.node, default: []) { $0.append(seat) }
        }
        return left.values.map { record(of: $0[0]).showing($0) }
    }
}

extension Saga {
    /// The change with the steps of its seats. Of two seats in a group, the one that works now counts.
    package func showing(_ seats: [Seat]) -> Saga {
        func rank(_ step: Step) -> Int {
            if step.name == .done { return 0 }
            if step.phase != .ready { return 4 }
            return step.name.isEntry || step.name == .takeBack ? 2 : step.blocked == nil ? 1 : 3
        }
        var result = self
        for seat in seats {
            guard let group = seat.group else {
                result.whole = seat.step
                continue
            }
            result.steps.update(group, default: seat.step) { step in
                let removed = step.removed || seat.step.removed
                if rank(seat.step) > rank(step) { step = seat.step }
                step.removed = removed
            }
        }
        return result
    }
}
