/// Text that is safe to show to a person: on a terminal, in a log line, in a table.
///
/// String literals of the program are used unchanged. Interpolated values are escaped, so a node
/// name in a sentence cannot add a line break, a control sequence of the terminal or a change of
/// the writing direction. The escaped form is unambiguous: a backslash becomes two.
///
/// ```swift
/// let sentence: EscapedText = "unknown node \(name): see \"muster nodes\""
/// ```
package struct EscapedText: Hashable, Sendable, ExpressibleByStringInterpolation,
    CustomStringConvertible
{
    /// The escaped text.
    package let text: String

    package var description: String { text }

    /// Escapes text from any source.
    package init(_ untrusted: String) {
        text = Self.escape(untrusted)
    }

    /// Uses text that is known to be harmless, for example escaped parts with line breaks between
    /// them.
    package init(trusted: String) {
        text = trusted
    }

    package init(stringLiteral value: String) {
        text = value
    }

    package init(stringInterpolation: Interpolation) {
        text = stringInterpolation.text
    }

    /// The parts of a sentence: literals are unchanged, values are escaped.
    package struct Interpolation: StringInterpolationProtocol {
        var text = ""

        package init(literalCapacity: Int, interpolationCount: Int) {
            text.reserveCapacity(literalCapacity + interpolationCount * 16)
        }

        package mutating func appendLiteral(_ literal: String) { text += literal }

        package mutating func appendInterpolation(_ untrusted: String) {
            text += EscapedText.escape(untrusted)
        }

        package mutating func appendInterpolation(_ escaped: EscapedText) { text += escaped.text }

        package mutating func appendInterpolation<Value>(_ value: Value) {
            text += EscapedText.escape(String(describing: value))
        }
    }

    package static func + (left: Self, right: Self) -> Self {
        EscapedText(trusted: left.text + right.text)
    }

    /// Joins the texts with `separator` between them.
    package static func joined(_ parts: [EscapedText], by separator: EscapedText) -> Self {
        EscapedText(trusted: parts.map(\.text).joined(separator: separator.text))
    }

    /// Returns the text with control characters and invisible characters in the form `\u{…}`.
    package static func escape(_ untrusted: String) -> String {
        guard untrusted.unicodeScalars.contains(where: { $0 == "\\" || isHidden($0) }) else {
            return untrusted
        }
        var escaped = ""
        for scalar in untrusted.unicodeScalars {
            switch scalar {
            case "\\": escaped += "\\\\"
            case "\n": escaped += "\\n"
            case "\t": escaped += "\\t"
            case "\r": escaped += "\\r"
            case _ where isHidden(scalar):
                escaped += "\\u{" + String(scalar.value, radix: 16) + "}"
            default: escaped.unicodeScalars.append(scalar)
            }
        }
        return escaped
    }

    /// Whether a terminal may interpret the scalar instead of showing it, or shows nothing for it.
    /// This applies to control and format characters (including those for the writing direction),
    /// line and paragraph separators, and characters that are ignorable by default.
    package static func isHidden(_ scalar: Unicode.Scalar) -> Bool {
        if scalar.value < 0x7F { return scalar.value < 0x20 }
        switch scalar.properties.generalCategory {
        case .control, .format, .lineSeparator, .paragraphSeparator, .surrogate: return true
        default: return scalar.properties.isDefaultIgnorableCodePoint
        }
    }
}
