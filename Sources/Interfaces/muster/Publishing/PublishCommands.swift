import MusterCommandLine
import MusterCore
import MusterJournal
import MusterLog
import MusterModel
import MusterReading
import MusterRequests
import MusterRuntime
import MusterViews
import MusterWire

/// The command `publish`: publishes facts by hand or from JSON lines.
enum PublishCommands {
    static let command = Command(
        "publish", "publish facts about nodes, groups and commands",
        commands: [PublishLines.command] + aboutNodes + aboutGroups + aboutCommands)

    typealias Content = @Sendable (Invocation) throws -> InputMessage.Content

    /// A command that publishes one message about a node.
    ///
    /// - Parameters:
    ///   - isObserved: whether the sender is an observer, which does not know the node's disk.
    ///   - example: without the options that name the node.
    ///   - listExample: the summary of a further example, which has only the options that name the node.
    ///   - short: the message for a cluster whose members follow from events; nil if it has only one form.
    static func fact(
        _ name: String, _ summary: String, isObserved: Bool = false, discussion: String = "",
        example: (options: String, summary: String), listExample: String? = nil,
        options: [CommandOption] = [],
        short: Content? = nil, _ content: @escaping Content
    ) -> Command {
        let shortest = "publish \(name) --cluster orders --node n1"
        let words = [
            shortest,
            isObserved ? "" : "--store 0123456789abcdef0123456789abcdef", example.options,
        ]
        let line = words.filter { !$0.isEmpty }.joined(separator: " ")
        let further = listExample.map { [Command.Example(shortest, $0)] } ?? []
        return Command(
            name, summary, discussion: discussion,
            examples: [Command.Example(line, example.summary)] + further,
            options: (isObserved ? [node] : identity) + options + event,
            exitCodes: [.notPermitted], result: .page(PublishedMessage.self, name: "id")
        ) { call in try await publish(call, MessageForms(call, full: content, short: short)) }
    }

    private static func publish(
        _ call: Invocation, _ forms: MessageForms
    ) async throws -> ExitCode {
        guard let cluster: ClusterID = try call.name(option: CommonOptions.cluster.name) else {
            throw CommandError.usage(
                "--cluster is missing",
                advice: "name the cluster of the fact with --cluster or MUSTER_CLUSTER")
        }
        let id = call.text("event-id") ?? "cli-\(Identifier(high: .random(in: 0...(.max)), low: 0))"
        let origin = EventOrigin(
            id: id, source: call.text("source") ?? "/muster/cli",
            time: Timestamp(milliseconds: call.context.now()),
            correlation: call.text("correlation"), causation: call.text("causation"))
        try check(InputMessage(cluster, forms.longest).outgoing(origin))
        return try await call.withExistingLog { log in
            let names = try await ClusterNames.check(cluster, call, log)
            let content = try await forms.content(for: cluster, names, log)
            let message = InputMessage(cluster, content)
            let record = message.outgoing(origin)
            let publisher = try await Publisher(log)
            let partition = try await publisher.partition(record.topic, of: cluster)
            let (position, appended) = try await log.append(record, to: partition.partition)
            try call.show(
                PublishedMessage(
                    id: id, type: message.type, cluster: cluster, position: position,
                    appended: appended))
            if case .fact(.nodeStopping(let identity)) = content,
                names.kind(of: cluster) != .list
            {
                try await advise(onStopOf: identity.node, in: cluster, at: appended, call, log)
            }
            return .ok
        }
    }

    private static func advise(
        onStopOf node: NodeID, in cluster: ClusterID, at moment: Timestamp, _ call: Invocation,
        _ log: any EventLog
    ) async throws {
        var loader = ProjectionLoader()
        loader.cluster = cluster
        do {
            let projection = try await loader.load(log)
            guard let state = projection.reader.state(of: cluster) else { return }
            let evidence = try await EvidenceLoader(
                log: log, now: moment, checkpoints: projection.checkpoints
            ).load([state])[cluster]
            let advice = AnnouncedStop.advice(node, state, evidence ?? Evidence(), at: moment)
            if let advice { call.output.note(EscapedText(advice)) }
        } catch LogError.permission {
            // A node may publish without the right to read the journal.
        }
    }

    /// Checks the message with the reader of the managers.
    private static func check(_ record: OutgoingRecord) throws {
        do {
            _ = try InputReader().read(
                record.topic, key: record.key, headers: record.headers, value: record.value)
        } catch {
            throw CommandError.usage(
                "the message is not valid: \(EscapedText(trusted: error.description))",
                advice: "nothing was published")
        }
    }
}

private struct PublishedMessage: ResultObject {
    let id: String
    let type: MessageType
    let cluster: ClusterID
    let position: Position
    let appended: Timestamp

    static let form = ResultForm<PublishedMessage>([
        .init("id", "the id of the event") { $0.id },
        .init("type", "the type of the message", title: "published") { $0.type.name },
        .init("cluster", "the cluster's name") { $0.cluster },
        .init("topic", "the topic of the record") { $0.position.partition.topic.name },
        .init("partition", "the partition of the record") { $0.position.partition.partition },
        .init("offset", "the offset of the record") { $0.position.offset },
        .init(
            "appended", "the time of the record, on which all decisions are based", .wide,
            title: "written"
        ) {
            $0.appended
        },
    ])
}

extension PublishCommands {
    static let node = CommandOption("node", "n", value: "NODE", .text, "the name of the node")
    static let store = CommandOption(
        "store", value: "DISK", .text,
        "the identity of the node's disk: 32 hex digits; optional if the members follow from events"
    )
    static let start = CommandOption(
        "start", value: "NUMBER", .natural,
        "number of process starts on that disk", default: "1")
    static let boot = CommandOption(
        "boot", value: "PROCESS", .text,
        "the identity of the node's process: 32 hex digits; default: zeros")
    static let group = CommandOption("group", "g", value: "GROUP", .text, "the name of the group")
    static let reason = CommandOption(
        "reason", "m", value: "TEXT", .text, "the reason as free text")
    static let identity = [node, store, start]

    static let event: [CommandOption] = [
        CommonOptions.reportedCluster,
        CommandOption("event-id", value: "ID", .text, "the id of the event; default: a random id"),
        CommandOption(
            "source", value: "URI", .text, "the source of the event", default: "/muster/cli",
            isSetting: true),
        CommandOption("correlation", value: "ID", .text, "an id that related events share"),
        CommandOption("causation", value: "ID", .text, "the id of the event that caused this one"),
    ]

    static func required<Value: Name>(_ call: Invocation, _ option: CommandOption) throws -> Value {
        guard let name: Value = try call.name(option: option.name) else { throw missing(option) }
        return name
    }

    static func missing(_ option: CommandOption) -> CommandError {
        .usage(
            "--\(option.name) is missing",
            advice: "give --\(option.name) \(option.placeholder ?? ""): \(option.summary)")
    }

    static func identity(_ call: Invocation) throws -> NodeIdentity {
        guard let store = try call.identifier(store.name) else { throw missing(store) }
        return NodeIdentity(
            node: try required(call, node), store: store,
            start: call.count(option: start.name) ?? Incarnation(1))
    }

    static func boot(_ call: Invocation) throws -> BootID {
        try call.identifier(boot.name) ?? .unknown
    }
}
