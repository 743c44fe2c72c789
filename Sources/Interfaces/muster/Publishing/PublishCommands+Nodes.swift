import MusterCommandLine
import MusterModel
import MusterRuntime
import MusterWire

/// Facts from nodes and observers.
extension PublishCommands {
    static let aboutNodes = [
        up, down, ready, unready, groups, stopping, leaving, reportedDown, reportedUp, heartbeat,
    ]

    private static let up = fact(
        "node-up", "report that a process of a node has started",
        discussion:
            """
            The first node founds a list of members.

            In a Raft cluster, the first node needs an option such as --group-on, unless the \
            policy has --membership raft.
            """,
        example: ("--group-on id=g1", "report that n1 has started with one group"),
        listExample: "report that n1 has started",
        options: [
            boot, role,
            CommandOption(flag: "blank", summary: "the disk contains no data"),
            CommandOption(
                flag: "has-data",
                summary: "the disk contains data, which no copy may overwrite without a request"),
            CommandOption(
                flag: "no-data",
                summary:
                    "the node never keeps data; as the first node, it gives its list --sync none"),
            CommandOption(
                "engine", value: "ID", .text,
                "the cluster id of the engine, from the data on the disk"),
            CommandOption(
                "recovery-epoch", value: "NUMBER", .natural,
                "number of recoveries of the cluster from a backup", default: "0"),
            CommandOption("address", value: "ADDRESS", .text, "the address of the node"),
            zone, groupsVersion, groupOption,
        ] + ListFields.ofStart, short: MessageForms.lifecycle(.nodeUp)
    ) { call in
        let engine = call.text("engine").map {
            EngineIdentity(cluster: $0, recoveryEpoch: UInt64(call.number("recovery-epoch") ?? 0))
        }
        return .fact(
            .nodeUp(
                NodeUp(
                    identity: try identity(call), boot: try boot(call), role: role(call),
                    blank: try blank(call) ?? false, engine: engine,
                    address: try ListFields.address(call) ?? "", zone: call.text("zone") ?? "",
                    groupsVersion: UInt64(call.number("groups-version") ?? 1),
                    groups: try groups(call))))
    }

    /// Nil if the options do not say.
    static func blank(_ call: Invocation) throws -> Bool? {
        let (isBlank, hasData) = (call.flag("blank"), call.flag("has-data"))
        if isBlank && hasData {
            throw CommandError.usage("--blank and --has-data contradict each other")
        }
        if hasData && call.flag("no-data") {
            throw CommandError.usage("--no-data and --has-data contradict each other")
        }
        return isBlank || hasData ? isBlank : nil
    }

    private static let down = fact(
        "node-down", "report that a node is down, in a list of members",
        discussion: "A member is removed after the removal delay, unless it is up again.",
        example: ("-m \"no ping\"", "report that n1 is down"),
        options: [reason] + ListFields.ofProcess, short: MessageForms.lifecycle(.nodeDown)
    ) { _ in
        throw CommandError.usage(
            noList, advice: "a Raft cluster takes node-stopping and node-reported-down")
    }

    private static let ready = fact(
        "node-ready", "report that a node is ready for traffic, in a list of members",
        discussion: "This takes back node-unready, and --not-ready of node-up. It ends no drain.",
        example: ("", "report that n1 has caught up"), options: ListFields.ofProcess,
        short: MessageForms.lifecycle(.nodeReady)
    ) { _ in throw CommandError.usage(noList) }

    private static let unready = fact(
        "node-unready", "report that a node is up but not ready for traffic, in a list of members",
        discussion:
            "The node stays a member. It is ready again after node-ready or its next start.",
        example: ("-m \"catching up\"", "take n1 out of traffic"),
        options: [reason] + ListFields.ofProcess, short: MessageForms.lifecycle(.nodeUnready)
    ) { _ in throw CommandError.usage(noList) }

    private static let noList: EscapedText = "this cluster is no list of members"

    static let role = CommandOption(
        "role", value: "ROLE", .word(Role.allCases.map(\.rawValue)),
        "the intended role of the node", default: Role.voter.rawValue)
    static let zone = CommandOption("zone", value: "ZONE", .text, "the failure domain of the node")

    static func role(_ call: Invocation) -> Role {
        call.text(role.name).flatMap(Role.init(rawValue:)) ?? .voter
    }

    private static let groupsVersion = CommandOption(
        "groups-version", value: "NUMBER", .natural,
        "a counter of the changes of the list of groups", default: "1")

    private static let groups = fact(
        "node-groups", "report groups of a node that do not fit into its node-up message",
        discussion: "A message has room for 64 KiB. A node with more groups states them before its "
            + "node-up message, with the same --groups-version. All groups of a message have the "
            + "same capabilities.",
        example: ("--group-on id=g2", "report that n1 also has g2"),
        options: [groupsVersion, groupOption]
    ) { call in
        let groups = try groups(call)
        guard let capabilities = groups.first?.capabilities,
            groups.allSatisfy({ $0.capabilities == capabilities })
        else {
            throw CommandError.usage(
                groups.isEmpty
                    ? "--group-on is missing" : "the groups do not have the same capabilities",
                advice: groups.isEmpty ? "name the groups" : "publish a message for each kind")
        }
        let entries = groups.map {
            ListedGroups.Entry(group: $0.group, applied: $0.applied, last: $0.last)
        }
        return .fact(
            .nodeGroups(
                try identity(call), version: UInt64(call.number("groups-version") ?? 1),
                ListedGroups(capabilities: capabilities, groups: entries)))
    }

    private static let groupKeys = [
        "id", "applied", "last", "startsAfterAdd", "seed", "learnersMax", "demote", "transfer",
        "selfPromotes", "addNeedsAllVoters", "copyStopsWrites", "configurationVersion",
        "removesLeader", "sharesServer",
    ]

    private static let groupOption = CommandOption(
        "group-on", value: "FIELDS", .text,
        "a group of the node: id=NAME, and the capabilities of its engine: "
            + groupKeys.dropFirst().map { "\($0)=" }.joined(separator: " "),
        repeats: true)

    private static func groups(_ call: Invocation) throws -> [NodeGroup] {
        try call.texts("group-on").map { text in
            let fields = try OptionFields(text, option: "group-on", keys: groupKeys)
            var can = Capabilities()
            can.startsAfterAdd = try fields.flag("startsAfterAdd")
            can.seed = try fields.word("seed") ?? can.seed
            can.learnersMax =
                try fields.count("learnersMax").map { UInt32(clamping: $0) } ?? can.learnersMax
            can.demote = try fields.flag("demote")
            if fields["transfer"] != nil { can.transfer = try fields.flag("transfer") }
            can.selfPromotes = try fields.flag("selfPromotes")
            can.addNeedsAllVoters = try fields.flag("addNeedsAllVoters")
            can.copyStopsWrites = try fields.flag("copyStopsWrites")
            can.configurationVersion =
                try fields.word("configurationVersion") ?? can.configurationVersion
            can.removesLeader = try fields.flag("removesLeader")
            can.sharesServer = try fields.flag("sharesServer")
            return NodeGroup(
                group: try call.name(try fields.required("id"), "group"), capabilities: can,
                applied: try fields.index("applied"), last: try fields.index("last"))
        }.sorted { $0.group < $1.group }
    }

    private static let stopping = fact(
        "node-stopping", "report that a node stops and intends to return",
        example: ("", "report that n1 restarts")
    ) { call in .fact(.nodeStopping(try identity(call))) }

    private static let leaving = fact(
        "node-leaving", "report that a node intends to leave the cluster permanently",
        example: ("-m retired", "report that n1 leaves permanently"),
        options: [reason] + ListFields.ofProcess,
        short: MessageForms.lifecycle(.nodeLeaving)
    ) { call in
        .fact(.nodeLeaving(try identity(call), reason: call.text("reason") ?? ""))
    }

    private static let observer = CommandOption(
        "observer", value: "NAME", .text, "the name of the observer", default: "cli")

    private static func opinion(_ call: Invocation) throws -> NodeOpinion {
        NodeOpinion(
            node: try required(call, node), observer: try required(call, observer),
            reason: call.text("reason") ?? "")
    }

    private static let reportedDown = fact(
        "node-reported-down", "report that an observer considers a node down",
        isObserved: true,
        discussion: "The node becomes suspect at most. Only its own silence makes it down.",
        example: ("-m \"no ping\"", "report an observation of n1"),
        options: [observer, reason]
    ) { call in .fact(.nodeReportedDown(try opinion(call))) }

    private static let reportedUp = fact(
        "node-reported-up", "report that an observer has seen a node up", isObserved: true,
        example: ("", "report an observation of n1"), options: [observer, reason]
    ) { call in .fact(.nodeReportedUp(try opinion(call))) }

    private static let heartbeat = fact(
        "heartbeat", "send a heartbeat of a node, with the progress of its copies",
        example: ("", "send a heartbeat of n1"),
        options: [
            boot,
            CommandOption(
                "copy", value: "FIELDS", .text,
                "a copy in progress: group=NAME,bytes=N,of=N; in a list, NAME is data",
                repeats: true),
        ] + ListFields.ofProcess, short: MessageForms.heartbeat
    ) { call in
        .heartbeat(
            Heartbeat(identity: try identity(call), boot: try boot(call), copies: try copies(call)))
    }

    static func copies(_ call: Invocation) throws -> [CopyProgress] {
        let copies = try call.texts("copy").map { text in
            let fields = try OptionFields(text, option: "copy", keys: ["group", "bytes", "of"])
            return CopyProgress(
                group: try call.name(try fields.required("group"), "group"),
                bytes: try fields.count("bytes") ?? 0, bytesTotal: try fields.count("of"))
        }
        return copies.sorted { $0.group < $1.group }
    }
}
