import MusterModel

/// One group of the script's world, as its leader would see it.
struct ScriptGroup {
    var members: SortedMap<NodeID, Seat>
    var leader: NodeID
    var term: UInt64 = 3
    var versionIndex: UInt64 = 7
    var commit: UInt64 = 1000
    var firstIndex: UInt64 = 1
    /// The number of replicas that the engine's settings ask for.
    var replicas: UInt32?
    var incarnation: GroupIncarnation?
    /// Whether a report about the group is due on the events topic.
    var isNews = true

    struct Seat {
        var store: StoreID
        var role: MemberRole
        var match: UInt64
        /// The number of entries that the member stays behind.
        var lag: UInt64 = 0
        /// Whether the engine makes the member a voter by itself when it has caught up.
        var promotesItself = false
        /// The time of the leader's last contact with the member; nil if there was none.
        var contact: Timestamp?
    }

    var version: ConfigurationVersion {
        ConfigurationVersion(term: Term(term), index: LogIndex(versionIndex))
    }

    mutating func change(_ node: NodeID, _ seat: Seat?) {
        members[node] = seat
        versionIndex = max(versionIndex + 1, commit)
        isNews = true
        if node == leader, seat == nil, let next = members.first(where: { $0.value.role == .voter })
        {
            lead(next.key)
        }
    }

    /// Makes the node the leader in a new term.
    mutating func lead(_ node: NodeID) {
        leader = node
        term += 1
        isNews = true
    }
}
