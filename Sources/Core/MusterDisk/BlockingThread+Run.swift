package import MusterRuntime

extension BlockingThread {
    /// Runs a blocking operation on its own thread and waits for its result, even if the task is
    /// cancelled.
    package static func run<Value: Sendable, Failure: Error>(
        _ body: @escaping @Sendable () throws(Failure) -> Value
    ) async throws(Failure) -> Value {
        let result: Result<Value, Failure> = await withCheckedContinuation { waiting in
            start { waiting.resume(returning: Result(catching: body)) }
        }
        return try result.get()
    }
}
