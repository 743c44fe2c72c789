package import MusterModel

extension Decision: WireObject {
    /// The version of the format. A reader stops the cluster if it does not know the version.
    package static let format: StaticString = "1"

    package static var zero: Decision {
        Decision(
            at: .zero, cause: .timer(.liveness), considered: [], evidence: nil, principal: nil,
            correlation: "", manager: .zero, events: [])
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field.constant("format", Self.format, "The version of the format.")
        try field("at", &at, "The time of the decision; never before the previous one.")
        try field("cause", &cause, "The cause.")
        try field(
            "considered", &considered.nexts, default: .zero,
            "For each input partition whose position changed, the offset after the last considered input."
        )
        try field("evidence", &evidence, "The evidence that was read; absent if there is none.")
        try field("principal", &principal, "Who asked for it; absent if nobody did.")
        try field(
            "correlation", &correlation, default: "", "The correlation of the input or change.")
        try field("manager", &manager, "The manager.")
        try field("events", &events, "The changes of the state, in order.")
        try field(
            "kind", &kindChoice,
            "What a configure before the first node has said about the kind of the cluster.")
    }
}

extension Subject: WireUnion {
    package static let tag: StaticString? = "subject"
    package static let cases = JSONWords<Self>(cases: [
        .liveness, .removal(.zero), .change(.zero), .old(.step(.zero, .zero)), .blindness(nil),
        .placement, .old(.move(.zero)), .seats(.zero), .request(.zero), .announcements(.zero),
    ])

    package mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .liveness: field.kind("liveness", "The liveness of the nodes.")
        case .removal(var node):
            try field.kind("removal", &node, "A pending removal.")
            field.set(&self, to: .removal(node))
        case .change(var node):
            try field.kind("saga", &node, "A change.")
            field.set(&self, to: .change(node))
        case .blindness(var blindness):
            field.kind("sight", "The blindness of the manager.")
            try field("blind", &blindness, "Why it may be blind; absent if it is not.")
            field.set(&self, to: .blindness(blindness))
        case .placement: field.kind("placement", "The nodes of all replicas.")
        case .seats(var group):
            try field.kind("seats", &group, "The wanted seats of a group.")
            field.set(&self, to: .seats(group))
        case .request(var id):
            field.kind("request", "A request that waits for evidence.")
            try field("request", &id, "Its id.")
            field.set(&self, to: .request(id))
        case .announcements(var version):
            field.kind("announcements", "The announcements that the manager has published.")
            try field("version", &version, "The version of the last one.")
            field.set(&self, to: .announcements(version))
        case .old(var old):
            try old.visitCase(&field)
            field.set(&self, to: .old(old))
        }
    }
}
