import Dispatch
import Synchronization

/// Passes elements from many senders to one task, in batches.
///
/// A sender takes a lock, appends its elements, and wakes the reader if it waits. The reader takes
/// all elements at once by swapping the array. Under load, batches become larger and the cost per
/// element falls. Elements of one sender keep their order. The size of the mailbox is not limited:
/// a sender that must not get too far ahead checks `count`.
package final class Mailbox<Element: Sendable>: Sendable {
    private let state = Mutex(State())
    private let queue = DispatchQueue(label: "muster.mailbox")

    private struct State: Sendable {
        var elements: [Element] = []
        var reader: CheckedContinuation<[Element], Never>?
        /// When the wait of the reader ends; nil: never.
        var deadline: ContinuousClock.Instant?
        /// When the timer fires; nil if it is not set.
        var alarm: ContinuousClock.Instant?
        /// Whether the task of the reader was cancelled before it began to wait.
        var isCancelled = false

        mutating func takeElements() -> [Element] {
            defer { elements = [] }
            return elements
        }
    }

    package init() {}

    /// Sends one element. May be called on any thread, and does not wait.
    package func send(_ element: Element) {
        wake { state in
            state.elements.append(element)
            return true
        }
    }

    /// Sends several elements, which stay together.
    package func send(contentsOf elements: some Sequence<Element>) {
        wake { state in
            state.elements.append(contentsOf: elements)
            return !state.elements.isEmpty
        }
    }

    /// Changes the state. If `change` returns true, a waiting reader gets all elements.
    private func wake(_ change: (inout State) -> Bool) {
        let woken = state.withLock { state -> (CheckedContinuation<[Element], Never>, [Element])? in
            guard change(&state), let reader = state.reader.take() else { return nil }
            return (reader, state.takeElements())
        }
        if let (reader, elements) = woken { reader.resume(returning: elements) }
    }

    /// The number of waiting elements.
    package var count: Int { state.withLock { $0.elements.count } }

    /// Returns all waiting elements in the order of arrival. If there are none, it waits for the
    /// next one. The result is empty if `deadline` passes first, or if the task is cancelled. Only
    /// one task at a time may call this method.
    package func next(until deadline: ContinuousClock.Instant? = nil) async -> [Element] {
        let ready = state.withLock { $0.takeElements() }
        if !ready.isEmpty { return ready }
        return await withTaskCancellationHandler {
            await withCheckedContinuation { wait(until: deadline, resuming: $0) }
        } onCancel: {
            wake { state in
                if state.reader == nil { state.isCancelled = true }
                return true
            }
        }
    }

    private func wait(
        until deadline: ContinuousClock.Instant?,
        resuming reader: CheckedContinuation<[Element], Never>
    ) {
        let ready = state.withLock { state -> [Element]? in
            precondition(state.reader == nil, "two tasks read one mailbox")
            let isCancelled = state.isCancelled
            state.isCancelled = false
            if isCancelled || !state.elements.isEmpty { return state.takeElements() }
            if let deadline, deadline <= .now { return [] }
            state.reader = reader
            state.deadline = deadline
            return nil
        }
        if let ready { return reader.resume(returning: ready) }
        if let deadline { setAlarm(at: deadline) }
    }

    /// Sets the timer, unless it fires earlier anyway.
    ///
    /// A reader with a rolling deadline waits thousands of times per second, and an element usually
    /// ends the wait. Setting a timer for each wait would cost more than the wait itself. Therefore
    /// there is only one timer with the earliest time. If it fires too early for the current
    /// reader, it is set again.
    private func setAlarm(at moment: ContinuousClock.Instant) {
        let isEarliest = state.withLock { state in
            if let alarm = state.alarm, alarm <= moment { return false }
            state.alarm = moment
            return true
        }
        if !isEarliest { return }
        let length = (moment - .now) / .seconds(1)
        queue.asyncAfter(deadline: .now() + length) { [weak self] in self?.ring(moment) }
    }

    /// Handles the timer. It was set for the current reader or for an earlier one with an earlier
    /// deadline.
    private func ring(_ moment: ContinuousClock.Instant) {
        let (reader, later) = state.withLock {
            state -> (CheckedContinuation<[Element], Never>?, ContinuousClock.Instant?) in
            // Otherwise this timer was replaced by an earlier one, which has already fired.
            guard state.alarm == moment else { return (nil, nil) }
            state.alarm = nil
            guard state.reader != nil, let deadline = state.deadline else { return (nil, nil) }
            return deadline > .now ? (nil, deadline) : (state.reader.take(), nil)
        }
        reader?.resume(returning: [])
        if let later { setAlarm(at: later) }
    }
}
