/// A value of a parsed document.
///
/// simdjson parses a document into a tape: an array of words in the order of the text, in which
/// each object and array contains the index of its end. A value is an index of the tape, so moving
/// to the next value is one load, and only `String`s are allocated. The path to a value is not
/// stored. An error finds it by walking through the tape from the start.
///
/// Owner of the tape: the `JSONReader`. Lifetime: its `read` call. Thread: the reader's.
package struct JSONValue {
    let words: UnsafePointer<UInt64>
    let strings: UnsafePointer<UInt8>
    let index: Int
    package let strictness: JSONStrictness

    /// The types of values, as simdjson's tape has them.
    enum Tag {
        static let string = UInt8(ascii: "\"")
        static let signed = UInt8(ascii: "l")
        static let unsigned = UInt8(ascii: "u")
        static let double = UInt8(ascii: "d")
        static let `true` = UInt8(ascii: "t")
        static let `false` = UInt8(ascii: "f")
        static let null = UInt8(ascii: "n")
        static let object = UInt8(ascii: "{")
        static let objectEnd = UInt8(ascii: "}")
        static let array = UInt8(ascii: "[")
        static let arrayEnd = UInt8(ascii: "]")
    }

    @inline(__always)
    func at(_ index: Int) -> JSONValue {
        JSONValue(words: words, strings: strings, index: index, strictness: strictness)
    }

    @inline(__always)
    var tag: UInt8 { UInt8(truncatingIfNeeded: words[index] >> 56) }

    /// The index of the next value.
    @inline(__always)
    var after: Int {
        let word = words[index]
        switch UInt8(truncatingIfNeeded: word >> 56) {
        case Tag.object, Tag.array: return Int(UInt32(truncatingIfNeeded: word))
        case Tag.signed, Tag.unsigned, Tag.double: return index + 2
        default: return index + 1
        }
    }

    /// The text of a value whose tag is `string`.
    @inline(__always)
    var textUnchecked: JSONText {
        let place = strings + Int(truncatingIfNeeded: words[index] & 0x00FF_FFFF_FFFF_FFFF)
        let count = UnsafeRawPointer(place).loadUnaligned(as: UInt32.self)
        return JSONText(start: place + 4, count: Int(count))
    }

    /// The number of members or elements of an object or an array.
    @inline(__always)
    var elementCount: Int { Int(truncatingIfNeeded: words[index] >> 32 & 0xFF_FFFF) }
}

extension JSONValue {
    package var isNull: Bool { tag == Tag.null }

    /// The text of a string, without a copy.
    @inline(__always)
    package func text() throws(JSONReadError) -> JSONText {
        guard tag == Tag.string else { throw wrongKind("text") }
        return textUnchecked
    }

    /// The text of a string.
    @inline(__always)
    package func string() throws(JSONReadError) -> String { try text().string }

    /// The value of a boolean.
    @inline(__always)
    package func bool() throws(JSONReadError) -> Bool {
        guard tag == Tag.true || tag == Tag.false else { throw wrongKind("true or false") }
        return tag == Tag.true
    }

    /// The members of an object.
    @inline(__always)
    package func object() throws(JSONReadError) -> JSONObject {
        guard tag == Tag.object else { throw wrongKind("an object") }
        return JSONObject(self)
    }

    /// The elements of an array.
    @inline(__always)
    package func array() throws(JSONReadError) -> JSONArray {
        guard tag == Tag.array else { throw wrongKind("an array") }
        return JSONArray(self)
    }

    /// The value of a word in a table.
    @inline(__always)
    package func word<Value>(_ words: JSONWords<Value>) throws(JSONReadError) -> Value {
        guard let value = words.value(of: try text()) else { throw unknownWord(words.spoken) }
        return value
    }

    /// An unsigned integer: a string of digits, or a number up to 2^53.
    ///
    /// Signs, fractions, leading zeros, empty strings and numbers out of range are errors. (`-0` is
    /// read as 0, because simdjson's tape does not distinguish them.)
    @inline(__always)
    package func integer<Integer: FixedWidthInteger>(
        _ type: Integer.Type = Integer.self
    ) throws(JSONReadError) -> Integer {
        guard let number = digits, let fitting = Integer(exactly: number) else {
            throw notDigits(max: UInt64(clamping: Integer.max))
        }
        return fitting
    }

    /// 2^53: all JSON readers represent integers up to this one exactly.
    package static var bareNumberMax: UInt64 { 1 << 53 }

    @inline(__always)
    private var digits: UInt64? {
        switch tag {
        case Tag.string: return textUnchecked.decimal
        case Tag.signed, Tag.unsigned:
            // The bits of a negative number are greater than the maximum.
            let number = words[index + 1]
            return number <= Self.bareNumberMax ? number : nil
        default: return nil
        }
    }
}
