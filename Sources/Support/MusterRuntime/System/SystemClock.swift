import Glibc

/// The two clocks of the machine. Only the outer layers read them; the logic receives the time as
/// an argument.
package enum SystemClock {
    /// The wall clock: milliseconds since 1970. It may jump forwards or backwards.
    package static func wallMilliseconds() -> Int64 {
        let time = read(CLOCK_REALTIME)
        return Int64(time.tv_sec) * 1000 + Int64(time.tv_nsec) / 1_000_000
    }

    /// Nanoseconds since the machine was started, including time in suspension. This clock never
    /// goes back.
    package static func bootNanoseconds() -> Int64 {
        let time = read(CLOCK_BOOTTIME)
        return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
    }

    private static func read(_ clock: clockid_t) -> timespec {
        var time = timespec()
        let result = clock_gettime(clock, &time)
        precondition(result == 0, "clock_gettime failed for clock \(clock)")
        return time
    }
}
