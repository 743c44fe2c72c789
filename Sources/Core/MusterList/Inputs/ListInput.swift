package import MusterValues

/// What a list decides about.
package enum ListInput: Hashable, Sendable {
    /// - Parameter digest: the same for each repetition; nil if the event has no id.
    case lifecycle(LifecycleEvent, digest: UInt64?)
    /// One node says that another one is up or down.
    case opinion(about: NodeID, by: Principal, isUp: Bool)
    /// A node says that it belongs to a replicated store with groups, which is the other kind of cluster.
    case otherKind(LifecycleEvent)
    /// - Parameter appended: when the log took the request; nil for a dry run.
    indirect case request(ListRequest, appended: Timestamp?)
    case check(ListCheck)

    package var digest: UInt64? { if case .lifecycle(_, let digest) = self { digest } else { nil } }

    /// Who asks; nil unless it is a request.
    package var principal: Principal? {
        if case .request(let request, _) = self { request.order.principal } else { nil }
    }

    /// The node whose heartbeats matter for the decision; nil if those of no single node do.
    package var watchedNode: NodeID? {
        switch self {
        case .opinion(let node, _, _), .check(.node(let node)): node
        case .lifecycle, .otherKind, .request, .check: nil
        }
    }
}

/// What a manager looks at without an input, because time has passed or something else has changed.
package enum ListCheck: Hashable, Sendable {
    /// Gaps in all heartbeats, expired holds and pauses, and nodes that have long been gone.
    case periodic
    /// The heartbeats and the join of a node.
    case node(NodeID)
    case removal(NodeID)
    /// Why the manager may be missing heartbeats; nil if it is not.
    case blindness(Blindness?)
    /// The manager has published the additions and removals up to this version.
    case announcements(MembershipVersion)
}

/// What a manager knows for one decision besides the state. The journal does not have each heartbeat.
package struct ListEvidence: Hashable, Sendable {
    /// The time of the last heartbeat of the `watchedNode`.
    package var heartbeat: Timestamp?
    /// The newest time of more than a lease without any heartbeat.
    package var gap: HeartbeatGap?
    /// The newest heartbeat that the manager had read. Another manager reads that far before it decides.
    package var readUpTo: Position?
    /// The log's time when the manager read a request.
    package var clock: Timestamp?

    package init() {}
}
