import MusterAPI
import MusterCommandLine
import MusterFollow
import MusterLog
import MusterLogChoice
import MusterMember
import MusterReading
import MusterRuntime
import MusterValues

/// The command `follow`: the members that should get traffic, for a file or a command.
enum FollowCommand {
    static let command = Command(
        "follow", "keep a file or a command up to date with the ready members of a list",
        discussion: """
            Gives the whole list, by name, at the start and after each change. Without --to and --then, \
            it prints the list. It reads only the topic members, so the credential of a node is enough.

            A file is replaced by a rename, and only if its bytes differ. The commands run in the shell, \
            one at a time. They get the list as JSON on their input, its version in MUSTER_LIST_VERSION, \
            and the file in MUSTER_LIST_FILE. A failed command is tried again after a growing pause.

            While the log or the managers are away, the last file stays. If most members fall silent at \
            once, the silent ones stay in the list. A member is left out of lines if one of its values is \
            missing, or has other characters than letters, digits and ._-:/
            """,
        examples: [
            .init("follow --cluster web --once", "print the addresses of the ready members"),
            .init(
                "follow --cluster web --each 'server {address};' --to web.inc --then 'nginx -s reload'",
                "keep the servers of nginx up to date"),
            .init(
                "follow --cluster web --format prometheus --to web.json",
                "keep the targets of Prometheus up to date"),
            .init(
                "follow --cluster web --where tier=gold --then ./rebalance",
                "run a program with the members that have a label"),
        ],
        options: [
            CommandOption(
                "cluster", "c", value: "CLUSTER", .listed(by: ["clusters"]), "the name of the list",
                isSetting: true),
            CommandOption(flag: "once", summary: "end after the first list"),
            CommandOption(
                "where", value: "KEY=VALUE", .pair, "only the members with this label",
                repeats: true),
            CommandOption(
                "each", value: "LINE", .text,
                "the line of each member, with \(LinePattern.placeholders); default: its address"),
            CommandOption(
                "head", value: "LINE", .text, "a line before those of the members", repeats: true),
            CommandOption(
                "format", value: "FORMAT", .word(["lines", "json", "prometheus"]),
                "the form of the list; default: lines"),
            CommandOption("to", value: "FILE", .file, "the file that gets the list"),
            CommandOption(
                "validate", value: "COMMAND", .text,
                "checks the new file, which is $MUSTER_LIST_FILE; if it fails, the old file stays"),
            CommandOption(
                "then", value: "COMMAND", .text, "runs at the start, and after each change"),
            CommandOption(
                "command-limit", value: "TIME", .duration, "the time limit of each command",
                default: "30s"),
            CommandOption(flag: "allow-empty", summary: "write the file also if the list is empty"),
        ],
        exitCodes: [.unhealthy, .notFound, .notPermitted, .interrupted, .terminated]
    ) { call in
        let options = try FollowOptions(call)
        do {
            if call.flag("once") { return try await once(options, call) }
            StopSignalWatch.succeedUntilWatched()
            try await call.run([Service("follow") { try await follow(options, call) }])
            return .ok
        } catch {
            throw translated(CommandError.of(error))
        }
    }

    private static func once(_ options: FollowOptions, _ call: Invocation) async throws -> ExitCode
    {
        let list = try await call.withLog(for: .read) { log in
            let feed = MemberFeed(options.cluster, log: log, logger: call.logger)
            return Endpoints(try await feed.membership(), where: options.labels)
        }
        guard list.isKnown else {
            throw CommandError(
                .notFound, "the topic members has no node of \(options.cluster.text)",
                advice: "`muster clusters` lists the clusters")
        }
        var (outlet, report) = (FollowOutlet(options, call), Follower.Report(call.output.note))
        let outcome = try await outlet.deliver(list)
        report.update(list, outcome)
        return outcome.failure != nil ? .failed : outcome.isWithheld ? .unhealthy : .ok
    }

    private static func follow(_ options: FollowOptions, _ call: Invocation) async throws {
        let log = try await openLog(call)
        let feed = MemberFeed(options.cluster, log: log, logger: call.logger)
        let watch = Task { try await LogWatch(log, say: call.output.note).run() }
        defer { watch.cancel() }
        var outlet = FollowOutlet(options, call)
        try await Follower(feed.endpoints(where: options.labels), say: call.output.note).run {
            list in
            let outcome = try await outlet.deliver(list)
            call.supervisor?.tell(.ready)
            return outcome
        }
        await feed.close()
    }

    /// A follower may start during an outage of the log.
    private static func openLog(_ call: Invocation) async throws -> any EventLog {
        var notices = Notices(call.output.note)
        while true {
            do {
                return try await call.openLog(for: .read)
            } catch let error as LogError where error.isTransient {
                notices.update(["the log does not answer, so the last list stays"])
                try await Task.sleep(for: .seconds(1))
            }
        }
    }

    private static func translated(_ error: any Error) -> any Error {
        switch error {
        case ClientError.invalid:
            CommandError(
                .conflict, "this is a Raft cluster, and only a list of members can be followed",
                advice: "`muster watch` prints its changes")
        case let error as ClientError: CommandError(.unreachable, "\(error.description)")
        default: error
        }
    }
}
