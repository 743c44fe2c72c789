package import MusterList

/// What a `ClusterState` says about a list of members, beyond what every cluster has.
///
/// Views and findings read every cluster as a `ClusterState`. For a list, that is a description of its own
/// state, and snapshots of 0.46.0 have this form too. Each node has its part in a `Listing`.
package struct ListDescription: Equatable, Sendable {
    /// Where the data of the members comes from; nil until the cluster is founded.
    package var origin: Origin?
    /// Set from a restore of the log until an operator confirms the list.
    package var awaitsConfirmation = false
    /// The report of a Raft group that suspends all changes; nil if there is none.
    package var raftReport: RaftReport?
    /// When enough members were up again after the last outage; nil if there was none.
    package var outageEnd: Timestamp?
    /// The digests of the last lifecycle events, oldest first. Only stored snapshots have them, like the next field.
    package var recentEvents: [UInt64] = []
    /// The announcements that may not be on the topic `commands` yet, oldest first.
    package var announcements: [IssuedCommand] = []
    /// Whether so many members are not up that none is removed for that. It is not stored.
    package var hasOutage = false
    /// The remaining values are not stored either. `MemberList` explains them.
    package var memberCount = 0
    package var unreplacedCount: Int?
    package var founded: Timestamp?
    package var policy: ListPolicy?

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

    /// The `group` in commands. It stands for all data of a node.
    package static let group = GroupID(unchecked: "data")

    package init() {}
}

extension ClusterState {
    /// Rule 10.6: whether this describes a list in which so many members are not up that none is removed for that.
    package var hasOutage: Bool { memberList?.hasOutage ?? false }
}
