package import MusterValues

/// Writes bytes to memory of its own: texts, digits and hex digits.
///
/// Owner of the memory: the call of `bytes`. Lifetime: that call. Do not copy the writer: the copy
/// would write to the same memory.
package struct ByteWriter {
    /// The place of a byte.
    typealias Place = UnsafeMutablePointer<UInt8>

    private var start: Place
    /// Where the next byte is written.
    private var next: Place
    private var end: Place
    /// Whether the first memory was too small, and this is another one.
    private var isLarger = false

    private init(_ memory: UnsafeMutableBufferPointer<UInt8>, _ start: Place) {
        self.start = start
        next = start
        end = start + memory.count
    }

    /// The bytes that `write` writes.
    ///
    /// - Parameter capacity: the expected number. More bytes take longer.
    package static func bytes(capacity: Int, _ write: (inout ByteWriter) -> Void) -> [UInt8] {
        if capacity > 1024 && capacity <= 2048 {
            // Memory on the stack is faster. A temporary allocation of this size is not on it.
            var memory = InlineArray<2048, UInt8>(repeating: 0)
            var span = memory.mutableSpan
            return span.withUnsafeMutableBufferPointer { bytes(in: $0, write) }
        }
        return withUnsafeTemporaryAllocation(of: UInt8.self, capacity: max(capacity, 64)) {
            bytes(in: $0, write)
        }
    }

    private static func bytes(
        in memory: UnsafeMutableBufferPointer<UInt8>, _ write: (inout ByteWriter) -> Void
    ) -> [UInt8] {
        guard let start = memory.baseAddress else { return [] }
        var writer = ByteWriter(memory, start)
        write(&writer)
        defer { if writer.isLarger { writer.start.deallocate() } }
        let length = writer.next - writer.start
        return [UInt8](UnsafeBufferPointer(start: writer.start, count: length))
    }

    /// Appends at most `most` bytes. `write` gets their place and returns the place after them.
    @inline(__always)
    mutating func append(atMost most: Int, _ write: (Place) -> Place) {
        if end - next < most { grow(by: most) }
        next = write(next)
    }

    @inline(never)
    private mutating func grow(by more: Int) {
        let length = next - start
        let capacity = 2 * (end - start) + more
        let memory = Place.allocate(capacity: capacity)
        memory.initialize(from: start, count: length)
        if isLarger { start.deallocate() }
        (start, next, end, isLarger) = (memory, memory + length, memory + capacity, true)
    }
}

extension ByteWriter {
    /// A text without quotes and escapes.
    package mutating func text(_ text: String) {
        var text = text
        text.withUTF8 { utf8 in
            guard let source = utf8.baseAddress else { return }
            append(atMost: utf8.count) { Self.copy(source, utf8.count, to: $0) }
        }
    }

    /// An ASCII character.
    package mutating func character(_ character: Unicode.Scalar) {
        append(atMost: 1) { place in
            place[0] = UInt8(ascii: character)
            return place + 1
        }
    }

    /// An integer in decimal digits.
    package mutating func digits(_ number: UInt64) {
        append(atMost: Self.digitsMax) { Self.digits(number, to: $0) }
    }

    /// The text form of a command's id: SEQ:INDEX:PREFIX.
    package mutating func commandID(_ id: CommandID) {
        digits(id.sequence.value)
        character(":")
        digits(UInt64(id.index))
        character(":")
        hex(id.prefix)
    }

    /// A word as 16 hex digits.
    mutating func hex(_ word: UInt64) {
        append(atMost: 16) { Self.hex(word, to: $0) }
    }
}

// Each function writes to a place with enough room and returns the place after the written bytes.
extension ByteWriter {
    @inline(__always)
    static func copy(_ source: UnsafePointer<UInt8>, _ count: Int, to place: Place) -> Place {
        place.update(from: source, count: count)
        return place + count
    }

    /// The same for a text that is usually short. Two parts that may overlap save a call.
    @inline(__always)
    static func copy(word source: UnsafePointer<UInt8>, _ count: Int, to place: Place) -> Place {
        func copyBothEnds(_ size: Int) -> Place {
            _ = copy(source, size, to: place)
            return copy(source + count - size, size, to: place + count - size)
        }
        if count < 4 || count > 16 { return copy(source, count, to: place) }
        return count < 8 ? copyBothEnds(4) : copyBothEnds(8)
    }

    /// How much room `digits` needs.
    static let digitsMax = 20

    /// Writes an integer in decimal digits, eight at a time.
    static func digits(_ number: UInt64, to place: Place) -> Place {
        if number < 100_000_000 { return firstDigits(number, to: place) }
        let (high, low) = number.quotientAndRemainder(dividingBy: 100_000_000)
        return store(eightDigits(low) | 0x3030_3030_3030_3030, 8, to: digits(high, to: place))
    }

    /// Writes up to eight digits without leading zeros.
    @inline(__always)
    private static func firstDigits(_ number: UInt64, to place: Place) -> Place {
        if number < 10 {
            place[0] = UInt8(ascii: "0") | UInt8(truncatingIfNeeded: number)
            return place + 1
        }
        let digits = eightDigits(number)
        let zeros = digits.trailingZeroBitCount / 8
        return store(
            (digits | 0x3030_3030_3030_3030) &>> UInt64(8 * zeros), 8 - zeros, to: place)
    }

    /// The eight decimal digits of a number, the first one in the lowest byte.
    ///
    /// The number is split into two halves, these into pairs, and these into digits. Each step
    /// divides all parts of the word by a multiplication and a shift.
    @inline(__always)
    private static func eightDigits(_ number: UInt64) -> UInt64 {
        let (first, second) = (number / 10_000, number % 10_000)
        let halves = first | second &<< 32
        let hundreds = (halves &* 10_486) &>> 20 & 0x0000_007F_0000_007F
        let pairs = hundreds | (halves &- hundreds &* 100) &<< 16
        let tens = (pairs &* 103) &>> 10 & 0x000F_000F_000F_000F
        return tens | (pairs &- tens &* 10) &<< 8
    }

    /// Writes eight bytes, the lowest one first. Only `count` of them are part of the text.
    @inline(__always)
    static func store(_ word: UInt64, _ count: Int, to place: Place) -> Place {
        UnsafeMutableRawPointer(place).storeBytes(of: word.littleEndian, as: UInt64.self)
        return place + count
    }

    /// Writes 16 hex digits in lower case. Each half of the word is spread over eight bytes.
    @inline(__always)
    static func hex(_ word: UInt64, to place: Place) -> Place {
        let middle = store(hexDigits(word &>> 32), 8, to: place)
        return store(hexDigits(word & 0xFFFF_FFFF), 8, to: middle)
    }

    @inline(__always)
    private static func hexDigits(_ half: UInt64) -> UInt64 {
        var digits = (half | half &<< 16) & 0x0000_FFFF_0000_FFFF
        digits = (digits | digits &<< 8) & 0x00FF_00FF_00FF_00FF
        digits = (digits | digits &<< 4) & 0x0F0F_0F0F_0F0F_0F0F
        let aboveNine = (digits &+ 0x0606_0606_0606_0606) &>> 4 & 0x0101_0101_0101_0101
        return (digits &+ 0x3030_3030_3030_3030 &+ aboveNine &* 39).byteSwapped
    }
}
