/// Values in double quotes, as headers have them (RFC 9110, section 5.6.4).
package enum QuotedString {
    /// The text between the quotes, without its escapes. A text that is not one quoted string stays as it is.
    package static func content(of text: String) -> String {
        guard text.unicodeScalars.first == "\"" else { return text }
        var content = String.UnicodeScalarView()
        var rest = text.unicodeScalars.dropFirst()
        while let next = rest.popFirst() {
            if next == "\"" { return rest.isEmpty ? String(content) : text }
            content.append(next == "\\" ? rest.popFirst() ?? next : next)
        }
        return text
    }

    /// The parts between the separators that are outside of quotes, without the white space around them.
    /// There is at least one.
    static func split(_ text: String, at separator: Unicode.Scalar) -> [String] {
        var parts = [String.UnicodeScalarView()]
        var (isQuoted, isEscaped) = (false, false)
        for next in text.unicodeScalars {
            if next == separator && !isQuoted {
                parts.append(String.UnicodeScalarView())
                continue
            }
            if next == "\"" && !isEscaped { isQuoted.toggle() }
            isEscaped = isQuoted && !isEscaped && next == "\\"
            parts[parts.count - 1].append(next)
        }
        return parts.map { part in
            var rest = part.drop(while: isBlank)
            while rest.last.map(isBlank) == true { rest.removeLast() }
            return String(rest)
        }
    }

    private static func isBlank(_ scalar: Unicode.Scalar) -> Bool {
        scalar == " " || scalar == "\t"
    }
}
