/// Bytes as a Base64 string.
struct Base64Text: WireForm {
    var bytes: [UInt8]

    static var zero: Base64Text { Base64Text(bytes: []) }

    init(bytes: [UInt8]) { self.bytes = bytes }

    init(reading value: JSONValue) throws(JSONReadError) {
        guard let bytes = Base64.bytes(of: try value.string()) else {
            throw value.invalid("expected base64, found \(value.found)")
        }
        self.bytes = bytes
    }

    func write(to writer: inout JSONWriter) { writer.string(Base64.text(of: bytes)) }

    static func schema(_ shapes: SchemaShapes) -> SchemaNode { ["type": "string"] }
}

extension [UInt8] {
    var asBase64: Base64Text {
        get { Base64Text(bytes: self) }
        set { self = newValue.bytes }
    }
}

extension [UInt8]? {
    var asBase64: Base64Text? {
        get { map(\.asBase64) }
        set { self = newValue?.bytes }
    }
}
