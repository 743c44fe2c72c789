import Glibc
import MusterCommandLine
import MusterRuntime

extension Invocation {
    /// On a signal, writes a message and ends the process.
    func endOnSignal(saying words: @escaping @Sendable () -> EscapedText) -> StopSignalWatch? {
        let signals = context.stopSignals
        if signals.isEmpty { return nil }
        return StopSignalWatch(signals) { signal in
            output.note(words())
            _exit(signal.exitCode)
        }
    }
}
