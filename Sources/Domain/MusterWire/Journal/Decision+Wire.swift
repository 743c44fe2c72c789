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
    }
}

extension Decision.Cause: WireUnion {
    package static let tag: StaticString? = nil
    package static let cases = JSONWords<Self>(cases: [
        .input(.zero, appended: .zero, event: []), .timer(.liveness), .manager(.zero),
    ])

    /// An input has five fields, the other causes have one.
    package static func zero(for object: inout JSONObject) -> Self {
        if object.count > 2 { return .input(.zero, appended: .zero, event: []) }
        var other = object
        return other.member("timer") == nil ? .manager(.zero) : .timer(.liveness)
    }

    package mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .input(var position, var appended, var event):
            try field.kind("input", &position, "An input.")
            try field("appended", &appended, "Its append time.")
            try field("event", &event.asEvent, "The input as a structured CloudEvent, minified.")
            field.set(&self, to: .input(position, appended: appended, event: event))
        case .timer(var subject):
            field.kind("timer", "A timer.")
            try field("timer", &subject, "What the manager checked.")
            field.set(&self, to: .timer(subject))
        case .manager(var cause):
            field.kind("manager", "Something about the manager or the log.")
            try field("manager", &cause, "The cause.")
            field.set(&self, to: .manager(cause))
        }
    }
}

/// The JSON text of an input. The parser does not have it, so reading leaves it empty;
/// `JournalRecordReader` can add it.
private struct EventText: WireForm {
    var bytes: [UInt8]

    static var zero: EventText { EventText(bytes: []) }

    init(bytes: [UInt8]) { self.bytes = bytes }

    init(reading value: JSONValue) { bytes = [] }

    func write(to writer: inout JSONWriter) {
        precondition(!bytes.isEmpty, "a decision was read without its event and is written")
        writer.raw(bytes)
    }

    static func schema(_ shapes: SchemaShapes) -> SchemaNode {
        ["type": "object", "required": ["specversion", "id", "source", "type", "data"]]
    }
}

extension [UInt8] {
    fileprivate var asEvent: EventText {
        get { EventText(bytes: self) }
        set { self = newValue.bytes }
    }
}

extension Decision.ManagerCause: WireUnion {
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

extension ManagerIdentity: WireObject {
    package static var zero: ManagerIdentity { ManagerIdentity(id: .zero, version: "") }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("id", &id, "The random id of the process.")
        try field("version", &version, "The version of the program.")
    }
}
