package import MusterValues

extension DecisionCause: WireForm, WireObject, WireUnion where Timer: WireForm {
    package static var tag: StaticString? { nil }
    package static var zero: Self { .timer(.zero) }
    package static var cases: JSONWords<Self> {
        JSONWords(cases: [
            .input(.zero, appended: .zero, event: []), .timer(.zero), .manager(.zero),
        ])
    }

    /// An input has five fields, the other causes have one.
    package static func zero(for object: inout JSONObject) -> Self {
        if object.count > 2 { return .input(.zero, appended: .zero, event: []) }
        var other = object
        return other.member("timer") == nil ? .manager(.zero) : .timer(.zero)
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
/// the reader of the record can add it.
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
