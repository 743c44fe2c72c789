package import MusterJournal
import MusterLog
package import MusterModel
import MusterWire

/// Reads the recent decisions of all clusters of a query, without the journal before them.
///
/// Like `ChainWalk`, it follows the hashes back from the heads, so it skips void records.
package struct JournalTail {
    private let query: Query

    /// A longer tail is not held in memory. Its reader folds the journal from the start instead.
    private static let recordsMax: UInt64 = 50_000
    /// How far the time of a decision may be ahead of the time at which it was appended, because the
    /// clocks of brokers differ.
    private static let clockDifferenceMax = LogClock.leapMin

    package init(_ query: Query) { self.query = query }

    /// All decisions since a moment, and perhaps some earlier ones, partition by partition. Nil if the
    /// tail is too long, or if it has records that only a reading from the start can explain.
    package func decisions(since moment: Timestamp) async throws -> [HistoryEntry]? {
        let reader = query.projection.reader
        var heads = Dictionary(
            uniqueKeysWithValues: reader.clusters.map { ($0.fold.id, $0.fold.head) })
        var entries: [HistoryEntry] = []
        for (number, end) in reader.positions {
            let partition = TopicPartition(.journal, number)
            guard
                let start = try await query.log.offset(
                    of: partition, since: moment - Self.clockDifferenceMax), start < end
            else { continue }
            guard end.value - start.value <= Self.recordsMax else { return nil }
            var records: [LogRecord] = []
            try await query.log.read(partition, in: start..<end) { records.append($0) }
            // The reading from the start reports a record that cannot be read.
            guard let chained = try? HistoryEntry.chained(in: records, upTo: &heads),
                !records.contains(where: { Self.isUnreached($0, by: heads) })
            else { return nil }
            entries += chained
        }
        // Append times are only an estimate. The tail is complete if the decision before it is too old.
        for state in query.projection.clusters where state.at >= moment {
            guard let previous = heads[state.id]?.sequence, previous.value > 0 else { continue }
            let found = try await ChainWalk(query, state).decisions(numbered: [previous])
            guard let time = found.first?.decision.at, time < moment else { return nil }
        }
        return entries
    }

    /// Whether the walk back through the record's cluster has ended above the record's number.
    private static func isUnreached(_ record: LogRecord, by heads: [ClusterID: Head]) -> Bool {
        guard let envelope = record.value.flatMap({ JournalEnvelope(of: $0) }),
            let head = heads[envelope.cluster]
        else { return false }
        return envelope.sequence <= head.sequence
    }
}
