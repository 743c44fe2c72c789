import Synchronization

/// The writes of a demonstration that were acknowledged, by their numbers.
final class DemoWrites: Sendable {
    private let state = Mutex(State())

    private struct State {
        var numbers: Set<Int> = []
        var last: ContinuousClock.Instant?
        var longestGap: Duration = .zero
    }

    var numbers: Set<Int> { state.withLock { $0.numbers } }

    /// The longest time between two acknowledged writes.
    var longestGap: Duration { state.withLock { $0.longestGap } }

    func add(_ number: Int) {
        let now = ContinuousClock.now
        state.withLock { state in
            state.numbers.insert(number)
            if let last = state.last { state.longestGap = max(state.longestGap, now - last) }
            state.last = now
        }
    }
}
