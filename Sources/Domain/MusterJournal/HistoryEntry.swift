package import MusterLog
package import MusterModel
internal import MusterWire

/// An accepted decision and its position in the journal.
///
/// It has no append time, because no hash covers that, and a copy of the journal has other ones.
package struct HistoryEntry: Sendable {
    package let cluster: ClusterID
    package let sequence: SequenceNumber
    package let hash: Hash
    package var decision: Decision
    package let position: Position
    /// The nodes that it takes out of groups; empty if it was read without the state before it.
    package var left: [NodeID] = []

    package var commands: [CommandID] { decision.commands(at: sequence, hash: hash).map(\.id) }
}

extension HistoryEntry {
    /// Reads the decision of a record that was accepted.
    init(
        _ record: LogRecord, _ envelope: JournalEnvelope, _ hash: Hash,
        _ reader: JournalRecordReader
    ) throws {
        self.init(
            cluster: envelope.cluster, sequence: envelope.sequence, hash: hash,
            decision: try reader.decision(of: record.value ?? [], withEvent: true),
            position: record.position)
    }

    /// The wanted decisions among the records of a partition, oldest first. Moves the heads of the
    /// clusters' chains to before the records.
    ///
    /// The record behind a decision names its hash. So the records are looked at from the end,
    /// where the heads are known.
    package static func chained(
        in records: [LogRecord], upTo heads: inout [ClusterID: Head],
        where isWanted: (SequenceNumber) -> Bool = { _ in true }
    ) throws -> [HistoryEntry] {
        let reader = JournalRecordReader()
        var found: [HistoryEntry] = []
        for record in records.reversed() {
            guard let value = record.value, let envelope = JournalEnvelope(of: value),
                let head = heads[envelope.cluster], head.sequence == envelope.sequence,
                head.hash == SHA256.hash(of: value)
            else { continue }
            heads[envelope.cluster] = Head(
                sequence: SequenceNumber(envelope.sequence.value - 1), hash: envelope.previous)
            guard isWanted(envelope.sequence) else { continue }
            found.append(try HistoryEntry(record, envelope, head.hash, reader))
        }
        return found.reversed()
    }
}
