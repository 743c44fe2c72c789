package import MusterValues

/// The headers of a new record, in one array. A manager sends many records, and they cross threads.
///
/// The first byte is zero. Then each header has the length and the bytes of its name, and the length and the bytes
/// of its value. A length has four bytes in big-endian order. The length 0xFFFFFFFF means a missing value.
package struct PackedHeaders: Hashable, Sendable {
    package let bytes: [UInt8]
    package let count: Int
    /// The size of all names and values.
    package var size: Int { bytes.count - 1 - 8 * count }

    /// Takes one header after the other.
    package struct Writer {
        fileprivate var out: ByteWriter
        fileprivate var count = 0

        /// Name and value are borrowed for the call.
        package mutating func add(_ name: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer?)
        {
            count += 1
            frame(name)
            frame(value)
        }

        mutating func add(_ header: Header) { add(header.name, header.value) }

        mutating func add(_ name: [UInt8], _ value: [UInt8]?) {
            name.borrow { name in value.borrow { add(name, $0) } }
        }

        private mutating func frame(_ part: UnsafeRawBufferPointer?) {
            let size = part?.count ?? 0
            out.append(atMost: 4 + size) { place in
                let length = part == nil ? UInt32.max : UInt32(size)
                let raw = UnsafeMutableRawPointer(place)
                raw.storeBytes(of: length.bigEndian, as: UInt32.self)
                if let start = part?.baseAddress {
                    (raw + 4).copyMemory(from: start, byteCount: size)
                }
                return place + 4 + size
            }
        }
    }

    package init(_ write: (inout Writer) -> Void) {
        var count = 0
        bytes = ByteWriter.bytes(capacity: 512) { out in
            out.character("\0")
            var writer = Writer(out: out)
            write(&writer)
            (out, count) = (writer.out, writer.count)
        }
        self.count = count
    }

    package init(_ headers: [Header]) {
        self.init { writer in
            for header in headers { writer.add(header) }
        }
    }

    /// Calls `body` with each header, in order. Name and value are borrowed for the call.
    package func each(_ body: (UnsafeRawBufferPointer, UnsafeRawBufferPointer?) -> Void) {
        _ = bytes.withUnsafeBytes { Self.each(in: $0, body) }
    }

    /// The same for stored bytes, which may be damaged.
    ///
    /// - Returns: the end of the last whole header.
    package static func each(
        in all: UnsafeRawBufferPointer,
        _ body: (UnsafeRawBufferPointer, UnsafeRawBufferPointer?) -> Void
    ) -> Int {
        guard all.first == 0 else { return 0 }
        var (place, end) = (1, 1)
        // Nil if the bytes end too early, and `.some(nil)` for a missing value.
        func frame() -> UnsafeRawBufferPointer?? {
            guard all.count - place >= 4 else { return nil }
            let length = UInt32(
                bigEndian: all.loadUnaligned(fromByteOffset: place, as: UInt32.self))
            place += 4
            if length == .max { return .some(nil) }
            guard all.count - place >= Int(length) else { return nil }
            defer { place += Int(length) }
            return UnsafeRawBufferPointer(rebasing: all[place..<place + Int(length)])
        }
        while case let name?? = frame(), let value = frame() {
            body(name, value)
            end = place
        }
        return end
    }

    package var all: [Header] {
        var headers: [Header] = []
        headers.reserveCapacity(count)
        each { headers.append(Header(name: Array($0), value: $1.map(Array.init))) }
        return headers
    }
}
