package import MusterFormat
package import MusterValues
internal import Synchronization

/// The headers of a record as one sequence of bytes, for backends that cannot store headers.
///
/// If every name and value is UTF-8, the bytes are a JSON object on one line:
/// `{"ce_type":"muster.Started.v1","ce_id":"7"}`. It keeps the order of the headers and repeated
/// names. A missing value is `null`. In SQL, `headers ->> 'ce_type'` returns the first header with
/// this name.
///
/// Otherwise they are the bytes of `PackedHeaders`.
package enum HeaderCoding {
    /// Encodes headers; nil if there are none. The result begins with `{` exactly if it is UTF-8
    /// text.
    package static func encode(_ headers: PackedHeaders) -> [UInt8]? {
        if headers.count == 0 { return nil }
        var text = HeaderText()
        headers.each { text.add($0, $1) }
        return text.finish() ?? headers.bytes
    }

    /// The same for single headers.
    package static func encode(_ headers: [Header]) -> [UInt8]? { encode(PackedHeaders(headers)) }

    /// The same for the headers of a record, without a copy of each.
    package static func encode(headersOf batch: RecordBatch, at index: Int) -> [UInt8]? {
        var text = HeaderText()
        batch.eachHeader(at: index) { text.add($0, $1) }
        return text.finish() ?? frames(of: batch, at: index)
    }

    /// The headers that `encode` has encoded.
    package static func decode(_ bytes: [UInt8]?) -> [Header] {
        var headers: [Header] = []
        bytes?.withUnsafeBytes { bytes in
            walk(bytes) { headers.append(Header(name: Array($0), value: $1.map(Array.init))) }
        }
        return headers
    }

    /// Calls `body` with each header that `encode` has encoded, in order. Name and value are
    /// borrowed for the call.
    ///
    /// If the file was changed by another program, the bytes may be invalid. Then `body` gets them as a
    /// header with an empty name, so that no data is hidden.
    package static func walk(
        _ bytes: UnsafeRawBufferPointer,
        _ body: (UnsafeRawBufferPointer, UnsafeRawBufferPointer?) -> Void
    ) {
        let isText = bytes.first == UInt8(ascii: "{")
        let end = isText ? walk(text: bytes, body) : PackedHeaders.each(in: bytes, body)
        if end == bytes.count { return }
        body(
            UnsafeRawBufferPointer(rebasing: bytes[..<0]),
            UnsafeRawBufferPointer(rebasing: bytes[end...]))
    }

    /// - Returns: the number of bytes that were read: all or none.
    private static func walk(
        text bytes: UnsafeRawBufferPointer,
        _ body: (UnsafeRawBufferPointer, UnsafeRawBufferPointer?) -> Void
    ) -> Int {
        HeaderReaders.with { reader in
            // The caller passes invalid bytes on as they are.
            try? reader.read(bytes, .exact) { root throws(JSONReadError) in
                let members = try root.object().members
                for member in members where !member.value.isNull { _ = try member.value.text() }
                for (name, value) in members {
                    let text = value.isNull ? nil : UnsafeRawBufferPointer(try value.text().bytes)
                    body(UnsafeRawBufferPointer(name.bytes), text)
                }
                return bytes.count
            }
        } ?? 0
    }

    /// Whether the bytes are well-formed UTF-8.
    package static func isUTF8(_ bytes: UnsafeRawBufferPointer) -> Bool {
        // The position of the error is not needed.
        bytes.withMemoryRebound(to: UInt8.self) { (try? UTF8Span(validating: $0.span)) != nil }
    }

    /// Encodes headers in the second form, which is faster to write and to read; nil if there are none.
    static func frames(of headers: [Header]) -> [UInt8]? {
        headers.isEmpty ? nil : PackedHeaders(headers).bytes
    }

    /// Encodes the headers of a record in the second form, without a copy of each; nil if it has none.
    package static func frames(of batch: RecordBatch, at index: Int) -> [UInt8]? {
        let packed = PackedHeaders { writer in batch.eachHeader(at: index) { writer.add($0, $1) } }
        return packed.count == 0 ? nil : packed.bytes
    }
}

/// Writes headers in the first form. `JSONWriter` escapes line breaks in another way, and checkpoints keep
/// hashes of these bytes.
private struct HeaderText {
    private static let digits = [UInt8]("0123456789abcdef".utf8)

    private var out: [UInt8] = []

    init() { out.reserveCapacity(512) }

    mutating func add(_ name: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer?) {
        out.append(out.isEmpty ? UInt8(ascii: "{") : UInt8(ascii: ","))
        quote(name)
        out.append(UInt8(ascii: ":"))
        if let value { quote(value) } else { out.append(contentsOf: "null".utf8) }
    }

    /// Nil if there is no header, or if one is not UTF-8.
    mutating func finish() -> [UInt8]? {
        if out.isEmpty { return nil }
        out.append(UInt8(ascii: "}"))
        return out.withUnsafeBytes(HeaderCoding.isUTF8) ? out : nil
    }

    private mutating func quote(_ bytes: UnsafeRawBufferPointer) {
        out.append(UInt8(ascii: "\""))
        defer { out.append(UInt8(ascii: "\"")) }
        // Nearly all names and values need no escapes.
        if !bytes.contains(where: { $0 < 0x20 || $0 == 0x22 || $0 == 0x5C }) {
            out.append(contentsOf: bytes)
            return
        }
        for byte in bytes {
            switch byte {
            case UInt8(ascii: "\""), UInt8(ascii: "\\"):
                out.append(UInt8(ascii: "\\"))
                out.append(byte)
            case 0..<0x20:
                out.append(contentsOf: "\\u00".utf8)
                out.append(Self.digits[Int(byte >> 4)])
                out.append(Self.digits[Int(byte & 15)])
            default:
                out.append(byte)
            }
        }
    }
}

/// JSON readers for any thread. Making one takes longer than reading the headers of a record.
private enum HeaderReaders {
    /// Only the thread that has taken it from `idle` uses its reader.
    private struct Idle: @unchecked Sendable { let reader: JSONReader }

    private static let idle = Mutex<[Idle]>([])

    static func with<Result>(_ body: (JSONReader) -> Result) -> Result {
        let taken = idle.withLock { $0.popLast() } ?? Idle(reader: JSONReader())
        defer { idle.withLock { $0.append(taken) } }
        return body(taken.reader)
    }
}
