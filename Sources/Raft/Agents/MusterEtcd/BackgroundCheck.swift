internal import Synchronization

/// Runs a slow check beside the observations, which it must not delay: at most one at a time, and at
/// most once in five seconds.
final class BackgroundCheck: Sendable {
    private static let interval = Duration.seconds(5)

    private let state = Mutex((isRunning: false, next: ContinuousClock.now))

    func beginIfDue(_ check: @escaping @Sendable () async -> Void) {
        let isDue = state.withLock { state in
            if state.isRunning || .now < state.next { return false }
            state = (true, .now + Self.interval)
            return true
        }
        guard isDue else { return }
        Task {
            await check()
            state.withLock { $0.isRunning = false }
        }
    }
}
