/// The structure of a result. `-o help` prints it, the manual and the JSON Schema contain it, and
/// tests compare results with it.
package indirect enum ResultShape: Hashable, Sendable {
    /// A member of an object.
    package struct Field: Hashable, Sendable {
        package let name: String
        package let shape: ResultShape
        /// One line, with the unit.
        package let summary: String
        package let isOptional: Bool

        package init(
            _ name: String, _ shape: ResultShape, _ summary: String, isOptional: Bool = false
        ) {
            self.name = name
            self.shape = shape
            self.summary = summary
            self.isOptional = isOptional
        }
    }

    case object([Field])
    case array(ResultShape)
    case text
    case word([String])
    case id
    case number
    case flag
    case time
    case duration
    /// Content with its own schema.
    case any
    /// A type that several results may contain. The reference describes it once.
    case named(String, ResultShape)

    /// Nil if the path does not exist.
    package subscript(path: ResultPath) -> ResultShape? {
        var shape = self
        for name in path.names {
            guard case .object(let fields) = shape.content,
                let field = fields.first(where: { $0.name == name })
            else { return nil }
            shape = field.shape
        }
        return shape
    }

    /// The shape without its name.
    package var content: ResultShape {
        if case .named(_, let shape) = self { shape } else { self }
    }

    /// The differences between a value and this shape.
    package func problems(of value: ResultValue, at path: String = "") -> [String] {
        switch (content, value) {
        case (.any, _), (.text, .text), (.id, .id), (.number, .number), (.flag, .flag),
            (.time, .time), (.duration, .duration):
            return []
        case (.word(let words), .text(let text)):
            return words.contains(text) ? [] : ["\(path): \(text) is none of \(words)"]
        case (.array(let shape), .array(let elements)):
            return elements.enumerated().flatMap { shape.problems(of: $1, at: "\(path)[\($0)]") }
        case (.object(let fields), .object(let members)):
            var problems: [String] = []
            for member in members {
                guard let field = fields.first(where: { $0.name == member.name }) else {
                    problems.append("\(path).\(member.name): not in the shape")
                    continue
                }
                problems += field.shape.problems(of: member.value, at: "\(path).\(member.name)")
            }
            for field in fields where !field.isOptional {
                if !members.contains(where: { $0.name == field.name }) {
                    problems.append("\(path).\(field.name): missing")
                }
            }
            return problems
        default: return ["\(path): \(value) has another type"]
        }
    }
}
