import MusterLog
import MusterValues

/// Retention and compaction, in small transactions between appends. They do not change the offsets
/// of the remaining records.
///
/// Compaction deletes a record if a later one has the same key. It also deletes tombstones that are
/// older than one day, because all readers should have read them by then. It only runs on a
/// partition that has new records. Every process that writes does this work. Work that one process
/// has done is not repeated by the others.
struct Upkeep: Sendable {
    /// The partitions that this round has not finished.
    private var rest: [(TopicPartition, TopicSettings.Cleanup)] = []

    /// The maximum number of records that one transaction checks.
    private static let recordsMax = 500

    /// Runs one transaction.
    ///
    /// - Returns: whether the file was changed, and whether the round is finished.
    mutating func step(
        _ table: LogTable, now: Timestamp
    ) throws(LogError) -> (changed: Bool, isDone: Bool) {
        if rest.isEmpty { rest = try Self.work(table) }
        guard let (partition, cleanup) = rest.last else { return (false, true) }
        let (changed, isDone) = try Self.keep(partition, cleanup, table, now: now)
        if isDone { rest.removeLast() }
        return (changed, rest.isEmpty)
    }

    private static func work(_ table: LogTable) throws(LogError)
        -> [(TopicPartition, TopicSettings.Cleanup)]
    {
        try table.topics().flatMap { settings in
            settings.cleanup == .delete(retention: nil)
                ? []
                : (0..<settings.partitions).map {
                    (TopicPartition(settings.topic, $0), settings.cleanup)
                }
        }
    }

    private static func keep(
        _ partition: TopicPartition, _ cleanup: TopicSettings.Cleanup, _ table: LogTable,
        now: Timestamp
    ) throws(LogError) -> (changed: Bool, isDone: Bool) {
        switch cleanup {
        case .delete(nil): (false, true)
        case .delete(let retention?):
            try table.expire(partition, before: now - retention, max: recordsMax)
        case .compact:
            try table.compact(
                partition, tombstonesBefore: now - .seconds(24 * 60 * 60), max: recordsMax)
        }
    }
}

extension LogTable {
    fileprivate func expire(_ partition: TopicPartition, before moment: Timestamp, max: Int)
        throws(LogError) -> (changed: Bool, isDone: Bool)
    {
        let expired = try reading { () throws(LogError) in try lastExpired(partition, moment, max) }
        if expired == nil { return (false, true) }
        return try write { () throws(LogError) in
            guard let last = try lastExpired(partition, moment, max) else { return (false, true) }
            let head = try head(of: partition)
            try saveCut(of: partition, with: head) { $0.first = last + 1 }
            try statement(.delete, partition, last).run()
            return (true, false)
        }
    }

    private func lastExpired(_ partition: TopicPartition, _ moment: Timestamp, _ max: Int)
        throws(LogError) -> Int64?
    {
        let expired = try statement(.expired, partition, moment.milliseconds, Int64(max))
        guard try expired.step() else { return nil }
        defer { expired.reset() }
        return expired.isNull(0) ? nil : expired.integer(0)
    }

    fileprivate func compact(
        _ partition: TopicPartition, tombstonesBefore moment: Timestamp, max: Int
    ) throws(LogError) -> (changed: Bool, isDone: Bool) {
        let next = try head(of: partition).next
        if try cut(of: partition).compacted >= next { return (false, true) }
        return try write { () throws(LogError) in
            let head = try head(of: partition)
            let from = try cut(of: partition).compacted
            let fresh = try freshKeys(partition, from: from, max: max)
            for (offset, key) in fresh {
                try statement(.superseded, partition, offset).run(binding: (3, key))
            }
            let isDone = fresh.count < max
            if isDone { try statement(.tombstones, partition, moment.milliseconds).run() }
            try saveCut(of: partition, with: head) { cut in
                cut.compacted = isDone ? head.next : (fresh.last?.offset ?? from) + 1
            }
            return (true, isDone)
        }
    }

    private func freshKeys(_ partition: TopicPartition, from offset: Int64, max: Int)
        throws(LogError) -> [(offset: Int64, key: [UInt8])]
    {
        let fresh = try statement(.fresh, partition, offset, Int64(max))
        var keys: [(offset: Int64, key: [UInt8])] = []
        while try fresh.step() {
            keys.append((fresh.integer(0), fresh.bytes(1).map { [UInt8]($0) } ?? []))
        }
        return keys
    }

    /// Stores the lower limits for the next record, as they were before records were deleted.
    private func saveCut(
        of partition: TopicPartition, with head: Head, _ change: (inout Cut) -> Void
    ) throws(LogError) {
        var cut = try cut(of: partition)
        cut.next = head.next
        cut.newest = head.newest?.milliseconds ?? .min
        change(&cut)
        try save(cut, of: partition)
    }
}
