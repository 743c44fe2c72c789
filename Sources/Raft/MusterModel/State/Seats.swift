/// The seats of a cluster, at most one for each group and node. They are ordered by group and node.
/// Those of whole nodes come first.
@usableFromInline
package struct Seats: Hashable, Sendable {
    package private(set) var all: [Seat] = []

    package init() {}

    /// - Parameter seats: in any order. A later one replaces an earlier one at the same place.
    package init(_ seats: [Seat]) {
        for seat in seats { self[seat.node, seat.group] = seat }
    }

    package subscript(node: NodeID, group: GroupID?) -> Seat? {
        get { index(of: node, group).map { all[$0] } }
        set {
            switch (index(of: node, group), newValue) {
            case (let index?, let seat?): all[index] = seat
            case (let index?, nil): all.remove(at: index)
            case (nil, let seat?): all.insert(seat, at: first(notBefore: node, group))
            case (nil, nil): break
            }
        }
    }

    /// The seats in a group; for nil, those of whole nodes.
    package func of(_ group: GroupID?) -> ArraySlice<Seat> { all[places(of: group)] }

    private func places(of group: GroupID?) -> Range<Int> {
        let seats = all.span
        let start = first(notBefore: nil, group)
        var end = start
        while end < seats.count && seats[end].group == group { end += 1 }
        return start..<end
    }

    /// The seats that a change asks for.
    package func of(_ owner: Seat.Owner) -> [Seat] {
        if case .move(let group) = owner { return of(group).filter { $0.owner == owner } }
        return all.allSatisfy { $0.owner == owner } ? all : all.filter { $0.owner == owner }
    }

    /// Whether the next step of the group's move begins a copy.
    package func isCopyWaiting(in group: GroupID) -> Bool {
        let seats = all.span
        var isWaiting = false
        for place in places(of: group) where seats[place].owner == .move(group) {
            if seats[place].want.isEntry {
                if seats[place].step.hasBegun { return false }
                if seats[place].step.name.isEntry { isWaiting = true }
            } else if seats[place].hasLeft || seats[place].step.outstanding != nil {
                return false
            }
        }
        return isWaiting
    }

    /// Changes the seats of a change, and removes those for which `body` returns false.
    package mutating func update(of owner: Seat.Owner, _ body: (inout Seat) -> Bool) {
        var range = all.indices
        if case .move(let group) = owner { range = places(of: group) }
        if !all[range].contains(where: { $0.owner == owner }) { return }
        let kept = all[range].compactMap { seat in
            var seat = seat
            return seat.owner != owner || body(&seat) ? seat : nil
        }
        all.replaceSubrange(range, with: kept)
    }

    /// Removes the seats in a group.
    package mutating func removeAll(in group: GroupID?) { all.removeSubrange(places(of: group)) }

    private func index(of node: NodeID, _ group: GroupID?) -> Int? {
        let index = first(notBefore: node, group)
        return index < all.count && all[index].node == node && all[index].group == group
            ? index : nil
    }

    /// - Parameter node: nil: before all nodes.
    private func first(notBefore node: NodeID?, _ group: GroupID?) -> Int {
        let seats = all.span
        var (low, high) = (0, seats.count)
        while low < high {
            let middle = (low + high) / 2
            let isBefore =
                switch (seats[middle].group, group) {
                case (let here?, let wanted?) where here != wanted: here < wanted
                case (nil, _?): true
                case (_?, nil): false
                case (_?, _?), (nil, nil): if let node { seats[middle].node < node } else { false }
                }
            if isBefore { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
