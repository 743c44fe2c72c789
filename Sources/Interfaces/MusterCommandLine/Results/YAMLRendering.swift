import MusterRuntime

/// Writes results as YAML that readers of versions 1.1 and 1.2 understand like the JSON. Everything
/// but plain words is quoted.
package enum YAMLRendering {
    /// Returns a complete document.
    package static func page(_ value: ResultValue) -> String { block(value, "\n") + "\n" }

    /// - Parameter lineBreak: a line break and the indentation of the value.
    private static func block(_ value: ResultValue, _ lineBreak: String) -> String {
        switch value {
        case .object(let members):
            if members.isEmpty { return "{}" }
            return members.map { text($0.name) + ":" + inner($0.value, lineBreak) }
                .joined(separator: lineBreak)
        case .array(let elements):
            if elements.isEmpty { return "[]" }
            return elements.map { element in
                // The first member of an object follows the dash.
                if case .object = element { return "- " + block(element, lineBreak + "  ") }
                return "-" + inner(element, lineBreak)
            }.joined(separator: lineBreak)
        case .text(let text): return Self.text(text)
        case .id, .number, .duration, .flag, .time: return JSONRendering.line(value)
        }
    }

    /// A value after a name or a dash. Members and elements begin on the next line.
    private static func inner(_ value: ResultValue, _ lineBreak: String) -> String {
        let isBlock =
            switch value {
            case .object(let members): !members.isEmpty
            case .array(let elements): !elements.isEmpty
            default: false
            }
        return (isBlock ? lineBreak + "  " : " ") + block(value, lineBreak + "  ")
    }

    private static let reserved: Set<String> = [
        "y", "n", "yes", "no", "on", "off", "true", "false", "null",
    ]

    /// Plain if it consists of ASCII letters, digits, `_`, `-`, `.` and `/`, starts with a letter
    /// and has no special meaning; otherwise in double quotes.
    private static func text(_ text: String) -> String {
        let hasPlainCharacters = text.unicodeScalars.allSatisfy {
            switch $0 {
            case "a"..."z", "A"..."Z", "0"..."9", "_", "-", ".", "/": true
            default: false
            }
        }
        let isPlain =
            hasPlainCharacters && text.first?.isLetter == true
            && !reserved.contains(text.lowercased())
        return isPlain ? text : quoted(text)
    }

    private static func quoted(_ text: String) -> String {
        var quoted = "\""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\"": quoted += "\\\""
            case "\\": quoted += "\\\\"
            case "\n": quoted += "\\n"
            case "\r": quoted += "\\r"
            case "\t": quoted += "\\t"
            // YAML allows only printable characters, and some readers refuse those beyond the first
            // plane.
            case _ where EscapedText.isHidden(scalar) || scalar.value > 0xFFFD:
                let digits = String(scalar.value, radix: 16, uppercase: true)
                quoted += "\\U" + String(repeating: "0", count: 8 - digits.count) + digits
            default: quoted.unicodeScalars.append(scalar)
            }
        }
        return quoted + "\""
    }
}
