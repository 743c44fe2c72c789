internal import MusterModel

/// What a person or a rule wants of the groups. Its record lasts exactly as long as it is unmet.
indirect enum Intent {
    /// A node is to join, to leave or to get another role, in all its groups.
    case ofNode(Change)
    /// One replica or the leadership of a group is to move.
    case move(Move, in: GroupID)

    /// Its record: who wants what, and which requests wait.
    var change: Change {
        switch self {
        case .ofNode(let change): change
        case .move(let move, _): move.change
        }
    }

    /// The owner of its seats.
    var owner: Seat.Owner {
        switch self {
        case .ofNode(let change): .change(change.node)
        case .move(_, let group): .move(group)
        }
    }
}
