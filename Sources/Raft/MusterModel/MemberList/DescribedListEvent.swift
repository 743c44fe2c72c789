package import MusterList

/// An event of a list of members, as journal format 1 stores it, and as views show it.
package enum DescribedListEvent: Hashable, Sendable {
    /// A lifecycle event was read. Its repetitions have the same digest.
    case noted(digest: UInt64)
    case ignored(NodeID, LifecycleEvent.Kind, why: IgnoreReason)
    /// The announcement is completed with what was known of the node.
    case cameUp(NodeUp)
    case wentDown(NodeID, reason: String)

    case joinRequested(NodeID, RequestID)
    /// Its requests have failed.
    case joinAbandoned(NodeID)
    /// It joins only by request from now on.
    case excluded(NodeID)

    case copyOrdered(Command)
    case copyFailed(NodeID, CopyFailure)
    case copyCancelled(NodeID, why: CopyEnd)
    case dataGained(NodeID, how: DataGain)
    case dataLost(NodeID, how: DataLoss)

    case memberAdded(Command)
    case memberRemoved(Command, why: Tombstone.Reason)
    /// The topic `commands` has all announcements up to this version.
    case announced(MembershipVersion)

    /// Only views have this event; format 1 does not.
    case standing(NodeID, StandingChange)

    case raftReported(NodeID)
    /// An operator has confirmed the list, which ends a suspension.
    case confirmed

    /// Nil for the whole cluster.
    package var node: NodeID? {
        switch self {
        case .noted, .announced, .confirmed: nil
        case .cameUp(let up): up.identity.node
        case .copyOrdered(let command), .memberAdded(let command), .memberRemoved(let command, _):
            command.node
        case .ignored(let node, _, _), .wentDown(let node, _), .joinRequested(let node, _),
            .joinAbandoned(let node), .excluded(let node), .copyFailed(let node, _),
            .copyCancelled(let node, _), .dataGained(let node, _), .dataLost(let node, _),
            .raftReported(let node), .standing(let node, _):
            node
        }
    }
}
