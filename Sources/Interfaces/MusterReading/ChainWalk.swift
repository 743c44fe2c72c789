import MusterCommandLine
package import MusterJournal
import MusterLog
package import MusterModel
import MusterRuntime
import MusterWire

/// Follows the chain of a cluster back from its head.
///
/// A record belongs to the chain if its bytes have the hash that the next record refers to. Void
/// records are therefore skipped, exactly as when the journal is read from the start, and recent
/// decisions are found without reading everything before them.
package struct ChainWalk {
    private let query: Query
    private let state: ClusterState
    private let partition: TopicPartition

    package init(_ query: Query, _ state: ClusterState) {
        self.query = query
        self.state = state
        partition = TopicPartition(.journal, query.projection.reader.partition(of: state.id) ?? 0)
    }

    /// The position of the cluster's last decision in its partition, which other clusters share.
    package var headOffset: Offset? {
        let reader = query.projection.reader
        return reader.index(of: state.id).flatMap { reader.clusters[$0].headOffset }
    }

    /// The decisions with these numbers, oldest first.
    package func decisions(numbered wanted: Set<SequenceNumber>) async throws -> [HistoryEntry] {
        guard let oldest = wanted.min() else { return [] }
        // Their positions are estimated. If that fails, the chain is followed back to the oldest
        // one.
        if let offset = headOffset,
            let found = try await ChainSearch(
                query.log, partition, cluster: state.id, head: state.head, at: offset
            ).find(wanted.sorted())
        {
            return found
        }
        return try await decisions(from: oldest) { wanted.contains($0) }
    }

    /// Estimates the number of the decision that was made at a moment, by the append times of the
    /// journal; nil if the cluster has no record near that moment.
    package func sequence(near moment: Timestamp) async throws -> SequenceNumber? {
        guard let start = try await query.log.offset(of: partition, since: moment),
            let end = query.projection.reader.positions[partition.partition], start < end
        else { return nil }
        var found: SequenceNumber?
        try await query.log.read(partition, in: start..<min(end, Offset(start.value + 256))) {
            record in
            guard found == nil, let envelope = record.value.flatMap({ JournalEnvelope(of: $0) }),
                envelope.cluster == state.id
            else { return }
            found = min(envelope.sequence, state.head.sequence)
        }
        return found
    }

    /// The decisions from one on, up to the head or to `newest`, oldest first.
    package func decisions(
        from oldest: SequenceNumber, through newest: SequenceNumber? = nil
    ) async throws -> [HistoryEntry] {
        try await decisions(from: oldest) { $0 >= oldest && $0 <= newest ?? $0 }
    }

    private func decisions(
        from oldest: SequenceNumber, where isWanted: (SequenceNumber) -> Bool
    ) async throws -> [HistoryEntry] {
        let range = try await query.log.range(of: partition)
        var end = min(range.upperBound, headOffset?.next ?? range.upperBound).value
        var size: UInt64 = 256
        var heads = [state.id: state.head]
        var next: SequenceNumber { heads[state.id]?.sequence ?? SequenceNumber(0) }
        var found: [HistoryEntry] = []
        while end > range.lowerBound.value, next >= oldest, next.value > 0 {
            let from = end - min(size, end - range.lowerBound.value)
            var records: [LogRecord] = []
            try await query.log.readInPlace(partition, in: Offset(from)..<Offset(end)) {
                batch, index in
                // The records of other clusters may be many and large.
                let envelope = batch[index].value.flatMap { JournalEnvelope(of: $0) }
                guard envelope?.cluster == state.id else { return }
                records.append(batch.record(at: index, withHeaders: false))
            }
            found = try HistoryEntry.chained(in: records, upTo: &heads, where: isWanted) + found
            end = from
            size = min(size * 4, 16_384)
        }
        if next >= oldest, next.value > 0 {
            query.context.note(
                """
                warning: the journal cannot be followed back past decision \(next.next): \
                the record before it was changed or is missing
                """)
        }
        return found
    }
}
