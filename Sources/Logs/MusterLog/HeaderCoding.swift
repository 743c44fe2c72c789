package import MusterFormat
package import MusterValues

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
    /// borrowed for the call. Texts without escapes are not copied; nearly all texts have none.
    ///
    /// If the file was changed by another program, the bytes may be invalid. Then `body` gets the
    /// bytes from the first invalid one as a header with an empty name, so that no data is hidden.
    package static func walk(
        _ bytes: UnsafeRawBufferPointer,
        _ body: (UnsafeRawBufferPointer, UnsafeRawBufferPointer?) -> Void
    ) {
        func part(_ range: Range<Int>) -> UnsafeRawBufferPointer {
            UnsafeRawBufferPointer(rebasing: bytes[range])
        }
        var scanner = HeaderScanner(bytes: bytes)
        while let (name, value) = scanner.next() {
            if scanner.hasEscapes {
                let value = value.map { scanner.unescaped($0) }
                scanner.unescaped(name).withUnsafeBytes { name in value.borrow { body(name, $0) } }
            } else {
                body(part(name), value.map(part))
            }
        }
        let rest = scanner.place..<bytes.count
        if !rest.isEmpty { body(part(0..<0), part(rest)) }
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

    fileprivate static let digits = [UInt8]("0123456789abcdef".utf8)
}

/// Writes headers in the first form.
private struct HeaderText {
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
                out.append(HeaderCoding.digits[Int(byte >> 4)])
                out.append(HeaderCoding.digits[Int(byte & 15)])
            default:
                out.append(byte)
            }
        }
    }
}

/// Finds the names and values in the output of `HeaderCoding.encode`. Rejects all other input.
private struct HeaderScanner {
    /// The positions of a name and its value.
    typealias Header = (name: Range<Int>, value: Range<Int>?)

    let bytes: UnsafeRawBufferPointer
    /// The end of the valid bytes so far.
    private(set) var place = 0
    /// Whether the last header has escapes.
    private(set) var hasEscapes = false

    init(bytes: UnsafeRawBufferPointer) { self.bytes = bytes }

    /// The next header; nil at the end and at invalid bytes.
    mutating func next() -> Header? {
        let start = place
        hasEscapes = false
        if bytes.first == UInt8(ascii: "{") {
            if take(UInt8(ascii: start == 0 ? "{" : ",")), let header = member() { return header }
            place = start
            if start > 0 { _ = take(UInt8(ascii: "}")) }
        } else {
            if start > 0 || take(0), let header = frames() { return header }
            place = start
        }
        return nil
    }

    private mutating func frames() -> Header? {
        guard case .some(.some(let name)) = frame(), let value = frame() else { return nil }
        return (name, value)
    }

    /// Reads a length and its bytes. Returns nil if they are invalid, and `.some(nil)` for a
    /// missing value.
    private mutating func frame() -> Range<Int>?? {
        guard bytes.count - place >= 4 else { return nil }
        let length = UInt32(bigEndian: bytes.loadUnaligned(fromByteOffset: place, as: UInt32.self))
        place += 4
        if length == .max { return .some(nil) }
        guard bytes.count - place >= Int(length) else { return nil }
        defer { place += Int(length) }
        return place..<place + Int(length)
    }

    private mutating func member() -> Header? {
        guard let name = text(), take(UInt8(ascii: ":")) else { return nil }
        if take(UInt8(ascii: "n")) {
            for byte in "ull".utf8 where !take(byte) { return nil }
            return (name, nil)
        }
        return text().map { (name, $0) }
    }

    /// Reads a string and returns its position without the quotes; nil if there is no valid string.
    private mutating func text() -> Range<Int>? {
        guard take(UInt8(ascii: "\"")) else { return nil }
        let start = place
        while place < bytes.count {
            let byte = bytes[place]
            place += 1
            if byte == UInt8(ascii: "\"") { return start..<place - 1 }
            if byte == UInt8(ascii: "\\") {
                hasEscapes = true
                if escape() == nil { return nil }
            }
        }
        return nil
    }

    /// The bytes of a string, with its escapes decoded.
    func unescaped(_ text: Range<Int>) -> [UInt8] {
        var out: [UInt8] = []
        var scanner = self
        scanner.place = text.lowerBound
        while scanner.place < text.upperBound {
            let byte = bytes[scanner.place]
            scanner.place += 1
            out.append(byte == UInt8(ascii: "\\") ? scanner.escape() ?? byte : byte)
        }
        return out
    }

    private mutating func take(_ byte: UInt8) -> Bool {
        guard place < bytes.count, bytes[place] == byte else { return false }
        place += 1
        return true
    }

    /// Reads the characters after a backslash: a quote, a backslash, or the code of a control
    /// character.
    private mutating func escape() -> UInt8? {
        if take(UInt8(ascii: "\"")) { return UInt8(ascii: "\"") }
        if take(UInt8(ascii: "\\")) { return UInt8(ascii: "\\") }
        for byte in "u00".utf8 where !take(byte) { return nil }
        let isHigh = take(UInt8(ascii: "1"))
        guard isHigh || take(UInt8(ascii: "0")), place < bytes.count,
            let digit = HeaderCoding.digits.firstIndex(of: bytes[place])
        else { return nil }
        place += 1
        return UInt8(digit) + (isHigh ? 16 : 0)
    }
}
