import MusterCommandLine
import MusterJournal
import MusterLog
import MusterModel
import MusterReading
import MusterRuntime
import MusterState
import MusterViews
import MusterWire

enum LogCommand {
    static let command = Command(
        "log", "print the recorded decisions, one line for each event",
        discussion: """
            Reads the journal, and prints the oldest event first. With --follow, \
            the command also prints new events until it is stopped. In this case it starts with \
            the last 10 events, unless another option selects the start.
            """,
        examples: [
            .init("log", "print all events"), .init("log -f", "print the last events and new ones"),
            .init("log --node n3 --since 1h", "print the decisions about n3 in the last hour"),
            .init("log --membership --since 7d", "print who has come and gone in the last week"),
            .init(
                "log --since 14:00 --until 14:30",
                "print the events of half an hour of today, in UTC"),
            .init("log --from 41 -o jsonl", "print the events from decision 41 on, for a program"),
        ],
        options: [
            CommonOptions.onlyCluster,
            CommandOption(flag: "follow", "f", summary: "also print new events"),
            CommandOption(
                "from", value: "SEQ", .number(1...Int64.max),
                "print only events from this decision on"),
            CommandOption("since", value: "TIME", .time, "print only events from this time on"),
            CommandOption("until", value: "TIME", .time, "print only events up to this time"),
            CommandOption(
                "event", "e", value: "EVENT", .word(LogRow.events),
                "print only events of this kind",
                repeats: true),
            CommandOption(
                flag: "membership",
                summary: "print only a line for each node that comes, goes or gets another role"),
            CommandOption(
                "node", value: "NODE", .listed(by: ["nodes"]), "print only events about this node"),
            CommandOption(
                "lines", "n", value: "COUNT", .number(0...Int64.max),
                "print only the last COUNT events"),
            CommandOption(
                "limit", value: "COUNT", .number(1...10_000),
                "read only COUNT decisions of one cluster, from --from on"),
            CommonOptions.copies,
        ],
        exitCodes: [.notFound, .notPermitted, .interrupted, .terminated],
        result: Command.Result(LogRow.form.description.shape)
    ) { call in
        if call.flag("follow"), call.readsCopy {
            throw CommandError.usage(
                "--follow and --file cannot be used together, because a copy does not change")
        }
        let filter = try LogFilter(call)
        let asked = filter.until ?? call.timestamp("since")
        try await call.withPast(until: asked) { log in
            let stream = ResultStream(
                call.output, LogRow.form.description.tableColumns, name: "seq")
            if call.number("limit") != nil {
                try await printPage(stream, filter, call, log)
            } else {
                try await printAll(stream, filter, call, log)
            }
        }
        return .ok
    }

    /// A part of one cluster's history. Only this part is read.
    private static func printPage(
        _ stream: ResultStream, _ filter: LogFilter, _ call: Invocation, _ log: any EventLog
    ) async throws {
        let query = try await Query(call, log)
        let state = try query.cluster()
        let last = min(state.head.sequence.value, filter.numbers.upperBound)
        guard filter.numbers.lowerBound <= last else { return }
        var selection = LogSelection(filter)
        if filter.isOfMembership {
            _ = try await Query.history(call, log) { entry, after in
                if entry.cluster == state.id { selection.take(entry, after) }
            }
        } else {
            let numbers = Set((filter.numbers.lowerBound...last).map { SequenceNumber($0) })
            for entry in try await ChainWalk(query, state).decisions(numbered: numbers) {
                selection.take(entry)
            }
        }
        try stream.send(selection.drain().map(LogRow.form.value))
    }

    private static func printAll(
        _ stream: ResultStream, _ filter: LogFilter, _ call: Invocation, _ log: any EventLog
    ) async throws {
        let hasStart = ["from", "since", "until"].contains { call.text($0) != nil }
        let lines = call.number("lines") ?? (call.flag("follow") && !hasStart ? 10 : nil)
        var (query, selection) =
            if let lines, let end = try await readEnd(lines: lines, filter, call, log) {
                end
            } else {
                try await read(filter, call, log)
            }
        var rows = selection.drain()
        if let lines { rows = rows.suffix(Int(clamping: lines)) }
        query.sayTroubles()
        if rows.isEmpty, let node = filter.node, !call.flag("follow"),
            !query.projection.clusters.contains(where: {
                $0.nodes[node] != nil || $0.newestTombstone(of: node) != nil
            })
        {
            call.output.note("there is no node \(ShellWords.quoted(node.text))")
        } else if rows.isEmpty, filter.since > .zero, !call.flag("follow") {
            call.output.note("no such event was recorded since \(Messages.moment(filter.since))")
        }
        try stream.send(rows.map(LogRow.form.value))
        guard call.flag("follow") else { return }
        try await query.follow(withEvents: true) { follower in
            while true {
                try await follower.read(waitingUpTo: .seconds(10)) { entry, after in
                    selection.take(entry, after)
                    try stream.send(selection.drain().map(LogRow.form.value))
                }
            }
        }
    }

    /// At least the last rows of a list, from its newest decisions. Nil if the whole journal has to be read: in a
    /// Raft cluster, a decision may follow from a request that is much older.
    private static func readEnd(
        lines: Int64, _ filter: LogFilter, _ call: Invocation, _ log: any EventLog
    ) async throws -> (Query, LogSelection)? {
        guard filter.admitsAll, !call.readsCopy else { return nil }
        let query = try await Query(call, log, describesLists: false)
        let clusters = query.projection.reader.clusters.map(\.fold).filter {
            $0.id == query.scope.cluster ?? $0.id
        }
        guard clusters.count == 1, let list = clusters.first, list.raft == nil,
            UInt64(lines) < list.head.sequence.value / 2,
            JournalTrouble.all(in: query.projection).isEmpty
        else { return nil }
        // A few decisions have no row.
        let first = SequenceNumber(list.head.sequence.value - 2 * UInt64(lines))
        var selection = LogSelection(filter)
        for entry in try await ChainWalk(query, list.overview).decisions(from: first) {
            selection.take(entry)
        }
        return selection.count >= lines ? (query, selection) : nil
    }

    /// The wanted rows, and the clusters after the last decision that was read.
    private static func read(_ filter: LogFilter, _ call: Invocation, _ log: any EventLog)
        async throws -> (Query, LogSelection)
    {
        var selection = LogSelection(filter)
        if filter.since > .zero, !filter.isOfMembership, !call.readsCopy {
            let query = try await Query(call, log, describesLists: false)
            if let name = query.scope.cluster, query.decidedFold(name) == nil {
                throw Query.unknown(name)
            }
            if JournalTrouble.all(in: query.projection).isEmpty,
                let recent = try await JournalTail(query).decisions(since: filter.since)
            {
                for entry in recent { selection.take(entry) }
                return (query, selection)
            }
        }
        let query = try await Query.history(call, log) { selection.take($0, $1) }
        return (query, selection)
    }
}
