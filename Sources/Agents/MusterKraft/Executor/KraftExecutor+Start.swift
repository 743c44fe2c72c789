package import MusterAgent
package import MusterModel

extension KraftExecutor {
    /// As `Executor` has it. Without hooks, somebody else starts the controller.
    package func problemsAtStart(after seen: NodeObservation) async -> [NodeProblem] {
        // The observation reports a disk that cannot be read.
        guard seen.problems.contains(where: { $0.code == .serverDown }), let disk = try? disk()
        else { return [] }
        return await hooks?.with(variables(disk)).problemsAtStart(after: seen) ?? []
    }
}
