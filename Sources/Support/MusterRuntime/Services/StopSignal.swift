import Dispatch
import Glibc
import Synchronization

/// A signal that asks the program to stop.
package enum StopSignal: String, CaseIterable, Sendable {
    /// SIGINT: a person pressed Ctrl-C.
    case interrupt
    /// SIGTERM: a supervisor stops the program.
    case terminate
    /// SIGHUP: the terminal was closed.
    case hangup

    var number: Int32 {
        switch self {
        case .interrupt: SIGINT
        case .terminate: SIGTERM
        case .hangup: SIGHUP
        }
    }

    /// The exit code that shells report for a program that was ended by this signal: 130, 143 or
    /// 129.
    package var exitCode: Int32 { 128 + number }
}

/// Calls a function when a signal arrives, until `end` is called.
///
/// The signal handler writes the number of the signal to a pipe, because a handler may safely do
/// little else. A dispatch source reads the pipe on its own queue, so signals are handled even
/// while every thread of the cooperative pool is busy. The second signal ends the process
/// immediately. Only one watch at a time may exist in a process.
package final class StopSignalWatch {
    private let source: any DispatchSourceRead
    private let signals: [StopSignal]

    /// The write end of the pipe. It is static because a signal handler has no context. −1: no
    /// watch.
    private static let pipe = Atomic<Int32>(-1)

    /// - Parameter onSignal: is called for the first signal, on the queue of the watch.
    package init(_ signals: [StopSignal], onSignal: @escaping @Sendable (StopSignal) -> Void) {
        let signals = signals.filter { $0 != .hangup || !Self.isIgnored($0.number) }
        self.signals = signals
        let pipe = WakePipe()
        let exchanged = Self.pipe.compareExchange(
            expected: -1, desired: pipe.writeEnd, ordering: .sequentiallyConsistent)
        precondition(exchanged.exchanged, "two watches for signals in one process")
        let queue = DispatchQueue(label: "muster.signals", qos: .userInteractive)
        source = DispatchSource.makeReadSource(fileDescriptor: pipe.readEnd, queue: queue)
        var isFirst = true
        source.setEventHandler {
            var number: UInt8 = 0
            while read(pipe.readEnd, &number, 1) == 1 {
                guard let signal = signals.first(where: { $0.number == Int32(number) }) else {
                    continue
                }
                if !isFirst { _exit(signal.exitCode) }
                isFirst = false
                onSignal(signal)
            }
        }
        // The handler keeps the pipe alive until it runs, which is after the last event.
        source.setCancelHandler { withExtendedLifetime(pipe) {} }
        source.activate()
        for signal in signals { Self.handle(signal.number, with: Self.handler) }
    }

    /// Restores the default action of the signals, which ends the process.
    package func end() {
        for signal in signals { Self.handle(signal.number, with: SIG_DFL) }
        Self.pipe.store(-1, ordering: .sequentiallyConsistent)
        source.cancel()
    }

    /// Lets SIGINT and SIGTERM end this process with exit code 0 until a watch begins.
    ///
    /// A service calls this when it starts. So it ends in the same way at any time, also while it
    /// still opens its log and has nothing to stop.
    package static func succeedUntilWatched() {
        for signal in [StopSignal.interrupt, .terminate] {
            handle(signal.number, with: { _ in _exit(0) })
        }
    }

    /// Lets a signal have the effect of SIGTERM.
    package static func treatAsTerminate(_ number: Int32) {
        handle(number, with: { _ in kill(getpid(), SIGTERM) })
    }

    private static let handler: @convention(c) (Int32) -> Void = { number in
        let saved = errno
        var byte = UInt8(truncatingIfNeeded: number)
        write(StopSignalWatch.pipe.load(ordering: .sequentiallyConsistent), &byte, 1)
        errno = saved
    }

    /// Whether the process ignores the signal. The parent may want this process to survive the
    /// terminal, like `nohup`.
    package static func isIgnored(_ number: Int32) -> Bool {
        var action = sigaction()
        sigaction(number, nil, &action)
        let ignored = unsafeBitCast(SIG_IGN, to: Int.self)
        return unsafeBitCast(action.__sigaction_handler.sa_handler, to: Int.self) == ignored
    }

    private static func handle(_ number: Int32, with handler: __sighandler_t?) {
        var action = sigaction()
        action.__sigaction_handler.sa_handler = handler
        action.sa_flags = SA_RESTART
        sigaction(number, &action, nil)
    }
}
