package import MusterAgent
internal import MusterModel

extension RabbitExecutor {
    /// As `Executor` has it. Without hooks, somebody else starts the broker.
    package func checkStart(after seen: NodeObservation) async -> StartProspect {
        guard seen.problems.contains(where: { $0.code == .serverDown }) else {
            return StartProspect()
        }
        return await hooks?.checkStart(after: seen) ?? StartProspect()
    }
}
