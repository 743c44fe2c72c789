package import MusterFormat
package import MusterValues

/// Evidence that the journal has had a record: a checkpoint, a snapshot, or the memory of a manager.
package struct RecordTrace: Hashable, Sendable {
    package let partition: Int32
    package let mark: RecordMark
    /// The time of the checkpoint, or of the record's decision.
    package let at: Timestamp
}

extension ChainReader {
    /// The newest accepted record of each partition.
    package var traces: [RecordTrace] {
        var newest = SortedMap<Int32, RecordTrace>()
        for cluster in clusters {
            guard let offset = cluster.headOffset,
                offset >= newest[cluster.partition]?.mark.offset ?? .zero
            else { continue }
            newest[cluster.partition] = RecordTrace(
                partition: cluster.partition,
                mark: RecordMark(offset: offset, hash: cluster.fold.head.hash),
                at: cluster.fold.at)
        }
        return newest.values
    }
}
