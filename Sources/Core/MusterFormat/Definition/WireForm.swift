/// A type with a JSON form.
package protocol WireForm: Sendable {
    /// The value from which reading starts.
    static var zero: Self { get }

    /// The name and the description of the form in the schemas.
    static var shape: SchemaShape { get }

    /// - Throws: what is wrong with the value, and where.
    init(reading value: JSONValue) throws(JSONReadError)

    /// Writes the value, which does not change. Large values are not copied, therefore it is
    /// mutating, like `visit`.
    mutating func write(to writer: inout JSONWriter)

    /// The JSON Schema of the form.
    @_semantics("optimize.sil.specialize.generic.never")
    static func schema(_ shapes: SchemaShapes) -> SchemaNode

    /// Reads a list of values.
    static func list(reading value: JSONValue) throws(JSONReadError) -> [Self]

    /// The JSON Schema of a list of values.
    @_semantics("optimize.sil.specialize.generic.never")
    static func listSchema(_ shapes: SchemaShapes) -> SchemaNode
}

extension WireForm {
    package static var shape: SchemaShape { .unnamed }

    /// The value as a JSON document.
    package func json(capacity: Int = 960) -> [UInt8] {
        var value = self
        return JSONWriter.document(capacity: capacity) { value.write(to: &$0) }
    }
}

/// A type whose form is an object. Its fields can be part of a larger object.
package protocol WireObject: WireForm {
    /// Visits the fields in their order on the wire.
    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure)
}

extension WireObject {
    package init(reading value: JSONValue) throws(JSONReadError) {
        var object = try value.object()
        self = .zero
        try visit(&object)
        try object.finish()
    }

    package mutating func write(to writer: inout JSONWriter) {
        writer.object { visit(&$0) }
    }

    @_semantics("optimize.sil.specialize.generic.never")
    package static func schema(_ shapes: SchemaShapes) -> SchemaNode {
        var builder = SchemaBuilder(shapes, isWhole: shape.isWhole)
        var value = zero
        value.visit(&builder)
        return builder.node
    }
}

/// An enumeration whose cases have fields.
package protocol WireUnion: WireObject {
    /// The field with the name of the case; nil if the other fields determine the case.
    static var tag: StaticString? { get }

    /// All cases with their names. Their fields have zero values.
    static var cases: JSONWords<Self> { get }

    /// The case of an object, with zero values.
    static func zero(for object: inout JSONObject) throws(JSONReadError) -> Self

    /// Visits the fields of the case.
    mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure)
}

extension WireUnion {
    package static var zero: Self { cases.values[0] }

    @inline(__always)
    package static func zero(for object: inout JSONObject) throws(JSONReadError) -> Self {
        try object.required(tag ?? "kind").word(cases)
    }

    package init(reading value: JSONValue) throws(JSONReadError) {
        var object = try value.object()
        self = try Self.zero(for: &object)
        try visitCase(&object)
        try object.finish()
    }

    @inline(__always)
    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field.union(&self)
    }

    /// The name of the case.
    package var kind: StaticString {
        var finder = KindFinder()
        var fields = self
        fields.visitCase(&finder)
        return finder.word
    }
}

extension JSONWords where Value: WireUnion {
    package init(cases: [Value]) { self.init(cases.map { ("\($0.kind)", $0) }) }
}

/// An enumeration without associated values. Its form is the name of the case.
package protocol WireWord: WireForm, CaseIterable {
    /// All cases with their names.
    static var words: JSONWords<Self> { get }

    /// The name of the case.
    var word: String { get }
}

extension WireWord {
    package static var zero: Self { words.values[0] }

    package init(reading value: JSONValue) throws(JSONReadError) {
        self = try value.word(Self.words)
    }

    package func write(to writer: inout JSONWriter) { writer.string(word) }

    @_semantics("optimize.sil.specialize.generic.never")
    package static func schema(_ shapes: SchemaShapes) -> SchemaNode {
        ["enum": .list(words.all.map { .text($0) })]
    }
}

extension WireWord where Self: RawRepresentable, RawValue == String {
    package var word: String { rawValue }
}
