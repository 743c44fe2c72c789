import MusterAPI
import MusterAgent
import MusterCommandLine
import MusterGateway
import MusterHTTP
import MusterLog
import MusterLogChoice
import MusterModel
import MusterReading
import MusterRemote
import MusterRuntime

/// Serves the log over HTTPS with the console, in a manager or in `muster serve`.
enum LogServer {
    static let address = CommandOption(
        "serve-log", value: "HOST:PORT", .text,
        "serve the log and the console at this address, over HTTPS, to clients with a credential",
        isSetting: true)

    static let access = CommandOption(
        "access", value: "FOLDER", .directory,
        "the folder with the credentials and the key of --serve-log; default for SQLite: the "
            + "log's path and .access", isSetting: true)

    static let options = [
        address, access,
        CommandOption(
            flag: "allow-requests",
            summary: "accept requests for changes from the users of --tokens",
            isSetting: true),
        CommandOption(
            "tokens", value: "FILE", .file,
            "the file with the users who may send requests: a name and a token on each line",
            isSetting: true),
    ]

    /// Starts to listen, and returns the services that answer; none without `--serve-log`.
    static func services(
        _ call: Invocation, _ log: SharedLog, begin: @escaping @Sendable () -> Void = {}
    ) throws -> [Service] {
        if call.text(address.name) == nil { return [] }
        let folder = try folder(call)
        guard let settings = try using({ try settings(call, folder) }) else { return [] }
        let admission = ClientAdmission(folder, logger: call.logger, persons: try persons(call))
        let logEndpoint = LogEndpoint(admission) {
            do throws(CommandError) {
                return try log.log(for: .publish)
            } catch {
                throw LocalProblem(error.message.text)
            }
        }
        let router = try ListenOptions.router(call, .console(Table.api, allowsRequests: true))
        let console = ConsoleServer(
            call, router.withLog, log, tokens: nil, logEndpoint: logEndpoint)
        let server = try HTTPServer.start(settings, option: address.name, console.reply)
        let host = HostPort.text(names(call, settings.address)[0], server.address.port)
        let url = "https://" + host + router.home.dropLast()
        let isOwn = call.text("listen-certificate") == nil
        folder.note(url: url, certificate: isOwn ? settings.security?.certificate : nil)
        return console.services(server) {
            call.logger.notice("serving the log at \(url)", ["access": .text(folder.path)])
            begin()
        }
    }

    /// Gives the warning for a journal other than the one that the folder of `--access` has served. After a
    /// failed restore, a manager begins an empty journal, which looks well.
    static func warningOfNewJournal(_ call: Invocation) throws -> @Sendable (Identifier) -> String?
    {
        if call.text(address.name) == nil { return { _ in nil } }
        let folder = try folder(call)
        return { journal in
            folder.earlierJournal(than: "\(journal)").map { earlier in
                "this log has a new journal: the clients of \(folder.path) have known the journal "
                    + "\(earlier), and its decisions are not here; if a restore has failed, stop the "
                    + "manager and restore again; if the new journal is wanted, delete "
                    + "\(folder.journalPath) and restart the manager"
            }
        }
    }

    /// The warning if a certificate of this process ends soon; nil otherwise.
    static var warningOfCertificate: String? { ServedCertificates.warning?.sentence }

    /// Client certificates need TLS at the manager's `--listen` too. It then has the same certificate.
    static func securityOfMonitoring(_ call: Invocation)
        -> (@Sendable (MusterHTTP.ListenAddress) throws -> HTTPSettings.Security)?
    {
        if call.text(address.name) == nil || call.text("listen-authority") == nil { return nil }
        return { try folder(call).security(names: names(call, $0)) }
    }

    /// The folder of `--access`.
    static func folder(_ call: Invocation) throws -> AccessFolder {
        if let path = call.text(access.name) { return AccessFolder(path) }
        guard let file = try call.logFile() else {
            throw CommandError.usage(
                "--access is missing",
                advice: "name the folder for the credentials, on the machine that serves the log")
        }
        return AccessFolder(file + ".access")
    }

    /// Turns the errors of that folder into those for an operator.
    static func using<Answer>(_ body: () throws -> Answer) throws -> Answer {
        do {
            return try body()
        } catch let problem as LocalProblem {
            throw CommandError(problem, "the folder of --access cannot be used")
        }
    }

    private static func settings(_ call: Invocation, _ folder: AccessFolder) throws -> HTTPSettings?
    {
        try folder.prepare()
        _ = try folder.grants()
        return try ListenOptions.settings(call, option: address.name) {
            try folder.security(names: names(call, $0))
        }.map(LogEndpoint.adjusted)
    }

    /// The names by which clients may know this server, the likeliest first.
    private static func names(_ call: Invocation, _ address: MusterHTTP.ListenAddress) -> [String] {
        (call.texts("listen-name") + [address.host, SystemName.host, "localhost", "127.0.0.1"])
            .filter { !["", "0.0.0.0", "::"].contains($0) }
    }

    /// The users of `--tokens`. As in every server, they send requests only with `--allow-requests`.
    private static func persons(_ call: Invocation) throws -> @Sendable () -> [Grant] {
        guard let path = call.text("tokens") else { return { [] } }
        let file = TokenFile(path, call.context)
        let role: CredentialOwner.Role = call.flag("allow-requests") ? .operator : .reader
        _ = try file.check()
        // While the file cannot be read, none of its tokens counts.
        return { (try? file.grants(as: role)) ?? [] }
    }
}
