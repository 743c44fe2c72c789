internal import MusterLog

extension LogError {
    /// Repeats a call with growing pauses for as long as its error is transient.
    static func waitingOut<Result>(_ call: () async throws -> Result) async throws -> Result {
        var pause = Duration.milliseconds(100)
        while true {
            do {
                return try await call()
            } catch let error as LogError where error.isTransient {
                try await Task.sleep(for: pause)
                pause = min(pause * 2, .seconds(5))
            }
        }
    }
}
