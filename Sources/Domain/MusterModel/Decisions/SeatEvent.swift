/// An event about wanted seats.
package enum SeatEvent: Hashable, Sendable {
    /// Each seat replaces what was wanted of its node in its group. A command in progress stays with
    /// the seat.
    ///
    /// - Parameter of: the node whose change decided this.
    indirect case wanted([Seat], of: NodeID)
    /// The changes that an earlier version has begun continue with these seats instead of their steps.
    indirect case derived([Seat])

    /// The seats of the event.
    package var seats: [Seat] {
        switch self {
        case .wanted(let seats, _), .derived(let seats): seats
        }
    }

    var node: NodeID? { if case .wanted(_, let node) = self { node } else { nil } }
}
