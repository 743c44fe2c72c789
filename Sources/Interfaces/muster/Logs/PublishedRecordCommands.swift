import MusterCommandLine
import MusterList
import MusterListMessages
import MusterLogChoice
import MusterModel
import MusterReading
import MusterRuntime
import MusterViews
import MusterWire

/// `topics commands` and `topics members`, which also work with the credential of a node.
enum PublishedRecordCommands {
    static let commands = Command(
        "commands", "list the records of a cluster on the topic commands",
        discussion:
            "A command arrives at least once, so it can be listed twice. Over HTTPS, a node sees only its own.",
        examples: [
            .init("topics commands --cluster orders", "list the commands that the topic still has")
        ],
        options: [CommonOptions.cluster], exitCodes: [.notFound, .notPermitted],
        result: .list(
            "commands", of: PublishedCommand.self, "the commands, oldest first", name: "id",
            empty: "no commands")
    ) { call in
        try await run(call) {
            try call.show(list: try await $0.commands().map(PublishedCommand.init))
        }
    }

    static let members = Command(
        "members", "list the newest record of each node on the topic members",
        examples: [.init("topics members --cluster orders", "list the nodes as services see them")],
        options: [CommonOptions.cluster], exitCodes: [.notFound, .notPermitted],
        result: .list(
            "nodes", of: PublishedNode.self, "the nodes; first a list of members, in its order",
            name: "node", empty: "no nodes")
    ) { call in
        try await run(call) {
            let nodes = try await $0.members()
            try call.show(list: nodes.map { PublishedNode(record: $0.record, listed: $0.listed) })
        }
    }

    private static func run(_ call: Invocation, _ body: (PublishedRecords) async throws -> Void)
        async throws -> ExitCode
    {
        try await call.withLog(for: .read) { log in
            let cluster = try await Query.clusterID(call, log)
            try await body(PublishedRecords(log: log, cluster: cluster))
            return .ok
        }
    }
}

private struct PublishedCommand: ResultObject {
    let record: CommandRecord

    static let form = ResultForm<PublishedCommand>([
        .init("action", "the kind of command") { $0.record.command.action.name },
        .init("node", "the node that it is about") { $0.record.command.node },
        .init("source", "the source of a copy") { row -> NodeID? in
            if case .syncGroup(let source, _) = row.record.command.action { source } else { nil }
        },
        .init("version", "the version of the list of members that it announces") {
            $0.record.command.version
        },
        .init("id", "the command's id", title: "command") { $0.record.id },
        .init("command", "the same, as the record calls it", .hidden) { $0.record.id },
        .init("cluster", "the cluster", .hidden) { $0.record.cluster },
        .init("group", "the Raft group to change", .wide) { row -> GroupID? in
            row.record.command.executor.statedStore == nil ? nil : row.record.command.group
        }.unlessAllLackIt,
        .init(
            "overwrite", "in a list of members: whether a copy may replace data that the node has",
            .wide
        ) {
            $0.record.command.overwrites
        }.unlessAllLackIt,
        .init("address", "the address of the source, or of the added node", .wide) {
            $0.record.command.address.unlessEmpty
        },
    ])
}

private struct PublishedNode: ResultObject {
    let record: MemberRecord
    let listed: ListMemberRecord?

    static let form = ResultForm<PublishedNode>([
        .init("node", "the node's name") { $0.record.node },
        .init("membership", "whether it is a member") { $0.record.membership },
        .init("status", "whether it is up") { $0.record.liveness },
        .init("address", "the address of the node") { $0.record.address.unlessEmpty },
        .init("synced", "whether it is in a list of members, and has the data") {
            $0.record.isSynced
        },
        .init("ready", "whether that list lets the node get traffic") { row in
            row.listed.map { $0.notReady == nil }
        }.unlessAllLackIt,
        .init("notReady", "why it does not; absent if the node is ready") {
            $0.listed?.notReady
        }.unlessAllLackIt,
        .init("labels", "its labels in that list, as an object of texts", .wide) {
            $0.listed?.labels
        }.unlessAllLackIt,
        .init("process", "the name that it has given its process", .wide) {
            $0.listed?.process
        }.unlessAllLackIt,
        .init("watched", "whether that list takes its silence as a failure", .wide) {
            $0.listed?.isWatched
        }.unlessAllLackIt,
        .init("members", "the number of its members when the record was written", .hidden) {
            $0.listed?.memberCount
        },
        .init("outage", "whether more of them were then missing than up", .hidden) {
            $0.listed?.hasOutage
        },
        .init("founded", "when that list was founded", .hidden) { $0.listed?.founded },
        .init("rival", "another process that waits for the name of the node", .hidden) { row in
            row.listed?.rival.map { RivalView($0.mark, isRefused: $0.isRefused) }
        },
        .init("version", "the version of that list when the record was written") {
            $0.record.version
        },
        .init(
            "memberSince", "the version that has added the member, which orders the members", .wide
        ) { $0.record.memberSince },
        .init("seq", "the decision after which the record was written", .wide) {
            $0.record.sequence
        },
        .init("role", "the role of the node", .wide) { $0.record.role }.unless("version"),
        .init("zone", "its failure domain", .wide) { $0.record.zone.unlessEmpty },
        .init("liveness", "the status, as the record calls it", .hidden) { $0.record.liveness },
        .init("cluster", "the cluster", .hidden) { $0.record.cluster },
    ])
}
