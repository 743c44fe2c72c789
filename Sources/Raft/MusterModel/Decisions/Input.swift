/// The input of `decide`: a record or a wake-up.
package struct Input: Hashable, Sendable {
    package var cluster: ClusterID
    package var source: Source
    package var content: Content
    /// Connects related records: the event's `correlationid`, otherwise its id. Empty for a
    /// wake-up.
    package var correlation: String
    /// The same for each repetition of a lifecycle event; nil if the input has no id.
    package var digest: UInt64?

    /// The source of an input.
    package enum Source: Hashable, Sendable {
        /// A record of an input topic, with its append time.
        case record(Position, appended: Timestamp)
        /// The manager itself: a wake-up.
        case manager
        /// A dry run: decided like a record, never appended.
        case dryRun
    }

    /// The content of an input.
    package enum Content: Hashable, Sendable {
        case fact(Fact)
        indirect case request(Request)
        case wake(Subject)
    }

    /// The append time; nil if the input is not a record.
    package var said: Timestamp? {
        if case .record(_, let appended) = source { return appended }
        return nil
    }

    package init(
        cluster: ClusterID, source: Source, content: Content, correlation: String = ""
    ) {
        self.cluster = cluster
        self.source = source
        self.content = content
        self.correlation = correlation
    }
}

/// The subject of a wake-up. Each wake-up evaluates one subject and advances it by one step, so
/// that decisions stay small.
package enum Subject: Hashable, Sendable {
    /// The liveness of all nodes, gaps and the blindness guard.
    case liveness
    /// The pending removal of a silent node.
    case removal(NodeID)
    /// The change of a node, and what is wanted of its servers and its disk.
    case change(NodeID)
    /// Why the manager may be blind; nil: it is not.
    case blindness(Blindness?)
    /// On which nodes the replicas of all groups should be.
    case placement
    /// The wanted seats of a group.
    case seats(GroupID)
    /// A request that waits for evidence.
    case request(RequestID)
    /// The manager has published the announcements of a `MemberList` up to this version.
    case announcements(MembershipVersion)
    indirect case old(OldSubject)
}
