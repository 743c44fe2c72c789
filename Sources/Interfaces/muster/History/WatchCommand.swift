import MusterCommandLine
import MusterJournal
import MusterLog
import MusterLogChoice
import MusterModel
import MusterReading
import MusterRuntime
import MusterViews

enum WatchCommand {
    static let command = Command(
        "watch", "print membership changes when they happen",
        discussion: """
            Prints one line for each change of a node's membership, status, removal, address, \
            labels or readiness. The command runs until it is stopped. If it falls three seconds \
            behind the log, it says so on standard error.

            In a Raft cluster, it also reports a node's groups, a group's leader and members, and \
            a freeze.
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
        try await Query.run(call, describesLists: false) { query in
            try await query.follow { try await show($0, query.log, call) }
            return .ok
        }
    }

    private static func show(_ follower: JournalFollower, _ log: any EventLog, _ call: Invocation)
        async throws
    {
        let cluster: ClusterID? = try call.name(option: CommonOptions.cluster.name)
        let stream = ResultStream(call.output, WatchRow.form.description.tableColumns, name: "name")
        var left = call.number("count") ?? .max
        var lag = ReadingLag()
        let start = ContinuousClock.now
        while true {
            let entries = try await follower.nextWithStates(waitingUpTo: .seconds(2))
            let positions = follower.projection.reader.positions
            if lag.needsEnds {
                let isBurst = entries.count >= burstMin
                lag.note(
                    ends: isBurst ? await ends(after: positions, log) : positions, at: .now - start)
            }
            for entry in entries where entry.cluster == cluster ?? entry.cluster {
                say(lag.notice(at: .now - start), call)
                let changes = StateChange.all(from: entry.before, to: entry.after, isBrief: true)
                for change in changes {
                    let row = WatchRow(entry: entry.entry, change: change)
                    try stream.send([WatchRow.form.value(of: row)])
                    left -= 1
                    if left == 0 { return }
                }
            }
            say(lag.notice(printedUpTo: positions, at: .now - start), call)
        }
    }

    /// Fewer decisions at once show that nothing more waits, so the log need not be asked.
    private static let burstMin = 32

    private static func ends(after positions: SortedMap<Int32, Offset>, _ log: any EventLog) async
        -> SortedMap<Int32, Offset>
    {
        var ends = positions
        for partition in positions.keys {
            // An outage of the log ends no watch.
            guard let range = try? await log.range(of: TopicPartition(.journal, partition)) else {
                break
            }
            ends[partition] = range.upperBound
        }
        return ends
    }

    private static func say(_ notice: ReadingLag.Notice?, _ call: Invocation) {
        switch notice {
        case .behind(let time):
            call.output.note(
                "warning: this command is at least \(Messages.length(time)) behind the log; it leaves out no change"
            )
        case .caughtUp: call.output.note("this command has caught up with the log")
        case nil: break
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
