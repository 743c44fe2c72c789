import MusterAPI
import MusterCommandLine
import MusterJournal
import MusterLogChoice
import MusterManager
import MusterModel
import MusterReading
import MusterViews
import MusterWire

enum ManagersCommand {
    static let command = Command(
        "managers", "list the running managers and their partitions",
        discussion: """
            Every manager writes regular reports to the log. A manager is listed until it has sent \
            no report for three report intervals. Each journal partition belongs to one manager. \
            LAG is the age of the oldest unprocessed input in the manager's partitions. The \
            command ends with exit code 3 if a partition has no manager. Managers of older \
            versions do not report and are not listed.
            """,
        examples: [
            .init("managers", "list the managers and their lag"),
            .init("managers -o json", "print the managers for a check"),
        ],
        exitCodes: [.unhealthy, .notFound, .notPermitted],
        result: .page(RunningManagers.self, rows: "managers", name: "manager")
    ) { call in
        try await call.withLog(for: .read) { log in
            let shared = try await SharedLog.current?.projection()
            var loader = ProjectionLoader()
            loader.describesLists = false
            let projection = if let shared { shared } else { try await loader.load(log) }
            let query = try Query(call: call, log: log, projection: projection)
            let managers = try await running(query)
            let count = Int32(clamping: projection.reader.header?.partitions ?? 0)
            let attended = Set(managers.flatMap(\.record.partitions))
            let unattended = (0..<count).filter { !attended.contains($0) }
            try call.show(
                RunningManagers(managers: managers, partitions: count, unattended: unattended))
            return unattended.isEmpty ? .ok : .unhealthy
        }
    }

    private static func running(_ query: Query) async throws -> [ManagerView] {
        let now = Timestamp(milliseconds: query.context.now())
        let live = try await LiveManagers.find(in: query.log, now: now)
        var managers: [ManagerView] = []
        for found in live.managers {
            var record = found.record
            record.partitions.removeAll {
                live.owner(of: $0, in: found.record.group) != found.record.manager
            }
            var manager = ManagerView(record: record, heard: found.heard)
            var oldest = now
            for partition in record.partitions {
                let backlog = try await Backlog.measure(query, only: partition)
                manager.waiting += backlog.count
                oldest = min(oldest, backlog.oldest ?? oldest)
            }
            manager.lag = now - oldest
            managers.append(manager)
        }
        return managers.sorted {
            ($0.record.started, $0.record.manager) < ($1.record.started, $1.record.manager)
        }
    }
}

private struct RunningManagers: ResultObject {
    let managers: [ManagerView]
    let partitions: Int32
    let unattended: [Int32]

    static let form = ResultForm<RunningManagers>([
        .init(
            "managers", "the managers, the longest running first",
            .table(
                nil,
                empty: "no manager reports: start one with `muster manager`; if one runs, it "
                    + "cannot write to the log")
        ) { $0.managers },
        .init("partitions", "number of journal partitions", .hidden) { $0.partitions },
        .init(
            "unattended", "partitions without a manager", title: "partitions without a manager"
        ) { $0.unattended },
    ])
}

private struct ManagerView: ResultObject {
    let record: ManagerRecord
    let heard: Timestamp
    var waiting: UInt64 = 0
    var lag: Duration = .zero

    static let form = ResultForm<ManagerView>([
        .init(
            "manager", "the identity of the manager's process, as in decisions", .wide, title: "id"
        ) {
            $0.record.manager
        },
        .init("name", "the host and the first digits of the identity", title: "manager") {
            "\($0.record.host)/\("\($0.record.manager)".prefix(8))"
        },
        .init("host", "the host of the manager", .hidden) { $0.record.host },
        .init("version", "the version of the manager") { $0.record.version },
        .init("group", "the manager group, which shares the partitions", .wide) { $0.record.group },
        .init("started", "the start time, according to the manager's clock") { $0.record.started },
        .init("heard", "the time of the last report", minor: 1) { $0.heard },
        .init("partitions", "the journal partitions of the manager") { $0.record.partitions },
        .init("waiting", "number of unprocessed inputs in its partitions") { $0.waiting },
        .init("lag", "the age of the oldest unprocessed input") { $0.lag },
    ])
}
