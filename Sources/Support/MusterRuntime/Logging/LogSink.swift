import Glibc
import Synchronization

/// The destination of finished log lines. It receives one line at a time.
package final class LogSink: Sendable {
    private let turn = Mutex(())
    private let writeLine: @Sendable (String) -> Void

    /// Creates a sink that passes every line, without its line break, to `writeLine`. Calls never
    /// overlap.
    package init(_ writeLine: @escaping @Sendable (String) -> Void) {
        self.writeLine = writeLine
    }

    /// Standard error. If a line cannot be written, it is lost, because there is no other place to
    /// report this.
    package static let standardError = LogSink { line in
        var bytes = Array(line.utf8)[...]
        bytes.append(UInt8(ascii: "\n"))
        while !bytes.isEmpty {
            let written = bytes.withUnsafeBytes {
                Glibc.write(STDERR_FILENO, $0.baseAddress, $0.count)
            }
            if written > 0 {
                bytes.removeFirst(written)
            } else if errno != EINTR {
                return
            }
        }
    }

    func write(_ line: String) {
        turn.withLock { _ in writeLine(line) }
    }
}
