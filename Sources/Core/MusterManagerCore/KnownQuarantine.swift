internal import MusterFormat
package import MusterLog
package import MusterValues

/// Which inputs does the topic `quarantine` already have?
///
/// A new manager reads recent heartbeats again, and the inputs after the last checkpoint. An input is known by its
/// position and its hash, because a topic that was created again repeats positions.
package struct KnownQuarantine: Sendable {
    private var hashes: [Position: Hash] = [:]

    package init() {}

    /// Reads what was quarantined in a partition of the journal since a moment.
    package init(of partition: Int32, since moment: Timestamp, in log: any EventLog) async throws {
        let json = JSONReader()
        try await log.read(TopicPartition(.quarantine, partition), since: moment) { record in
            guard let known = QuarantineRecord(stored: record.value, json) else { return }
            hashes[known.position] = known.sha256
        }
    }

    /// Whether the input with this position and value is there.
    package func contains(_ position: Position, value: [UInt8]?) -> Bool {
        hashes[position].map { $0 == SHA256.hash(of: value ?? []) } ?? false
    }
}
