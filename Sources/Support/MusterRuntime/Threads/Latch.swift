import Synchronization

/// A gate that opens once. Tasks wait until it is open, and later ones do not wait.
///
/// It is used for the end of a thread: the owner waits without blocking a thread of the cooperative
/// pool.
package final class Latch: Sendable {
    private let state = Mutex(State())

    private struct State {
        var isOpen = false
        var waiting: [CheckedContinuation<Void, Never>] = []
    }

    package init() {}

    package var isOpen: Bool { state.withLock { $0.isOpen } }

    /// Resumes all waiting tasks. Further calls have no effect.
    package func open() {
        let waiting = state.withLock { state in
            defer { state.waiting = [] }
            state.isOpen = true
            return state.waiting
        }
        for one in waiting { one.resume() }
    }

    /// Returns when the latch is open, even if the task is cancelled.
    package func wait() async {
        await withCheckedContinuation { one in
            let isOpen = state.withLock { state in
                if !state.isOpen { state.waiting.append(one) }
                return state.isOpen
            }
            if isOpen { one.resume() }
        }
    }
}
