package import MusterValues

extension ManagerCause: WireUnion {
    package static let tag: StaticString? = "kind"
    package static let cases = JSONWords<Self>(cases: [
        .unreadable(.zero, appended: .zero), .skipped(.zero, .zero, reason: ""),
        .inputsLost(.zero, from: .zero, next: .zero, reason: ""),
        .restored(taken: .zero, reason: ""), .recordsLost(noticed: .zero),
    ])

    package mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .unreadable(var position, var appended):
            try field.kind(
                "unreadable", &position,
                "The input is in quarantine, because its decision could not be written.")
            try field("appended", &appended, "Its append time.")
            field.set(&self, to: .unreadable(position, appended: appended))
        case .skipped(var sequence, var hash, var reason):
            field.kind("skipped", "A damaged record of the chain was skipped by request.")
            try field("seq", &sequence, "Its seq.")
            try field("hash", &hash, "Its hash.")
            try field("reason", &reason, default: "", "The reason in the operator's words.")
            field.set(&self, to: .skipped(sequence, hash, reason: reason))
        case .inputsLost(var partition, var from, var next, var reason):
            try field.kind(
                "inputsLost", &partition,
                "The log has lost inputs of the partition. They were given up by request.")
            try field("from", &from, "The offset of the first lost input.")
            try field(
                "next", &next,
                "The offset at which reading continues. It is before from if the topic was created again."
            )
            try field("reason", &reason, default: "", "The reason in the operator's words.")
            field.set(&self, to: .inputsLost(partition, from: from, next: next, reason: reason))
        case .restored(var taken, var reason):
            field.kind("restored", "The journal was restored from a backup. Its inputs begin anew.")
            try field("taken", &taken, "The time of the backup.")
            try field("reason", &reason, default: "", "The reason in the operator's words.")
            field.set(&self, to: .restored(taken: taken, reason: reason))
        case .recordsLost(var noticed):
            field.kind(
                "recordsLost",
                "The journal partition has lost its newest records. Decisions may be missing before this one."
            )
            try field("noticed", &noticed, "When a manager noticed the loss.")
            field.set(&self, to: .recordsLost(noticed: noticed))
        }
    }
}

extension ManagerIdentity: WireObject {
    package static var zero: ManagerIdentity { ManagerIdentity(id: .zero, version: "") }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("id", &id, "The random id of the process.")
        try field("version", &version, "The version of the program.")
    }
}

extension Blindness: WireObject {
    package static let shape = SchemaShape("blindness", "Why the manager may be blind.")
    package static var zero: Blindness { Blindness(kind: .fleet, count: 0, of: 0) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(
            "kind", &kind,
            "fleet: many of its nodes became silent at the same time. lag: it reads records more than a lease late."
        )
        try field("count", &count, "The number of silent nodes, or the lag in milliseconds.")
        try field("of", &of, "The number of its nodes, or the allowed lag in milliseconds.")
    }
}

extension Trail: WireForm {
    package static var zero: Trail { Trail() }
    package static let shape = SchemaShape(
        "trail", "The numbers of the newest decisions about a subject, oldest first, at most 64.")

    package init(reading value: JSONValue) throws(JSONReadError) {
        self.init(sequences: try [SequenceNumber](reading: value))
    }

    package func write(to writer: inout JSONWriter) { sequences.write(to: &writer) }

    package static func schema(_ shapes: SchemaShapes) -> SchemaNode {
        [SequenceNumber].schema(shapes)
    }
}

extension Heard: WireObject {
    package static let shape = SchemaShape("heard", "The position and append time of a record.")
    package static var zero: Self { Self(position: .zero, appended: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try position.visit(&field)
        try field("appended", &appended, "The append time.")
    }
}

extension HeartbeatGap: WireObject {
    package static var zero: Self { Self(from: .zero, to: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("from", &from, "The append time of the heartbeat before the gap.")
        try field("to", &to, "The append time of the heartbeat after the gap.")
    }
}
