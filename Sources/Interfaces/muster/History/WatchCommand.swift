import MusterCommandLine
import MusterJournal
import MusterLog
import MusterLogChoice
import MusterModel
import MusterReading
import MusterViews

enum WatchCommand {
    static let command = Command(
        "watch", "print membership changes when they happen",
        discussion: """
            Prints one line for each change of a node's membership, status, groups or removal, of \
            a group's leader or members, or of a cluster's freeze. In a list of members, it \
            also reports a node's address, labels and readiness. The command runs until it is stopped.
            """,
        examples: [
            .init("watch", "print the changes of all clusters"),
            .init("watch -o jsonl --count 1", "wait for the next change and print it"),
        ],
        options: [
            CommonOptions.onlyCluster,
            CommandOption(
                "count", "n", value: "COUNT", .number(1...Int64.max), "end after COUNT changes"),
        ],
        exitCodes: [.notFound, .notPermitted, .interrupted, .terminated],
        result: Command.Result(WatchRow.form.description.shape)
    ) { call in
        try await Query.run(call) { query in
            try await query.follow { try await show($0, call) }
            return .ok
        }
    }

    private static func show(_ follower: JournalFollower, _ call: Invocation) async throws {
        let cluster: ClusterID? = try call.name(option: CommonOptions.cluster.name)
        let stream = ResultStream(call.output, WatchRow.form.description.tableColumns, name: "name")
        var left = call.number("count") ?? .max
        while true {
            for entry in try await follower.next(waitingUpTo: .seconds(10))
            where entry.cluster == cluster ?? entry.cluster {
                let changes = StateChange.all(from: entry.before, to: entry.after, isBrief: true)
                for change in changes {
                    let row = WatchRow(entry: entry.entry, change: change)
                    try stream.send([WatchRow.form.value(of: row)])
                    left -= 1
                    if left == 0 { return }
                }
            }
        }
    }
}

private struct WatchRow: ResultObject {
    let entry: HistoryEntry
    let change: StateChange

    static let form = ResultForm<WatchRow>(
        [
            .init("time", "the time of the decision (RFC 3339)", width: 24) {
                Messages.moment($0.entry.decision.at)
            },
            .init("cluster", "the cluster's name", width: 8) { $0.entry.cluster },
            .init("seq", "the number of the decision", .wide, width: 5) { $0.entry.sequence },
        ] + StateChange.form.members { $0.change })
}
