import MusterAPI
import MusterCommandLine
import MusterHTTP
import MusterLog
import MusterLogChoice
import MusterReading
import MusterRemote
import MusterRuntime

/// The command `serve`: the console and the HTTP API.
enum ServeCommand {
    private static let anonymous = CommandOption(
        flag: "allow-anonymous",
        summary: "let everybody who can reach --listen read all clusters, also from other machines",
        isSetting: true)

    static let command = Command(
        "serve", "serve the web console, the HTTP API and metrics",
        discussion: """
            Reads the log itself. It works on any machine that can reach the log, even if no \
            manager runs. If the log does not exist yet, or does not answer, the command waits for \
            it. It accepts only connections from this machine, unless --listen names another \
            address. That needs client certificates (--listen-authority), or --allow-anonymous. \
            With --serve-log in place of --listen, it also serves the log itself, and every \
            client needs a credential of `token create`.
            """,
        examples: [
            .init("serve", "serve on http://127.0.0.1:6878"),
            .init(
                "serve --serve-log 0.0.0.0:6878 --listen-name muster.example.com",
                "serve on all networks, to clients with a credential"),
        ],
        options: [ListenOptions.console(isSetting: true), anonymous] + ListenOptions.further
            + LogServer.options + KubernetesServices.options,
        exitCodes: [.notPermitted, .notFound, .interrupted, .terminated]
    ) { call in
        StopSignalWatch.succeedUntilWatched()
        try await KubernetesServices.prepare(call)
        let servesLog = try servesLog(call)
        let tokens = servesLog ? nil : try tokens(call)
        let writes = servesLog || tokens != nil || KubernetesServices.isWanted(call)
        if servesLog || tokens != nil, let url = call.text("log"), url.hasPrefix("https:") {
            // Everybody would write under the name of this server's credential.
            throw CommandError.of(RemoteLog.indirect(url))
        }
        let log = SharedLog(takesRequests: writes, logger: call.logger) {
            try await call.openLog(for: writes ? .publish : .read)
        }
        do {
            if servesLog {
                try await log.openNow()
                let server = try LogServer.services(call, log) { call.supervisor?.tell(.ready) }
                try await call.run(server + gate(call, log))
            } else {
                try await run(call, log, tokens)
            }
        } catch {
            await log.close()
            throw CommandError.of(error)
        }
        await log.close()
        return .ok
    }

    /// The command line decides if a file, perhaps the manager's, has the other address.
    private static func servesLog(_ call: Invocation) throws(CommandError) -> Bool {
        guard call.text(LogServer.address.name) != nil else { return false }
        if try isOfManager(call) { return false }
        guard case .line = call.configuration["listen"].origin else { return true }
        guard case .line = call.configuration[LogServer.address.name].origin else { return false }
        throw .usage("--serve-log also serves the console", advice: "omit --listen")
    }

    /// The manager of a SQLite log runs on this machine and reads the same file, so it needs the port.
    ///
    /// - Throws: unless the console has an address of its own.
    private static func isOfManager(_ call: Invocation) throws(CommandError) -> Bool {
        guard case .file(let path, _) = call.configuration[LogServer.address.name].origin,
            call.text("log")?.hasPrefix("sqlite:") == true
        else { return false }
        guard case .builtIn = call.configuration["listen"].origin else { return true }
        throw .usage(
            "serve-log in \(path) is the address of the manager, which serves the console too",
            advice: "use that console, or give this one another address with --listen")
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

    private static func run(_ call: Invocation, _ log: SharedLog, _ tokens: TokenFile?) async throws
    {
        let router = try ListenOptions.router(
            call, .console(Table.api, allowsRequests: tokens != nil))
        guard let settings = try ListenOptions.settings(call) else { return }
        let isPublic = !settings.address.isLocal && settings.security?.authorities == nil
        if isPublic, !call.flag(anonymous.name) {
            throw CommandError.usage(
                "everybody who can reach \(settings.address.description) could read all clusters of the log",
                advice:
                    "demand credentials with --serve-log in place of --listen, or certificates with --listen-authority; if the network or a proxy protects the address, add --allow-anonymous"
            )
        }
        try await log.openNow()
        let console = ConsoleServer(call, router, log, tokens: tokens)
        let server = try HTTPServer.start(settings, console.reply)
        let begin: @Sendable () -> Void = {
            let scheme = settings.security == nil ? "http" : "https"
            call.output.note("serving \(scheme)://\(server.address)\(router.home)")
            if isPublic {
                call.output.note(
                    "everybody who can reach this address can read all clusters of the log")
            }
            call.supervisor?.tell(.ready)
        }
        // A signal stops the services properly from here on, so who reads the note may send one.
        try await call.run(
            console.services(server, begin: begin) + gate(call, log))
    }

    /// The services for Kubernetes. Only a manager can pass their warnings on to `muster status`.
    private static func gate(_ call: Invocation, _ log: SharedLog) throws -> [Service] {
        try KubernetesServices.services(call, log, warnings: KubernetesWarnings(call.logger))
    }
}
