import Glibc
import MusterRuntime

/// Tells of each signal that arrives, for the rest of the process.
enum SignalStream {
    /// It is static because a signal handler has no context.
    private static let pipe = WakePipe()

    /// Call it once.
    ///
    /// - Parameter take: runs on a thread of its own.
    static func begin(_ signals: [Int32], _ take: @escaping @Sendable (Int32) -> Void) {
        let readEnd = pipe.readEnd
        var action = sigaction()
        action.sa_flags = SA_RESTART
        action.__sigaction_handler.sa_handler = { number in
            let saved = errno
            var byte = UInt8(truncatingIfNeeded: number)
            write(SignalStream.pipe.writeEnd, &byte, 1)
            errno = saved
        }
        for signal in signals { sigaction(signal, &action, nil) }
        BlockingThread.start {
            var waiting = pollfd(fd: readEnd, events: Int16(POLLIN), revents: 0)
            var number: UInt8 = 0
            while true {
                _ = poll(&waiting, 1, -1)
                while read(readEnd, &number, 1) == 1 { take(Int32(number)) }
            }
        }
    }
}
