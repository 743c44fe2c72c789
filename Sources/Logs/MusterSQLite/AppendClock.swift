import MusterRuntime
import MusterValues

/// The clock for append times. It reads the wall clock once, and then adds the time of the clock
/// that runs since boot. Therefore a change of the wall clock moves no deadline.
struct AppendClock: Sendable {
    private var anchor: Int64
    private let override: (@Sendable () -> Timestamp)?

    /// - Parameter override: a clock for tests; nil: the system's clocks.
    init(override: (@Sendable () -> Timestamp)? = nil) {
        self.override = override
        anchor = SystemClock.wallMilliseconds() - AppendClock.sinceBoot
    }

    var now: Timestamp {
        override?() ?? Timestamp(milliseconds: anchor + AppendClock.sinceBoot)
    }

    /// The time for a record that follows one of the time `newest`. It is never before `newest`. If
    /// the log is ahead of this process, the clock continues from the log's time. Without this, all
    /// records would get the same time until the process catches up.
    mutating func now(after newest: Timestamp?) -> Timestamp {
        let now = now
        guard let newest, newest > now else { return now }
        anchor = newest.milliseconds - AppendClock.sinceBoot
        return newest
    }

    /// Milliseconds since boot, including the time in which the machine was suspended.
    static var sinceBoot: Int64 { SystemClock.bootNanoseconds() / 1_000_000 }
}
