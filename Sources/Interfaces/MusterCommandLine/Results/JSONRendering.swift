import MusterRuntime

/// Writes results as JSON. Control characters and direction marks are escaped.
package enum JSONRendering {
    /// On one line, without a line break at its end.
    package static func line(_ value: ResultValue) -> String {
        var json = ""
        append(value, lineBreak: "", to: &json)
        return json
    }

    /// With indentation and a line break at the end.
    static func page(_ value: ResultValue) -> String {
        var json = ""
        append(value, lineBreak: "\n", to: &json)
        return json + "\n"
    }

    /// - Parameter lineBreak: a line break and the indentation of the value; empty: everything is on
    ///   one line.
    private static func append(_ value: ResultValue, lineBreak: String, to json: inout String) {
        let inner = lineBreak.isEmpty ? "" : lineBreak + "  "
        switch value {
        case .object(let members):
            json += "{"
            for (index, member) in members.enumerated() {
                json += (index > 0 ? "," : "") + inner
                JSONString.append(member.name, to: &json)
                json += lineBreak.isEmpty ? ":" : ": "
                append(member.value, lineBreak: inner, to: &json)
            }
            json += (members.isEmpty ? "" : lineBreak) + "}"
        case .array(let elements):
            json += "["
            for (index, element) in elements.enumerated() {
                json += (index > 0 ? "," : "") + inner
                append(element, lineBreak: inner, to: &json)
            }
            json += (elements.isEmpty ? "" : lineBreak) + "]"
        case .text(let text): JSONString.append(text, to: &json)
        case .id(let number): json += "\"\(number)\""
        case .number(let number), .duration(let number): json += String(number)
        case .flag(let flag): json += String(flag)
        case .time(let time): JSONString.append(RFC3339.text(milliseconds: time), to: &json)
        }
    }
}
