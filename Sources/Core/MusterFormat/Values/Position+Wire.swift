package import MusterValues

extension Position: WireObject {
    package static let shape = SchemaShape("position", "The position of a record.")
    package static var zero: Position { Position(.zero, .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try partition.visit(&field)
        try field("offset", &offset, "The offset.")
    }
}

extension TopicPartition: WireObject {
    package static var zero: TopicPartition { TopicPartition(.events, 0) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("topic", &topic, "The topic.")
        try field("partition", &partition, "The partition.")
    }
}

/// The offset after the last considered record of a partition.
struct NextOffset: WireObject, Equatable {
    var partition: TopicPartition
    var offset: Offset

    static let shape = SchemaShape("next", "The position up to which records were considered.")
    static var zero: NextOffset { NextOffset(partition: .zero, offset: .zero) }

    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try partition.visit(&field)
        try field("next", &offset, "The offset after the last considered record.")
    }
}

/// Positions in the form of a list of `NextOffset`.
package struct NextOffsets: WireForm, Equatable {
    package var positions: [Position]

    package static var zero: NextOffsets { NextOffsets(positions: []) }

    package init(positions: [Position]) { self.positions = positions }

    package init(reading value: JSONValue) throws(JSONReadError) {
        positions = try value.array().read { element throws(JSONReadError) in
            let next = try NextOffset(reading: element)
            return Position(next.partition, next.offset)
        }
    }

    package func write(to writer: inout JSONWriter) {
        writer.array(of: positions) { writer, position in
            var next = NextOffset(partition: position.partition, offset: position.offset)
            next.write(to: &writer)
        }
    }

    package static func schema(_ shapes: SchemaShapes) -> SchemaNode { [NextOffset].schema(shapes) }
}

extension [Position] {
    package var nexts: NextOffsets {
        get { NextOffsets(positions: self) }
        set { self = newValue.positions }
    }
}

extension Offset: WireMapValue {
    package typealias WireKey = TopicPartition

    package mutating func visit<V: FieldVisitor>(
        with partition: inout TopicPartition, _ field: inout V
    ) throws(V.Failure) {
        var next = NextOffset(partition: partition, offset: self)
        try next.visit(&field)
        (partition, self) = (next.partition, next.offset)
    }
}
