/// The unescaped text of a JSON string, in the buffer of the parser.
///
/// Owner: the `JSONReader` of the document. Lifetime: its `read` call. Thread: the reader's.
///
/// Functions may read up to seven bytes after the text: a zero byte follows it, and the buffer has
/// 64 bytes after its last text.
package struct JSONText {
    let start: UnsafePointer<UInt8>
    package let count: Int

    /// The bytes, which are valid UTF-8.
    @inline(__always)
    package var bytes: UnsafeBufferPointer<UInt8> {
        UnsafeBufferPointer(start: start, count: count)
    }

    @inline(__always)
    package var string: String { String(decoding: bytes, as: UTF8.self) }

    @inline(__always)
    package static func == (text: JSONText, literal: StaticString) -> Bool {
        literal.utf8CodeUnitCount == text.count
            && areEqual(text.start, literal.utf8Start, text.count)
    }

    package static func == (left: JSONText, right: JSONText) -> Bool {
        left.count == right.count && areEqual(left.start, right.start, left.count)
    }

    /// Compares eight bytes at a time, the last ones with an overlap. For short texts this is
    /// faster than `memcmp`. It reads only `count` bytes.
    @inline(__always)
    package static func areEqual(
        _ left: UnsafePointer<UInt8>, _ right: UnsafePointer<UInt8>, _ count: Int
    ) -> Bool {
        let (a, b) = (UnsafeRawPointer(left), UnsafeRawPointer(right))
        var at = 0
        if count >= 8 {
            while at + 8 <= count {
                if word(a, at) != word(b, at) { return false }
                at += 8
            }
            return word(a, count - 8) == word(b, count - 8)
        }
        if count >= 4 {
            return half(a, 0) == half(b, 0) && half(a, count - 4) == half(b, count - 4)
        }
        while at < count {
            if left[at] != right[at] { return false }
            at += 1
        }
        return true
    }

    @inline(__always)
    private static func word(_ base: UnsafeRawPointer, _ offset: Int) -> UInt64 {
        base.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
    }

    @inline(__always)
    private static func half(_ base: UnsafeRawPointer, _ offset: Int) -> UInt32 {
        base.loadUnaligned(fromByteOffset: offset, as: UInt32.self)
    }
}

/// Matches a byte with an ASCII character.
@inline(__always)
func ~= (character: Unicode.Scalar, byte: UInt8) -> Bool { byte == UInt8(ascii: character) }
