internal import MusterModel

/// The one server of a node that serves all its groups, started by the program `startServer`.
///
/// Muster starts the members of each group with a command of its own. Only the first of them runs
/// the program. Commands that come meanwhile get its result.
actor HookServer {
    private var starting: (store: StoreID, task: Task<CommandOutcome, Never>)?
    /// The disk for which the server was started, until it is stopped.
    private var started: StoreID?

    /// Starts the server unless it was started for this disk.
    ///
    /// - Parameter isStopped: whether the servers of the node are known to be stopped.
    func start(
        for store: StoreID, isStopped: Bool, _ run: @escaping @Sendable () async -> CommandOutcome
    ) async -> CommandOutcome {
        while let other = starting, other.store != store { _ = await other.task.value }
        if starting == nil {
            if started == store, !isStopped {
                return .succeeded(detail: "the node's server was started already")
            }
            starting = (store, Task { await run() })
        }
        guard let task = starting?.task else { return .unknown(detail: "the start was lost") }
        let outcome = await withTaskCancellationHandler {
            await task.value
        } onCancel: {
            task.cancel()
        }
        if starting?.task == task { starting = nil }
        if case .succeeded = outcome { started = store }
        return outcome
    }

    func stopped() { started = nil }
}
