/// How a process has ended.
package enum ProcessEnd: Hashable, Sendable, CustomStringConvertible {
    case exited(Int32)
    case signalled(Int32)
    /// The system keeps no exit code if the parent of this process ignores SIGCHLD.
    case unknown

    /// - Parameter status: as `waitpid` tells it. The low bits are the signal, and those above them the exit code.
    init(status: Int32) {
        let signal = status & 0x7F
        self = signal == 0 ? .exited(status >> 8 & 0xFF) : .signalled(signal)
    }

    /// The number that a shell would report.
    package var code: Int32 {
        switch self {
        case .exited(let code): code
        case .signalled(let signal): 128 + signal
        case .unknown: 127
        }
    }

    /// A part of a sentence.
    package var description: String {
        switch self {
        case .exited(let code): "has ended with exit code \(code)"
        case .signalled(let signal): "has ended by signal \(signal)"
        case .unknown: "has ended, and its exit code is not known"
        }
    }
}
