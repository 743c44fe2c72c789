/// An event of a cluster with a `MemberList`.
package enum ListEvent: Hashable, Sendable {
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
    case copyFailed(NodeID, Listing.Failure)
    case copyCancelled(NodeID, why: CancelReason)
    case dataGained(NodeID, how: Gain)
    case dataLost(NodeID, how: Loss)

    case memberAdded(Command)
    case memberRemoved(Command, why: Tombstone.Reason)
    /// The topic `commands` has all announcements up to this version.
    case announced(MembershipVersion)

    case raftReported(NodeID)
    /// An operator has confirmed the list, which ends a suspension.
    case confirmed

    /// Why a lifecycle event has no effect.
    package enum IgnoreReason: String, CaseIterable, Hashable, Sendable {
        case unknownNode, otherProcess, nothingNew, noOpenCopy, otherCommand
    }

    /// Why an open copy does not count any more.
    package enum CancelReason: String, CaseIterable, Hashable, Sendable {
        case sourceGone, targetGone, targetRestarted, request, suspended
    }

    /// Why a node counts as having the data.
    package enum Gain: String, CaseIterable, Hashable, Sendable {
        case founded, copied, adopted
    }

    /// Why the data of a member does not count any more.
    package enum Loss: String, CaseIterable, Hashable, Sendable {
        case otherDisk, blank, request
    }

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
            .raftReported(let node):
            node
        }
    }

    /// Whether it only keeps Muster's own books, and explains nothing to a person.
    package var isBookkeeping: Bool {
        switch self {
        case .noted, .announced: true
        default: false
        }
    }
}
