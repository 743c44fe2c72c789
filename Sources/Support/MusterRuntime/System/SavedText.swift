/// Converts a text file to UTF-8, without its byte order mark.
///
/// A file is UTF-16 if it begins with that mark, as Windows saves it. Other bytes are not changed; their
/// reader reports errors.
package struct SavedText {
    private enum Encoding {
        case utf8
        case utf16(isBigEndian: Bool)
    }

    private var encoding: Encoding?
    /// Bytes before the encoding is known, or an incomplete character.
    private var held: [UInt8] = []

    package init() {}

    /// Converts a whole file.
    package static func utf8(_ bytes: [UInt8]) -> [UInt8] {
        var text = SavedText()
        return text.take(bytes) + text.end()
    }

    /// The text of a whole file; nil if it has `zeroBytes`.
    package static func string(_ bytes: [UInt8]) -> String? {
        let text = utf8(bytes)
        return text.contains(0) ? nil : String(decoding: text, as: UTF8.self)
    }

    /// What is wrong with such a file, and what helps.
    package static let zeroBytes =
        "a zero byte, as in binary data or in UTF-16 without a byte order mark; use UTF-8"

    /// Converts the next bytes of the file. An incomplete character is kept for the next call.
    package mutating func take(_ bytes: [UInt8]) -> [UInt8] {
        let all = held.isEmpty ? bytes : held + bytes
        held = []
        if encoding == nil, all.count < 4 {
            held = all
            return []
        }
        return decode(all)
    }

    /// The remaining bytes at the end of the file.
    package mutating func end() -> [UInt8] {
        let rest = held
        held = []
        return rest.isEmpty ? [] : decode(rest) + held
    }

    private mutating func decode(_ bytes: [UInt8]) -> [UInt8] {
        var start = 0
        let kind: Encoding
        if let encoding {
            kind = encoding
        } else {
            (kind, start) = Self.encoding(of: bytes)
            encoding = kind
        }
        guard case .utf16(let isBigEndian) = kind else {
            return start == 0 ? bytes : Array(bytes[start...])
        }
        var units: [UInt16] = []
        units.reserveCapacity(bytes.count / 2)
        while start + 1 < bytes.count {
            let (first, second) = (UInt16(bytes[start]), UInt16(bytes[start + 1]))
            units.append(isBigEndian ? first << 8 | second : second << 8 | first)
            start += 2
        }
        if let last = units.last, UTF16.isLeadSurrogate(last) {
            units.removeLast()
            start -= 2
        }
        held = Array(bytes[start...])
        if let text = String(validating: units, as: UTF16.self) { return Array(text.utf8) }
        // A damaged character becomes a byte that is no UTF-8, so that its reader refuses it.
        return Array(String(decoding: units, as: UTF16.self).utf8).replacing(
            "\u{FFFD}".utf8, with: [0xFF])
    }

    /// The encoding and the length of its byte order mark.
    private static func encoding(of bytes: [UInt8]) -> (Encoding, Int) {
        if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { return (.utf8, 3) }
        if bytes.starts(with: [0xFF, 0xFE]) { return (.utf16(isBigEndian: false), 2) }
        if bytes.starts(with: [0xFE, 0xFF]) { return (.utf16(isBigEndian: true), 2) }
        return (.utf8, 0)
    }
}
