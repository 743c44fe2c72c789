import MusterCommandLine
import MusterModel
import MusterRuntime
import MusterViews
import MusterWire

/// Facts from agents about groups and copies.
extension PublishCommands {
    static let aboutGroups = [observed, deleted, syncStarted, synced, syncFailed]

    private static let incarnation = CommandOption(
        "incarnation", value: "NAME", .text,
        "tells the group from earlier and later ones with its name")

    private static let observed = fact(
        "group-observed", "report the state of a group, as observed by a node's agent",
        discussion: """
            A leader reports more than other members: --configuration, --commit and one --member \
            for each member describe the committed configuration. Use --soft if the leader, the \
            term and the configuration have not changed since the last report on the topic events. \
            The report then goes to the topic heartbeats.
            """,
        example: (
            "--group g1 --state leader --term 3 --leader n1"
                + " --confirmed --change-permitted --configuration 3.7 --commit 100"
                + " --member node=n1,role=voter,match=100,contact=0",
            "report that n1 is the leader of g1"
        ),
        options: [
            group, incarnation,
            CommandOption(
                "state", value: "STATE", .word(ServerState.allCases.map(\.rawValue)),
                "the state of the node's server", default: ServerState.follower.rawValue),
            CommandOption("term", value: "NUMBER", .natural, "the Raft term"),
            CommandOption("leader", value: "NODE", .text, "the leader, as known to the node"),
            CommandOption(
                "applied", value: "INDEX", .natural,
                "the last entry that the node has applied"),
            CommandOption(flag: "confirmed", summary: "a majority has confirmed the leader"),
            CommandOption(
                flag: "change-permitted",
                summary: "the leader has committed an entry of its term, and no change is pending"),
            CommandOption(
                flag: "pending", summary: "a newer configuration is written, but not committed"),
            CommandOption(
                "configuration", value: "TERM.INDEX", .text,
                "the version of the committed configuration"),
            CommandOption("commit", value: "INDEX", .natural, "the leader's commit index"),
            CommandOption(
                "first-index", value: "INDEX", .natural,
                "the first entry that is still in the leader's log"),
            CommandOption(
                "member", value: "FIELDS", .text,
                "a member: node=NAME,role=voter|learner,store=HEX,match=INDEX,contact=TIME",
                repeats: true),
            CommandOption(
                flag: "soft",
                summary: "publish to the topic heartbeats, for an observation without changes"),
        ]
    ) { call in
        let report = GroupsReport(observer: try identity(call), groups: [try report(call)])
        return call.flag("soft") ? .report(report) : .fact(.groupObserved(report))
    }

    private static func report(_ call: Invocation) throws -> GroupReport {
        let state = call.text("state").flatMap(ServerState.init(rawValue:)) ?? .follower
        return GroupReport(
            group: try required(call, group), state: state,
            term: call.count(option: "term") ?? Term(0),
            leader: try call.name(option: "leader"), applied: call.count(option: "applied"),
            view: call.text("configuration") == nil ? nil : try view(call),
            incarnation: try call.name(option: incarnation.name))
    }

    private static func view(_ call: Invocation) throws -> LeaderView {
        LeaderView(
            confirmed: call.flag("confirmed"), changePermitted: call.flag("change-permitted"),
            pending: call.flag("pending"), version: try version(call.text("configuration") ?? ""),
            commit: call.count(option: "commit") ?? LogIndex(0),
            firstIndex: call.count(option: "first-index"),
            members: try call.texts("member").map { try member($0, call) }
                .sorted { $0.member.node < $1.member.node })
    }

    private static func version(_ text: String) throws(CommandError) -> ConfigurationVersion {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false).map { UInt64($0) }
        guard parts.count == 2, let term = parts[0], let index = parts[1] else {
            throw .usage("--configuration needs TERM.INDEX such as 3.7, not \"\(text)\"")
        }
        return ConfigurationVersion(term: Term(term), index: LogIndex(index))
    }

    private static func member(_ text: String, _ call: Invocation) throws -> MemberView {
        let fields = try OptionFields(
            text, option: "member", keys: ["node", "role", "store", "match", "contact"])
        var store: StoreID?
        if let hex = fields["store"] {
            guard let found = Identifier(hex: hex) else {
                throw CommandError.usage("--member: store needs 32 hex digits, not \"\(hex)\"")
            }
            store = found
        }
        return MemberView(
            member: Member(
                node: try call.name(try fields.required("node"), "node"), store: store,
                role: try fields.word("role") ?? .voter),
            match: try fields.index("match"), contactAge: try fields.length("contact"))
    }

    private static let deleted = fact(
        "group-deleted", "report that a group was deleted permanently",
        example: ("--group g9", "report that g9 was deleted"), options: [group, incarnation]
    ) { call in
        .fact(
            .groupDeleted(
                try identity(call), group: try required(call, group),
                incarnation: try call.name(option: incarnation.name)))
    }

    private static let from = CommandOption(
        "from", value: "NODE", .text, "the source of the data")

    private static let syncStarted = fact(
        "sync-started", "report that the copy of a group's data to a node has started",
        example: ("--group g1 --from n2", "report that n1 copies g1 from n2"),
        options: [group, from]
    ) { call in
        .fact(
            .syncStarted(
                try identity(call), group: try required(call, group),
                source: try required(call, from)))
    }

    private static let synced = fact(
        "synced", "report that a node has copied the data",
        example: ("--group g1 --index 100", "report that n1 has g1 up to entry 100"),
        listExample: "report that n1 has the data",
        options: [
            group,
            CommandOption(
                "index", value: "INDEX", .natural, "the index of the last entry", default: "0"),
            id,
        ] + ListFields.ofProcess, short: MessageForms.lifecycle(.synced)
    ) { call in
        .fact(
            .synced(
                try identity(call), group: try required(call, group),
                index: call.count(option: "index") ?? LogIndex(0), command: try commandID(call)))
    }

    private static let syncFailed = fact(
        "sync-failed", "report that the copy of the data has failed",
        example: ("--group g1 -m \"disk full\"", "report that the disk is full"),
        listExample: "report that the copy to n1 has failed",
        options: [
            group, reason,
            CommandOption(flag: "retryable", summary: "the same copy may succeed later"),
            id,
        ] + ListFields.ofProcess, short: MessageForms.lifecycle(.syncFailed)
    ) { call in
        .fact(
            .syncFailed(
                try identity(call), group: try required(call, group),
                reason: call.text("reason") ?? "", retryable: call.flag("retryable"),
                command: try commandID(call)))
    }
}

/// Reports from agents about commands.
extension PublishCommands {
    static let aboutCommands = [succeeded, failed, unknown]

    private static let id = CommandOption(
        "command", value: "ID", .text, "the id of the command: SEQ:INDEX:PREFIX")
    private static let detail = CommandOption(
        "detail", value: "TEXT", .text, "details from the agent")
    private static let reportOptions = [id, detail]

    /// Nil if the option is not given.
    static func commandID(_ call: Invocation) throws -> CommandID? {
        guard let text = call.text(id.name) else { return nil }
        guard let command = CommandID(text: text) else {
            let cluster: ClusterID? = try call.name(option: CommonOptions.cluster.name)
            throw CommandError.usage(
                "--command needs SEQ:INDEX:PREFIX such as 41:0:0123456789abcdef, not \"\(text)\"",
                advice: "`\(CommandText("commands", of: cluster).description)` lists the ids")
        }
        return command
    }

    private static func report(_ call: Invocation) throws -> CommandReport {
        guard let command = try commandID(call) else { throw missing(id) }
        return CommandReport(
            command: command, executor: try identity(call), detail: call.text("detail") ?? "")
    }

    private static let succeeded = fact(
        "command-succeeded", "report that an agent has carried out a command",
        example: ("--command 41:0:0123456789abcdef", "report that the command is done"),
        options: reportOptions
    ) { call in .fact(.commandSucceeded(try report(call))) }

    private static let failed = fact(
        "command-failed", "report that a command has failed and had no effect",
        example: (
            "--command 41:0:0123456789abcdef --code notLeader --retryable",
            "report that n1 is not the leader"
        ),
        options: reportOptions + [
            CommandOption(
                "code", value: "CODE", .word(CommandFailure.Code.allCases.map(\.rawValue)),
                "the reason of the failure", default: CommandFailure.Code.failed.rawValue),
            CommandOption(flag: "retryable", summary: "the same command may succeed later"),
            CommandOption("leader", value: "NODE", .text, "the leader, as known to the agent"),
        ]
    ) { call in
        let code = call.text("code").flatMap(CommandFailure.Code.init(rawValue:)) ?? .failed
        return .fact(
            .commandFailed(
                try report(call),
                CommandFailure(
                    code: code, retryable: call.flag("retryable"),
                    leaderHint: try call.name(option: "leader"))))
    }

    private static let unknown = fact(
        "command-outcome-unknown", "report that a command may have had an effect",
        example: ("--command 41:0:0123456789abcdef", "report that the outcome is unknown"),
        options: reportOptions
    ) { call in .fact(.commandOutcomeUnknown(try report(call))) }
}
