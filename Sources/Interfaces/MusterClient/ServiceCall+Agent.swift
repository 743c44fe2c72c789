internal import MusterAgent
internal import MusterModel

// Translates the errors of a service for the agent.
extension ServiceCall {
    static func observation(_ body: @escaping @Sendable () async throws -> NodeObservation)
        async throws(ExecutorProblem) -> NodeObservation
    {
        do {
            return try await cancelled(after: timeMax, body)
        } catch {
            throw .unavailable("the service cannot tell its state: \(error)")
        }
    }

    /// - Parameters:
    ///   - limit: nil for none.
    ///   - body: returns the last entry of the data, if it has copied a Raft group.
    static func outcome(
        within limit: Duration? = timeMax, _ body: @escaping @Sendable () async throws -> LogIndex?
    ) async -> CommandOutcome {
        do {
            return .succeeded(detail: "", index: try await cancelled(after: limit, body))
        } catch let refusal as CommandRefusal {
            return .failed(.failed, retryable: refusal.isRetryable, refusal.reason)
        } catch {
            return .unknown(detail: "\(error)")
        }
    }
}
