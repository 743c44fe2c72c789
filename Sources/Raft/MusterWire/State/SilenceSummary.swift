package import MusterModel

/// What a manager has concluded from the heartbeats about the nodes of one cluster whose removal is
/// pending.
///
/// A removal needs to know since when the leaders have not reached the node, and it can stay blocked
/// for days. Checkpoints carry this summary, so that queries and later managers read only the recent
/// heartbeats. Without a summary they read all heartbeats since the removal was scheduled.
package struct SilenceSummary: Hashable, Sendable {
    package var cluster: ClusterID
    /// The time of the log at which the summary was made.
    package var at: Timestamp
    package var lastHeartbeats = SortedMap<NodeID, NodeEvidence>()
    package var absences: [Absence] = []

    package init(cluster: ClusterID, at: Timestamp) {
        self.cluster = cluster
        self.at = at
    }

    /// A period in which confirmed views of some groups came without a gap, and each of them showed
    /// the node as out of contact.
    package struct Absence: Hashable, Sendable {
        package var node: NodeID
        package var since: Timestamp
        package var until: Timestamp
        package var groups: [GroupID]

        package init(node: NodeID, since: Timestamp, until: Timestamp, groups: [GroupID]) {
            self.node = node
            self.since = since
            self.until = until
            self.groups = groups
        }
    }
}

extension SilenceSummary: WireObject, WireMapValue {
    package typealias WireKey = ClusterID
    package static var zero: Self { Self(cluster: .zero, at: .zero) }

    package mutating func visit<V: FieldVisitor>(with key: inout ClusterID, _ field: inout V)
        throws(V.Failure)
    {
        try visit(&field)
        key = cluster
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("cluster", &cluster, "The cluster.")
        try field("at", &at, "When the summary was made.")
        try field("lastHeartbeats", &lastHeartbeats, "The last heartbeats of the silent nodes.")
        try field("absences", &absences, "When the leaders have not reached these nodes.")
    }
}

extension SilenceSummary.Absence: WireObject {
    package static var zero: Self { Self(node: .zero, since: .zero, until: .zero, groups: []) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&node)
        try field("since", &since, "The append time of the first view without contact.")
        try field("until", &until, "The append time of the last view.")
        try field("groups", &groups, "The groups, in order.")
    }
}

extension Checkpoint {
    /// A summary for each Raft cluster of the partition that has a pending removal. Each access reads them anew.
    package var silences: SortedMap<ClusterID, SilenceSummary> {
        get {
            guard let summaries else { return SortedMap() }
            // The checkpoint is true without the summaries, which a later release may have extended.
            return (try? JSONReader().read(summaries, .exact, SortedMap.init(reading:)))
                ?? SortedMap()
        }
        set { summaries = newValue.isEmpty ? nil : newValue.json() }
    }
}
