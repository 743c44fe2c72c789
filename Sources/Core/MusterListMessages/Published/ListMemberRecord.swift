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

    package init(_ known: ListedNode, in list: MemberList) {
        (cluster, node, sequence, at) = (list.id, known.name, list.head.sequence, list.at)
        (store, start, role) = (known.profile.store, known.profile.start, known.profile.role)
        (address, zone) = (known.profile.address, known.profile.zone)
        (membership, liveness, livenessSince) = (
            known.membership, known.liveness, known.livenessSince
        )
        (removalDue, refusal) = (known.removal?.due, known.refusalInEffect)
        (version, memberSince, isSynced) = (list.version, known.memberSince, known.isSynced)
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
    }
}
