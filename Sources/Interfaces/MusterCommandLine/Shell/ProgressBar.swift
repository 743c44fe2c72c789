package import MusterRuntime
import Synchronization

/// Shows the progress of long operations on standard error: a bar on a terminal that can replace
/// text, otherwise a line every ten seconds. Shows nothing for the first half second.
package final class ProgressBar: Sendable {
    private let title: EscapedText
    private let total: Int64?
    private let context: ProcessContext
    private let isBar: Bool
    private let state: Mutex<State>

    private struct State {
        let start: Int64
        var painted: Int64?
        var isOver = false
    }

    /// - Parameters:
    /// - total: the amount of work; nil if unknown.
    package init(_ title: EscapedText, total: Int64?, _ context: ProcessContext) {
        self.title = title
        self.total = total
        self.context = context
        isBar = LiveLines(context).isShown
        state = Mutex(State(start: context.now()))
    }

    /// Sets the finished amount. It is cheap enough to be called for every record.
    package func update(_ done: Int64) {
        let now = context.now()
        let text = state.withLock { state -> String? in
            let pause: Int64 = isBar ? 100 : 10_000
            let due =
                state.painted.map { $0 + pause }
                ?? state.start + (isBar ? 500 : 10_000)
            guard now >= due, !state.isOver else { return nil }
            state.painted = now
            return line(done, elapsed: now - state.start)
        }
        guard let text else { return }
        context.writeError(isBar ? "\r" + text + "\u{1B}[K" : text + "\n")
    }

    /// Removes the bar.
    package func end() {
        let wasPainted = state.withLock { state in
            defer { state.isOver = true }
            return state.painted != nil && !state.isOver
        }
        if wasPainted, isBar { context.writeError("\r\u{1B}[K") }
    }

    private func line(_ done: Int64, elapsed: Int64) -> String {
        let rate = elapsed > 0 ? Double(done) * 1000 / Double(elapsed) : 0
        let speed = " \(done) done, \(Int64(rate))/s"
        guard let total, total > 0 else { return title.text + speed }
        let share = min(Double(done) / Double(total), 1)
        let filled = Int(share * 24)
        let bar = String(repeating: "#", count: filled) + String(repeating: ".", count: 24 - filled)
        let left = rate > 0 ? Int64(Double(max(total - done, 0)) / rate * 1000) : 0
        return title.text + " [" + bar + "] \(Int(share * 100)) %" + speed
            + ", " + DurationText.text(milliseconds: left) + " left"
    }
}
