// Reads the fields of a message. Most functions are not inlined: there are hundreds of calls, which
// would take much longer to compile.

extension JSONObject: FieldVisitor {
    package typealias Failure = JSONReadError

    /// An optional member. Many libraries write null for one that is not set, so inputs may.
    @inline(__always)
    private mutating func optional(_ name: StaticString) -> JSONValue? {
        guard let member = member(name) else { return nil }
        return member.isNull && value.strictness != .exact ? nil : member
    }

    @inline(never)
    package mutating func callAsFunction<Value: WireForm>(
        _ name: StaticString, _ value: inout Value, _ about: StaticString
    ) throws(JSONReadError) {
        value = try Value(reading: required(name))
    }

    @inline(never)
    package mutating func callAsFunction<Value: WireForm>(
        _ name: StaticString, _ value: inout Value?, _ about: StaticString
    ) throws(JSONReadError) {
        value = try optional(name).map(Value.init(reading:))
    }

    @inline(never)
    package mutating func callAsFunction<Value: WireForm & Equatable>(
        _ name: StaticString, _ value: inout Value, default initial: Value,
        _ about: StaticString
    ) throws(JSONReadError) {
        value = try optional(name).map(Value.init(reading:)) ?? initial
    }

    @inline(never)
    package mutating func callAsFunction<Value: WireForm>(
        _ name: StaticString, keeping value: inout Value, _ about: StaticString
    ) throws(JSONReadError) {
        if let member = optional(name) { value = try Value(reading: member) }
    }

    package mutating func constant(
        _ name: StaticString, _ text: StaticString, _ about: StaticString
    ) throws(JSONReadError) {
        let member = try required(name)
        guard try member.text() == text else { throw member.unknownWord("\"\(text)\"") }
    }

    @inline(__always)
    package mutating func union<Union: WireUnion>(_ value: inout Union) throws(JSONReadError) {
        value = try Union.zero(for: &self)
        try value.visitCase(&self)
    }

    @inline(__always)
    package mutating func kind(_ word: StaticString, _ about: StaticString) {}

    @inline(__always)
    package mutating func set<Value>(_ value: inout Value, to new: @autoclosure () -> Value) {
        value = new()
    }
}
