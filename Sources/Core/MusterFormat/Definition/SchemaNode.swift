/// JSON whose members keep their order: a part of a schema.
package indirect enum SchemaNode: Sendable, Equatable {
    case text(String)
    case number(UInt64)
    case flag(Bool)
    case list([SchemaNode])
    case object([Member])
    /// A JSON text.
    case written(String)

    /// A member of an object.
    package struct Member: Sendable, Equatable {
        package var name: String
        package var value: SchemaNode
    }
}

extension SchemaNode: ExpressibleByStringLiteral, ExpressibleByBooleanLiteral,
    ExpressibleByArrayLiteral, ExpressibleByDictionaryLiteral
{
    package init(stringLiteral text: String) { self = .text(text) }
    package init(booleanLiteral flag: Bool) { self = .flag(flag) }
    package init(arrayLiteral nodes: SchemaNode...) { self = .list(nodes) }
    package init(dictionaryLiteral members: (String, SchemaNode)...) {
        self = .object(members.map { Member(name: $0.0, value: $0.1) })
    }
}

extension SchemaNode {
    /// The object with another member at its end.
    func with(_ name: String, _ value: SchemaNode) -> SchemaNode {
        guard case .object(let members) = self else { return self }
        return .object(members + [Member(name: name, value: value)])
    }

    /// The object with this description as its first member.
    package func described(_ about: String) -> SchemaNode {
        guard case .object(let members) = self, !about.isEmpty else { return self }
        let rest = members.filter { $0.name != "description" }
        return .object([Member(name: "description", value: .text(about))] + rest)
    }

    /// An unsigned integer: a string of digits, or a number up to 2^53.
    package static func digits(max: UInt64) -> SchemaNode {
        [
            "anyOf": [
                ["type": "string", "pattern": .text(pattern(max: max))],
                [
                    "type": "integer", "minimum": .number(0),
                    "maximum": .number(min(max, JSONValue.bareNumberMax)),
                ],
            ]
        ]
    }

    /// A regular expression for the numbers from 0 to `max`, which has several digits. Its choices
    /// are the shorter numbers, those that are first smaller in one of the digits, and `max`.
    private static func pattern(max: UInt64) -> String {
        let digits = String(max).map { String($0) }
        var choices = ["0", "[1-9][0-9]{0,\(digits.count - 2)}"]
        for (index, digit) in digits.enumerated() {
            let lowest = index == 0 ? 1 : 0
            guard let highest = Int(digit).map({ $0 - 1 }), highest >= lowest else { continue }
            let rest = digits.count - index - 1
            choices.append(
                digits[..<index].joined()
                    + (lowest == highest ? "\(lowest)" : "[\(lowest)-\(highest)]")
                    + (rest == 0 ? "" : rest == 1 ? "[0-9]" : "[0-9]{\(rest)}"))
        }
        return "^(" + (choices + [String(max)]).joined(separator: "|") + ")$"
    }
}

extension SchemaNode {
    /// The document, indented by two spaces, with a newline at its end.
    package var printed: String {
        var text = ""
        write(to: &text, indent: "\n")
        return text + "\n"
    }

    /// - Parameter indent: a newline and the spaces of the current level.
    private func write(to text: inout String, indent: String) {
        func lines<Element>(
            _ elements: [Element], _ brackets: (String, String), _ write: (Element) -> Void
        ) {
            text += brackets.0
            for (index, element) in elements.enumerated() {
                text += (index == 0 ? "" : ",") + indent + "  "
                write(element)
            }
            text += (elements.isEmpty ? "" : indent) + brackets.1
        }
        func quoted(_ text: String) -> String { String(decoding: text.json(), as: UTF8.self) }
        switch self {
        case .text(let value): text += quoted(value)
        case .written(let json): text += json
        case .number(let number): text += String(number)
        case .flag(let flag): text += String(flag)
        case .list(let nodes):
            lines(nodes, ("[", "]")) { $0.write(to: &text, indent: indent + "  ") }
        case .object(let members):
            lines(members, ("{", "}")) { member in
                text += quoted(member.name) + ": "
                member.value.write(to: &text, indent: indent + "  ")
            }
        }
    }
}
