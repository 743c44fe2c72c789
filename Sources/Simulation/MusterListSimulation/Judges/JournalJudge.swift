internal import MusterJournal
internal import MusterLog
internal import MusterModel
package import MusterTesting

/// Does the journal pass the audit of `muster verify`, and do snapshots give the same state as the journal?
package enum JournalJudge {
    /// - Throws: `ListBreach`, and errors of a journal that cannot be loaded.
    package static func judge(_ log: SimulatedLog) async throws {
        if let finding = audit(log).findings.first(where: { !$0.isHarmless }) {
            throw ListBreach(.journal, "\(finding.kind): \(finding.sentence)")
        }
        var loader = ProjectionLoader()
        let quick = try await loader.load(log.memoryLog())
        loader.usesSnapshots = false
        let whole = try await loader.load(log.memoryLog())
        if quick.clusters != whole.clusters {
            throw ListBreach(.journal, "the snapshots give other heads or members than the journal")
        }
    }

    private static func audit(_ log: SimulatedLog) -> JournalAudit {
        let inputs = log.partitions(of: .events) + log.partitions(of: .requests)
        var kept = SortedMap<TopicPartition, Range<Offset>>()
        for partition in inputs { kept[partition] = .zero..<log.end(of: partition) }
        var audit = JournalAudit()
        audit.checkInputs(kept: kept, passed: SortedMap())
        audit.checkEnds(with: [])
        // The sort is stable, so an input comes before a decision of the same time.
        let records = (inputs + log.partitions(of: .journal)).flatMap { log.records[$0] ?? [] }
            .sorted { $0.appended < $1.appended }
        for record in records {
            let place = record.position.partition
            let batch = RecordBatch.copying([record], of: place)
            withExtendedLifetime(batch) {
                if place.topic == .journal {
                    audit.read(batch[0], of: place.partition)
                } else {
                    audit.ingest(batch, 0)
                }
            }
        }
        audit.finish()
        return audit
    }
}
