import MusterList
import MusterValues

/// When does each check of a list have to be repeated?
///
/// A time that is more than a second away is rounded down to a whole second, and the check then names it again.
/// Most checks name a later time instead, because their node was heard. So these run together, once a second.
struct CheckTimers: Sendable {
    private var times: [ListCheck: Timestamp] = [:]
    private var checks = SortedMap<Timestamp, Set<ListCheck>>()
    private var awaitingProof: Set<ListCheck> = []

    /// Nil if no check has a time.
    var next: Timestamp? { checks.keys.first }

    /// Replaces the time of a check by that of its newest outcome.
    mutating func note(_ outcome: ListOutcome, of check: ListCheck, at now: Timestamp) {
        if outcome.awaitsProof { awaitingProof.insert(check) }
        let new = outcome.wakeUp.map { $0 - now > .seconds(1) ? Self.wholeSecond(of: $0) : $0 }
        let old = times[check]
        if new == old { return }
        times[check] = new
        if let old {
            checks.update(old) { _ = $0.remove(check) }
            if checks[old]?.isEmpty == true { checks[old] = nil }
        }
        if let new { checks.update(new, default: []) { _ = $0.insert(check) } }
    }

    /// Removes and returns the checks whose time has come, and those that wait for a proof.
    mutating func takeDue(at now: Timestamp) -> Set<ListCheck> {
        var due = exchange(&awaitingProof, with: [])
        while let time = next, time <= now {
            for check in checks[time] ?? [] {
                times[check] = nil
                due.insert(check)
            }
            checks[time] = nil
        }
        return due
    }

    private static func wholeSecond(of time: Timestamp) -> Timestamp {
        Timestamp(milliseconds: time.milliseconds - time.milliseconds % 1000)
    }
}
