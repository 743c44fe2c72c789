package import MusterModel

/// Something that the rules give a verdict on. A wake-up for a `Subject` judges one or more matters.
package enum Matter: Hashable, Sendable {
    /// Which nodes are heard, and whether the manager may be blind.
    case liveness
    /// A removal that has not begun: of a silent node, or of one that leaves during another change.
    case removal(NodeID)
    /// The open proposals about a node.
    case proposals(NodeID)
    /// The change of a node, or the one that it needs.
    case change(NodeID)
    /// A wanted seat. The group is nil for the servers and the disk of the node.
    case seat(NodeID, GroupID?)
    /// Two reports about the members of a group that contradict each other.
    case dispute(GroupID)
    /// The move of a group.
    case move(GroupID)
    /// A group without a move that does not have its replicas where it should.
    case replicas(GroupID)
    /// Which moves begin, and the balance of the nodes.
    case placement
    /// The requests that wait until a node has no replica.
    case drain(NodeID)
    /// The permits of a node.
    case hold(NodeID)
    /// A request that waits for evidence.
    case request(RequestID)

    package init(_ seat: Seat) { self = .seat(seat.node, seat.group) }

    /// The group that it is about; nil if there is none.
    package var group: GroupID? {
        switch self {
        case .seat(_, let group): group
        case .dispute(let group), .move(let group), .replicas(let group): group
        case .liveness, .removal, .proposals, .change, .placement, .drain, .hold, .request: nil
        }
    }
}

extension Matter: Comparable {
    package static func < (left: Matter, right: Matter) -> Bool { left.order < right.order }

    private var order: (kind: Int, group: GroupID, node: NodeID) {
        let (kind, node): (Int, NodeID?) =
            switch self {
            case .liveness: (0, nil)
            case .removal(let node): (1, node)
            case .proposals(let node): (2, node)
            case .change(let node): (3, node)
            case .seat(let node, _): (4, node)
            case .dispute: (5, nil)
            case .move: (6, nil)
            case .replicas: (7, nil)
            case .placement: (8, nil)
            case .drain(let node): (9, node)
            case .hold(let node): (10, node)
            case .request(let id): (11, NodeID(unchecked: id.text))
            }
        return (kind, group ?? GroupID(unchecked: ""), node ?? NodeID(unchecked: ""))
    }
}
