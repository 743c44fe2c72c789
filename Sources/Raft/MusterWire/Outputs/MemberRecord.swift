import MusterList
import MusterListMessages
package import MusterModel

/// A record of the topic `members`: the state of a node after a decision.
///
/// It is delivered at least once and sometimes late. Readers keep the highest `sequence`.
package struct MemberRecord: Hashable, Sendable {
    package var cluster: ClusterID
    package var node: NodeID
    /// The decision.
    package var sequence: SequenceNumber
    package var at: Timestamp
    package var store: StoreID
    package var start: Incarnation
    package var role: Role
    package var membership: Membership
    package var liveness: NodeState.Liveness
    package var livenessSince: Timestamp
    package var address: String
    package var zone: String
    /// In group order.
    package var groups: [GroupEntry]
    /// The deadline of its pending removal; nil if there is none.
    package var removalDue: Timestamp?
    /// Why it must not take part: an identity conflict or a refused join.
    package var refusal: Refusal?
    /// What its agent reports as wrong, the most important first.
    package var problems: [NodeProblem] = []
    /// Set if its agent may say only what has changed. Another value means that the manager knows no
    /// earlier report.
    package var listener: UInt64?
    /// Nil if its agent has reported none.
    package var inventory: Inventory?
    package var settings: [EngineSetting] = []
    /// Whether its disk is blank, and the cluster has had no data up to this decision.
    package var isFresh = false
    /// Set while the node has a permit, or somebody waits for one.
    package var question: StopQuestion?
    /// The loss of last copies that a person has accepted since the node got its present disk.
    package var givenUp = AcceptedRisks()
    /// Whether others have taken it out of its groups, and no command of Muster has stopped it since.
    package var isRemovedByOthers = false
    /// Whether its current start has announced that it stops.
    package var isStopping = false
    /// The permits to stop it, the oldest first.
    package var permits: [KnownPermit] = []
    /// The version of the `MemberList`; nil in a Raft cluster, like the next field.
    package var version: MembershipVersion?
    /// The version that has added the node; nil if it is no member.
    package var memberSince: MembershipVersion?
    package var isSynced: Bool?

    /// A group that the node is a member of, or whose data it has.
    package struct GroupEntry: Hashable, Sendable {
        package var group: GroupID
        /// Its role in the committed configuration; nil if it is no member.
        package var role: MemberRole?
        /// Whether it is the last observed leader.
        package var leader: Bool
        package var sync: SyncStatus?
        /// The store of the member, if the node has another one by now.
        package var store: StoreID?
        /// Whether its present store is a member, but its list of groups lacks this one.
        package var isUnlisted = false
        /// The term in which it leads; nil if it does not lead.
        package var term: Term?
        /// The incarnation that it leads; nil if it does not lead, or if none is known.
        package var incarnation: GroupIncarnation?

        package init(group: GroupID, role: MemberRole?, leader: Bool, sync: SyncStatus?) {
            self.group = group
            self.role = role
            self.leader = leader
            self.sync = sync
        }
    }
}

extension MemberRecord {
    /// Whether the node is a member that is heard.
    package var isActive: Bool { membership == .member && liveness == .up }

    /// Whether the node is silent for longer than `Policy.suspectLeases`, and not down yet.
    package var isSuspect: Bool { liveness == .suspect }

    /// Whether the node is silent for longer than `Policy.downLeases`.
    package var isDown: Bool { liveness == .down }

    /// Reads a record of the topic. It is large if the node is in thousands of groups.
    package init(
        headers: [Header], value: [UInt8]?, reader: CloudEventReader
    ) throws(JSONReadError) {
        self = try reader.read(
            key: nil, headers: headers, value: value, upTo: JournalRecord.bytesMax
        ) { _, data throws(JSONReadError) in
            var object = try data.object()
            let isOfList = object.member("groups") == nil && object.member("version") != nil
            return isOfList
                ? MemberRecord(try ListMemberRecord(reading: data))
                : try MemberRecord(reading: data)
        }
    }

    /// What a reader of Raft clusters makes of a node in a list. So an agent in the wrong cluster learns why it is refused.
    private init(_ record: ListMemberRecord) {
        self = .zero
        (cluster, node, sequence, at) = (record.cluster, record.node, record.sequence, record.at)
        (store, start, role) = (record.store ?? .unknown, record.start ?? .zero, record.role)
        (membership, livenessSince) = (record.membership, record.livenessSince)
        liveness = NodeState.Liveness(rawValue: record.liveness.rawValue) ?? .unknown
        (address, zone, removalDue) = (record.address, record.zone, record.removalDue)
        refusal = record.refusal.map(Refusal.init(describing:))
        (version, memberSince, isSynced) = (record.version, record.memberSince, record.isSynced)
    }

    /// The record for the log.
    package func outgoing(correlation: String) -> OutgoingRecord {
        .member(node, of: cluster, after: sequence, correlation: correlation, value: json())
    }
}

extension MemberRecord: WireObject {
    package static var zero: MemberRecord {
        MemberRecord(
            cluster: .zero, node: .zero, sequence: .zero, at: .zero, store: .zero, start: .zero,
            role: .voter, membership: .known, liveness: .unknown, livenessSince: .zero,
            address: "", zone: "", groups: [])
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        field.kind(
            "member",
            "The state of a node after a decision. Key CLUSTER/NODE, compacted; a tombstone when the node is forgotten. It is delivered at least once and sometimes late: keep the highest seq."
        )
        try field("cluster", &cluster, "The cluster.")
        try field(&node)
        try field("seq", &sequence, "The decision.")
        try field("at", &at, "The time of the decision.")
        try field(&store)
        try field("start", &start, "Its incarnation.")
        try field("role", &role, "Its desired role.")
        try field("membership", &membership, "Whether it is a member of the cluster.")
        try field("liveness", &liveness, "Whether it is heard.")
        try field("livenessSince", &livenessSince, "When its liveness last changed.")
        try field("address", &address, default: "", "Its address.")
        try field("zone", &zone, default: "", "Its failure domain.")
        try field("groups", &groups, "Its groups, in order.")
        try field("removalDue", &removalDue, "The deadline of its removal; absent if none.")
        try field("refusal", &refusal, "Why it must not take part; absent if it may.")
        try field(
            "problems", &problems, default: [],
            "What its agent reports as wrong, the most important first.")
        try field(
            "listener", &listener,
            "Present if its agent may repeat reports and name the groups that are gone. With another value, reports from before must not be repeated."
        )
        try field(
            "inventory", &inventory, "The ids of its members, and its protected groups.")
        try field(
            "fresh", &isFresh, default: false,
            "Whether its disk is blank, and the cluster has had no data up to this decision.")
        try field(
            "question", &question,
            "Present while the node has a permit, or somebody waits for one. Its agent answers in its heartbeats."
        )
        try field(
            "givenUp", &givenUp, default: .zero,
            "The loss of last copies on this node that a person has accepted.")
        try field(
            "removedByOthers", &isRemovedByOthers, default: false,
            "Whether others have taken it out of its groups, and no command has stopped it since.")
        try field(
            "stopping", &isStopping, default: false,
            "Whether its current start has announced that it stops.")
        try field("permits", &permits, default: [], "The permits to stop it.")
        try field(
            "version", &version,
            "With membership from events: the version of the list of members.")
        try field(
            "memberSince", &memberSince,
            "The version of that list that has added the node; absent if it is no member. It orders the members."
        )
        try field(
            "synced", &isSynced,
            "Whether the node is a member with the data. In a Raft cluster, it also has to be up and keep up with all its groups; absent while a new manager cannot tell. This can change without a new seq, and the later record counts then."
        )
        try field(
            "settings", &settings, default: [],
            "The settings in which servers have to agree.")
    }
}

extension MemberRecord.GroupEntry: WireObject {
    package static var zero: Self { Self(group: .zero, role: nil, leader: false, sync: nil) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&group)
        try field("role", &role, "Its role in the configuration; absent if it is no member.")
        try field("leader", &leader, "Whether it is the last observed leader.")
        try field("sync", &sync, "The progress of the copy of its data; absent if unknown.")
        try field(
            "store", &store,
            "The disk of the member, if the node has another one by now.")
        try field(
            "unlisted", &isUnlisted, default: false,
            "Whether it is a member, but has not listed the group, or not since a deletion.")
        try field("term", &term, "The term in which it leads; absent if it does not.")
        try field(
            "incarnation", &incarnation,
            "The incarnation of the group that it leads; absent if it does not, or if none is known."
        )
    }
}
