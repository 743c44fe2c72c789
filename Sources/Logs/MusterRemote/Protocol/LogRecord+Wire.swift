package import MusterFormat
package import MusterLog
import MusterValues

extension NewRecord: WireObject {
    package static var zero: Self { Self(.zero, key: nil, value: nil) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try partition.visit(&field)
        var headers = headers
        try field.content(&key, &headers, &value)
        field.set(&self.headers, to: headers)
    }
}

extension LogRecord: WireObject {
    package static var zero: Self { Self(.zero, Appended(offset: .zero, appended: .zero)) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try position.visit(&field)
        try field("appended", &appended, "The append time.")
        try field.content(&key, &headers, &value)
    }
}

extension FieldVisitor {
    fileprivate mutating func content(
        _ key: inout [UInt8]?, _ headers: inout [Header], _ value: inout [UInt8]?
    ) throws(Failure) {
        var encoded = HeaderCoding.encode(headers)
        try self("key", &key.wire, "The key.")
        try self("headers", &encoded.wire, "The headers, as a SQLite log has them.")
        try self("value", &value.wire, "The value.")
        set(&headers, to: HeaderCoding.decode(encoded))
    }
}

/// Any bytes: a string if they are UTF-8, otherwise an object with the member `base64`.
private struct Bytes: WireForm {
    var all: [UInt8]

    static var zero: Bytes { Bytes([]) }

    init(_ all: [UInt8]) { self.all = all }

    init(reading value: JSONValue) throws(JSONReadError) {
        // Anything else has to be the object.
        if let text = try? value.text() {
            all = Array(text.bytes)
            return
        }
        var object = try value.object()
        guard let bytes = Base64.bytes(of: try object.required("base64").string()) else {
            throw value.invalid("expected base64")
        }
        all = bytes
    }

    func write(to writer: inout JSONWriter) {
        if let text = String(validating: all, as: UTF8.self) { return writer.string(text) }
        writer.object { $0.member("base64", Base64.text(of: all)) }
    }

    static func schema(_ shapes: SchemaShapes) -> SchemaNode { [:] }
}

extension [UInt8]? {
    fileprivate var wire: Bytes? {
        get { map { Bytes($0) } }
        set { self = newValue?.all }
    }
}
