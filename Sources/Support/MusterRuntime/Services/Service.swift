/// A long-running part of the program: a name and a function `run` that works until it is
/// cancelled.
package struct Service: Sendable {
    /// The name in log lines and errors.
    package let name: String

    let run: @Sendable () async throws -> Void

    /// - Parameter run: works until its task is cancelled, then finishes its work in order and
    ///   returns or throws `CancellationError`. If it returns earlier, the whole program stops. If
    ///   it throws, the program stops with this failure.
    package init(_ name: String, run: @escaping @Sendable () async throws -> Void) {
        self.name = name
        self.run = run
    }
}

/// A service threw an error, which stops the program.
package struct ServiceFailure: Error, CustomStringConvertible {
    package let service: String
    package let error: any Error

    package var description: String { "\(service): \(error)" }
}

/// Why the services were stopped.
package enum StopCause: Hashable, Sendable {
    /// A signal was received.
    case signal(StopSignal)
    /// `StopRequest.stop()` was called, or the task was cancelled.
    case asked
    /// The named service has finished.
    case ended(service: String)
    /// The named service threw an error.
    case failed(service: String)
}
