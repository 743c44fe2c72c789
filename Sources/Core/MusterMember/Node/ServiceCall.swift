/// Calls the code of a service with a time limit.
package enum ServiceCall {
    package static let timeMax = Duration.seconds(60)

    /// - Parameter limit: nil for none.
    package static func cancelled<Result: Sendable>(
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
