import MusterLog
import MusterValues

/// Commits records in one transaction, and gives each its offset and its time.
///
/// It remembers the ends of the partitions between transactions, until another connection commits.
struct AppendGroup {
    let table: LogTable
    private var clock: AppendClock
    private var heads: [TopicPartition: LogTable.Head] = [:]
    /// The ends of the partitions that the last commit has written to.
    private(set) var written: [TopicPartition: Int64] = [:]
    private var version: LogTable.Version?
    private var isDated = false
    private var runs = AppendRuns()

    init(_ table: LogTable, _ clock: AppendClock) {
        self.table = table
        self.clock = clock
    }

    var now: Timestamp { clock.now }

    /// Makes the next transaction read the ends of the partitions from the file.
    mutating func forget() {
        heads = [:]
        version = nil
    }

    /// Writes all records or none, except for invalid ones: a record that is too large or has no
    /// topic fails alone.
    mutating func commit(
        _ submissions: ArraySlice<Submission>
    ) throws(LogError) -> [Result<Appended, LogError>] {
        if table.database.hasMoved {
            throw table.damage("its file was moved or deleted while in use")
        }
        written = [:]
        do throws(LogError) {
            if submissions.contains(where: { $0.record.partition.topic == .heartbeats }),
                try table.heartbeats?.lendIfPossible() == true
            {
                forget()
            }
            return try table.write { () throws(LogError) in
                try refresh()
                return try submissions.map {
                    submission throws(LogError) -> Result<Appended, LogError> in
                    let record = submission.record
                    if let refusal = runs.refusal(of: record) { return .failure(refusal) }
                    let result = try insert(record)
                    if case .failure(let error) = result { runs.noteFailure(of: record, error) }
                    return result
                }
            }
        } catch {
            forget()
            for submission in submissions { runs.noteFailure(of: submission.record, error) }
            throw error
        }
    }

    private mutating func refresh() throws(LogError) {
        if !isDated {
            // The wall clock of a new process may be behind that of the processes that write to the
            // log. Without this, the records of the new process would have times that are too old.
            _ = clock.now(after: try table.newest(of: table.partitions(of: .heartbeats)))
            isDated = true
        }
        let current = try table.version()
        if current != version { forget() }
        version = current
    }

    private mutating func insert(
        _ record: NewRecord
    ) throws(LogError) -> Result<Appended, LogError> {
        let partition = record.partition
        if record.bytes > NewRecord.storedBytesMax {
            let url = table.database.file.url
            return .failure(
                .tooLarge(log: url, bytes: record.bytes, limit: NewRecord.storedBytesMax))
        }
        guard try table.exists(partition) else {
            return .failure(.topicMissing(log: table.database.file.url, partition))
        }
        var head: LogTable.Head
        if let known = heads[partition] {
            head = known
        } else {
            head = try table.head(of: partition)
        }
        let time = clock.now(after: head.newest)
        let offset = head.next
        try table.insert(record, offset: offset, time: time)
        head.next += 1
        head.newest = time
        heads[partition] = head
        written[partition] = head.next
        return .success(Appended(offset: Offset(UInt64(offset)), appended: time))
    }
}
