package import MusterValues

/// Writes JSON. The same calls write the same bytes in every process.
///
/// Members are in the order of the calls, and there is no white space. Strings are escaped like in
/// RFC 8785. Optional members are omitted, never `null`. 64-bit numbers are strings of digits,
/// because readers in other languages would round them.
///
/// Do not copy a writer, and use it only during the call that passes it.
package struct JSONWriter {
    private typealias Place = ByteWriter.Place

    private var out: ByteWriter
    /// Whether the next value or name needs a comma before it.
    private var needsComma = false
    /// The member for the name of the union's case that is written next; see `union`.
    var tag: StaticString?

    /// The document that `write` writes.
    ///
    /// - Parameter capacity: the expected size in bytes. A larger document takes longer.
    package static func document(
        capacity: Int = 1024, _ write: (inout JSONWriter) -> Void
    ) -> [UInt8] {
        ByteWriter.bytes(capacity: capacity) { out in
            var writer = JSONWriter(out: out)
            write(&writer)
            out = writer.out
        }
    }

    /// Appends a value that needs no escapes.
    @inline(__always)
    private mutating func value(atMost most: Int, _ write: (Place) -> Place) {
        let comma = needsComma ? 1 : 0
        out.append(atMost: most &+ 1) { place in
            place[0] = UInt8(ascii: ",")
            return write(place + comma)
        }
        needsComma = true
    }

    /// Appends a value in quotes.
    @inline(__always)
    private mutating func quoted(atMost most: Int, _ write: (Place) -> Place) {
        value(atMost: most &+ 2) { place in
            place[0] = UInt8(ascii: "\"")
            let end = write(place + 1)
            end[0] = UInt8(ascii: "\"")
            return end + 1
        }
    }

    @inline(__always)
    private mutating func bracket(_ character: Unicode.Scalar) {
        value(atMost: 1) { place in
            place[0] = UInt8(ascii: character)
            return place + 1
        }
    }
}

extension JSONWriter {
    /// An object. `body` writes its members.
    @inline(__always)
    package mutating func object(_ body: (inout JSONWriter) -> Void) { container("{", "}", body) }

    /// An array. `body` writes its elements.
    @inline(__always)
    package mutating func array(_ body: (inout JSONWriter) -> Void) { container("[", "]", body) }

    @inline(__always)
    private mutating func container(
        _ start: Unicode.Scalar, _ end: Unicode.Scalar, _ body: (inout JSONWriter) -> Void
    ) {
        bracket(start)
        needsComma = false
        body(&self)
        needsComma = false
        bracket(end)
    }

    /// An array. `write` writes each element.
    @inline(__always)
    package mutating func array<Elements: Sequence>(
        of elements: Elements, _ write: (inout JSONWriter, Elements.Element) -> Void
    ) {
        array { writer in
            for element in elements { write(&writer, element) }
        }
    }

    /// A member; omitted if the value is nil.
    @inline(__always)
    package mutating func member<Value: WireForm>(_ name: StaticString, _ value: Value?) {
        guard var value else { return }
        self.name(name)
        value.write(to: &self)
    }

    /// The name of a member. Exactly one value must follow.
    ///
    /// - Parameter name: a text that needs no escapes.
    package mutating func name(_ name: StaticString) {
        let (source, length) = (name.utf8Start, name.utf8CodeUnitCount)
        value(atMost: length &+ 3) { place in
            place[0] = UInt8(ascii: "\"")
            let end = ByteWriter.copy(word: source, length, to: place + 1)
            end[0] = UInt8(ascii: "\"")
            end[1] = UInt8(ascii: ":")
            return end + 2
        }
        needsComma = false
    }

    /// The same for a name that is known only at run time.
    package mutating func name(text: String) {
        string(text)
        needsComma = false
        value(atMost: 1) { place in
            place[0] = UInt8(ascii: ":")
            return place + 1
        }
        needsComma = false
    }

    /// A text.
    package mutating func string(_ text: String) {
        var text = text
        text.withUTF8 { utf8 in
            // The longest escape has six bytes.
            quoted(atMost: utf8.count * 6) { Self.escape(utf8, to: $0) }
        }
    }

    /// A name. Most are short, and written at once.
    package mutating func string(name: some Name) {
        let length = name.text.utf8.count
        let padding = length < 8 ? 0x2020_2020_2020_2020 &>> UInt64(8 * length) : 0
        guard length <= 8, !Self.hasEscape(name.prefix | padding) else {
            return string(name.text)
        }
        quoted(atMost: 8) { ByteWriter.store(name.prefix.byteSwapped, length, to: $0) }
    }

    /// The id of a command.
    mutating func string(id: CommandID) {
        bracket("\"")
        out.commandID(id)
        out.character("\"")
    }

    /// A text that needs no escapes.
    package mutating func string(word: StaticString) {
        let (source, length) = (word.utf8Start, word.utf8CodeUnitCount)
        quoted(atMost: length) { ByteWriter.copy(word: source, length, to: $0) }
    }

    /// An integer as a string of digits.
    @inline(__always)
    package mutating func string(_ number: some FixedWidthInteger) {
        string(digits: UInt64(number.magnitude), isNegative: number < 0)
    }

    private mutating func string(digits magnitude: UInt64, isNegative: Bool) {
        quoted(atMost: ByteWriter.digitsMax + 1) {
            Self.digits(magnitude, isNegative: isNegative, to: $0)
        }
    }

    /// An integer as a number. Traps beyond 2^53, where other readers would round it.
    package mutating func number(_ number: some FixedWidthInteger) {
        precondition(
            number.magnitude <= JSONValue.bareNumberMax, "\(number) must be written as a string")
        value(atMost: ByteWriter.digitsMax + 1) {
            Self.digits(UInt64(number.magnitude), isNegative: number < 0, to: $0)
        }
    }

    /// A boolean.
    package mutating func bool(_ isTrue: Bool) {
        value(atMost: 8) { place in
            isTrue
                ? ByteWriter.store(0x6575_7274, 4, to: place)  // true
                : ByteWriter.store(0x65_736C_6166, 5, to: place)  // false
        }
    }

    /// Words as lower-case hex digits, the highest first.
    mutating func hex<let words: Int>(_ value: InlineArray<words, UInt64>) {
        quoted(atMost: 16 * words) { start in
            var place = start
            for index in 0..<words { place = ByteWriter.hex(value[index], to: place) }
            return place
        }
    }

    /// A value that is already JSON, without white space.
    package mutating func raw(_ json: [UInt8]) {
        json.withUnsafeBufferPointer { bytes in
            guard let start = bytes.baseAddress else { return }
            value(atMost: bytes.count) { ByteWriter.copy(start, bytes.count, to: $0) }
        }
    }
}

// Each function writes to a place with enough room and returns the place after the written bytes.
extension JSONWriter {
    private static func digits(
        _ magnitude: UInt64, isNegative: Bool, to place: Place
    ) -> Place {
        place[0] = UInt8(ascii: "-")
        return ByteWriter.digits(magnitude, to: place + (isNegative ? 1 : 0))
    }

    /// Whether one of eight bytes is a control character, a quote or a backslash.
    @inline(__always)
    private static func hasEscape(_ word: UInt64) -> Bool {
        let (ones, highs): (UInt64, UInt64) = (0x0101_0101_0101_0101, 0x8080_8080_8080_8080)
        let (quote, backslash) = (word ^ ones &* 0x22, word ^ ones &* 0x5C)
        let low = (word &- ones &* 0x20) & ~word
        return (low | (quote &- ones) & ~quote | (backslash &- ones) & ~backslash) & highs != 0
    }

    /// Copies a text. Eight bytes are checked and copied at a time.
    private static func escape(_ text: UnsafeBufferPointer<UInt8>, to start: Place) -> Place {
        var (place, index) = (start, 0)
        if let bytes = UnsafeRawPointer(text.baseAddress) {
            while index + 8 <= text.count {
                let word = bytes.loadUnaligned(fromByteOffset: index, as: UInt64.self)
                if hasEscape(word) { break }
                place = ByteWriter.store(word.littleEndian, 8, to: place)
                index += 8
            }
        }
        while index < text.count {
            let byte = text[index]
            if byte >= 0x20, byte != UInt8(ascii: "\""), byte != UInt8(ascii: "\\") {
                place[0] = byte
                place += 1
            } else {
                place = escape(byte, to: place)
            }
            index += 1
        }
        return place
    }

    @inline(never)
    private static func escape(_ byte: UInt8, to place: Place) -> Place {
        place[0] = UInt8(ascii: "\\")
        switch byte {
        case 0x08: place[1] = UInt8(ascii: "b")
        case 0x09: place[1] = UInt8(ascii: "t")
        case 0x0A: place[1] = UInt8(ascii: "n")
        case 0x0C: place[1] = UInt8(ascii: "f")
        case 0x0D: place[1] = UInt8(ascii: "r")
        case 0x00..<0x20:
            for (index, digit) in "u00".utf8.enumerated() { place[1 + index] = digit }
            let low = byte & 15
            place[4] = UInt8(ascii: "0") + byte >> 4
            place[5] = low < 10 ? UInt8(ascii: "0") + low : UInt8(ascii: "a") - 10 + low
            return place + 6
        default: place[1] = byte
        }
        return place + 2
    }
}
