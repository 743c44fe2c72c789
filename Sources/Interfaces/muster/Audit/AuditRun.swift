import MusterCommandLine
import MusterJournal
import MusterLog
import MusterModel
import MusterReading
import MusterRuntime
import MusterState
import MusterViews
import MusterWire

/// Audits a log or a backup. Only a log has places, so only its audits are remembered.
struct AuditRun {
    let call: Invocation
    let log: any EventLog

    private typealias Spans = [(key: TopicPartition, value: Range<Offset>)]

    func view(_ wanted: ExpectedHeads) async throws -> AuditView {
        let source = try await SourcePeriod(of: log, call)
        source.say(call)
        let files = try await AuditMemoryFiles(of: log, call)
        // The journal only grows, so it has the heads that were stored before its ends are taken.
        let memory = try files.recall()
        let named = try await wanted.resolved {
            try await Query(call, log, describesLists: false).fold().id
        }
        let scope = AuditScope(
            source: source.kind, expectations: named + memory.heads, audited: memory.audited)
        let found = AuditFindings(
            accepting: AuditFinding.Concession.all(in: call), known: memory.accepted)
        let audit = try await audit(scope, found)
        let view = try AuditView(audit, scope, call, place: \.description)
        if view.verdict.isIntact {
            files.update { stored in
                stored.accepted.formUnion(memory.accepted)
                stored.advance(by: audit, from: memory.heads, at: source.end)
            }
        }
        return view
    }

    private func audit(_ scope: AuditScope, _ found: AuditFindings) async throws -> JournalAudit {
        var only: Int32?
        if let cluster = try AuditScope.cluster(call) {
            only = try await log.partition(of: cluster)
        }
        let topics: [Topic] = call.flag("journal-only") ? [] : [.events, .requests]
        // A checkpoint says what was decided before it, and the journal contains the decisions about
        // the inputs that exist now. So they are read in this order.
        let checkpoints = topics.isEmpty ? [] : try await ProjectionLoader().checkpoints(of: log)
        let inputs = try await log.ranges(of: topics)
        let journal = try await log.ranges(of: [.journal])
        var spans = journal.filter { $0.key.partition == only ?? $0.key.partition }
        var audit = JournalAudit(expectations: scope.expectations, found: found)
        audit.partitions = only.map { [$0] }
        audit.isPartialByChoice = only != nil
        try await checkPresence(spans, isExpected: !scope.expectations.isEmpty, &audit)
        if !topics.isEmpty {
            // Other partitions can also contain inputs of the cluster, but normally contain none.
            var kept = inputs
            let count = try await log.journalPartitionCount() ?? 1
            for place in inputs.keys where only.map({ place.partition % count != $0 }) ?? false {
                kept[place] = nil
            }
            audit.checkInputs(
                kept: kept, passed: Self.passed(checkpoints),
                compacted: try await compacted(topics),
                leftOut: inputs.keys.filter { kept[$0] == nil })
            spans += kept
            if scope.source == .log {
                audit.checkEnds(with: checkpoints.filter { $0.partition == only ?? $0.partition })
            }
        }
        try await read(spans, &audit)
        var starts = SortedMap<TopicPartition, Offset>()
        for (place, range) in try await log.ranges(of: topics) { starts[place] = range.lowerBound }
        audit.finish(starts: starts)
        return audit
    }

    /// Reports a partition that has lost all its records.
    ///
    /// - Parameter isExpected: whether heads were noted, so that a journal has existed.
    /// - Throws: an error if there is no journal to check.
    private func checkPresence(_ spans: Spans, isExpected: Bool, _ audit: inout JournalAudit)
        async throws
    {
        var isLost = isExpected
        do {
            _ = try await JournalHeaders(of: log)
        } catch let failure as JournalReader.Failure {
            if case .halfRestored = failure { throw failure }
            // The audit finds the place of other failures, if any records are left.
            isLost = true
            if case .lost(let partition) = failure, audit.partitions?.contains(partition) != false {
                audit.find(AuditFinding(.header, nil, nil, nil, failure.description))
            }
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
    private static func passed(_ checkpoints: [Checkpoint]) -> SortedMap<TopicPartition, Offset> {
        var passed = SortedMap<TopicPartition, Offset>()
        for checkpoint in checkpoints {
            for (place, offset) in checkpoint.positions {
                passed[place] = max(passed[place] ?? .zero, offset)
            }
        }
        return passed
    }

    private func read(_ spans: Spans, _ audit: inout JournalAudit) async throws {
        let total = spans.reduce(0) { $0 + $1.value.upperBound.value - $1.value.lowerBound.value }
        let progress = ProgressBar("verifying", total: Int64(clamping: total), call.context)
        defer { progress.end() }
        try await audit.read(spans, of: log) { progress.update(Int64($0)) }
    }
}
