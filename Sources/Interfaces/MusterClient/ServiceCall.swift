internal import MusterAgent
internal import MusterModel

/// Calls the code of a service with a time limit, and translates its errors for the agent.
enum ServiceCall {
    static let timeMax = Duration.seconds(60)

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

    static func cancelled<Result: Sendable>(
        after limit: Duration?, _ body: @escaping @Sendable () async throws -> Result
    ) async throws -> Result {
        guard let limit else { return try await body() }
        return try await withThrowingTaskGroup { tasks in
            defer { tasks.cancelAll() }
            tasks.addTask { try await body() }
            tasks.addTask {
                try await Task.sleep(for: limit)
                throw ClientError.unavailable("the work has not ended within \(limit)")
            }
            guard let result = try await tasks.next() else { throw CancellationError() }
            return result
        }
    }
}
