package import MusterValues

extension Labels: WireForm {
    package static var zero: Self { Self() }
    package static let shape = SchemaShape("labels", "The labels of a node.")

    package init(reading value: JSONValue) throws(JSONReadError) {
        var labels: [Label] = []
        for member in try value.object().members {
            labels.append(Label(key: member.name.string, value: try member.value.string()))
        }
        do {
            try self.init(labels)
        } catch {
            throw value.invalid(error.description)
        }
    }

    package func write(to writer: inout JSONWriter) {
        writer.object { writer in
            for label in all {
                writer.name(text: label.key)
                writer.string(label.value)
            }
        }
    }

    package static func schema(_ shapes: SchemaShapes) -> SchemaNode {
        [
            "type": "object", "maxProperties": .number(UInt64(countMax)),
            "propertyNames": ["pattern": .text("^[A-Za-z0-9._/-]{1,\(keyBytesMax)}$")],
            "additionalProperties": StatedAddress.schema(shapes)
                .with("maxLength", .number(UInt64(valueBytesMax))),
        ]
    }
}
