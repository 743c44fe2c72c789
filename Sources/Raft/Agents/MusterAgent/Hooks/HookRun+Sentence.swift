extension HookRun.End {
    /// How the program ended, as a part of a sentence after its name.
    ///
    /// - Parameters:
    ///   - limit: the time limit of the run.
    ///   - isCopy: whether progress starts the limit again.
    func sentence(limit: Duration, isCopy: Bool = false) -> String {
        switch self {
        case .exited(let code): "ended with \(code)"
        case .signalled(let number): "was ended by the signal \(number)"
        case .timedOut:
            isCopy
                ? "took too long and was ended: it reported no progress for \(limit)"
                : "took too long and was ended: it had not finished after \(limit)"
        case .endless:
            "took too long and was ended: it still reported progress, but did not finish"
        case .flooded: "wrote too much and was ended: a program may write 1 MiB"
        case .abandoned: "was ended with the agent"
        case .notStarted(let reason): "could not be started: \(reason)"
        }
    }
}
