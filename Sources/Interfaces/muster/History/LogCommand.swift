import MusterCommandLine
import MusterCore
import MusterJournal
import MusterLog
import MusterModel
import MusterRuntime
import MusterViews
import MusterWire

enum LogCommand {
    static let command = Command(
        "log", "print the recorded decisions, one line for each event",
        discussion: """
            Reads the journal from its start, and prints the oldest event first. With --follow, \
            the command also prints new events until it is stopped. In this case it starts with \
            the last 10 events, unless another option selects the start.
            """,
        examples: [
            .init("log", "print all events"), .init("log -f", "print the last events and new ones"),
            .init("log --node n3 --since 1h", "print the decisions about n3 in the last hour"),
            .init("log --event nodeRemoved --since 7d", "list the removed nodes of the last week"),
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
        var entries: [HistoryEntry] = []
        let query = try await Query.history(call, log) { entry, _ in
            if filter.admits(entry) { entries.append(entry) }
        }
        entries.sort { ($0.appended, $0.position) < ($1.appended, $1.position) }
        var rows = entries.flatMap { Self.rows($0, filter, inputs) }
        let hasStart = ["from", "since", "until"].contains { call.text($0) != nil }
        let lines = call.number("lines") ?? (call.flag("follow") && !hasStart ? 10 : nil)
        if let lines { rows = rows.suffix(Int(clamping: lines)) }
        query.sayTroubles()
        if rows.isEmpty, let node = filter.node, !call.flag("follow"),
            !query.projection.clusters.contains(where: { $0.nodes[node] != nil })
        {
            call.output.note("there is no node \(ShellWords.quoted(node.text))")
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

    /// A row for each wanted event of a decision.
    static func rows(
        _ entry: HistoryEntry, _ filter: Filter, _ inputs: InputReader
    ) -> [ResultValue] {
        let cause = CauseView(entry.decision, inputs)
        var events: [Event?] = entry.decision.events.filter { filter.admits($0, cause) }
        // Changes to the journal itself have no events, but belong to the history.
        let isChange = entry.decision.events.isEmpty && filter.node == nil
        if isChange, let word = cause.managerWord, filter.admits(word) { events = [nil] }
        return events.map { LogRow.form.value(of: LogRow(entry: entry, cause: cause, event: $0)) }
    }

    struct Filter {
        private var cluster: ClusterID?
        fileprivate var from: UInt64 = 0
        private var since: Timestamp = .zero
        private var until: Timestamp?
        fileprivate var node: NodeID?
        /// Empty: every kind.
        private var kinds: Set<String> = []

        init() {}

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
        func admits(_ event: Event, _ cause: CauseView) -> Bool {
            guard admits("\(event.kind)") else { return false }
            guard let node else { return true }
            if let subject = event.subject.node { return subject == node }
            return event.subject.group == nil && cause.kind == .request && cause.node == node
        }
    }
}

private struct LogRow: ResultObject {
    let entry: HistoryEntry
    let cause: CauseView
    /// Nil for a change to the journal itself.
    let event: Event?

    /// The kinds of event in the journal, and the changes to the journal itself.
    static let events = Event.cases.all + Decision.ManagerCause.cases.all

    static let form = ResultForm<LogRow>([
        .init("time", "the time of the decision (RFC 3339)", width: 24) {
            Messages.moment($0.entry.decision.at)
        },
        .init("seq", "the number of the decision", width: 5) { $0.entry.sequence },
        .init("cluster", "the cluster's name", width: 8, minor: 2) { $0.entry.cluster },
        .init("event", "the kind of event", width: 20, minor: 1) { row in
            row.event.map { "\($0.kind)" } ?? row.cause.managerWord ?? ""
        },
        .init("node", "the node that the event concerns", .hidden) { $0.event?.subject.node },
        .init("group", "the group that the event concerns", .hidden) { $0.event?.subject.group },
        .init("principal", "the requester", title: "requested by", width: 8) {
            $0.entry.decision.principal
        },
        .init("sentence", "the description of the event", title: "description") { row in
            row.event.map(Messages.sentence) ?? row.cause.sentence
        },
        .init("correlation", "an id that all consequences of one input share", .wide) {
            $0.entry.decision.correlation.unlessEmpty
        },
        .init("partition", "the journal partition", .wide) {
            $0.entry.position.partition.partition
        },
        .init("offset", "the offset of the decision's record", .wide) { $0.entry.position.offset },
        // It may be long, so it is the last column.
        .init("cause", "the input or timer that led to the decision", .wide) { $0.cause.sentence },
        .init("hash", "the hash of the decision's record", .hidden) { $0.entry.hash },
    ])
}
