package import MusterModel

extension Change: WireKeyed, WireMapValue {
    package static let shape = SchemaShape("saga", "A change of membership in progress.")
    package static var zero: Change {
        Change(
            kind: .join, node: .zero, store: .zero, reason: .request, principal: nil, requests: [],
            role: .voter, groups: .all, overrides: [], began: .zero, correlation: "")
    }
    package var wireKey: NodeID { node }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("kind", &kind, "The kind of change.")
        try field(&node)
        try field(&store)
        try field("reason", &reason, "Why it was started.")
        try field("principal", &principal, "Who asked for it; absent if nobody did.")
        try field("requests", &requests, default: [], "The requests that wait for it, in order.")
        try field("role", &role, "The desired role, for a join.")
        try field("groups", &groups.named, "The groups of the change; absent for all.")
        try field("overrides", &overrides, default: [], "The overridden policies.")
        try field("began", &began, "When it was started.")
        try field("correlation", &correlation, default: "", "The correlation of its first input.")
        try field.union(&phase)
        try field(
            "newcomer", &newcomer,
            "The new member, for a replacement. It can be the same node with a new disk.")
        try oldSteps.visit(&field)
        try field(
            "wipes", &wipes, default: false,
            "Whether a request allows to delete the data on the disk.")
        try field(
            "riskedGroups", &riskedGroups, default: [],
            "The protected groups, or kinds of them, that may lose their majority.")
    }
}

extension Change.NodeOnDisk: WireObject {
    package static let shape = SchemaShape("newcomer", "The new member of a replacement.")
    package static var zero: Self { Self(node: .zero, store: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&node)
        try field(&store)
    }
}

extension Change.Phase: WireUnion {
    package static let tag: StaticString? = "phase"
    package static let cases = JSONWords<Self>(cases: [
        .active, .old(.zero), .stalled(.zero, retryAt: .zero),
    ])

    package mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .active: field.kind("active", "It is in progress.")
        case .stalled(var refusal, var retryAt):
            field.kind("stalled", "It waits for a request, a new start of the node, or retryAt.")
            try field("refusal", &refusal, "The reason.")
            try field("retryAt", &retryAt, "The time of the next automatic attempt.")
            field.set(&self, to: .stalled(refusal, retryAt: retryAt))
        case .old(var old):
            try old.visitCase(&field)
            field.set(&self, to: .old(old))
        }
    }
}

extension Step: WireObject, WireMapValue {
    package typealias WireKey = GroupID
    package static let shape = SchemaShape("step", "The progress of a change in a group or a node.")
    package static var zero: Step { Step(name: .clear, since: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("name", &name, "The name of the step.")
        try field.union(&phase)
        try field("attempt", &attempt, "The number of the attempt, from 1.")
        try field("since", &since, "When the step started.")
        try field("notBefore", &notBefore, "The earliest time of the next attempt.")
        try field("blocked", &blocked, "The last reason why it was blocked; absent if none.")
        try field("added", &added, "Whether this change added the member. A rollback removes it.")
        try field("voter", &voter, "Whether the removed member was a voter.")
        try field("misses", &misses, "How often the leader's log began after the end of the copy.")
        try field("removed", &removed, "Whether the old member has left, for a replacement.")
        try field(
            "blockedSince", &blockedSince, "Since when it is blocked; only in snapshots.")
    }

    package mutating func visit<V: FieldVisitor>(
        with group: inout GroupID, _ field: inout V
    ) throws(V.Failure) {
        try field(&group)
        try field("step", &self, "Its step.")
    }
}

extension Step.Phase: WireUnion {
    package static let tag: StaticString? = "phase"
    package static let cases = JSONWords<Self>(cases: [
        .ready, .issued(.zero), .inDoubt(.zero), .failed(.zero),
    ])

    package mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .ready: field.kind("ready", "No command is in progress.")
        case .issued(var outstanding):
            field.kind("issued", "A command has no outcome yet.")
            try field("outstanding", &outstanding, "The command.")
            field.set(&self, to: .issued(outstanding))
        case .inDoubt(var outstanding):
            field.kind("inDoubt", "The outcome of a command is unknown.")
            try field("outstanding", &outstanding, "The command.")
            field.set(&self, to: .inDoubt(outstanding))
        case .failed(var refusal):
            field.kind("failed", "The step failed and is not repeated.")
            try field("refusal", &refusal, "The reason.")
            field.set(&self, to: .failed(refusal))
        }
    }
}

extension IssuedCommand: WireObject {
    package static let shape = SchemaShape("outstanding", "A command without an outcome yet.")
    package static var zero: Self { Self(id: .zero, command: .zero, issued: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("id", &id, "Its id.")
        try field("command", &command, "The command.")
        try field("issued", &issued, "When it was issued.")
        try field(
            "succeeded", &succeeded,
            "When its executor reported success; absent if it did not. The effect must still be observed."
        )
        try field("observeAsked", &observeAsked, "When a view of the group was last requested.")
    }
}
