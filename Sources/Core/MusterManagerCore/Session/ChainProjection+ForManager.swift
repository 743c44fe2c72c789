internal import MusterChain
internal import MusterLog

extension ChainProjection {
    /// The projection from which a manager continues.
    ///
    /// - Parameter partitions: nil for the whole journal.
    /// - Throws: `ManagerError.halted` if inputs are lost, and errors of the journal and the log.
    static func forManager(of log: any EventLog, partitions: Set<Int32>? = nil) async throws -> Self
    {
        var loader = ChainLoader<State>()
        loader.decoding.isForPeople = false
        loader.partitions = partitions
        let projection = try await loader.load(log)
        let lost = try await LostInputs.all(in: projection, of: log)
        guard lost.isEmpty else { throw ManagerError.halted(LostInputs.advice(lost)) }
        return projection
    }
}
