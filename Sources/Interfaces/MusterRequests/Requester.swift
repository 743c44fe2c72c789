package import MusterCommandLine
package import MusterLogChoice
package import MusterReading

/// The origin of requests: a command, or the gate for Kubernetes.
package protocol Requester: Sendable {
    /// The clock, and the place for warnings and progress.
    var context: ProcessContext { get }
    /// Whether this process has checked the name in which it asks.
    var isAuthenticated: Bool { get }
    /// The credential that a server has checked for the request; nil if there is none.
    var credential: String? { get }
    /// Tells apart the permits that have the same principal; nil if the caller has no session.
    var session: UInt32? { get }

    /// Runs `body` with the present state of the log. Errors of the log become a `CommandError`.
    func withQuery<Result>(
        for access: LogChoice.Access, _ body: (Query) async throws -> Result
    ) async throws -> Result
}
