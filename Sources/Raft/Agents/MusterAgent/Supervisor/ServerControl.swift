package import MusterModel

/// Starts, stops and clears the server of a node for a built-in engine: hooks, or a `ServerSupervisor`.
package protocol ServerControl: Sendable {
    /// The same with additional variables, `NAME=VALUE`.
    func with(_ variables: [String]) -> Self

    /// Why commands with these names would fail; empty if no reason is known.
    func missing(_ names: [String]) -> [NodeProblem]

    /// As `Executor` has it.
    func checkStart(after seen: NodeObservation) async -> StartProspect

    /// Carries out `startMember`, `stopMember` or `prepareNode`.
    func carryOutHere(_ work: Work, progress: @escaping @Sendable (CopyProgress) -> Void) async
        -> CommandOutcome

    /// Whether a server that does not run may start at any moment, unless it was stopped.
    var restartsServer: Bool { get }
}

extension HookExecutor: ServerControl {
    /// Hooks start a server only by a command.
    package var restartsServer: Bool { false }
}
