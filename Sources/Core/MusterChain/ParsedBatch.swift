internal import MusterFormat
internal import MusterLog
internal import MusterValues

/// Records of the journal, parsed as far as they are needed.
struct ParsedBatch<State: ClusterFold>: Sendable {
    let records: RecordBatch
    /// Nil for a record that `ChainReader` has to look at itself.
    let parsed: [ParsedRecord<State>?]

    /// - Parameters:
    ///   - start: earlier records are left out, because snapshots contain most of them.
    ///   - only: the records of other clusters are left out; nil: none.
    init(_ records: RecordBatch, from start: Offset, only: ClusterID?, _ decoding: Decoding) {
        self.records = records
        let json = JSONReader()
        parsed = records.indices.map { index in
            let view = records[index]
            guard view.offset >= start, let value = view.value,
                let envelope = JournalEnvelope(of: value),
                envelope.cluster == only ?? envelope.cluster
            else { return nil }
            return ParsedRecord(value, envelope, json, decoding)
        }
    }
}
