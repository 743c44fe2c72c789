internal import MusterModel

/// Finds members in an input that its definition does not contain. Readers ignore them, so a
/// misspelt optional member has no effect.
package struct UnknownMembers {
    /// A member, with the names that its object can have.
    package struct Found {
        package let pointer: String
        package let name: String
        package let known: [String]
    }

    private let shapes = SchemaShapes()
    private var messages: [MessageType: SchemaNode] = [:]
    private var types: [String: SchemaNode] = [:]

    package init() {}

    /// - Parameter data: the member `data` of an event of this type.
    package mutating func find(in data: JSONValue, of type: MessageType) -> [Found] {
        if messages[type] == nil {
            messages[type] = type.schema(shapes)
            for shape in shapes.document["$defs"]?.members ?? [] { types[shape.name] = shape.value }
        }
        var found: [Found] = []
        if let node = messages[type] { look(at: data, node, "/data", &found) }
        return found
    }

    /// - Parameters:
    ///   - value: a value that was read as this form.
    ///   - pointer: its place in the document.
    package mutating func find<Form: WireForm>(
        in value: JSONValue, as form: Form.Type, at pointer: String
    ) -> [Found] {
        let node = shapes.describe(form)
        for shape in shapes.document["$defs"]?.members ?? [] { types[shape.name] = shape.value }
        var found: [Found] = []
        look(at: value, node, pointer, &found)
        return found
    }

    private func look(
        at value: JSONValue, _ node: SchemaNode, _ pointer: String, _ found: inout [Found]
    ) {
        let node = resolved(node)
        // The reader has accepted the event, so a value has the form of its definition.
        if let items = node["items"], let list = try? value.array() {
            for (index, value) in list.enumerated() {
                look(at: value, items, "\(pointer)/\(index)", &found)
            }
        }
        let known = properties(of: node)
        // A value that is no object is another form of a union.
        guard !known.isEmpty, let object = try? value.object() else { return }
        for (name, value) in object.members {
            let name = name.string
            if let member = known.first(where: { $0.name == name }) {
                look(at: value, member.value, "\(pointer)/\(name)", &found)
            } else {
                found.append(Found(pointer: pointer, name: name, known: known.map(\.name)))
            }
        }
    }

    private func resolved(_ node: SchemaNode) -> SchemaNode {
        guard case .text(let reference)? = node["$ref"],
            let name = reference.split(separator: "/").last
        else { return node }
        return types[String(name)] ?? node
    }

    /// The members of an object, in any of its forms.
    private func properties(of node: SchemaNode) -> [SchemaNode.Member] {
        guard case .list(let forms)? = node["anyOf"] else {
            return node["properties"]?.members ?? []
        }
        return forms.flatMap { properties(of: resolved($0)) }
    }
}

extension SchemaNode {
    var members: [Member] {
        if case .object(let members) = self { members } else { [] }
    }

    fileprivate subscript(_ name: String) -> SchemaNode? {
        members.first { $0.name == name }?.value
    }
}
