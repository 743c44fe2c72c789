package import MusterValues

/// A record of the topic `quarantine`: an unreadable input, and what is wrong with it.
package struct QuarantineRecord: Hashable, Sendable {
    package var position: Position
    /// What is wrong. It is safe to show in a terminal.
    package var reason: String
    /// The place as a JSON Pointer into the value; nil if the error has no place in it.
    package var pointer: String?
    /// The place as a byte offset, if the value is not JSON.
    package var byteOffset: UInt64?
    /// The size of key, headers and value together.
    package var length: UInt64
    /// The hash of the complete value.
    package var sha256: Hash
    package var key: [UInt8]?
    package var headers: [Header]
    package var value: [UInt8]?

    /// The maximum size of the stored key, headers and value together.
    package static let keptMax = CloudEvent.inputBytesMax
}

extension QuarantineRecord {
    /// The record of an unreadable input. Inputs above `keptMax` are cut.
    ///
    /// - Parameter sha256: the hash of the value; the hash of no bytes if there is no value.
    package init(
        _ refusal: JSONReadError, at position: Position, key: [UInt8]?, headers: [Header],
        value: [UInt8]?, sha256: Hash
    ) {
        self.position = position
        reason = refusal.sentence
        pointer = refusal.pointer
        byteOffset = refusal.offset.map { UInt64($0) }
        self.sha256 = sha256
        length = UInt64((key?.count ?? 0) + headers.size + (value?.count ?? 0))
        var room = Self.keptMax
        func cut(_ bytes: [UInt8]) -> [UInt8] {
            let kept = Array(bytes.prefix(room))
            room -= kept.count
            return kept
        }
        self.key = key.map(cut)
        self.headers = []
        for header in headers where room > 0 {
            self.headers.append(Header(name: cut(header.name), value: header.value.map(cut)))
        }
        self.value = value.map(cut)
    }

    /// Reads a value of the topic. Nil if Muster has not written it.
    package init?(stored value: [UInt8]?, _ json: JSONReader) {
        guard let value, let read = try? json.read(value, .input, QuarantineRecord.init(reading:))
        else { return nil }
        self = read
    }

    /// The record for the log. It has the key of the input.
    package func outgoing() -> OutgoingRecord {
        OutgoingRecord(.quarantined, id: Array("\(position)".utf8), key: key, value: json())
    }
}

extension [Header] {
    /// The size of all names and values.
    package var size: Int { reduce(0) { $0 + $1.name.count + ($1.value?.count ?? 0) } }
}

extension QuarantineRecord: WireObject {
    package static var zero: QuarantineRecord {
        QuarantineRecord(position: .zero, reason: "", length: 0, sha256: .zero, headers: [])
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field.kind(
            "quarantined", &position,
            "An unreadable input, and what is wrong with it. Key: the key of the input.")
        try field("reason", &reason, "What is wrong.")
        try field(
            "pointer", &pointer,
            "The place as a JSON Pointer into the value; absent if the error has no place in it.")
        try field("byteOffset", &byteOffset, "The byte offset, if the value is not JSON.")
        try field("length", &length, "The size of key, headers and value together.")
        try field("sha256", &sha256, "The hash of the complete value.")
        try field("key", &key.asBase64, "The key in Base64; absent if there is none.")
        try field("headers", &headers, default: [], "The headers, in order.")
        try field(
            "value", &value.asBase64,
            "The value in Base64; absent if there is none. Key, headers and value are cut to 65,536 bytes together."
        )
    }
}

extension Header: WireObject {
    package static var zero: Header { Header(name: [], value: nil) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("name", &name.asBase64, "The name in Base64.")
        try field("value", &value.asBase64, "The value in Base64; absent if there is none.")
    }
}
