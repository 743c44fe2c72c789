package import MusterModel

/// The state in a snapshot, which contains the id and the head separately. Equal states have the
/// same bytes in every process.
extension ClusterState: WireObject {
    package static var zero: ClusterState { ClusterState(id: .zero, genesis: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("at", &at, "The time of the newest decision.")
        try field("next", &next, default: .zero, "The next offset of each input partition.")
        try field(
            "membershipVersion", &membershipVersion,
            "Counts the changes of members, roles, floors and policy.")
        try field("policy", &policy, "The policy; absent if there is none.")
        try field("engine", &engine, "The engine's identity of the cluster; absent if unknown.")
        try field("nodes", &nodes, default: .zero, "The nodes, in order.")
        try field("groups", &groups, default: .zero, "The groups, in order.")
        try field("sagas", &changes, default: .zero, "The changes, in node order.")
        try field("tombstones", &tombstones, default: .zero, "The removed disks, in order.")
        try field("requests", &requests, default: [], "The last requests, oldest first.")
        try field("freeze", &freeze, "Set while the blindness guard suspends removals.")
        try field(
            "pause", &pauses[nil], "The pause of automation without an id; absent if there is none."
        )
        try field("pauses", &pauses.identified, default: [], "The other pauses.")
        try field("blind", &blind, "Set while the manager may be blind.")
        try field("proposals", &proposals, default: [], "The open proposals, oldest first.")
        try field(
            "proposalsPast", &proposalsPast, default: [],
            "The last proposals that can no longer be approved, oldest first.")
        try field(
            "forgotten", &forgotten, default: [],
            "The last forgotten nodes that did not return, oldest first.")
        try field("engineSince", &engineSince, "When a person confirmed the restored identity.")
        try field(
            "announced", &announced, default: .zero,
            "Groups of nodes that have not announced themselves yet, in node order.")
        try field("heard", &heard, "The append time of the newest heartbeat that a decision used.")
        try field("gapHandled", &gapHandled, "The end of the newest gap that was handled.")
        try field("trail", &trail, default: .zero, "The newest decisions about the whole cluster.")
        try field("seats", &seats, default: .zero, "The wanted seats, by group and node.")
        try field(
            "breaks", &breaks, default: [],
            "The last breaks in the histories of groups, oldest first.")
        try field(
            "drains", &drains, default: [],
            "The requests that wait until a node has no replica.")
        try field("restoredAt", &restoredAt, "When the journal was last restored.")
        try field(
            "waiting", &waiting, default: [], "The requests that wait for evidence.")
        try field(
            "kind", &kindChoice, "Present while the first node decides the kind of the cluster.")
        try field("memberList", &memberList, "Present in the description of a list of members.")
    }
}

extension HistoryReset: WireObject {
    package static var zero: Self { Self(group: .zero, at: .zero, ended: nil) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&group)
        try field("at", &at, "Reports up to this time do not count.")
        try field("ended", &ended, "The incarnation that has ended; absent if none is known.")
    }
}

extension AnnouncedGroups: WireKeyed, WireMapValue {
    package static var zero: Self { Self(identity: .zero, version: 0) }
    package var wireKey: NodeID { identity.node }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try identity.visit(&field)
        try field("groupsVersion", &version, "The version of the list.")
        try field("groups", &groups, "The groups.")
    }
}

extension Tombstone: WireObject, WireMapValue {
    package typealias WireKey = StoreID
    package static var zero: Self { Self(node: .zero, reason: .request, at: .zero, stopped: false) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&node)
        try field("reason", &reason, "Why the disk was removed.")
        try field("at", &at, "When it was removed.")
        try field("stopped", &stopped, "Whether its agent has reported that its servers stopped.")
    }
}

extension RequestRecord: WireObject {
    package static var zero: RequestRecord { RequestRecord(id: .zero, outcome: .accepted) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("request", &id, "Its id.")
        try field.union(&outcome)
    }
}

extension RequestRecord.Outcome: WireUnion {
    package static let tag: StaticString? = "outcome"
    package static let cases = JSONWords<Self>(cases: [
        .accepted, .rejected(.zero), .completed, .failed(.zero),
    ])

    package mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .accepted: field.kind("accepted", "It is in progress.")
        case .rejected(var refusal):
            field.kind("rejected", "It was rejected.")
            try field("refusal", &refusal, "The reason.")
            field.set(&self, to: .rejected(refusal))
        case .completed: field.kind("completed", "It succeeded.")
        case .failed(var refusal):
            field.kind("failed", "It failed.")
            try field("refusal", &refusal, "The reason.")
            field.set(&self, to: .failed(refusal))
        }
    }
}

extension ClusterState.Freeze: WireObject {
    package static var zero: Self { Self(since: .zero, silent: []) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("since", &since, "The start of the freeze.")
        try field("silent", &silent, "The silent members.")
        try field("calmSince", &calmSince, "When its reason ended; absent if it did not.")
    }
}

extension ClusterState.Blind: WireObject {
    package static var zero: Self { Self(since: .zero, why: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("since", &since, "Since when.")
        try field("why", &why, "The reason.")
    }
}

extension Drain: WireObject {
    package static var zero: Drain { Drain(node: .zero, request: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&node)
        try field("request", &request, "The id of the request.")
    }
}
