internal import Glibc
package import MusterModel
internal import MusterRuntime

/// What an agent tells its `ServerSupervisor`, by files in the data directory.
///
/// An order to start counts once, so a disk that is emptied later never starts as the old member. An
/// order to stop lasts for as long as the data, also after a restart.
///
/// Each order is a `SupervisorFile`, so no other file is obeyed, replaced or removed.
package struct SupervisorOrders: ServerControl {
    private let start: SupervisorFile
    private let stop: SupervisorFile
    /// The supervisor gives `stop` this name when the server has ended.
    private let stopped: SupervisorFile
    private var variables: [String] = []
    /// The settings with which the supervisor would start the server.
    package var settings: @Sendable () async -> [EngineSetting]? = { nil }

    package init(in folder: String) {
        let heading = "An order of Muster's agent for its server."
        start = SupervisorFile(folder + "/muster-start", heading: heading)
        stop = SupervisorFile(folder + "/muster-stop", heading: heading)
        stopped = SupervisorFile(folder + "/muster-stopped", heading: heading)
    }

    // MARK: The agent

    /// The supervisor starts a server with data again.
    package var restartsServer: Bool { true }

    /// As `ServerControl` has it.
    package func with(_ variables: [String]) -> SupervisorOrders {
        var other = self
        other.variables += variables
        return other
    }

    /// A supervisor needs no hooks.
    package func missing(_ names: [String]) -> [NodeProblem] { [] }

    /// The supervisor has checked the program at its own start.
    package func checkStart(after seen: NodeObservation) async -> StartProspect {
        StartProspect(settings: await settings())
    }

    /// As `ServerControl` has it.
    package func carryOutHere(_ work: Work, progress: @escaping @Sendable (CopyProgress) -> Void)
        async
        -> CommandOutcome
    {
        switch work.command.action {
        case .startMember: await startServer()
        case .stopMember: await give(stop)
        default: .succeeded(detail: "")
        }
    }

    /// Lets the supervisor start the server with the variables.
    package func startServer() async -> CommandOutcome { await give(start) }

    /// The same for a server that runs.
    package func restartServer() async -> CommandOutcome {
        let outcome = await give(stop)
        guard case .succeeded = outcome else { return outcome }
        return await give(start)
    }

    private func give(_ order: SupervisorFile) async -> CommandOutcome {
        do throws(LocalProblem) {
            try await BlockingThread.run { () throws(LocalProblem) in
                try stopped.checkName()
                try order.write(variables)
            }
        } catch {
            return .failed(.failed, error.description)
        }
        let end = ContinuousClock.now + SupervisedServer.stopLimit * 2
        while .now < end, !Task.isCancelled {
            if !LocalFile.exists(order.path) { return .succeeded(detail: "") }
            // The loop ends if the task was cancelled.
            try? await Task.sleep(for: .milliseconds(50))
        }
        order.remove()
        return .unknown(detail: "the process that runs the server has not taken \(order.path)")
    }

    // MARK: The supervisor

    /// Takes the order to start; nil if there is none.
    func takeStart() -> [String]? {
        // The agent reports an order that is not taken.
        guard let variables = start.variables, start.remove() else { return nil }
        return variables
    }

    var isToStop: Bool { stop.variables != nil }

    /// Whether the server has stopped by an order, and stays stopped.
    package var isStopped: Bool { stopped.variables != nil }

    func confirmStop() {
        if isToStop, isStopped || !LocalFile.exists(stopped.path) {
            rename(stop.path, stopped.path)
        }
    }

    func forgetStop() { stopped.remove() }
}
