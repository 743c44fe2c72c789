import MusterCommandLine
import MusterJournal
import MusterLog
import MusterLogChoice
import MusterManager
import MusterModel
import MusterReading
import MusterRuntime
import MusterViews

enum TopicCommands {
    static let command = Command(
        "topics", "list, describe, check and create the topics of a log",
        commands: [
            list, describe, check, create, PublishedRecordCommands.commands,
            PublishedRecordCommands.members,
        ])

    private static let topics = Command.Result.list(
        "topics", of: TopicView.self, "the topics", name: "topic", empty: "no topics")

    private static let list = Command(
        "list", "list the topics of the log", examples: [.init("topics list", "list all topics")],
        exitCodes: [.notPermitted], result: topics
    ) { call in
        try await call.withLog(for: .read) { try await show(call, $0) }
        return .ok
    }

    private static let create = Command(
        "create", "create the missing topics and the journal",
        discussion: """
            The command does not change existing topics. The number of partitions can never be \
            changed later. A manager also creates missing topics when it starts.
            """,
        examples: [
            .init(
                "topics create --partitions 16", "create the topics before the first manager starts"
            )
        ],
        options: [CommonOptions.partitions, CommonOptions.replication],
        exitCodes: [.conflict, .notPermitted], result: topics
    ) { call in
        let partitions = call.number("partitions").map { Int32(clamping: $0) }
        let replication = try call.replication()
        try await call.withLog(for: .write) { log in
            if let partitions, let found = try await log.journalPartitionCount(),
                found != partitions
            {
                throw CommandError(
                    .conflict,
                    "the log \(log.url) has \(found) partitions, not \(partitions)",
                    advice: "the number cannot be changed; omit --partitions, or use another log"
                )
            }
            let creator = JournalCreator(
                log: log, partitions: partitions, replication: replication)
            for sentence in LogReport.sentences(try await creator.createIfMissing()) {
                call.output.note("warning: \(sentence)")
            }
            try await show(call, log)
        }
        return .ok
    }

    private static func show(_ call: Invocation, _ log: any EventLog) async throws {
        var rows: [TopicView] = []
        for settings in try await log.describeTopics() {
            let records = try await log.ranges(of: [settings.topic]).values.reduce(0) {
                $0 + $1.upperBound.value - $1.lowerBound.value
            }
            rows.append(TopicView(settings: settings, records: Offset(records)))
        }
        try call.show(list: rows)
    }

    private static let describe = Command(
        "describe", "print the settings of the topics",
        examples: [.init("topics describe", "print replicas, retention and limits")],
        exitCodes: [.notPermitted], result: .page(LogPage.self, rows: "topics", name: "topic")
    ) { call in
        try await call.withLog(for: .read) { log in
            let report = try await log.checkedTopics()
            try call.show(LogPage(library: log.library, report: report))
            return report.findings.contains { $0.severity == .unchecked } ? .notPermitted : .ok
        }
    }

    private static let check = Command(
        "check", "check the topics, and that the log is whole, visible and owned",
        discussion: """
            Prints each problem with its consequence. A manager does not start if a problem is \
            blocking. It creates missing topics, and writes a warning about other problems to its \
            log. The command ends with exit code 3 if a problem is blocking or suspends decisions, \
            or if a topic is missing. It ends with 7 if this user may not see all topics and settings.
            """,
        examples: [
            .init("topics check", "check the topics before the first start and after each change")
        ],
        exitCodes: [.unhealthy, .notPermitted],
        result: .list(
            "findings", of: LogReport.Finding.self, "the problems", name: "topic",
            empty: "all topics have the required settings")
    ) { call in
        try await call.withLog(for: .read) { log in
            let findings = try await judgement(of: log, call).rows
            try call.show(list: findings)
            if findings.contains(where: { $0.severity == .unchecked }) { return .notPermitted }
            return findings.allSatisfy { $0.severity == .advice } ? .ok : .unhealthy
        }
    }

    /// The judgement of a log, also if its journal cannot be read. The judgement then says why.
    static func judgement(of log: any EventLog, _ call: Invocation) async throws -> LogJudgement {
        let projection = try? await ProjectionLoader().load(log)
        return try await LogJudgement(
            of: log, projection, now: Timestamp(milliseconds: call.context.now()))
    }
}

private struct TopicView: ResultObject {
    enum Cleanup: String, CaseIterable, ResultConvertible { case delete, compact }

    let settings: TopicSettings
    let records: Offset

    static let form = ResultForm<TopicView>([
        .init("topic", "the name of the topic") { $0.settings.topic.name },
        .init("partitions", "number of partitions") { $0.settings.partitions },
        .init("cleanup", "the method that removes old records") { view -> Cleanup in
            if case .delete = view.settings.cleanup { .delete } else { .compact }
        },
        .init("retention", "the time for which records are kept; absent: forever") {
            view -> Duration? in
            if case .delete(let retention) = view.settings.cleanup { retention } else { nil }
        },
        .init("records", "number of stored offsets in all partitions") { $0.records },
    ])
}

private struct LogPage: ResultObject {
    let library: String
    let report: LogReport

    static let form = ResultForm<LogPage>([
        .init("library", "the library of the log and its version", title: "log library") {
            $0.library
        },
        .init("brokers", "the brokers: HOST:PORT (ID)") { $0.report.brokers },
        .init("topics", "the topics", .table(nil, empty: "no topics")) { $0.report.topics },
        .init(
            "settings", "the settings of the topics, with their names in the log",
            .table("settings")
        ) { page in
            page.report.topics.flatMap { topic in
                topic.settings.map {
                    TopicSetting(topic: topic.topic.name, name: $0.name, value: $0.value)
                }
            }
        },
    ])

    struct TopicSetting: ResultObject {
        let topic: String
        let name: String
        let value: String

        static let form = ResultForm<TopicSetting>([
            .init("topic", "the topic") { $0.topic },
            .init("setting", "the name of the setting") { $0.name },
            .init("value", "the value of the setting") { $0.value },
        ])
    }
}

extension LogReport.Detail: ResultObject {
    static let form = ResultForm<LogReport.Detail>([
        .init("topic", "the topic") { $0.topic.name },
        .init("name", "the name of the topic in the log") { $0.name },
        .init("partitions", "number of partitions") { $0.partitions },
        .init("replication", "number of replicas", title: "replicas") { $0.replication },
    ])
}

extension LogReport.Finding: ResultObject {
    static let form = ResultForm<LogReport.Finding>([
        .init("topic", "the topic") { $0.topic.name },
        .init(
            "severity", "the severity of the problem",
            tones: [
                "blocking": .bad, "suspending": .bad, "missing": .bad, "unchecked": .warning,
                "advice": .warning,
            ]
        ) { $0.severity },
        .init("found", "the current value") { $0.found },
        .init("wanted", "the recommended value") { $0.wanted },
        .init("cost", "the consequence of the problem") { $0.cost },
    ])
}
