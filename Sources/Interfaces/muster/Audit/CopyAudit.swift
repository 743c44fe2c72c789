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
        let sources = try texts.map { text throws(CommandError) in
            let source = ExportedJournal.path(text)
            return (file: try LineFile(source.path, of: .records), given: source.partition)
        }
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
        let total = sources.reduce(Int64(0)) { $0 + ($1.file.length ?? 0) }
        let progress = ProgressBar(
            "verifying", total: total > 0 ? total : nil, call.context)
        defer { progress.end() }
        var done: Int64 = 0
        var start: UInt8?
        let json = JSONReader()
        for source in sources {
            partitions.begin(source.file.name, given: source.given)
            try await source.file.read { text, number in
                let line = ExportedLine(text, json)
                start = start ?? line.value.first
                for line in try partitions.take(line, number) { audit.read(line) }
                done += Int64(text.count + 1)
                progress.update(done)
            }
            for line in try partitions.end() { audit.read(line) }
        }
        audit.partitions = partitions.found
        for line in try partitions.rest() { audit.read(line) }
        if partitions.areComplete { audit.partitions = nil }
        if audit.reader.header == nil, audit.findings.isEmpty {
            throw CommandError(
                .notFound, "no line of \(sources[0].file.name) is a journal record",
                advice: ExportedLine.advice(start))
        }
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
