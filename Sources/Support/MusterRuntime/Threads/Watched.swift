import Synchronization

/// A value for whose changes any number of tasks can wait.
package final class Watched<Value: Sendable>: Sendable {
    private let state: Mutex<(value: Value, waiting: [Mailbox<Void>])>

    package init(_ value: Value) { state = Mutex((value, [])) }

    package var value: Value { state.withLock { $0.value } }

    /// Changes the value, and wakes the waiting tasks.
    package func update<Result: Sendable>(_ change: (inout Value) -> Result) -> Result {
        let (result, waiting) = state.withLock { (change(&$0.value), $0.waiting) }
        for mailbox in waiting { mailbox.send(()) }
        return result
    }

    /// Waits until the value is as wanted. A value that lasts only a moment may be missed.
    ///
    /// - Returns: nil at the deadline, or if the task is cancelled.
    package func first(
        until deadline: ContinuousClock.Instant? = nil, where isWanted: (Value) -> Bool
    ) async -> Value? {
        let changes = Mailbox<Void>()
        state.withLock { $0.waiting.append(changes) }
        defer { state.withLock { $0.waiting.removeAll { $0 === changes } } }
        while true {
            let present = value
            if isWanted(present) { return present }
            if Task.isCancelled || deadline.map({ $0 <= .now }) == true { return nil }
            _ = await changes.next(until: deadline)
        }
    }
}
