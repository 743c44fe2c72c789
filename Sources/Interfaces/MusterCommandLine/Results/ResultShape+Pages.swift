import MusterRuntime

extension ResultShape {
    /// The shape as JSON with types for values, and descriptions beside it.
    ///
    /// - Parameter known: the names of types that are described elsewhere.
    package func helpText(without known: Set<String> = []) -> String {
        let lines = lines("", after: "", note: "", known)
        let width = min(lines.map(\.code.count).max() ?? 0, 44)
        return lines.map { line in
            guard !line.note.isEmpty else { return line.code }
            let gap = String(repeating: " ", count: max(width - line.code.count, 0) + 2)
            return line.code + gap + line.note
        }.joined(separator: "\n") + "\n"
    }

    private typealias Line = (code: String, note: String)

    private func lines(
        _ before: String, after: String, note: String, _ known: Set<String>
    ) -> [Line] {
        func block(_ start: String, _ inner: [Line], _ end: String) -> [Line] {
            [(before + start, note)] + inner.map { ("  " + $0.code, $0.note) } + [(end + after, "")]
        }
        if let word = word(known) { return [(before + word + after, note)] }
        switch content {
        case .object(let fields):
            let inner = fields.enumerated().flatMap { index, field in
                field.shape.lines(
                    JSONString.quoted(field.name) + ": ",
                    after: index == fields.count - 1 ? "" : ",",
                    note: field.summary + (field.isOptional ? " (if any)" : ""), known)
            }
            return block("{", inner, "}")
        case .array(let shape):
            if let word = shape.word(known) {
                return [(before + "[" + word + ", ...]" + after, note)]
            }
            return block("[", shape.lines("", after: ", ...", note: "", known), "]")
        default: return []
        }
    }

    /// The type of a single value, or the name of a known type; nil for other objects and arrays.
    private func word(_ known: Set<String>) -> String? {
        switch self {
        case .named(let name, let shape): known.contains(name) ? name : shape.word(known)
        case .object, .array: nil
        case .text: "TEXT"
        case .word(let words): words.map { JSONString.quoted($0) }.joined(separator: "|")
        case .id: "\"DIGITS\""
        case .number: "NUMBER"
        case .flag: "true|false"
        case .time: "\"RFC 3339\""
        case .duration: "MILLISECONDS"
        case .any: "ANY"
        }
    }

    /// The shape as a JSON Schema (draft 2020-12), without the line that names the draft.
    package var schema: ResultValue {
        switch self {
        case .object(let fields):
            [
                "type": "object",
                "properties": .object(
                    fields.map { field in
                        ResultValue.Member(
                            name: field.name, value: field.shape.schema.describing(field.summary))
                    }),
                "required": .texts(fields.filter { !$0.isOptional }.map(\.name)),
                "additionalProperties": .flag(false),
            ]
        case .array(let shape): ["type": "array", "items": shape.schema]
        case .text: ["type": "string"]
        case .word(let words): ["type": "string", "enum": .texts(words)]
        case .id: ["type": "string", "pattern": "^-?[0-9]+$"]
        case .number, .duration: ["type": "integer"]
        case .flag: ["type": "boolean"]
        case .time: ["type": "string", "format": "date-time"]
        case .any: [:]
        case .named(_, let shape): shape.schema
        }
    }
}

extension ResultValue {
    /// The schema with a description in front.
    fileprivate func describing(_ text: String) -> ResultValue {
        guard case .object(let members) = self, !text.isEmpty else { return self }
        return .object([Member(name: "description", value: .text(text))] + members)
    }
}
