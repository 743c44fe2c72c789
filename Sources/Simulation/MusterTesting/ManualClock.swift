package import MusterModel
import Synchronization

/// A clock that changes only when a test moves it.
package final class ManualClock: Sendable {
    private let state: Mutex<Timestamp>

    package init(_ start: Timestamp = Timestamp(milliseconds: 1_700_000_000_000)) {
        state = Mutex(start)
    }

    package var now: Timestamp { state.withLock { $0 } }

    /// Advances the clock.
    package func advance(by duration: Duration) {
        state.withLock { $0 = $0 + duration }
    }

    /// Sets the clock, also backwards, because clocks of machines do that, too.
    package func set(_ moment: Timestamp) {
        state.withLock { $0 = moment }
    }
}
