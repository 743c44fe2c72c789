/// Writes JSON that any parser can read and that is safe to show on a terminal.
package enum JSONString {
    /// Appends the text as a JSON string with its quotes. Characters that `EscapedText` escapes are
    /// written as `\uXXXX`, so a parser gets exactly the original text.
    package static func append(_ text: String, to json: inout String) {
        json += "\""
        defer { json += "\"" }
        if text.utf8.allSatisfy(isPlain) {
            json += text
            return
        }
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\"": json += "\\\""
            case "\\": json += "\\\\"
            case "\n": json += "\\n"
            case "\r": json += "\\r"
            case "\t": json += "\\t"
            case _ where EscapedText.isHidden(scalar):
                for unit in Unicode.UTF16.encode(scalar) ?? .init() { appendUnit(unit, to: &json) }
            default: json.unicodeScalars.append(scalar)
            }
        }
    }

    /// Whether the byte is a character that needs no escape. Most texts contain only such
    /// characters.
    private static func isPlain(_ byte: UInt8) -> Bool {
        0x20...0x7E ~= byte && byte != UInt8(ascii: "\"") && byte != UInt8(ascii: "\\")
    }

    /// Returns the text as a JSON string with its quotes.
    package static func quoted(_ text: String) -> String {
        var json = ""
        append(text, to: &json)
        return json
    }

    private static func appendUnit(_ unit: UInt16, to json: inout String) {
        let digits = String(unit, radix: 16)
        json += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
    }
}
