import MusterChain
package import MusterLog
package import MusterModel
package import MusterWire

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
    /// Reads the decisions of a record that was accepted.
    static func all(
        in record: LogRecord, _ envelope: JournalEnvelope, _ hash: Hash, _ json: JSONReader
    ) throws
        -> [HistoryEntry]
    {
        let decisions = try Decision.all(in: record.value ?? [], json, withEvents: true)
        return decisions.enumerated().map { place, decision in
            HistoryEntry(
                cluster: envelope.cluster,
                sequence: SequenceNumber(envelope.sequence.value + UInt64(place)),
                hash: hash, decision: decision, position: record.position)
        }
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
        let json = JSONReader()
        var found: [HistoryEntry] = []
        for record in records.reversed() {
            guard let value = record.value, let envelope = JournalEnvelope(of: value),
                let head = heads[envelope.cluster], head.sequence == envelope.last,
                head.hash == SHA256.hash(of: value)
            else { continue }
            heads[envelope.cluster] = Head(
                sequence: SequenceNumber(envelope.sequence.value - 1), hash: envelope.previous)
            guard
                (envelope.sequence.value...envelope.last.value).contains(where: {
                    isWanted(SequenceNumber($0))
                })
            else { continue }
            found += try all(in: record, envelope, head.hash, json).filter { isWanted($0.sequence) }
                .reversed()
        }
        return found.reversed()
    }
}

extension Decision {
    /// The decisions in a record of any format, in the form that views read. The record need not be accepted.
    ///
    /// - Parameter withEvents: see `Decoding`.
    package static func all(
        in value: [UInt8], _ json: JSONReader = JSONReader(), withEvents: Bool = false
    )
        throws(DecisionError) -> [Decision]
    {
        guard let envelope = JournalEnvelope(of: value) else {
            throw .damaged(JSONReadError(sentence: "it does not begin like a decision"))
        }
        var decoding = Decoding()
        decoding.withEvents = withEvents
        return try value.borrow { bytes throws(DecisionError) in
            try AnyCluster.decisions(in: bytes, envelope, json, decoding).map(\.described)
        }
    }
}
