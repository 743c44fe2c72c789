package import MusterAgent
package import MusterModel

extension RabbitExecutor {
    /// As `Executor` has it. Without hooks, somebody else starts the broker.
    package func problemsAtStart(after seen: NodeObservation) async -> [NodeProblem] {
        guard seen.problems.contains(where: { $0.code == .serverDown }) else { return [] }
        return await hooks?.problemsAtStart(after: seen) ?? []
    }
}
