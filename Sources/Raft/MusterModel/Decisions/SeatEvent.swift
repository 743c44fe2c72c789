/// An event about wanted seats.
package enum SeatEvent: Hashable, Sendable {
    /// Each seat replaces what was wanted of its node in its group. A command in progress stays with
    /// the seat.
    ///
    /// - Parameter of: the node whose change decided this.
    indirect case wanted([Seat], of: NodeID)

    /// The seats of the event.
    package var seats: [Seat] {
        switch self {
        case .wanted(let seats, _): seats
        }
    }

    var node: NodeID {
        switch self {
        case .wanted(_, let node): node
        }
    }
}
