import Glibc
import MusterAPI
import MusterCommandLine
import MusterLogChoice
import MusterModel
import MusterReading
import MusterRequests

/// Sends the requests of a command, which runs in a shell or for a client of the HTTP API.
struct CommandRequester: Requester {
    let call: Invocation

    var context: ProcessContext { call.context }
    /// A server runs a request only for the owner of a token.
    var isAuthenticated: Bool { isInServer }
    var credential: String? { SharedLog.credential }
    var isInShell: Bool { !isInServer }

    private var isInServer: Bool { SharedLog.current != nil }

    func withQuery<Result>(
        for access: LogChoice.Access, _ body: (Query) async throws -> Result
    ) async throws -> Result {
        try await call.withLog(for: access) { log in try await body(Query(call, log)) }
    }
}

extension RequestRun {
    /// A run for a command, which obeys its `--dry-run`.
    init(
        call: Invocation, request: Request, limit: Duration?, showsProgress: Bool = false,
        sent: SentRequests = SentRequests()
    ) {
        self.init(
            request, from: CommandRequester(call: call), limit: limit, isDry: call.flag("dry-run"),
            showsProgress: showsProgress, sent: sent)
    }
}
