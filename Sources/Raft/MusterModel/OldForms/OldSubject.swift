/// The subject of a wake-up in a release without seats.
package enum OldSubject: Hashable, Sendable {
    /// The change of a node in one group.
    case step(NodeID, GroupID)
    /// The move of a group.
    case move(GroupID)

    /// The node whose change was evaluated; nil for a move.
    package var node: NodeID? { if case .step(let node, _) = self { node } else { nil } }

    package var group: GroupID {
        switch self {
        case .step(_, let group), .move(let group): group
        }
    }

    /// The change that was evaluated.
    package var owner: Seat.Owner { node.map { .change($0) } ?? .move(group) }
}
