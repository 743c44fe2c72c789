/// The importance of a log line, in ascending order.
package enum LogLevel: String, CaseIterable, Comparable, Sendable {
    /// Details that help to find a fault.
    case debug
    /// Events of normal operation.
    case info
    /// Events that an operator wants to see: start, stop, a change of ownership.
    case notice
    /// A problem that does not stop the work yet.
    case warning
    /// A failure.
    case error

    package static func < (left: Self, right: Self) -> Bool { left.rank < right.rank }

    private var rank: Int { Self.allCases.firstIndex(of: self) ?? 0 }
}
