import Glibc
import MusterAPI
import MusterCommandLine
import MusterLog
import MusterLogChoice
import MusterManager
import MusterRuntime
import Synchronization

/// The command `manager`: runs a manager until it is stopped.
enum ManagerCommand {
    static let group = CommandOption(
        "manager-group", value: "NAME", .text,
        "the name of the consumer group in which the managers share the partitions",
        default: "muster", isSetting: true)

    static let command = Command(
        "manager", "run a manager, which decides about membership changes",
        discussion: """
            Any number of managers can run on one log. If one of them fails, the others take over \
            its work. The command creates the log if it does not exist. If no option, variable or \
            file names a log, it asks on a terminal before it creates one in the current folder. \
            SIGTERM and SIGINT stop \
            the manager after it has read back its last records and written a checkpoint. If the \
            log takes no records, it stops after a few seconds without them. A second signal ends it immediately.
            """,
        examples: [
            .init("manager --log sqlite:muster.db", "use a log file in the current folder"),
            .init(
                "manager --serve-log 0.0.0.0:6878", "let other machines reach the log over HTTPS"),
        ],
        options: [
            CommonOptions.partitions, CommonOptions.replication,
            group,
            CommandOption(
                "checkpoint-interval", value: "TIME", .duration,
                "the interval between checkpoints, and the shortest interval between snapshots",
                default: "5s",
                isSetting: true),
            CommandOption(
                flag: "allow-short-removal-delay",
                summary: "accept removal delays below 60 s, for tests and demonstrations",
                isSetting: true),
        ] + ListenOptions.monitoring + LogServer.options + KubernetesServices.options,
        exitCodes: [.notPermitted, .interrupted, .terminated]
    ) { call in
        try confirmNewLog(call)
        try await KubernetesServices.prepare(call)
        let warnings = KubernetesWarnings(call.logger)
        var options = try options(call, warnings)
        let counts = Mutex(ManagerCounts())
        let judgement = Mutex<LogJudgement?>(nil)
        let monitoring = try MonitoringServer(call) { page in
            counts.withLock { $0 }.write(to: &page)
            LogFindingMetrics(judgement.withLock { $0 }).write(to: &page)
        }
        options.onJudgement = { new in
            judgement.withLock { $0 = new }
            monitoring.setSuspended(because: new.suspensions.first?.sentence)
        }
        options.onTurn = { loop, partitions in
            counts.withLock { $0 = ManagerCounts(loop: loop, partitions: partitions) }
        }
        let ready = Mailbox<Void>()
        options.onReady = {
            monitoring.setReady()
            ready.send(())
        }
        return try await call.withLog(for: .write) { log in
            call.logger.notice("the log is \(fullName(of: log.url))")
            let manager = Manager(log: log, options: options, logger: call.logger)
            let shared = SharedLog(takesRequests: true, logger: call.logger) {
                // Until then, the log may have no journal.
                _ = await ready.next()
                try Task.checkCancellation()
                return log
            }
            var server = try LogServer.services(call, shared)
            if server.isEmpty, KubernetesServices.isWanted(call) {
                server = [Service("log") { await shared.run() }]
            }
            server += try KubernetesServices.services(call, shared, warnings: warnings)
            try await monitoring.run(
                "manager", on: log, obstacle: { await StopObstacle.wait(in: log) }, beside: server,
                own: LogServer.securityOfMonitoring(call)
            ) { try await manager.run() }
            return .ok
        }
    }

    private static func options(_ call: Invocation, _ warnings: KubernetesWarnings) throws
        -> ManagerOptions
    {
        var options = ManagerOptions()
        options.partitions = call.number("partitions").map { Int32(clamping: $0) }
        options.replication = try call.replication()
        options.group = call.text(group.name) ?? options.group
        options.checkpointInterval =
            call.duration("checkpoint-interval") ?? options.checkpointInterval
        options.allowsShortRemovalDelay = call.flag("allow-short-removal-delay")
        options.version = call.program.version
        options.warning = try LogServer.warningOfNewJournal(call)
        options.currentWarning = { LogServer.warningOfCertificate }
        options.problem = { warnings.sentences.joined(separator: "; ") }
        return options
    }

    /// Asks a person before a log is created that nothing names. Other callers cannot answer, and
    /// get the log.
    private static func confirmNewLog(_ call: Invocation) throws(CommandError) {
        guard case .builtIn = call.configuration[CommonOptions.log.name].origin,
            let url = call.text(CommonOptions.log.name),
            access(String(url.dropFirst(sqlite.count)), F_OK) != 0,
            isatty(STDIN_FILENO) == 1, call.context.errorIsTerminal
        else { return }
        call.output.note("no log is named; create \(fullName(of: url))? [y/N]")
        if ["y", "yes"].contains((readLine() ?? "").lowercased()) { return }
        throw .usage(
            "no log was created",
            advice: "name the log with --log, for example kafka://HOST:PORT/PREFIX or sqlite:PATH")
    }

    private static let sqlite = "sqlite:"

    /// The URL of a log, with the current folder if it has a relative path.
    private static func fullName(of url: String) -> String {
        guard url.hasPrefix(sqlite), !url.hasPrefix(sqlite + "/"),
            let folder = realpath(".", nil)
        else { return url }
        defer { free(folder) }
        return sqlite + String(cString: folder) + "/" + url.dropFirst(sqlite.count)
    }
}
