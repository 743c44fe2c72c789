import Synchronization

/// Asks running services to stop. Only the first cause is kept.
package final class StopRequest: Sendable {
    private let state = Mutex(State())

    private struct State {
        var cause: StopCause?
        var observers: [@Sendable (StopCause) -> Void] = []
    }

    /// - Parameter supervisor: is told when a stop is requested.
    package init(telling supervisor: Supervisor? = nil) {
        guard let supervisor else { return }
        observe { _ in supervisor.tell(.stopping) }
    }

    /// Asks the services to stop. May be called on any thread, also before they run.
    package func stop() { request(.asked) }

    /// The cause of the stop; nil if no stop was requested.
    package var cause: StopCause? { state.withLock { $0.cause } }

    func request(_ cause: StopCause) {
        let observers = state.withLock { state in
            defer { state.observers = [] }
            if state.cause == nil { state.cause = cause }
            return state.observers
        }
        for observer in observers { observer(cause) }
    }

    /// Calls `observer` when a stop is requested, on the thread of that request. If a stop was
    /// already requested, `observer` is called immediately, on this thread. A second signal is
    /// handled only after the observers of the first one have returned.
    package func observe(_ observer: @escaping @Sendable (StopCause) -> Void) {
        let cause = state.withLock { state in
            if state.cause == nil { state.observers.append(observer) }
            return state.cause
        }
        if let cause { observer(cause) }
    }

    /// Waits until a stop is requested. If the task is cancelled, this method requests the stop
    /// itself.
    func wait() async {
        await withTaskCancellationHandler {
            await withCheckedContinuation { waiting in observe { _ in waiting.resume() } }
        } onCancel: {
            stop()
        }
    }
}
