/// The content of a Java properties file, such as the configuration of a Kafka server or client.
package struct JavaProperties {
    package private(set) var values: [String: String] = [:]

    private typealias Text = ArraySlice<Unicode.Scalar>

    /// - Parameters:
    ///   - bytes: UTF-8 or, as older files, ISO 8859-1; with or without a byte order mark, and with any
    ///     line ends.
    ///   - isLatin: whether a file without the mark is ISO 8859-1 in any case, as it is for Kafka.
    ///   - hasEscapes: false if a backslash is a character like any other.
    package init(_ bytes: [UInt8], isLatin: Bool = false, hasEscapes: Bool = true) {
        let isMarked = bytes.starts(with: [0xEF, 0xBB, 0xBF])
        let content = isMarked ? Array(bytes.dropFirst(3)) : bytes
        let decoded = isLatin && !isMarked ? nil : String(validating: content, as: UTF8.self)
        var text = decoded ?? String(String.UnicodeScalarView(content.map { Unicode.Scalar($0) }))
        if !hasEscapes { text.replace(#"\"#, with: #"\\"#) }
        let parts = Array(text.replacing("\r\n", with: "\n").unicodeScalars)
            .split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r" }
        var line: Text = []
        for part in parts {
            let rest = part.drop(while: Self.isSpace)
            // A comment is never continued, and a continued line may contain "#".
            if line.isEmpty, rest.first == "#" || rest.first == "!" { continue }
            line += rest
            if rest.reversed().prefix(while: { $0 == "\\" }).count % 2 == 1 {
                line.removeLast()
                continue
            }
            add(line)
            line = []
        }
        add(line)
    }

    package subscript(name: String) -> String? { values[name].flatMap { $0.isEmpty ? nil : $0 } }

    private mutating func add(_ line: Text) {
        var (name, value, rest): ([UInt16], [UInt16], Text) = ([], [], line)
        while let next = rest.first, next != "=", next != ":", !Self.isSpace(next) {
            name += Self.character(&rest)
        }
        rest = rest.drop(while: Self.isSpace)
        if rest.first == "=" || rest.first == ":" { rest.removeFirst() }
        if name.isEmpty { return }
        while !rest.isEmpty { value += Self.character(&rest) }
        // Kafka trims each value.
        while let last = value.last, last <= 0x20 { value.removeLast() }
        values[String(decoding: name, as: UTF16.self)] = String(
            decoding: value.drop { $0 <= 0x20 }, as: UTF16.self)
    }

    private static func isSpace(_ scalar: Unicode.Scalar) -> Bool {
        scalar == " " || scalar == "\t" || scalar == "\u{C}"
    }

    /// Takes the next character, which may be written as `\t`, `\:` or `\u0041`. Two of the last
    /// form may be one character together.
    private static func character(_ rest: inout Text) -> [UInt16] {
        let first = rest.removeFirst()
        guard first == "\\", let next = rest.popFirst() else { return Array(first.utf16) }
        switch next {
        case "t": return [0x9]
        case "n": return [0xA]
        case "f": return [0xC]
        case "r": return [0xD]
        case "u":
            let digits = String(String.UnicodeScalarView(rest.prefix(4)))
            guard digits.count == 4, let unit = UInt16(digits, radix: 16) else {
                return Array(next.utf16)
            }
            rest.removeFirst(4)
            return [unit]
        default: return Array(next.utf16)
        }
    }
}
