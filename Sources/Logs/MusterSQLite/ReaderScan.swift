import MusterLog
import MusterValues

/// Searches for records after some positions. Does not search again if nothing has changed.
struct ReaderScan {
    private let table: LogTable
    /// The positions and the version of the log in the last search that found nothing.
    private var seen: (generation: UInt64, version: LogTable.Version)?
    private var bytes = ReaderScan.bytesMin

    private static let bytesMin = 16 << 10
    private static let bytesMax = 4 << 20

    init(_ table: LogTable) { self.table = table }

    /// - Parameter generation: a number that changes with the positions.
    mutating func next(
        _ positions: [Position], generation: UInt64, max: Int
    ) throws(LogError) -> [RecordBatch] {
        let version = try table.version()
        if let seen, seen == (generation, version) { return [] }
        seen = nil
        let batches = try table.reading { () throws(LogError) in
            try look(at: positions, max: max)
        }
        // `version` was read before the search, so a commit during the search leads to another
        // search.
        if batches.isEmpty { seen = (generation, version) }
        return batches
    }

    private mutating func look(at positions: [Position], max: Int)
        throws(LogError) -> [RecordBatch]
    {
        var batches: [RecordBatch] = []
        var left = max
        for position in positions where left > 0 {
            guard try table.exists(position.partition) else {
                throw .topicMissing(log: table.database.file.url, position.partition)
            }
            let batch = try table.read(position, max: left, bytes: bytes)
            if let batch {
                batches.append(batch)
                left -= batch.count
                bytes = min(Swift.max(bytes, 2 * batch.bytes), ReaderScan.bytesMax)
                if batch[0].offset == position.offset { continue }
            }
            // No record at this offset: the end of the log, a gap after compaction, or deleted
            // records.
            let kept = try table.range(of: position.partition)
            if position.offset < kept.lowerBound || position.offset > kept.upperBound {
                throw .offsetOutOfRange(position, kept: kept)
            }
            if batch == nil, position.offset < kept.upperBound { try table.checkFound(position) }
        }
        if batches.isEmpty { bytes = ReaderScan.bytesMin }
        return batches
    }
}
