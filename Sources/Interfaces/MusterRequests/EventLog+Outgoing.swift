package import MusterLog
package import MusterModel
package import MusterWire

extension EventLog {
    /// Appends a message to a partition of its topic, and waits until it is in the log.
    package func append(
        _ record: OutgoingRecord, to partition: Int32
    ) async throws -> (position: Position, appended: Timestamp) {
        let new = NewRecord(record, partition)
        let appended = try await append(new)
        return (Position(new.partition, appended.offset), appended.appended)
    }
}
