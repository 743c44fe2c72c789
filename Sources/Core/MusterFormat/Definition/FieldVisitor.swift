/// Visits the fields of a message in their order on the wire.
///
/// Each message lists its fields once, in `WireObject.visit`. `JSONObject` reads them, `JSONWriter`
/// writes them, and `SchemaBuilder` describes them. The compiler specializes the list for each of
/// them, so nothing is looked up at run time.
///
/// The last argument of a field is its description in the schemas. docs/internals/formats.md explains how to
/// add a field, and what must never change.
package protocol FieldVisitor {
    /// Only reading can fail.
    associatedtype Failure: Error

    /// A required field.
    mutating func callAsFunction<Value: WireForm>(
        _ name: StaticString, _ value: inout Value, _ about: StaticString
    ) throws(Failure)

    /// An optional field. It is not written if it is nil.
    mutating func callAsFunction<Value: WireForm>(
        _ name: StaticString, _ value: inout Value?, _ about: StaticString
    ) throws(Failure)

    /// A field with a default. It is not written if it has that value.
    mutating func callAsFunction<Value: WireForm & Equatable>(
        _ name: StaticString, _ value: inout Value, default initial: Value,
        _ about: StaticString
    ) throws(Failure)

    /// A field that is always written. If it is missing, reading keeps the current value.
    mutating func callAsFunction<Value: WireForm>(
        _ name: StaticString, keeping value: inout Value, _ about: StaticString
    ) throws(Failure)

    /// A required field with a fixed value.
    mutating func constant(
        _ name: StaticString, _ text: StaticString, _ about: StaticString
    ) throws(Failure)

    /// The name of a union's case, followed by the fields of the case.
    mutating func union<Union: WireUnion>(_ value: inout Union) throws(Failure)

    /// The name and the description of a message or of a union's case.
    mutating func kind(_ word: StaticString, _ about: StaticString)

    /// Sets a value from its parts after reading. Other visitors do nothing.
    mutating func set<Value>(_ value: inout Value, to new: @autoclosure () -> Value)
}

extension FieldVisitor {
    /// A node, a group or a store, in the field with its usual name.
    @inline(__always)
    package mutating func callAsFunction<ID: WireID>(_ id: inout ID) throws(Failure) {
        try callAsFunction(ID.field.name, &id, ID.field.about)
    }

    /// A case that begins with a node or a group.
    @inline(__always)
    package mutating func kind<ID: WireID>(
        _ word: StaticString, _ id: inout ID, _ about: StaticString
    ) throws(Failure) {
        kind(word, about)
        try callAsFunction(&id)
    }

    /// A case that begins with the fields of an object.
    @inline(__always)
    package mutating func kind<Object: WireObject>(
        _ word: StaticString, _ object: inout Object, _ about: StaticString
    ) throws(Failure) {
        kind(word, about)
        try object.visit(&self)
    }
}
