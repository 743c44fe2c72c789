/// Describes an object by its fields.
package struct SchemaBuilder: FieldVisitor {
    package typealias Failure = Never

    /// The forms of the object: one, or one for each case of a union among its fields.
    private var forms = [Form()]
    private let shapes: SchemaShapes
    /// The field for the name of the case that is described next.
    private var tag: StaticString?
    /// If a union has a case with this name, only that case is described.
    private let onlyCase: String?
    /// Whether fields that are always written are required.
    private let isWhole: Bool

    private struct Form {
        var about = ""
        var fields: [SchemaNode.Member] = []
        var required: [SchemaNode] = []
        var dependencies: SchemaNode?

        mutating func add(_ name: StaticString, _ node: SchemaNode, isRequired: Bool) {
            fields.append(.init(name: "\(name)", value: node))
            if isRequired { required.append(.text("\(name)")) }
        }

        var node: SchemaNode {
            var object: SchemaNode = ["type": "object", "properties": .object(fields)]
            if let dependencies { object = object.with("dependentRequired", dependencies) }
            return (required.isEmpty ? object : object.with("required", .list(required)))
                .described(about)
        }
    }

    package init(_ shapes: SchemaShapes, onlyCase: String? = nil, isWhole: Bool = false) {
        self.isWhole = isWhole
        self.shapes = shapes
        self.onlyCase = onlyCase
    }

    /// The description of the message, or of the first case.
    package var about: String { forms.first?.about ?? "" }

    var firstName: String { forms.first?.fields.first?.name ?? "" }

    /// The schema of the object.
    package var node: SchemaNode {
        forms.count == 1 ? forms[0].node : ["anyOf": .list(forms.map(\.node))]
    }

    /// Makes fields optional that only one form of the message needs.
    ///
    /// - Parameters:
    ///   - mark: the field that only that form has, and that requires the others; nil if there is none.
    ///   - remark: a sentence for the description.
    package mutating func makeOptional(
        _ names: [String], unlessPresent mark: String?, remark: String
    ) {
        forms[0].dependencies = mark.map { [$0: .list(names.map(SchemaNode.text))] }
        forms[0].required.removeAll(where: names.map(SchemaNode.text).contains)
        forms[0].about += " " + remark
    }

    private mutating func add(
        _ name: StaticString, _ node: SchemaNode, isRequired: Bool,
        _ about: StaticString
    ) {
        for index in forms.indices {
            forms[index].add(name, node.described("\(about)"), isRequired: isRequired)
        }
    }

    package mutating func callAsFunction<Value: WireForm>(
        _ name: StaticString, _ value: inout Value, _ about: StaticString
    ) {
        add(name, shapes.describe(Value.self), isRequired: true, about)
    }

    package mutating func callAsFunction<Value: WireForm>(
        _ name: StaticString, _ value: inout Value?, _ about: StaticString
    ) {
        add(name, shapes.describe(Value.self), isRequired: false, about)
    }

    package mutating func callAsFunction<Value: WireForm & Equatable>(
        _ name: StaticString, _ value: inout Value, default initial: Value,
        _ about: StaticString
    ) {
        add(name, shapes.describe(Value.self), isRequired: false, about)
    }

    package mutating func callAsFunction<Value: WireForm>(
        _ name: StaticString, keeping value: inout Value, _ about: StaticString
    ) {
        let initial = SchemaNode.written(String(decoding: value.json(), as: UTF8.self))
        let node = shapes.describe(Value.self).with("default", initial)
        add(name, node, isRequired: isWhole, about)
    }

    package mutating func constant(
        _ name: StaticString, _ text: StaticString, _ about: StaticString
    ) {
        add(name, ["const": .text("\(text)")], isRequired: true, about)
    }

    package mutating func union<Union: WireUnion>(_ value: inout Union) {
        let chosen = onlyCase.flatMap { Union.cases.all.firstIndex(of: $0) }
        var all: [Form] = []
        for (index, each) in Union.cases.values.enumerated() where chosen ?? index == index {
            var (builder, each) = (self, each)
            builder.tag = Union.tag
            each.visitCase(&builder)
            all += builder.forms
        }
        forms = all
    }

    package mutating func kind(_ word: StaticString, _ about: StaticString) {
        for index in forms.indices {
            forms[index].about = "\(about)"
            if let tag { forms[index].add(tag, ["const": .text("\(word)")], isRequired: true) }
        }
        tag = nil
    }

    package mutating func set<Value>(_ value: inout Value, to new: @autoclosure () -> Value) {}
}
