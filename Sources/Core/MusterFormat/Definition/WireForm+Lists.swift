package import MusterValues

// Lists and maps.

extension Array: WireForm where Element: WireForm {
    package static var zero: [Element] { [] }

    @inline(__always)
    package init(reading value: JSONValue) throws(JSONReadError) {
        self = try Element.list(reading: value)
    }

    package func write(to writer: inout JSONWriter) {
        writer.array(of: self) { writer, element in
            var element = element
            element.write(to: &writer)
        }
    }

    @_semantics("optimize.sil.specialize.generic.never")
    package static func schema(_ shapes: SchemaShapes) -> SchemaNode { Element.listSchema(shapes) }
}

extension WireForm {
    @inline(__always)
    package static func list(reading value: JSONValue) throws(JSONReadError) -> [Self] {
        try value.array().read(Self.init(reading:))
    }

    @_semantics("optimize.sil.specialize.generic.never")
    package static func listSchema(_ shapes: SchemaShapes) -> SchemaNode {
        ["type": "array", "items": shapes.describe(Self.self)]
    }
}

/// A list without duplicates. Only inputs are checked.
package struct DistinctList<Element: WireForm & Hashable>: WireForm, Equatable {
    package var elements: [Element]

    package static var zero: Self { Self(elements: []) }

    package init(elements: [Element]) { self.elements = elements }

    package init(reading value: JSONValue) throws(JSONReadError) {
        elements = try [Element](reading: value)
        if value.strictness == .exact { return }
        var known: Set<Element> = []
        for (index, element) in try value.array().enumerated()
        where !known.insert(elements[index]).inserted {
            throw element.invalid("\(element.found) stands twice in the list")
        }
    }

    package func write(to writer: inout JSONWriter) { elements.write(to: &writer) }

    @_semantics("optimize.sil.specialize.generic.never")
    package static func schema(_ shapes: SchemaShapes) -> SchemaNode {
        [Element].schema(shapes).with("uniqueItems", true)
    }
}

extension Array where Element: WireForm & Hashable {
    /// The list without duplicates.
    package var distinct: DistinctList<Element> {
        get { DistinctList(elements: self) }
        set { self = newValue.elements }
    }
}

/// An object with a key among its fields. Lists of such objects are in key order. Inputs may have
/// another order, but no key twice. Exact documents are read as they are.
package protocol WireKeyed: WireObject {
    associatedtype WireKey: Name
    /// The key.
    var wireKey: WireKey { get }
}

extension WireKeyed {
    package static func list(reading value: JSONValue) throws(JSONReadError) -> [Self] {
        let list = try value.array().read(Self.init(reading:))
        if value.strictness == .exact || isInOrder(list.span) { return list }
        let order = list.indices.sorted {
            let (left, right) = (list[$0].wireKey, list[$1].wireKey)
            return left == right ? $0 < $1 : left < right
        }
        for (first, second) in zip(order, order.dropFirst())
        where list[first].wireKey == list[second].wireKey {
            let name = JSONExcerpt.quoted(list[second].wireKey.text)
            throw Array(try value.array())[second]
                .invalid("the name \(name) stands twice in the list")
        }
        return order.map { list[$0] }
    }

    private static func isInOrder(_ list: Span<Self>) -> Bool {
        for index in list.indices.dropFirst() where !(list[index - 1].wireKey < list[index].wireKey)
        {
            return false
        }
        return true
    }

    @_semantics("optimize.sil.specialize.generic.never")
    package static func listSchema(_ shapes: SchemaShapes) -> SchemaNode {
        var builder = SchemaBuilder(shapes)
        var element = zero
        element.visit(&builder)
        return [
            "type": "array", "items": shapes.describe(Self.self),
            "x-uniqueBy": .text(builder.firstName),
        ]
    }
}

/// A value of a map. A map is a list of objects in key order: each has the fields of a key and of
/// its value.
package protocol WireMapValue: WireForm {
    associatedtype WireKey: WireForm, Comparable

    /// Visits the fields of an object of the list. The first one belongs to the key.
    mutating func visit<V: FieldVisitor>(with key: inout WireKey, _ field: inout V) throws(V
        .Failure)
}

extension WireMapValue where Self: WireObject, WireKey: WireID {
    /// The key, followed by the fields of the value.
    package mutating func visit<V: FieldVisitor>(
        with key: inout WireKey, _ field: inout V
    ) throws(V.Failure) {
        try field(&key)
        try visit(&field)
    }
}

extension WireMapValue where Self: WireKeyed, WireKey: WireID {
    /// The fields of the value, which include the key.
    package mutating func visit<V: FieldVisitor>(
        with key: inout WireKey, _ field: inout V
    ) throws(V.Failure) {
        try visit(&field)
        key = wireKey
    }
}

extension SortedMap: WireForm where Value: WireMapValue, Value.WireKey == Key {
    package static var zero: Self { SortedMap() }

    /// - Throws: also if the keys are not in order.
    package init(reading value: JSONValue) throws(JSONReadError) {
        self.init()
        for element in try value.array() {
            var object = try element.object()
            var (key, value) = (Key.zero, Value.zero)
            try value.visit(with: &key, &object)
            try object.finish()
            guard append(key, value) else {
                throw element.invalid("the element is not above the one before it")
            }
        }
    }

    package func write(to writer: inout JSONWriter) {
        writer.array(of: self) { writer, pair in
            writer.object { writer in
                var (key, value) = pair
                value.visit(with: &key, &writer)
            }
        }
    }

    @_semantics("optimize.sil.specialize.generic.never")
    package static func schema(_ shapes: SchemaShapes) -> SchemaNode {
        var builder = SchemaBuilder(shapes)
        var (key, value) = (Key.zero, Value.zero)
        value.visit(with: &key, &builder)
        return ["type": "array", "items": builder.node, "x-uniqueBy": .text(builder.firstName)]
    }
}
