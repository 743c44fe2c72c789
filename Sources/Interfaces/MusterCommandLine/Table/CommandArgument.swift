/// A positional argument.
package struct CommandArgument: Sendable {
    /// The number of values.
    package enum Count: Sendable {
        case one
        case atMostOne
        case any
        case oneOrMore
    }

    /// The placeholder in help texts: `NODE`.
    package let name: String
    package let kind: ValueKind
    package let summary: String
    /// Only the last argument may have several values.
    package let count: Count

    package init(_ name: String, _ kind: ValueKind, _ summary: String, count: Count = .one) {
        self.name = name
        self.kind = kind
        self.summary = summary
        self.count = count
    }

    package var isRequired: Bool { count == .one || count == .oneOrMore }
    package var repeats: Bool { count == .any || count == .oneOrMore }

    /// As in help texts: `NODE`, `[NODE]`, `NODE...`.
    package var usage: String {
        switch count {
        case .one: name
        case .atMostOne: "[\(name)]"
        case .any: "[\(name)...]"
        case .oneOrMore: "\(name)..."
        }
    }
}
