import MusterCommandLine
import MusterJournal
import MusterLog
import MusterModel
import MusterRuntime
import MusterWire

/// Audits a copy of the journal: files with one value per line.
enum CopyAudit {
    /// - Parameter texts: the files, with the number of their partition where it was given.
    static func view(
        _ call: Invocation, _ texts: [String], _ wanted: ExpectedHeads
    ) async throws -> AuditView {
        let sources = try texts.map(ExportFile.init)
        let expected = try await wanted.resolved {
            throw CommandError.usage(
                "a head for a copy needs the name of its cluster",
                advice: "use CLUSTER=SEQ:HASH, or --cluster")
        }
        var audit = JournalAudit(
            expectations: expected,
            found: AuditFindings(accepting: AuditFinding.Concession.all(in: call)))
        audit.isPartialByChoice = try AuditScope.cluster(call) != nil
        var partitions = CopiedPartitions()
        let progress = ProgressBar("verifying", total: ExportFile.length(of: sources), call.context)
        defer { progress.end() }
        var done: Int64 = 0
        var start: UInt8?
        var cuts: [String] = []
        for source in sources {
            partitions.begin(source.name, given: source.partition)
            let cut = try await source.read(progress, done: &done) { line, number in
                start = start ?? line.value.first
                for line in try partitions.take(line, number) { audit.read(line) }
            }
            if let cut { cuts.append(source.cutOff(in: cut)) }
            for line in try partitions.end() { audit.read(line) }
        }
        audit.partitions = partitions.found
        for line in try partitions.rest() { audit.read(line) }
        if partitions.areComplete { audit.partitions = nil }
        if audit.reader.header == nil, audit.findings.isEmpty {
            throw CommandError(
                .notFound, "no line of \(sources[0].name) is a journal record",
                advice: ExportedLine.advice(start))
        }
        for cut in cuts { audit.find(AuditFinding(.unreadable, nil, nil, nil, cut)) }
        audit.finish()
        let scope = AuditScope(source: .export, expectations: expected)
        return try AuditView(audit, scope, call) { [partitions] position in
            "\(partitions.name(of: position.partition.partition)):\(position.offset)"
        }
    }
}

extension JournalAudit {
    /// Reads a line of a copy. Its number serves as the record's offset.
    fileprivate mutating func read(_ line: CopiedPartitions.Line) {
        let place = TopicPartition(.journal, line.partition)
        let record = LogRecord(
            position: Position(place, Offset(UInt64(line.number))), appended: .zero, key: nil,
            headers: [], value: line.value.isEmpty ? nil : line.value)
        let batch = RecordBatch.copying([record], of: place)
        withExtendedLifetime(batch) { read(batch[0], of: line.partition) }
    }
}
