package import MusterValues

/// Reads partitions of a log. Each partition has its own position.
///
/// Used by one task at a time. `assign`, `unassign` and `close` may be called from any task, also
/// while `next` waits.
package protocol LogReader: AnyObject, Sendable {
    /// Adds a partition and starts reading at the offset. If the partition is already read, reading
    /// restarts at the offset. After this call, `next` returns no batches of the earlier position.
    /// Only a `next` that is already running may return them.
    func assign(_ partition: TopicPartition, from offset: Offset)

    /// Stops reading a partition.
    func unassign(_ partition: TopicPartition)

    /// Returns records from the current positions and moves the positions behind them. Each batch
    /// contains records of one partition, in their order. All batches together have about `max`
    /// records at most. A batch without records only moves the position: its offsets contain no
    /// records (for example a transaction marker on Kafka).
    ///
    /// If there are no records, this waits. It returns soon after any process appends one. The
    /// result is empty at the time-out, if the task is cancelled, and sometimes without a reason.
    ///
    /// - Throws: `offsetOutOfRange` if retention has deleted a position, or if it is beyond the end
    ///   because records were lost. Then call `assign` or `unassign` for the partition. Until then,
    ///   `next` may or may not return records of other partitions. `topicMissing` if a partition
    ///   does not exist. `closed` after `close`.
    func next(max: Int, waitingUpTo limit: Duration) async throws(LogError) -> [RecordBatch]

    /// Ends a waiting `next` and releases the reader's resources. Returned batches stay valid.
    func close() async
}

/// What a reader is for.
package enum ReaderPurpose: Sendable {
    /// It waits for new records.
    case following
    /// It reads records that exist already, and is then closed.
    case history
}
