/// The state of a cluster whose members the journal itself decides (`--membership events`).
///
/// Each node has its part in a `Listing`. The version of the list is the cluster's `membershipVersion`.
package struct MemberList: Equatable, Sendable {
    /// Where the data of the members comes from; nil until the cluster is founded.
    package var origin: Origin?
    /// Set from a restore of the log until an operator confirms the list.
    package var awaitsConfirmation = false
    /// The report of a Raft group that suspends all changes; nil if there is none.
    package var raftReport: RaftReport?
    /// When enough members were up again after the last outage; nil if there was none.
    package var outageEnd: Timestamp?
    /// The digests of the last lifecycle events, oldest first; at most `recentEventsMax`.
    package var recentEvents: [UInt64] = []
    /// The announcements that may not be on the topic `commands` yet, oldest first.
    package var announcements: [IssuedCommand] = []
    /// Follows from the nodes, and is not stored.
    package var index = ListIndex()

    /// Who has reported a Raft group, and when.
    package struct RaftReport: Equatable, Sendable {
        package var node: NodeID
        package var at: Timestamp

        package init(node: NodeID, at: Timestamp) {
            self.node = node
            self.at = at
        }
    }

    /// Where the data of a cluster comes from.
    package enum Origin: String, CaseIterable, Hashable, Sendable {
        /// The founder did not say that it had data. So the data that another node brings is different.
        case empty
        /// The service had data before Muster managed it.
        case adopted
    }

    /// Within so many lifecycle events of a cluster, a repetition has no effect.
    package static let recentEventsMax = 4096
    /// The `group` in commands. It stands for all data of a node.
    package static let group = GroupID(unchecked: "data")

    package init() {}
}
