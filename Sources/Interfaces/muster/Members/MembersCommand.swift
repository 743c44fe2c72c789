import MusterCommandLine
import MusterJournal
import MusterLog
import MusterModel
import MusterReading
import MusterRuntime
import MusterViews

enum MembersCommand {
    static let command = Command(
        "members", "list who is or was a member, from when to when, and on whose request",
        discussion: """
            Prints one row for each period in which a node was a member with one role. Without \
            options, these are the periods of the present members. With --since or --until, they \
            are all periods that overlap that time, also of nodes that Muster has forgotten.

            The command reads the whole journal. It ends with exit code 3 if a cluster cannot be \
            read to its end. The command `nodes` is quicker, and shows who is up.

            In a Raft cluster, a node is a member while a group has it as a voter or a learner. \
            Where Muster places replicas, the role is `member`, as in a list.
            """,
        examples: [
            .init("members", "list the present members"),
            .init("members --at 14:03", "list the members at the last 14:03 in UTC"),
            .init(
                "members --since 2026-03-01 --until 2026-04-01 -o csv",
                "print the periods of March for a spreadsheet"),
            .init(
                "members --since 2026-01-01 --node n3 --file muster.backup",
                "read the periods of n3 from a backup"),
        ],
        options: [
            CommonOptions.onlyCluster,
            CommandOption("at", value: "MOMENT", .text, "list the members at " + PastState.summary),
            CommandOption(
                "since", value: "TIME", .time, "list the periods that end after this time"),
            CommandOption(
                "until", value: "TIME", .time, "list the periods that begin by this time"),
            CommandOption(
                "node", value: "NODE", .listed(by: ["nodes"]), "list only the periods of this node"),
            CommonOptions.copies,
        ],
        exitCodes: [.unhealthy, .altered, .notFound, .notPermitted],
        result: .page(MembersReport.self, rows: "members", name: "node", isOfPast: true)
    ) { call in
        let (since, until) = (call.timestamp("since"), call.timestamp("until"))
        let moment = try call.text("at").map { try Moment($0, call) }
        if moment != nil, since != nil || until != nil {
            throw CommandError.usage("--at cannot be used together with --since or --until")
        }
        if let since, let until, since > until {
            throw CommandError.usage(
                "--since \(Messages.moment(since)) is after --until \(Messages.moment(until))")
        }
        return try await call.withHistory { log in
            var source = try await SourcePeriod(of: log, call)
            try await source.endAtWaitingInputs(in: log, call)
            let span =
                if let moment {
                    try await Self.span(at: moment, call, log)
                } else {
                    since == nil && until == nil ? .present : MembersSpan.times(since, until)
                }
            let report = try await Self.report(of: span, source, call, log)
            // A table ends with these sentences.
            if ![.table, .wide].contains(call.output.form) {
                for sentence in report.sentences { call.output.note("\(sentence)") }
            }
            try call.show(report)
            return report.troubles.isEmpty ? .ok : .unhealthy
        }
    }

    private static func span(at moment: Moment, _ call: Invocation, _ log: any EventLog)
        async throws -> MembersSpan
    {
        if let time = moment.time { return .moment(time) }
        let entry = try await PastState.find([moment], call, log)[0].entry
        return .decision(entry.sequence, of: entry.cluster)
    }

    private static func report(
        of span: MembersSpan, _ source: SourcePeriod, _ call: Invocation, _ log: any EventLog
    ) async throws -> MembersReport {
        let node: NodeID? = try call.name(option: "node")
        var periods = MembershipPeriods(span, of: node)
        var gaps: [MembersReport.Gap] = []
        let cluster: ClusterID? = try call.name(option: CommonOptions.cluster.name)
        func noteGap(_ state: AnyCluster, _ decision: AnyDecision, _: Offset) {
            guard let gap = JournalGap(recordedBy: decision, after: state.at),
                state.id == cluster ?? state.id
            else { return }
            gaps.append(MembersReport.Gap(cluster: state.id, gap: gap))
        }
        let query = try await Query.history(call, log, beforeApplying: noteGap) {
            periods.take($0, $1)
        }
        if let node, !periods.hasSeenMember,
            !query.projection.clusters.contains(where: {
                $0.id == cluster ?? $0.id && ($0.nodes[node] != nil || $0.forgotten.contains(node))
            })
        {
            throw CommandError(
                .notFound, "the \(source.kind.rawValue) knows no node \"\(node.text)\"")
        }
        let troubles = JournalTrouble.all(in: query.projection).filter {
            $0.cluster == cluster ?? $0.cluster
        }
        let readableUntil = troubles.map { query.decidedFold($0.cluster)?.at ?? .zero }.min()
        return MembersReport(
            periods: periods.all, source: source.kind, start: periods.firstDecision,
            end: min(readableUntil ?? source.end, source.end), shortfall: source.shortfall,
            asked: span.latest,
            lateQuestion: source.warning(about: span.latest), gaps: gaps, troubles: troubles)
    }
}
