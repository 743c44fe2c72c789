internal import MusterModel

/// When may the executor make a repair that no command has asked for?
///
/// Only after the journal has recorded its announcement, so that `muster log` explains every change of the
/// engine. An announcement is a problem of the node, which says what the agent is about to do.
///
/// For example, an observation finds that RabbitMQ still counts a removed broker. The agent publishes that,
/// and the manager records it. The next observation that finds the same begins the repair.
struct RepairGate: Sendable {
    private var isRunning = false

    /// The repairs that begin now; nil if there are none.
    ///
    /// - Parameter recorded: the problems of the node in the members view.
    mutating func begin(_ offered: [NodeProblem], recorded: [NodeProblem]) -> [NodeProblem]? {
        let announced = offered.limited.filter { recorded.contains(where: $0.isSame) }
        if isRunning || announced.isEmpty { return nil }
        isRunning = true
        return announced
    }

    mutating func finish() { isRunning = false }
}
