package import MusterModel

// Events about groups, and about copies and moves of their replicas.

extension GroupEvent: EventPart {
    static let all: [Self] = [
        .leaderObserved(.zero, leader: .zero, term: .zero),
        .configurationObserved(.zero, version: .zero, members: [], pending: false),
        .driftDetected(.zero, appeared: [], vanished: [], changed: []),
        .configurationDisputed(.zero, version: .zero, members: []), .deleted(.zero),
        .desiredChanged(.zero, 0), .replicasAsked(.zero, nil), .recreated(.zero),
        .incarnationObserved(.zero, .zero), .sizeObserved(.zero, 0),
        .majorityPrevailed(.zero, leader: .zero, overruled: nil), .overrulingEnded(.zero, .zero),
        .removalWithdrawn(.zero, .zero),
    ]

    mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .leaderObserved(var group, var leader, var term):
            try field.kind("leaderObserved", &group, "The group has a new leader or term.")
            try field("leader", &leader, "The leader.")
            try field("term", &term, "Its term.")
            field.set(&self, to: .leaderObserved(group, leader: leader, term: term))
        case .configurationObserved(var group, var version, var members, var pending):
            try field.kind("configurationObserved", &group, "A committed configuration.")
            try field("version", &version, "Its version.")
            try field("members", &members, "Its members, in node order.")
            try field("pending", &pending, "Whether a newer one is not committed yet.")
            field.set(
                &self,
                to: .configurationObserved(
                    group, version: version, members: members, pending: pending))
        case .driftDetected(var group, var appeared, var vanished, var changed):
            try field.kind("driftDetected", &group, "No change explains the new configuration.")
            try field("appeared", &appeared, default: [], "The new members.")
            try field("vanished", &vanished, default: [], "The missing members.")
            try field("changed", &changed, default: [], "The members with another role.")
            field.set(
                &self,
                to: .driftDetected(group, appeared: appeared, vanished: vanished, changed: changed))
        case .configurationDisputed(var group, var version, var members):
            try field.kind(
                "configurationDisputed", &group,
                "A version was reported with other members. The group is not changed until a higher one is observed."
            )
            try field("version", &version, "The version.")
            try field("members", &members, "The other members, in node order.")
            field.set(
                &self, to: .configurationDisputed(group, version: version, members: members))
        case .deleted, .recreated, .incarnationObserved: try visitExistence(&field)
        case .desiredChanged, .replicasAsked, .sizeObserved: try visitSize(&field)
        case .majorityPrevailed, .overrulingEnded, .removalWithdrawn: try visitDissent(&field)
        }
    }

    private mutating func visitDissent<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .majorityPrevailed(var group, var leader, var overruled):
            try field.kind(
                "majorityPrevailed", &group,
                "A majority of the voters follows a leader, although other reports say something else."
            )
            try field("leader", &leader, "That leader.")
            try field(
                "overruled", &overruled, "The node whose reports do not count; absent if unknown.")
            field.set(&self, to: .majorityPrevailed(group, leader: leader, overruled: overruled))
        case .overrulingEnded(var group, var node):
            try field.kind("overrulingEnded", &group, "The reports of a node count again.")
            try field(&node)
            field.set(&self, to: .overrulingEnded(group, node))
        case .removalWithdrawn(var group, var node):
            try field.kind(
                "removalWithdrawn", &group,
                "A member that was reported as removed is in the group again, on the same disk.")
            try field(&node)
            field.set(&self, to: .removalWithdrawn(group, node))
        default: preconditionFailure("another event: \(self)")
        }
    }

    private mutating func visitSize<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .desiredChanged(var group, var desired):
            try field.kind("desiredChanged", &group, "The wanted number of voters changed.")
            try field("desired", &desired, "The wanted number.")
            field.set(&self, to: .desiredChanged(group, desired))
        case .replicasAsked(var group, var replicas, var isAtMost):
            try field.kind(
                "replicasAsked", &group,
                "The engine's settings ask for another number of replicas.")
            try field("replicas", &replicas, "The number; absent if they ask for none.")
            try field(
                "atMost", &isAtMost, default: false, "Whether it is an upper limit.")
            field.set(&self, to: .replicasAsked(group, replicas, isAtMost: isAtMost))
        case .sizeObserved(var group, var bytes):
            try field.kind("sizeObserved", &group, "The replica of its leader has another size.")
            try field("bytes", &bytes, "The size.")
            field.set(&self, to: .sizeObserved(group, bytes))
        default: preconditionFailure("another event: \(self)")
        }
    }

    private mutating func visitExistence<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .deleted(var group):
            try field.kind("groupDeleted", &group, "The group was deleted.")
            field.set(&self, to: .deleted(group))
        case .recreated(var group):
            try field.kind("groupRecreated", &group, "Another group has taken its name.")
            field.set(&self, to: .recreated(group))
        case .incarnationObserved(var group, var incarnation):
            try field.kind("incarnationObserved", &group, "A report has stated its incarnation.")
            try field("incarnation", &incarnation, "The incarnation.")
            field.set(&self, to: .incarnationObserved(group, incarnation))
        default: preconditionFailure("another event: \(self)")
        }
    }
}

extension MoveEvent: EventPart {
    static let all: [Self] = [.started(.zero, .zero, proofs: []), .ended(.zero, nil)]

    mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .started(var group, var move, var proofs):
            try field.kind("moveStarted", &group, "A replica of the group comes, goes or moves.")
            try field("move", &move, "The move with its first step.")
            try field("proofs", &proofs, default: [], "The proof, if a person asked for it.")
            field.set(&self, to: .started(group, move, proofs: proofs))
        case .ended(var group, var refusal):
            try field.kind("moveEnded", &group, "The move has ended.")
            try field("refusal", &refusal, "Why it failed; absent if it succeeded.")
            field.set(&self, to: .ended(group, refusal))
        }
    }
}

extension SyncStatus: WireUnion, WireMapValue {
    package typealias WireKey = GroupID
    package static let shape = SchemaShape("sync", "The progress of the copy of a group's data.")
    package static let tag: StaticString? = "status"
    package static let cases = JSONWords<Self>(cases: [
        .notStarted, .syncing(source: .zero, since: .zero), .synced(.zero),
        .failed("", attempts: 0),
    ])

    package mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .notStarted: field.kind("notStarted", "Nothing was copied yet.")
        case .syncing(var source, var since):
            field.kind("syncing", "The data is being copied.")
            try field("source", &source, "The node from which it is copied.")
            try field("since", &since, "The start of the copy.")
            field.set(&self, to: .syncing(source: source, since: since))
        case .synced(var index):
            field.kind("synced", "The data was copied.")
            try field("index", &index, "The last entry.")
            field.set(&self, to: .synced(index))
        case .failed(var reason, var attempts):
            field.kind("failed", "The copy failed.")
            try field("reason", &reason, "The reason.")
            try field("attempts", &attempts, "The number of attempts.")
            field.set(&self, to: .failed(reason, attempts: attempts))
        }
    }

    package mutating func visit<V: FieldVisitor>(
        with group: inout GroupID, _ field: inout V
    ) throws(V.Failure) {
        try field(&group)
        try field("sync", &self, "The progress.")
    }
}
