/// The value of `sasl.jaas.config`: `org.example.Module required name="value" other='value';`.
///
/// Kafka reads it with Java's `StreamTokenizer`, which knows comments, both kinds of quotes, and the
/// escapes of C. A value without quotes may have more kinds of characters here than there.
package struct LoginModule {
    package private(set) var options: [String: String] = [:]
    private var rest: Substring.UnicodeScalarView

    private enum Token {
        case text(String)
        case equals
    }

    private static let escapes: [Unicode.Scalar: Unicode.Scalar] = [
        "a": "\u{7}", "b": "\u{8}", "t": "\t", "n": "\n", "v": "\u{B}", "f": "\u{C}", "r": "\r",
    ]

    package init(_ text: String) {
        rest = text[...].unicodeScalars
        var name = ""
        while let token = next() {
            switch token {
            case .text(let text): name = text
            case .equals: if case .text(let value)? = next(isValue: true) { options[name] = value }
            }
        }
    }

    /// Nil at the end of the module.
    private mutating func next(isValue: Bool = false) -> Token? {
        skipSpaceAndComments()
        guard let first = rest.first, first != ";" else { return nil }
        if first == "\"" || first == "'" { return .text(quoted()) }
        if first == "=", !isValue {
            rest.removeFirst()
            return .equals
        }
        var word = String.UnicodeScalarView()
        while let next = rest.first, next > " ", next != ";", isValue || next != "=", !isAtComment {
            word.append(rest.removeFirst())
        }
        return .text(String(word))
    }

    private var isAtComment: Bool { isAt("//") || isAt("/*") }

    private func isAt(_ text: String) -> Bool { rest.starts(with: text.unicodeScalars) }

    private mutating func skipSpaceAndComments() {
        rest = rest.drop { $0 <= " " }
        while isAtComment {
            if isAt("//") {
                rest = rest.drop { $0 != "\n" && $0 != "\r" }
            } else {
                rest = rest.dropFirst(2)
                while !rest.isEmpty, !isAt("*/") { rest.removeFirst() }
                rest = rest.dropFirst(2)
            }
            rest = rest.drop { $0 <= " " }
        }
    }

    /// A text in quotes. It also ends with its line.
    private mutating func quoted() -> String {
        let quote = rest.removeFirst()
        var text = String.UnicodeScalarView()
        while let next = rest.popFirst(), next != quote, next != "\n", next != "\r" {
            text.append(next == "\\" ? escaped() ?? next : next)
        }
        return String(text)
    }

    /// The character that a backslash begins: a letter, or an octal number below 256.
    private mutating func escaped() -> Unicode.Scalar? {
        guard let first = rest.first else { return nil }
        let digits = rest.prefix(first <= "3" ? 3 : 2).prefix { ("0"..."7").contains($0) }
        if let number = UInt8(String(String.UnicodeScalarView(digits)), radix: 8) {
            rest = rest.dropFirst(digits.count)
            return Unicode.Scalar(number)
        }
        rest.removeFirst()
        return Self.escapes[first] ?? first
    }
}
