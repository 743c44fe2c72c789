package import MusterModel

extension Seat: WireObject {
    package static let shape = SchemaShape(
        "seat", "What is wanted of a node in a group, and the step that works towards it.")
    package static var zero: Seat { Seat(.zero, in: nil, .voter, owner: nil, step: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("group", &group, "The group; absent for the node's servers or its disk.")
        try field(&node)
        try field(&store)
        try field("want", &want, "What is wanted.")
        try field("instead", &instead, "The node of the other seat, in a replacement.")
        try field("owner", &owner, "The change that asks for it; absent if that has ended.")
        try field("step", &step, "The current step.")
    }
}

extension Seat.Want: WireWord { package static let words = JSONWords<Self>() }

extension Seat.Owner: WireUnion {
    package static let tag: StaticString? = "change"
    package static let cases = JSONWords<Self>(cases: [.change(.zero), .move(.zero)])

    package mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .change(var node):
            try field.kind("saga", &node, "The change of a node.")
            field.set(&self, to: .change(node))
        case .move(var group):
            try field.kind("move", &group, "The move of a group's replica.")
            field.set(&self, to: .move(group))
        }
    }
}

extension Seats: WireForm {
    package static var zero: Seats { Seats() }

    package init(reading value: JSONValue) throws(JSONReadError) {
        self.init(try [Seat](reading: value))
    }

    package func write(to writer: inout JSONWriter) { all.write(to: &writer) }

    package static func schema(_ shapes: SchemaShapes) -> SchemaNode { [Seat].schema(shapes) }
}
