/// An event that no rule gives. Releases without seats wrote it, or it ends what they have left.
package enum OldEvent: Hashable, Sendable {
    /// The change failed. What it has added is removed again.
    case sagaRollingBack(NodeID, Refusal)
    /// A stalled change continues with its steps.
    case sagaResumed(NodeID)
    /// The move failed or is not needed. What it has added is removed again.
    case moveRollingBack(GroupID, Refusal)
    /// All changes continue with these seats instead of their `OldSteps`.
    case seatsDerived([Seat])

    var subject: (node: NodeID?, group: GroupID?) {
        switch self {
        case .sagaRollingBack(let node, _), .sagaResumed(let node): (node, nil)
        case .moveRollingBack(let group, _): (nil, group)
        case .seatsDerived: (nil, nil)
        }
    }
}

extension Event {
    /// Whether it says which seats are wanted.
    package var setsSeats: Bool {
        switch self {
        case .seats, .old(.seatsDerived): true
        default: false
        }
    }
}
