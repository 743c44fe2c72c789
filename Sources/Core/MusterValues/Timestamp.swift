// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation

/// A time of the log: milliseconds since 1970, as in the records' append times.
public struct Timestamp: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let milliseconds: Int64

    @inlinable public init(milliseconds: Int64) { self.milliseconds = milliseconds }

    public static let zero = Timestamp(milliseconds: 0)

    @inlinable public static func < (left: Self, right: Self) -> Bool {
        left.milliseconds < right.milliseconds
    }

    /// The time `duration` later, limited to the range of the type.
    @inlinable public static func + (moment: Self, duration: Duration) -> Self {
        let (sum, overflow) = moment.milliseconds.addingReportingOverflow(duration.milliseconds)
        return Timestamp(milliseconds: overflow ? .max : sum)
    }

    @inlinable public static func - (moment: Self, duration: Duration) -> Self {
        let (sum, overflow) = moment.milliseconds.subtractingReportingOverflow(
            duration.milliseconds)
        return Timestamp(milliseconds: overflow ? .min : sum)
    }

    /// The time from `right` to `left`; negative when `left` is earlier.
    @inlinable public static func - (left: Self, right: Self) -> Duration {
        let (difference, overflow) = left.milliseconds.subtractingReportingOverflow(
            right.milliseconds)
        return Duration(attoseconds: Int128(overflow ? .max : difference) &* 1_000_000_000_000_000)
    }

    public var description: String { String(milliseconds) }
}

extension Duration {
    /// Whole milliseconds, rounded towards zero; at the end of the range where it does not fit.
    @inlinable public var milliseconds: Int64 {
        // A millisecond has 2^15 * 5^15 attoseconds. Up to a week, that needs no 128-bit division.
        if attoseconds >> 79 == 0 {
            return Int64(UInt64(truncatingIfNeeded: attoseconds >> 15) / 30_517_578_125)
        }
        let (seconds, rest) = components
        let (scaled, overflow) = seconds.multipliedReportingOverflow(by: 1000)
        if overflow { return seconds < 0 ? .min : .max }
        let (sum, carried) = scaled.addingReportingOverflow(rest / 1_000_000_000_000_000)
        return carried ? (seconds < 0 ? .min : .max) : sum
    }
}

extension Duration {
    /// The wait after so many failed attempts in a row. It doubles with each one.
    package static func backoff(afterFailures count: UInt32, from first: Self, to last: Self)
        -> Self
    {
        min(last, first * (1 << min(20, max(0, Int(count) - 1))))
    }
}
