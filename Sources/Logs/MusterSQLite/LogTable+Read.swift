import MusterLog
import MusterValues

extension LogTable {
    /// The records from a position on: at least one, at most `max`, and about `bytes` bytes. nil if
    /// there are none.
    func read(_ position: Position, max: Int, bytes: Int) throws(LogError) -> RecordBatch? {
        let statement = try statement(
            .read, position.partition, Int64(clamping: position.offset.value), Int64(max))
        guard try statement.step() else { return nil }
        defer { statement.reset() }
        var row = Row(statement)
        var arena = RecordArena(bytes: Swift.max(bytes, row.size), records: min(max, bytes / 256))
        var last = position.offset
        var least = Int64(clamping: position.offset.value)
        repeat {
            last = try offset(statement, of: position.partition, from: least)
            least = Int64(clamping: last.next.value)
            arena.add(
                offset: last, appended: Timestamp(milliseconds: statement.integer(1)),
                key: row.key, headers: row.headers, value: row.value)
            guard try statement.step() else { break }
            row = Row(statement)
        } while arena.hasRoom(for: row.size)
        return arena.finish(
            partition: position.partition, start: position.offset, next: last.next)
    }

    func readOne(_ position: Position) throws(LogError) -> LogRecord? {
        guard let batch = try read(position, max: 1, bytes: 0), batch[0].offset == position.offset
        else { return nil }
        return batch.record(at: 0)
    }

    /// See `EventLog.records`.
    func records(of partition: TopicPartition, keyPrefix: String, max: Int)
        throws(LogError) -> [LogRecord]?
    {
        let statement = try statement(.keyed, partition, Int64(max) + 1)
        defer { statement.reset() }
        statement.bind(3, copying: keyPrefix)
        var offsets: [Offset] = []
        while try statement.step() { offsets.append(try offset(statement, of: partition, from: 0)) }
        if offsets.count > max { return nil }
        var records: [LogRecord] = []
        for offset in offsets.sorted() {
            guard let record = try readOne(Position(partition, offset)) else {
                throw damage("the index of keys names the missing offset \(offset)", in: partition)
            }
            records.append(record)
        }
        return records
    }

    /// Uses binary search, because append times do not decrease within a partition.
    func offset(of partition: TopicPartition, since moment: Timestamp)
        throws(LogError) -> Offset?
    {
        let range = try range(of: partition)
        var (low, high) = (Int64(range.lowerBound.value), Int64(range.upperBound.value))
        var found: Offset?
        while low < high {
            let middle = low + (high - low) / 2
            let statement = try statement(.at, partition, middle)
            guard try statement.step() else {
                high = middle
                continue
            }
            defer { statement.reset() }
            let offset = try offset(statement, of: partition, from: middle)
            if statement.integer(1) >= moment.milliseconds {
                found = offset
                high = middle
            } else {
                low = Int64(clamping: offset.next.value)
            }
        }
        return found
    }

    /// The offset of a row that was found by its offset. In a damaged file, SQLite may return any
    /// other row from this place, so the offset is checked.
    private func offset(_ row: Statement, of partition: TopicPartition, from least: Int64)
        throws(LogError) -> Offset
    {
        let number = row.integer(0)
        guard number >= max(least, 0), number < .max else {
            throw damage(
                "a record has the offset \(number) instead of \(least) or more", in: partition)
        }
        return Offset(UInt64(number))
    }

    /// Throws `damaged` if no record was found at or after a position, but there must be one. This
    /// is the case before the end of a partition that is not compacted, and before the last record
    /// of any partition.
    func checkFound(_ position: Position) throws(LogError) {
        let place = position.partition
        let last = try statement(.last, place)
        let isThere = try last.step()
        defer { last.reset() }
        let isBefore = isThere && last.integer(0) >= Int64(clamping: position.offset.value)
        let isCompacted = place.topic == .members || place.topic == .snapshots
        if isCompacted && !isBefore { return }
        throw damage(
            "\(place.topic.name) \(place.partition) must have a record from offset "
                + "\(position.offset) on, but none was found", in: place)
    }

    /// The bytes of a record. They are valid until the next step of the statement.
    private struct Row {
        let key: UnsafeRawBufferPointer?
        let headers: UnsafeRawBufferPointer?
        let value: UnsafeRawBufferPointer?

        init(_ row: Statement) {
            (key, headers, value) = (row.bytes(2), row.bytes(3), row.bytes(4))
        }

        var size: Int { (key?.count ?? 0) + (headers?.count ?? 0) + (value?.count ?? 0) }
    }
}
