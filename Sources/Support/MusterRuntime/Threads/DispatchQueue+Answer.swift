package import Dispatch

extension DispatchQueue {
    /// Runs a blocking call on this queue, and waits for its result without blocking a thread of
    /// the cooperative pool.
    package func answer<Answer: Sendable, Problem: Error>(
        _ call: @escaping @Sendable () throws(Problem) -> Answer
    ) async throws(Problem) -> Answer {
        let result: Result<Answer, Problem> = await withCheckedContinuation { waiting in
            async { waiting.resume(returning: Result(catching: call)) }
        }
        return try result.get()
    }
}
