import MusterCommandLine
import MusterJournal
import MusterModel
import MusterReading
import MusterRuntime
import MusterViews

/// The command `readiness`: who could get traffic when. The console draws its result.
enum ReadinessCommand {
    static let command = Command(
        "readiness", "list which members of a list were ready for traffic, from when to when",
        discussion: """
            Prints one row for each period in which a node was ready, or was not ready for one \
            reason. A node has periods while it is a member or copies the data. The command reads \
            the whole journal. The command `nodes` is quicker, and shows who is ready now.
            """,
        examples: [
            .init("readiness --since 1h", "list the periods of the last hour"),
            .init("readiness --since 14:03 --until 14:03", "show who was ready at 14:03 in UTC"),
        ],
        options: [
            CommonOptions.cluster,
            CommandOption(
                "since", value: "TIME", .time, "leave out the periods that end before this time"),
            CommandOption(
                "until", value: "TIME", .time, "leave out the periods that begin after this time"),
            CommonOptions.copies,
        ],
        exitCodes: [.conflict, .altered, .notFound, .notPermitted],
        result: .page(ReadinessReport.self, rows: "periods", name: "node", isOfPast: true)
    ) { call in
        let (since, until) = (call.timestamp("since"), call.timestamp("until"))
        if let since, let until, since > until {
            throw CommandError.usage("--since is after --until")
        }
        return try await call.withPast(until: until ?? since) { log in
            let id = try await Query.clusterID(call, log)
            var periods = ReadinessPeriods(since: since, until: until)
            let query = try await Query.history(call, log) { entry, state in
                if entry.cluster == id { periods.take(entry, state) }
            }
            guard query.decidedFold(id)?.raft == nil else {
                throw CommandError(
                    .conflict, "\(id.text) is no list of members, so it has no readiness",
                    advice: "`muster members` lists its past members")
            }
            query.sayTroubles()
            try call.show(ReadinessReport(cluster: id, periods: periods.all))
            return .ok
        }
    }
}

private struct ReadinessReport: ResultObject {
    let cluster: ClusterID
    let periods: [ReadinessPeriod]

    static let form = ResultForm<ReadinessReport>([
        .init("cluster", "the cluster's name", .hidden) { $0.cluster },
        .init("periods", "the periods, by node and time", .table(nil, empty: "no members")) {
            $0.periods
        },
    ])
}
