/// The result of a command. All output formats print the same value.
package indirect enum ResultValue: Hashable, Sendable {
    /// A member of an object.
    package struct Member: Hashable, Sendable {
        package let name: String
        package let value: ResultValue

        package init(name: String, value: ResultValue) {
            self.name = name
            self.value = value
        }
    }

    /// Members in the order of output, each name once.
    case object([Member])
    case array([ResultValue])
    /// Text of any origin; renderings escape it.
    case text(String)
    /// A number that may need 64 bits, such as an offset. It is a string in JSON, because many
    /// readers use doubles.
    case id(Int64)
    /// A count that stays below 2^53: a number in JSON.
    case number(Int64)
    case flag(Bool)
    /// A moment in milliseconds since 1970: RFC 3339 in JSON.
    case time(Int64)
    /// A length of time in milliseconds: that number in JSON.
    case duration(Int64)

    /// An object without the missing members.
    package static func object(_ members: KeyValuePairs<String, ResultValue?>) -> ResultValue {
        .object(members.compactMap { name, value in value.map { Member(name: name, value: $0) } })
    }

    /// An array of texts.
    package static func texts(_ texts: some Sequence<String>) -> ResultValue {
        .array(texts.map { .text($0) })
    }

    /// Nil if the path does not exist. The empty path is the value itself.
    package subscript(path: ResultPath) -> ResultValue? {
        var value = self
        for name in path.names {
            guard case .object(let members) = value,
                let member = members.first(where: { $0.name == name })
            else { return nil }
            value = member.value
        }
        return value
    }

    /// The same object, with other elements in the array that is its member at this path.
    package func changingRows(
        at path: ResultPath, _ change: ([ResultValue]) -> ArraySlice<ResultValue>
    ) -> ResultValue {
        guard case .object(let members) = self else { return self }
        return .object(
            members.map { member in
                guard [member.name] == path.names, case .array(let rows) = member.value else {
                    return member
                }
                return Member(name: member.name, value: .array(Array(change(rows))))
            })
    }

    /// Without durations, which change with time alone.
    package var lasting: ResultValue {
        switch self {
        case .duration: .duration(0)
        case .array(let elements): .array(elements.map(\.lasting))
        case .object(let members):
            .object(members.map { Member(name: $0.name, value: $0.value.lasting) })
        case .text, .id, .number, .flag, .time: self
        }
    }

    /// The elements of an array; empty for other values.
    package var elements: [ResultValue] {
        if case .array(let elements) = self { elements } else { [] }
    }
}

/// Documents are written as literals: `["type": "string"]`.
extension ResultValue: ExpressibleByStringInterpolation, ExpressibleByDictionaryLiteral {
    package init(stringLiteral text: String) { self = .text(text) }

    /// An object without the missing members.
    package init(dictionaryLiteral members: (String, ResultValue?)...) {
        self = .object(
            members.compactMap { name, value in value.map { Member(name: name, value: $0) } })
    }
}

/// The path of a value in nested objects: `leader.node`.
package struct ResultPath: Hashable, Sendable, ExpressibleByStringLiteral, CustomStringConvertible {
    package let names: [String]

    package init(_ names: [String]) { self.names = names }

    package init(stringLiteral value: String) {
        names = value.split(separator: ".").map(String.init)
    }

    package var description: String { names.joined(separator: ".") }

    package static func + (left: Self, right: Self) -> Self { Self(left.names + right.names) }
}
