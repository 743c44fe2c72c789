package import MusterAgent
internal import MusterModel

extension KraftExecutor {
    /// As `Executor` has it. Without hooks, somebody else starts the controller.
    package func checkStart(after seen: NodeObservation) async -> StartProspect {
        // The observation reports a disk that cannot be read.
        guard seen.problems.contains(where: { $0.code == .serverDown }), let disk = try? disk()
        else { return StartProspect() }
        return await hooks?.with(variables(disk)).checkStart(after: seen) ?? StartProspect()
    }
}
