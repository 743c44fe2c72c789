import MusterBackup
import MusterCommandLine
import MusterJournal
import MusterLog
import MusterLogChoice
import MusterModel
import MusterReading
import MusterRuntime
import MusterState
import MusterViews
import MusterWire

enum VerifyCommand {
    static let command = Command(
        "verify", "check that the journal is complete, unchanged and consistent",
        discussion: """
            Reads the journal from its start, checks the chain of each cluster from the header of \
            its partition, and repeats each decision with the recorded input, state and evidence. \
            If the inputs are still in their topics, the command compares them with the decisions \
            and checks that no input was skipped. Void records, which lost a race between \
            managers, are counted and listed, but they are no error. A decision of an earlier \
            version that this version would make differently is also no error. It is listed with \
            both versions.

            A log itself does not show that its end was cut off or that its last record was \
            changed. Therefore save the heads that this command prints (-o name) at another place, \
            and pass them with --expect or --expect-from. The command ends with exit code 9 if it \
            finds an error.
            """,
        examples: [
            .init("verify", "check the log and its inputs"),
            .init("verify -o name > heads.txt", "save the heads of all clusters"),
            .init("verify --expect-from heads.txt", "check later that these heads still exist"),
            .init(
                "verify --file journal-0.txt --file journal-1.txt",
                "check a copy of the journal, with one file for each partition"),
        ],
        options: [
            CommonOptions.onlyCluster,
            CommandOption(
                "file", value: "FILE", .text,
                "a backup, or a copy of a journal partition with one value per line; "
                    + "PARTITION=FILE if the partition cannot be determined",
                repeats: true),
            CommandOption(
                "expect", value: "HEAD", .text,
                "a head that must exist: SEQ:HASH, or CLUSTER=SEQ:HASH", repeats: true),
            CommandOption(
                "expect-from", value: "FILE", .file,
                "a file with heads that must exist, one per line"),
            CommandOption(flag: "journal-only", summary: "do not read the input topics"),
            CommandOption(
                flag: "strict",
                summary:
                    "also fail for an empty file of heads, for duplicate records, for a recorded loss of "
                    + "records, and for decisions of an earlier version that this one would make differently"
            ),
        ],
        exitCodes: [.altered, .notFound, .notPermitted],
        result: .page(AuditView.self, rows: "clusters", name: "head", isOfPast: true)
    ) { call in
        let wanted = try ExpectedHeads(call)
        let files = call.texts("file")
        let clock = ContinuousClock()
        let start = clock.now
        var view: AuditView
        if files.isEmpty {
            view = try await call.withLog(for: .read) { log in
                try await AuditRun(call: call, log: log).view(wanted)
            }
        } else if let backup = try await call.backup(among: files) {
            view = try await call.translating {
                try await AuditRun(call: call, log: backup).view(wanted)
            }
        } else {
            view = try await CopyAudit.view(call, files, wanted)
            SourcePeriod(exportEndingAt: view.end).say(call)
        }
        view.elapsed = clock.now - start
        try call.show(view)
        return view.exitCode(call)
    }
}

struct AuditRun {
    let call: Invocation
    let log: any EventLog

    func view(_ wanted: ExpectedHeads) async throws -> AuditView {
        let only = try await Query.partition(call, log)
        try await SourcePeriod(of: log, call).say(call)
        let topics: [Topic] = call.flag("journal-only") ? [] : [.events, .requests]
        // A checkpoint says what was decided before it, and the journal contains the decisions about
        // the inputs that exist now. So they are read in this order.
        let passed = topics.isEmpty ? SortedMap() : try await passed()
        let inputs = try await log.ranges(of: topics)
        let journal = try await log.ranges(of: [.journal])
        var spans = journal.filter { $0.key.partition == only ?? $0.key.partition }
        try await checkPresence(spans, isExpected: !wanted.isEmpty)
        let expected = try await wanted.resolved {
            try await Query(call, log, describesLists: false).fold().id
        }
        var audit = JournalAudit(expectations: expected)
        audit.partitions = Set(spans.map(\.key.partition))
        if !topics.isEmpty {
            // Other partitions can also contain inputs of the cluster, but normally contain none.
            var kept = inputs
            let count = try await log.journalPartitionCount() ?? 1
            for place in inputs.keys where only.map({ place.partition % count != $0 }) ?? false {
                kept[place] = nil
            }
            audit.checkInputs(
                kept: kept, passed: passed, compacted: try await compacted(topics),
                leftOut: inputs.keys.filter { kept[$0] == nil })
            spans += kept
        }
        try await read(spans, &audit)
        var starts = SortedMap<TopicPartition, Offset>()
        for (place, range) in try await log.ranges(of: topics) { starts[place] = range.lowerBound }
        audit.finish(starts: starts)
        return try AuditView(audit, call, place: \.description)
    }

    /// - Parameter isExpected: whether heads were noted, so that a journal has existed.
    /// - Throws: an error if there is no journal to check.
    private func checkPresence(
        _ spans: [(key: TopicPartition, value: Range<Offset>)], isExpected: Bool
    ) async throws {
        var isLost = isExpected
        do {
            _ = try await JournalHeaders(of: log)
        } catch let failure as JournalReader.Failure {
            if case .halfRestored = failure { throw failure }
            // The audit finds the place, if any records are left.
            isLost = true
        }
        guard spans.allSatisfy(\.value.isEmpty) else { return }
        guard isLost else { throw ProjectionError.empty(log: log.url) }
        throw CommandError(
            .altered, "the journal of \(log.url) has had decisions, but it is empty or gone",
            advice: "start no manager, and restore it with `muster restore FILE`")
    }

    /// The input partitions whose settings let the log delete records between others.
    private func compacted(_ topics: [Topic]) async throws -> Set<TopicPartition> {
        // A reader may not see the settings. Managers start with no compacted input topic.
        let hidden = try await log.inspect().findings.filter { $0.severity == .unchecked }
        if !hidden.isEmpty { return [] }
        let settings = try await log.describeTopics().filter {
            topics.contains($0.topic) && $0.cleanup == .compact
        }
        return Set(
            settings.flatMap { topic in
                (0..<topic.partitions).map { TopicPartition(topic.topic, $0) }
            })
    }

    /// The offsets up to which all inputs were processed, according to the checkpoints.
    private func passed() async throws -> SortedMap<TopicPartition, Offset> {
        var passed = SortedMap<TopicPartition, Offset>()
        for checkpoint in try await ProjectionLoader().checkpoints(of: log) {
            for (place, offset) in checkpoint.positions {
                passed[place] = max(passed[place] ?? .zero, offset)
            }
        }
        return passed
    }

    private func read(
        _ spans: [(key: TopicPartition, value: Range<Offset>)], _ audit: inout JournalAudit
    ) async throws {
        let total = spans.reduce(0) { $0 + $1.value.upperBound.value - $1.value.lowerBound.value }
        let progress = ProgressBar("verifying", total: Int64(clamping: total), call.context)
        defer { progress.end() }
        try await audit.read(spans, of: log) { progress.update(Int64($0)) }
    }
}
