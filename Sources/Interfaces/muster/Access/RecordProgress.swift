import MusterCommandLine
import MusterRuntime

/// A progress bar that begins when the number of records is known.
final class RecordProgress {
    private let title: EscapedText
    private let call: Invocation
    private var bar: ProgressBar?

    init(_ title: EscapedText, _ call: Invocation) {
        self.title = title
        self.call = call
    }

    func update(_ done: UInt64, of total: UInt64) {
        bar = bar ?? ProgressBar(title, total: Int64(clamping: total), call.context)
        bar?.update(Int64(clamping: done))
    }

    func end() {
        bar?.end()
        bar = nil
    }
}
