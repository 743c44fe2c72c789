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
            .init(
                "log --event nodeRemoved --since 7d", "list the nodes that Muster removed last week"
            ),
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
        if call.flag("follow"), !call.texts(CommonOptions.copies.name).isEmpty {
            throw CommandError.usage(
                "--follow and --file cannot be used together, because a copy does not change")
        }
        try await call.withHistory { log in
            let filter = try Filter(call)
            let stream = ResultStream(
                call.output, LogRow.form.description.tableColumns, name: "seq")
            if let limit = call.number("limit") {
                try await printPage(stream, filter, call, log, UInt64(clamping: limit))
            } else {
                try await printAll(stream, filter, call, log)
            }
        }
        return .ok
    }

    /// A part of one cluster's history. Only this part is read.
    private static func printPage(
        _ stream: ResultStream, _ filter: Filter, _ call: Invocation, _ log: any EventLog,
        _ limit: UInt64
    ) async throws {
        let query = try await Query(call, log)
        let state = try query.cluster()
        let first = max(1, filter.from)
        let last = min(
            state.head.sequence.value, first.addingReportingOverflow(limit - 1).partialValue)
        guard first <= last else { return }
        let numbers = Set((first...last).map { SequenceNumber($0) })
        let inputs = InputReader()
        let entries = try await ChainWalk(query, state).decisions(numbered: numbers)
            .filter(filter.admits)
        try stream.send(entries.flatMap { rows($0, filter, inputs) })
    }

    private static func printAll(
        _ stream: ResultStream, _ filter: Filter, _ call: Invocation, _ log: any EventLog
    ) async throws {
        let inputs = InputReader()
        var (query, entries) = try await decisions(filter, call, log)
        entries.sort { ($0.decision.at, $0.position) < ($1.decision.at, $1.position) }
        var rows = entries.flatMap { Self.rows($0, filter, inputs) }
        let hasStart = ["from", "since", "until"].contains { call.text($0) != nil }
        let lines = call.number("lines") ?? (call.flag("follow") && !hasStart ? 10 : nil)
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
        try stream.send(rows)
        guard call.flag("follow") else { return }
        try await query.follow(withEvents: true) { follower in
            while true {
                for entry in try await follower.next(waitingUpTo: .seconds(10))
                where filter.admits(entry.entry) {
                    try stream.send(Self.rows(entry.entry, filter, inputs))
                }
            }
        }
    }

    /// The wanted decisions, and the clusters after the last decision that was read.
    private static func decisions(_ filter: Filter, _ call: Invocation, _ log: any EventLog)
        async throws -> (Query, [HistoryEntry])
    {
        if filter.since > .zero, call.texts(CommonOptions.copies.name).isEmpty {
            let query = try await Query(call, log)
            if let name = query.scope.cluster, query.decided(name) == nil {
                throw Query.unknown(name)
            }
            if JournalTrouble.all(in: query.projection).isEmpty,
                let recent = try await JournalTail(query).decisions(since: filter.since)
            {
                return (query, recent.filter(filter.admits))
            }
        }
        var entries: [HistoryEntry] = []
        let query = try await Query.history(call, log) { entry, _ in
            if filter.admits(entry) { entries.append(entry) }
        }
        return (query, entries)
    }

    /// A row for each wanted event of a decision.
    private static func rows(
        _ entry: HistoryEntry, _ filter: Filter, _ inputs: InputReader
    ) -> [ResultValue] {
        LogRow.all(of: entry, inputs).filter(filter.admits).map { LogRow.form.value(of: $0) }
    }

    struct Filter {
        private var cluster: ClusterID?
        fileprivate var from: UInt64 = 0
        fileprivate var since: Timestamp = .zero
        private var until: Timestamp?
        fileprivate var node: NodeID?
        /// Empty: every kind.
        private var kinds: Set<String> = []

        init(_ call: Invocation) throws {
            cluster = try call.name(option: CommonOptions.cluster.name)
            from = UInt64(clamping: call.number("from") ?? 0)
            since = call.timestamp("since") ?? .zero
            until = call.timestamp("until")
            node = try call.name(option: "node")
            kinds = Set(call.texts("event"))
        }

        func admits(_ entry: HistoryEntry) -> Bool {
            entry.cluster == cluster ?? entry.cluster && entry.sequence.value >= from
                && entry.decision.at >= since && entry.decision.at <= until ?? entry.decision.at
        }

        func admits(_ kind: String) -> Bool { kinds.isEmpty || kinds.contains(kind) }

        /// The answer to a request concerns the node of the request.
        func admits(_ row: LogRow) -> Bool {
            let cause = row.cause
            guard let event = row.event else {
                return node == nil && admits(cause.managerWord ?? "")
            }
            guard admits("\(event.kind)") else { return false }
            guard let node else { return true }
            if case .group(.driftDetected(_, let appeared, let vanished, let changed)) = event {
                return (appeared + vanished + changed).contains(node)
            }
            if let subject = event.subject.node { return subject == node }
            return event.subject.group == nil && cause.kind == .request && cause.node == node
        }
    }
}
