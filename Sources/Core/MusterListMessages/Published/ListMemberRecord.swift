package import MusterFormat
package import MusterList
package import MusterValues

/// A record of a list in the topic `members`: the state of a node after a decision.
///
/// It is delivered at least once and sometimes late. Readers keep the highest `sequence`.
package struct ListMemberRecord: Hashable, Sendable {
    package var cluster: ClusterID
    package var node: NodeID
    /// The decision, and its time.
    package var sequence: SequenceNumber
    package var at: Timestamp
    package var store: StoreID?
    package var start: Incarnation?
    package var process: ProcessName?
    package var role: Role
    package var membership: Membership
    package var liveness: ListedNode.Liveness
    package var livenessSince: Timestamp
    package var address: String
    package var zone: String
    package var removalDue: Timestamp?
    /// Why it does not join or leave; nil if nothing keeps it from that.
    package var refusal: ListRefusal?
    package var version: MembershipVersion
    package var memberSince: MembershipVersion?
    package var isSynced: Bool
    /// Nil if it is ready for traffic.
    package var notReady: NotReady?
    package var labels: Labels
    /// Whether its silence counts.
    package var isWatched: Bool
    /// When the list was founded; nil before that.
    package var founded: Timestamp?
    /// The number of members after that decision; nil in records of 0.46.0.
    package var memberCount: UInt32?
    /// Rule 10.6: whether the list then had an outage.
    package var hasOutage: Bool
    @Boxed package var rival: RivalProcess?

    /// A process that waits for the name of the node.
    package struct RivalProcess: Hashable, Sendable {
        package var mark: ProcessMark
        /// Whether the node was heard since.
        package var isRefused: Bool
    }

    package init(_ known: ListedNode, in list: MemberList) {
        (cluster, node, sequence, at) = (list.id, known.name, list.head.sequence, list.at)
        let profile = known.profile
        (store, start, process) = (profile.store, profile.mark.start, profile.mark.process)
        (role, address, zone, labels) = (
            profile.role, profile.address, profile.zone, profile.labels
        )
        (membership, liveness, livenessSince) = (
            known.membership, known.liveness, known.livenessSince
        )
        (removalDue, refusal) = (known.removal?.due, known.refusalInEffect)
        (version, memberSince, isSynced) = (list.version, known.memberSince, known.isSynced)
        (notReady, isWatched) = (known.notReady, known.isWatched(under: list.policy))
        (founded, hasOutage) = (list.founded, list.hasOutage)
        memberCount = UInt32(clamping: list.index.memberCount)
        rival = known.rival.map { RivalProcess(mark: $0.mark, isRefused: $0.isRefused) }
    }

    /// The record for the log.
    package func outgoing(correlation: String) -> OutgoingRecord {
        .member(node, of: cluster, after: sequence, correlation: correlation, value: json())
    }
}

extension ListMemberRecord: WireObject {
    package static let zero = Self(.zero, in: .zero)

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        field.kind("member", "A node in a list of members.")
        try field("cluster", &cluster, "The cluster.")
        try field(&node)
        try field("seq", &sequence, "The decision.")
        try field("at", &at, "The time of the decision.")
        try field("store", &store, "Its disk; absent if it has stated none.")
        try field("start", &start, "The number of its start; absent if it has stated none.")
        try field("role", &role, "A label for the service. Muster treats all roles alike.")
        try field("membership", &membership, "Whether it is a member.")
        try field("liveness", &liveness, "Whether it runs.")
        try field("livenessSince", &livenessSince, "When its liveness last changed.")
        try field("address", &address, default: "", "Its address.")
        try field("zone", &zone, default: "", "Its failure domain.")
        try field("removalDue", &removalDue, "The deadline of its removal; absent if none.")
        try field(
            "refusal", &refusal,
            "Why it does not join or leave; absent if nothing keeps it from that.")
        try field("version", &version, "The version of the list.")
        try field(
            "memberSince", &memberSince,
            "The version that has added the node; absent if it is no member. It orders the members."
        )
        try field("synced", &isSynced, "Whether it is a member with the data.")
        var isReady = notReady == nil
        try field("ready", keeping: &isReady, "Whether it may get traffic.")
        try field("notReady", &notReady, "Why it may not; absent if it is ready.")
        let reason = notReady ?? notReadyByOlderFields
        field.set(&notReady, to: reason)
        try field("labels", &labels, default: .zero, "Its labels.")
        try field("process", &process, "The name of its process; absent if it has stated none.")
        try field("watched", &isWatched, default: false, "Whether it is down when it is silent.")
        try field(
            "founded", &founded,
            "When the list was founded. It tells the list from one with the same name in another log."
        )
        try field(
            "members", &memberCount,
            "The number of members after the decision. A reader that has another number has not read the whole list."
        )
        try field(
            "outage", &hasOutage, default: false,
            "Whether more members were then missing than up, or none was up.")
        try field("rival", &rival, "Another process that waits for this name.")
    }

    /// Stored records of 0.46.0 do not say whether a node is ready.
    private var notReadyByOlderFields: NotReady? {
        if memberSince == nil { return .notMember }
        if liveness == .down { return .down }
        if !isSynced { return .notSynced }
        return liveness == .up ? nil : .silent
    }
}

extension ListMemberRecord.RivalProcess: WireObject {
    package static var zero: Self { Self(mark: .zero, isRefused: false) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try mark.visit(&field)
        try field("refused", &isRefused, "Whether the node was heard since, and keeps its name.")
    }
}
