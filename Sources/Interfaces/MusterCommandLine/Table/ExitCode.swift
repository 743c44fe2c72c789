/// The exit codes. Scripts rely on them.
package enum ExitCode: Int32, CaseIterable, Sendable {
    case ok = 0
    /// An error without its own code.
    case failed = 1
    case unhealthy = 3
    case unreachable = 4
    case notFound = 5
    case conflict = 6
    case notPermitted = 7
    case timedOut = 8
    case altered = 9
    case unconfirmed = 10
    case usage = 64
    case interrupted = 130
    case terminated = 143

    /// The description in help texts.
    package var summary: String {
        switch self {
        case .ok: "success"
        case .failed: "any other error"
        case .unhealthy: "a problem was found"
        case .unreachable: "the log cannot be reached, opened, read or written"
        case .notFound: "no cluster, node, record or other item with this name"
        case .conflict: "refused, because the state of the cluster does not allow it or has changed"
        case .notPermitted: "no permission to use the file, log or topic"
        case .timedOut: "the time limit was exceeded; the operation may still succeed later"
        case .altered: "the journal was changed or truncated, or its decisions are inconsistent"
        case .unconfirmed:
            "the journal has decisions of an earlier version that this one would make differently"
        case .usage: "the command line or the configuration is invalid"
        case .interrupted: "stopped by SIGINT"
        case .terminated: "stopped by SIGTERM"
        }
    }
}
