package import MusterModel

/// A unit of work on which the rules give one `Verdict`, such as the removal of one node. Each
/// wake-up of a manager evaluates one or more work items.
package enum WorkItem: Hashable, Sendable {
    /// The check of which nodes send heartbeats, and of whether the manager itself may be cut off.
    case liveness
    /// The removal of a node, before it has begun. The node is silent, or has asked to leave while
    /// it takes part in another change.
    case removal(NodeID)
    /// The proposed changes of a node that wait for an operator's approval.
    case proposals(NodeID)
    /// The node's running membership change, or the question of whether it needs such a change.
    case change(NodeID)
    /// The work that gives a node its wanted role in one group. If the group is nil, the work stops
    /// the node's servers or clears its disk.
    case seat(NodeID, GroupID?)
    /// Two reports about the members of a group that contradict each other.
    case dispute(GroupID)
    /// The running move of one of the group's replicas, or of its leadership.
    case move(GroupID)
    /// A group whose replicas need a repair, for which no move has started yet.
    case replicas(GroupID)
    /// The choice of the next moves, including those that balance the load of the nodes.
    case placement
    /// The requests that wait until a node has no replica.
    case drain(NodeID)
    /// The permits that allow somebody to stop the node.
    case hold(NodeID)
    /// A request that cannot be decided until agents have sent newer reports.
    case request(RequestID)

    package init(_ seat: Seat) { self = .seat(seat.node, seat.group) }

    /// The group that the work item is about; nil if it is not about one group.
    package var group: GroupID? {
        switch self {
        case .seat(_, let group): group
        case .dispute(let group), .move(let group), .replicas(let group): group
        case .liveness, .removal, .proposals, .change, .placement, .drain, .hold, .request: nil
        }
    }
}

extension WorkItem: Comparable {
    package static func < (left: WorkItem, right: WorkItem) -> Bool { left.sortKey < right.sortKey }

    private var sortKey: (kind: Int, group: GroupID, node: NodeID) {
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
