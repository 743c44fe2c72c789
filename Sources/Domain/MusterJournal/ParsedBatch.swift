internal import MusterLog
internal import MusterModel
internal import MusterWire

/// Records of the journal, with the part of their reading that needs no state. That is most of it, and
/// any thread can do it.
struct ParsedBatch: Sendable {
    let records: RecordBatch
    /// Nil for a record that `JournalReader` has to look at itself.
    private(set) var parsed: [Record?] = []

    /// A readable decision. Only the chain shows whether it counts.
    struct Record: Sendable {
        let envelope: JournalEnvelope
        let hash: Hash
        let decision: Decision
    }

    /// - Parameter start: earlier records are left out, because snapshots contain most of them.
    init(_ records: RecordBatch, from start: Offset, withEvents: Bool) {
        self.records = records
        let reader = JournalRecordReader()
        parsed.reserveCapacity(records.count)
        for index in records.indices {
            let view = records[index]
            // `JournalReader` meets the error again if the record counts.
            guard view.offset >= start, let value = view.value,
                let envelope = JournalEnvelope(of: value),
                let decision = try? reader.decision(of: value, withEvent: withEvents)
            else {
                parsed.append(nil)
                continue
            }
            parsed.append(
                Record(envelope: envelope, hash: SHA256.hash(of: value), decision: decision))
        }
    }
}
