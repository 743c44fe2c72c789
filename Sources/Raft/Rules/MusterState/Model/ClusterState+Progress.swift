package import MusterModel

// The progress of changes, computed from their seats.

extension ClusterState {
    /// A change with its current step in each group; nil if there is no such change.
    package func progress(of owner: Seat.Owner?) -> ChangeView? {
        owner.flatMap { owningChange(of: $0)?.withProgress(seats.of($0)) }
    }

    /// The changes of nodes with their progress, in node order.
    package var nodeChangeViews: [ChangeView] {
        changes.keys.compactMap { progress(of: .change($0)) }
    }

    /// The moves, in group order.
    package var movesByGroup: [(group: GroupID, move: Move)] {
        (index.isKept ? index.moving.keys : groups.keys).compactMap { group in
            groups.look(group) { $0.move.map { (group, $0) } } ?? nil
        }
    }

    /// The groups that have a move, in order.
    package var movingGroups: [GroupID] {
        var groupIDs: [GroupID] = []
        for seat in seats.all {
            if case .move(let group)? = seat.owner, groupIDs.last != group {
                groupIDs.append(group)
            }
        }
        return groupIDs
    }

    /// All moves, in group order.
    package var moves: [Move] { movesByGroup.map(\.move) }

    /// All running changes and moves, and the cleanups of those that have ended.
    package var allChangeViews: [ChangeView] {
        nodeChangeViews + movesByGroup.map { $1.change.withProgress(seats.of(.move($0))) }
            + unfinishedCleanups
    }

    /// The commands and cleanups that are still in progress after their change has ended, with one
    /// entry per node.
    package var unfinishedCleanups: [ChangeView] {
        var ownerlessSeats = SortedMap<NodeID, [Seat]>()
        for seat in seats.all where seat.owner == nil {
            ownerlessSeats.update(seat.node, default: []) { $0.append(seat) }
        }
        return ownerlessSeats.values.map { owningChange(of: $0[0]).withProgress($0) }
    }
}
