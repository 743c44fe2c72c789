internal import MusterJournal
internal import MusterLog

extension Projection {
    /// The projection from which a manager continues.
    ///
    /// - Throws: `ManagerError.halted` if inputs are lost, and errors of the journal and the log.
    static func forManager(of log: any EventLog) async throws -> Projection {
        let projection = try await ProjectionLoader().load(log)
        let lost = try await LostInputs.all(in: projection, of: log)
        guard lost.isEmpty else { throw ManagerError.halted(LostInputs.advice(lost)) }
        return projection
    }
}
