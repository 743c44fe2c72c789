package import MusterValues

/// What a list decides about.
package enum ListInput: Hashable, Sendable {
    /// - Parameters:
    ///   - digest: the same for each repetition; nil if the event has no id.
    ///   - record: where and when the log has taken it; nil if it is in no log.
    case lifecycle(LifecycleEvent, digest: UInt64?, record: Heard?)
    /// One node says that another one is up or down.
    case opinion(about: NodeID, by: Principal, isUp: Bool)
    /// A node says that it belongs to a replicated store with groups, which is the other kind of cluster.
    case otherKind(LifecycleEvent)
    /// - Parameter appended: when the log took the request; nil for a dry run.
    indirect case request(ListRequest, appended: Timestamp?)
    case check(ListCheck)

    package var digest: UInt64? {
        if case .lifecycle(_, let digest, _) = self { digest } else { nil }
    }

    /// What the list has to remember of it; nil if nothing.
    package var statement: Statement? {
        if case .lifecycle(let event, _, _) = self { Statement(event) } else { nil }
    }

    /// Who asks; nil unless it is a request.
    package var principal: Principal? {
        if case .request(let request, _) = self { request.order.principal } else { nil }
    }
}

/// What a manager looks at without an input, because time has passed or something else has changed.
package enum ListCheck: Hashable, Sendable {
    /// Expired holds and pauses, and nodes that have long been gone.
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
    /// The time of the last heartbeat of the node in question.
    package var heartbeat: Timestamp?
    /// Whether its heartbeats say something about their process.
    package var isMarked = false
    /// The time of the last heartbeat of its rival.
    package var rivalHeartbeat: Timestamp?
    /// The newest time in which the node could not have been heard.
    package var gap: HeartbeatGap?
    /// The manager has proved that the log worked until then. Nil in decisions of 0.46.0, which had no such proof.
    package var provedUntil: Timestamp?
    /// The newest heartbeat that the manager had read. Another manager reads that far before it decides.
    package var readUpTo: Position?
    /// The log's time when the manager read a request.
    package var clock: Timestamp?

    package init() {}
}
