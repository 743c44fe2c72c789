/// A value of a log line, with its own key.
package enum LogValue: Hashable, Sendable, ExpressibleByStringLiteral, ExpressibleByIntegerLiteral {
    /// Text from any source. It is escaped when the line is written.
    case text(String)
    /// A number. JSON contains it as a string if a double cannot represent it.
    case number(Int64)

    package init(stringLiteral value: String) { self = .text(value) }
    package init(integerLiteral value: Int64) { self = .number(value) }

    /// Creates a value from the description of anything, for example a name or an error.
    package static func of<Value>(_ value: Value) -> LogValue { .text(String(describing: value)) }
}
