package import MusterModel

// The progress of changes, computed from their seats.

extension ClusterState {
    /// A change with its current step in each group; nil if there is no such change.
    package func progress(of owner: Seat.Owner?) -> ChangeView? {
        owner.flatMap { record(of: $0)?.showing(seats.of($0)) }
    }

    /// The changes of nodes with their progress, in node order.
    package var nodeChanges: [ChangeView] { changes.keys.compactMap { progress(of: .change($0)) } }

    /// The moves, in group order.
    package var movesByGroup: [(group: GroupID, move: Move)] {
        (index.isKept ? index.moving.keys : groups.keys).compactMap { group in
            groups.look(group) { $0.move.map { (group, $0) } } ?? nil
        }
    }

    /// The groups that have a move, in order.
    package var movingGroups: [GroupID] {
        var found: [GroupID] = []
        for seat in seats.all {
            if case .move(let group)? = seat.owner, found.last != group { found.append(group) }
        }
        return found
    }

    /// All moves, in group order.
    package var moves: [Move] { movesByGroup.map(\.move) }

    /// Everything in progress.
    package var allChanges: [ChangeView] {
        nodeChanges + movesByGroup.map { $1.change.showing(seats.of(.move($0))) } + leftovers
    }

    /// For each node, what ended changes have left.
    package var leftovers: [ChangeView] {
        var left = SortedMap<NodeID, [Seat]>()
        for seat in seats.all where seat.owner == nil {
            left.update(seat.node, default: []) { $0.append(seat) }
        }
        return left.values.map { record(of: $0[0]).showing($0) }
    }
}
