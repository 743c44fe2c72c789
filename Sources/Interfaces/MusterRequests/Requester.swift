package import MusterCommandLine
package import MusterLogChoice
import MusterModel
package import MusterReading
import MusterWire

/// The origin of requests: a command, or the gate for Kubernetes.
package protocol Requester: Sendable {
    /// The clock, and the place for warnings and progress.
    var context: ProcessContext { get }
    /// Whether this process has checked the name in which it asks.
    var isAuthenticated: Bool { get }
    /// The credential that a server has checked for the request; nil if there is none.
    var credential: String? { get }
    /// Whether the requests are those of this process's user, so that sudo tells who asks.
    var isInShell: Bool { get }

    /// Runs `body` with the present state of the log. Errors of the log become a `CommandError`.
    func withQuery<Result>(
        for access: LogChoice.Access, _ body: (Query) async throws -> Result
    ) async throws -> Result
}

extension Requester {
    var sender: Request.Sender {
        var sender = Request.Sender.here(isAuthenticated: isAuthenticated)
        guard isInShell else { return sender }
        // A value that is no name tells nobody apart.
        sender.sudoUser = context.environment["SUDO_USER"].flatMap { try? Principal($0) }
        return sender
    }
}
