internal import MusterFormat
internal import MusterLog
internal import MusterValues

/// Records of the journal, with the part of their reading that needs no state. That is most of it, and
/// any thread can do it.
struct ParsedBatch<State: ClusterFold>: Sendable {
    let records: RecordBatch
    /// Nil for a record that `ChainReader` has to look at itself.
    private(set) var parsed: [Record?] = []

    /// A readable record. Only the chain shows whether it counts.
    struct Record: Sendable {
        let envelope: JournalEnvelope
        let hash: Hash
        let decisions: [State.Decision]
    }

    /// - Parameter start: earlier records are left out, because snapshots contain most of them.
    init(_ records: RecordBatch, from start: Offset, _ decoding: Decoding) {
        self.records = records
        let json = JSONReader()
        parsed.reserveCapacity(records.count)
        for index in records.indices {
            let view = records[index]
            // `ChainReader` meets the error again if the record counts.
            guard view.offset >= start, let value = view.value,
                let envelope = JournalEnvelope(of: value),
                let decisions = try? State.decisions(in: value, envelope, json, decoding)
            else {
                parsed.append(nil)
                continue
            }
            parsed.append(
                Record(envelope: envelope, hash: SHA256.hash(of: value), decisions: decisions))
        }
    }
}
