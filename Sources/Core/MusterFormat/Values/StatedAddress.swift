import MusterValues

/// The address in an input. Others write it into files and commands, so it has no control characters.
package struct StatedAddress: WireForm, Equatable {
    fileprivate var text: String

    package static var zero: Self { Self(text: "") }

    fileprivate init(text: String) { self.text = text }

    /// What the journal has stays readable.
    package init(reading value: JSONValue) throws(JSONReadError) {
        text = try value.string()
        let isNew = value.strictness == .input || value.strictness == .common
        if isNew, text.hasControlCharacter {
            throw value.invalid("an address must not have control characters")
        }
    }

    package func write(to writer: inout JSONWriter) { writer.string(text) }

    package static func schema(_ shapes: SchemaShapes) -> SchemaNode {
        ["type": "string", "not": ["pattern": #"[\u0000-\u001f\u007f-\u009f\u2028\u2029]"#]]
    }
}

extension String {
    package var asAddress: StatedAddress {
        get { StatedAddress(text: self) }
        set { self = newValue.text }
    }
}

extension String? {
    package var asAddress: StatedAddress? {
        get { map(\.asAddress) }
        set { self = newValue?.text }
    }
}
