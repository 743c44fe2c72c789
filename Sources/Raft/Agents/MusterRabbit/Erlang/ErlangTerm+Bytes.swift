// Erlang's external term format, version 131. The values that requests and answers consist of have
// only some of its types.

extension ErlangTerm {
    /// The complete message, with its version byte.
    package var bytes: [UInt8] {
        var bytes: [UInt8] = [131]
        write(to: &bytes)
        return bytes
    }

    private func write(to bytes: inout [UInt8]) {
        switch self {
        case .integer(let value):
            if let small = Int32(exactly: value) {
                bytes.append(Tag.integer)
                bytes.append(UInt32(bitPattern: small), size: 4)
            } else {
                bytes += [Tag.smallBig, 8, value < 0 ? 1 : 0]
                for place in 0..<8 {
                    bytes.append(UInt8(truncatingIfNeeded: value.magnitude >> (8 * place)))
                }
            }
        case .atom(let name):
            // An atom has at most 255 characters.
            let text = String(name.prefix(255)).utf8
            bytes.append(Tag.atom)
            bytes.append(UInt32(text.count), size: 2)
            bytes += text
        case .binary(let content):
            bytes.append(Tag.binary)
            bytes.append(UInt32(content.count), size: 4)
            bytes += content
        case .list(let elements):
            if !elements.isEmpty {
                bytes.append(Tag.list)
                bytes.append(UInt32(elements.count), size: 4)
                for element in elements { element.write(to: &bytes) }
            }
            bytes.append(Tag.empty)
        case .tuple(let fields):
            bytes.append(Tag.tuple)
            bytes.append(UInt32(fields.count), size: 4)
            for field in fields { field.write(to: &bytes) }
        }
    }

    /// Reads a complete message.
    package init(_ bytes: [UInt8]) throws(Mismatch) {
        var reader = Reader(bytes: bytes)
        guard try reader.take(1) == 131 else {
            throw Mismatch(description: "the answer is no value of Erlang")
        }
        self = try reader.term(depth: 0)
        if reader.position != bytes.count {
            throw Mismatch(description: "the answer has more than one value")
        }
    }

    fileprivate enum Tag {
        static let smallInteger: UInt8 = 97
        static let integer: UInt8 = 98
        static let oldAtom: UInt8 = 100
        static let smallTuple: UInt8 = 104
        static let tuple: UInt8 = 105
        static let empty: UInt8 = 106
        static let string: UInt8 = 107
        static let list: UInt8 = 108
        static let binary: UInt8 = 109
        static let smallBig: UInt8 = 110
        static let atom: UInt8 = 118
        static let smallAtom: UInt8 = 119
    }

    private struct Reader {
        let bytes: [UInt8]
        var position = 0

        private static let depthMax = 32

        /// An unsigned number of up to eight bytes.
        mutating func take(_ size: Int) throws(Mismatch) -> UInt64 {
            var value: UInt64 = 0
            for byte in try slice(size) { value = value << 8 | UInt64(byte) }
            return value
        }

        private mutating func slice(_ size: Int) throws(Mismatch) -> ArraySlice<UInt8> {
            guard size <= bytes.count - position else {
                throw Mismatch(description: "the answer is cut off")
            }
            defer { position += size }
            return bytes[position..<position + size]
        }

        mutating func term(depth: Int) throws(Mismatch) -> ErlangTerm {
            if depth > Self.depthMax { throw Mismatch(description: "the answer is too deep") }
            let tag = UInt8(try take(1))
            switch tag {
            case Tag.smallInteger: return .integer(Int64(try take(1)))
            case Tag.integer:
                return .integer(Int64(Int32(truncatingIfNeeded: try take(4))))
            case Tag.smallBig: return try big()
            case Tag.smallAtom: return .atom(try text(Int(try take(1))))
            case Tag.atom, Tag.oldAtom: return .atom(try text(Int(try take(2))))
            case Tag.binary: return .binary(Array(try slice(Int(try take(4)))))
            case Tag.smallTuple: return .tuple(try terms(Int(try take(1)), depth))
            case Tag.tuple: return .tuple(try terms(Int(try take(4)), depth))
            case Tag.empty: return .list([])
            // A list of small numbers.
            case Tag.string:
                return .list(try slice(Int(try take(2))).map { .integer(Int64($0)) })
            case Tag.list:
                let elements = try terms(Int(try take(4)), depth)
                guard try take(1) == Tag.empty else {
                    throw Mismatch(description: "a list in the answer has no end")
                }
                return .list(elements)
            default: throw Mismatch(description: "the answer has a value of the type \(tag)")
            }
        }

        private mutating func terms(_ count: Int, _ depth: Int) throws(Mismatch) -> [ErlangTerm] {
            // Each needs at least one byte.
            guard count <= bytes.count - position else {
                throw Mismatch(description: "the answer is cut off")
            }
            var terms: [ErlangTerm] = []
            terms.reserveCapacity(count)
            for _ in 0..<count { terms.append(try term(depth: depth + 1)) }
            return terms
        }

        private mutating func text(_ size: Int) throws(Mismatch) -> String {
            String(decoding: try slice(size), as: UTF8.self)
        }

        private mutating func big() throws(Mismatch) -> ErlangTerm {
            let size = Int(try take(1))
            let isNegative = try take(1) != 0
            var magnitude: UInt64 = 0
            for (place, byte) in try slice(size).enumerated() {
                if place < 8 {
                    magnitude |= UInt64(byte) << (8 * place)
                } else if byte != 0 {
                    magnitude = .max
                }
            }
            let value = Int64(clamping: magnitude)
            return .integer(isNegative ? -value : value)
        }
    }
}

extension [UInt8] {
    /// Appends the last bytes of a number, the most significant first.
    fileprivate mutating func append(_ value: UInt32, size: Int) {
        for place in (0..<size).reversed() {
            append(UInt8(truncatingIfNeeded: value >> (8 * place)))
        }
    }
}
