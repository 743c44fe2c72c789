import MusterAPI
import MusterCommandLine
import MusterHTTP
import MusterLog
import MusterLogChoice
import MusterReading
import MusterRuntime

/// The command `serve`: the console and the HTTP API.
enum ServeCommand {
    static let command = Command(
        "serve", "serve the web console, the HTTP API and metrics",
        discussion: """
            Reads the log itself. It works on any machine that can reach the log, even if no \
            manager runs. If the log does not exist yet, or does not answer, the command waits for \
            it. It accepts only connections from this machine, unless --listen names another \
            address.
            """,
        examples: [
            .init("serve", "serve on http://127.0.0.1:6878"),
            .init(
                "serve --listen 0.0.0.0:6878 --listen-name muster.example.com",
                "serve on all networks"),
        ],
        options: [ListenOptions.console(isSetting: true)] + ListenOptions.further + [
            CommandOption(
                flag: "allow-requests",
                summary: "accept requests for changes from users with a token",
                isSetting: true),
            CommandOption(
                "tokens", value: "FILE", .file,
                "the file with the users who may send requests: a name and a token on each line",
                isSetting: true),
        ],
        exitCodes: [.notPermitted, .notFound, .interrupted, .terminated]
    ) { call in
        StopSignalWatch.succeedUntilWatched()
        let tokens = try tokens(call)
        let router = try ListenOptions.router(
            call, .console(Table.api, allowsRequests: tokens != nil))
        guard let settings = try ListenOptions.settings(call) else { return .ok }
        let access: LogChoice.Access = tokens == nil ? .read : .write
        let log = SharedLog(takesRequests: tokens != nil, logger: call.logger) {
            try await open(call, for: access)
        }
        do {
            try await log.openNow()
            try await run(call, log, settings, router, tokens)
        } catch {
            await log.close()
            throw CommandError.of(error)
        }
        await log.close()
        return .ok
    }

    private static func open(
        _ call: Invocation, for access: LogChoice.Access
    ) async throws -> any EventLog {
        // Opening for requests would create a missing log.
        let log = try await call.openLog(for: .read)
        if access == .read { return log }
        await log.close()
        return try await call.openLog(for: access)
    }

    private static func tokens(_ call: Invocation) throws -> TokenFile? {
        guard call.flag("allow-requests") else { return nil }
        guard let path = call.text("tokens") else {
            throw CommandError.usage(
                "--allow-requests needs --tokens",
                advice: "name a file with a line for each person: alice, and what this prints: "
                    + "openssl rand -hex 32")
        }
        let tokens = TokenFile(path, call.context)
        if try !tokens.check() {
            call.output.note("\(path) contains no users yet, so all requests are refused")
        }
        return tokens
    }

    private static func run(
        _ call: Invocation, _ log: SharedLog, _ settings: HTTPSettings, _ router: ServeRouter,
        _ tokens: TokenFile?
    ) async throws {
        let console = ConsoleServer(call, router, log, tokens: tokens)
        let server = try HTTPServer.start(settings, console.reply)
        let begin: @Sendable () -> Void = {
            let scheme = settings.security == nil ? "http" : "https"
            call.output.note("serving \(scheme)://\(server.address)\(router.home)")
            if !settings.address.isLocal, settings.security?.authorities == nil {
                call.output.note(
                    "everybody who can reach this address can read all clusters of the log")
            }
            call.supervisor?.tell(.ready)
        }
        // A signal stops the services properly from here on, so who reads the note may send one.
        try await call.run(console.services(server, begin: begin))
    }
}
