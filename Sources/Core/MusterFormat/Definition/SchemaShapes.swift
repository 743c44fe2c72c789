internal import MusterValues

/// The name and the description of a form that several messages share.
package struct SchemaShape: Sendable {
    let name: String
    package let about: String
    /// Whether only Muster writes it, always with every field of the first release.
    let isWhole: Bool

    package init(_ name: String, _ about: String, isWhole: Bool = false) {
        self.name = name
        self.about = about
        self.isWhole = isWhole
    }

    /// A form without a name is described in each place that uses it.
    package static let unnamed = SchemaShape("", "")

    static let name = SchemaShape(
        "name",
        "A name: 1 to 255 bytes of UTF-8 without the code points of names.json. Names are compared by their bytes."
    )
}

/// Collects the named forms while messages are described.
package final class SchemaShapes {
    private var definitions: [SchemaNode.Member] = []
    /// The file of the definitions, as the described schema refers to it.
    private var file = "types.json"

    package init() {}

    /// A reference to a named form, which is described when it is first used; the description
    /// itself for a form without a name.
    @_semantics("optimize.sil.specialize.generic.never")
    package func describe<Value: WireForm>(_ type: Value.Type) -> SchemaNode {
        let shape = type.shape
        if shape.name.isEmpty { return type.schema(self) }
        if !definitions.contains(where: { $0.name == shape.name }) {
            let index = definitions.count
            definitions.append(.init(name: shape.name, value: [:]))
            let user = file
            file = ""
            let node = type.schema(self).described(shape.about)
            file = user
            definitions[index].value = node
        }
        return ["$ref": .text("\(file)#/$defs/\(shape.name)")]
    }

    /// The document with the named forms.
    package var document: SchemaNode {
        let about = """
            Refer to a type as types.json#/$defs/NAME. Fields are in the order in which Muster \
            writes them. Optional fields are omitted, never null. Unknown fields are ignored in \
            inputs and rejected in the journal. x-uniqueBy names the field that must be unique \
            in the list. The format muster-name means 1 to 255 bytes of UTF-8.
            """
        return [
            "$schema": "https://json-schema.org/draft/2020-12/schema",
            "title": "Shapes that several messages share", "description": .text(about),
            "$defs": .object(definitions),
        ]
    }
}

extension SchemaNode {
    /// A name from outside.
    static var name: SchemaNode {
        [
            "type": "string", "minLength": .number(1),
            "maxLength": .number(UInt64(NameError.bytesMax)), "format": "muster-name",
            "pattern": .text(namePattern),
        ]
    }

    /// Excludes the forbidden code points of up to 16 bits. The format covers the others, because
    /// not all regular expressions can contain them.
    private static var namePattern: String {
        func escaped(_ codePoint: UInt32) -> String {
            let hex = String(codePoint, radix: 16, uppercase: true)
            return "\\u" + String(repeating: "0", count: 4 - hex.count) + hex
        }
        let ranges = NameError.forbiddenRanges.filter { $0.upperBound <= 0xFFFF }.map { range in
            escaped(range.lowerBound) + (range.count == 1 ? "" : "-" + escaped(range.upperBound))
        }
        return "^[^" + ranges.joined() + "]+$"
    }
}
