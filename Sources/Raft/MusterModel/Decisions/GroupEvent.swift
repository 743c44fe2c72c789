/// An event about a group.
package enum GroupEvent: Hashable, Sendable {
    indirect case leaderObserved(GroupID, leader: NodeID, term: Term)
    indirect case configurationObserved(
        GroupID, version: ConfigurationVersion, members: [Member], pending: Bool)
    /// A configuration that no change explains. It is adopted.
    indirect case driftDetected(GroupID, appeared: [NodeID], vanished: [NodeID], changed: [NodeID])
    /// The same version was reported with other members. The group is not changed until a higher
    /// version is observed.
    indirect case configurationDisputed(GroupID, version: ConfigurationVersion, members: [Member])
    case deleted(GroupID)
    /// The group was deleted, and another one with its name exists.
    case recreated(GroupID)
    indirect case incarnationObserved(GroupID, GroupIncarnation)
    /// The wanted number of voters.
    case desiredChanged(GroupID, UInt32)
    /// The number of replicas that the engine's settings ask for; nil: none any more.
    case replicasAsked(GroupID, UInt32?, isAtMost: Bool = false)
    /// The bytes of its leader's replica.
    case sizeObserved(GroupID, UInt64)
    /// A majority of the voters follows that leader, although other reports say something else.
    /// The reports of the overruled node do not count from now on; nil if it is not known who was wrong.
    indirect case majorityPrevailed(GroupID, leader: NodeID, overruled: NodeID?)
    /// The reports of an overruled node count again.
    indirect case overrulingEnded(GroupID, NodeID)
    /// A member that was reported as removed is in the group again, on the same disk and without a stop.
    indirect case removalWithdrawn(GroupID, NodeID)

    /// The node that it is about; nil if there is none.
    var node: NodeID? {
        switch self {
        case .majorityPrevailed(_, _, let node): node
        case .overrulingEnded(_, let node), .removalWithdrawn(_, let node): node
        default: nil
        }
    }

    var group: GroupID {
        switch self {
        case .leaderObserved(let group, _, _), .configurationObserved(let group, _, _, _),
            .driftDetected(let group, _, _, _), .configurationDisputed(let group, _, _),
            .deleted(let group), .recreated(let group), .incarnationObserved(let group, _),
            .desiredChanged(let group, _), .replicasAsked(let group, _, _),
            .sizeObserved(let group, _), .majorityPrevailed(let group, _, _),
            .overrulingEnded(let group, _), .removalWithdrawn(let group, _):
            group
        }
    }
}

/// An event about a move: a replica of a group comes, goes or moves, or its leadership does.
package enum MoveEvent: Hashable, Sendable {
    indirect case started(GroupID, Move, proofs: [Proof])
    indirect case ended(GroupID, Refusal?)

    var subject: (node: NodeID?, group: GroupID?) {
        switch self {
        case .started(let group, let move, _): (move.change.node, group)
        case .ended(let group, _): (nil, group)
        }
    }
}
