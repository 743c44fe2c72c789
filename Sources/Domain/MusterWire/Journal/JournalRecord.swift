package import MusterModel

/// A record of the journal: a decision and its place in the chain of its cluster.
package struct JournalRecord: Hashable, Sendable {
    package var envelope: JournalEnvelope
    package var decision: Decision

    package init(_ envelope: JournalEnvelope, _ decision: Decision) {
        self.envelope = envelope
        self.decision = decision
    }

    /// The bytes of the value. They are the same in every process, and their SHA-256 hash is the
    /// hash of the record.
    package var bytes: [UInt8] { json(capacity: 2048) }

    /// The same without a copy of the record, which does not change.
    package mutating func encode() -> [UInt8] {
        JSONWriter.document(capacity: 2048) { write(to: &$0) }
    }

    /// The maximum size of a new record. With 112 KiB for the key and the headers, it fits into
    /// every log. Stored records may be larger: earlier releases wrote up to 8 MiB.
    package static let bytesMax = (8 << 20) - (128 << 10)

    /// The record for the log. Its key and its headers are for people and tools. Muster does not
    /// read them.
    ///
    /// - Parameter hash: the hash of `value`.
    package func outgoing(value: [UInt8], hash: Hash) -> OutgoingRecord {
        let key = Array(envelope.cluster.text.utf8)
        return OutgoingRecord(
            .decision,
            id: Self.reference(envelope.cluster, envelope.sequence, prefix: hash.words.0),
            cluster: envelope.cluster, subject: key, correlation: decision.correlation, key: key,
            value: value)
    }

    /// The id of a decision's CloudEvent: CLUSTER/SEQ:PREFIX.
    static func reference(
        _ cluster: ClusterID, _ sequence: SequenceNumber, prefix: UInt64
    ) -> [UInt8] {
        ByteWriter.bytes(capacity: 64) { out in
            out.text(cluster.text)
            out.character("/")
            out.digits(sequence.value)
            out.character(":")
            out.hex(prefix)
        }
    }
}

extension JournalRecord: WireObject {
    package static var zero: JournalRecord {
        JournalRecord(JournalEnvelope(cluster: .zero, sequence: .zero, previous: .zero), .zero)
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        field.kind(
            "decision",
            "A record of the journal: an input and the events that follow from it. The value starts with exactly these members in this order, without white space. Only this prefix determines whether the record is accepted. The hash of the chain is the SHA-256 hash of the value's bytes."
        )
        try field("cluster", &envelope.cluster, "The cluster. Only \" and \\ are escaped.")
        try field("seq", &envelope.sequence, "The number in the cluster's chain; the first is 1.")
        try field(
            "previous", &envelope.previous,
            "The hash of the previous record; for the first one, the hash of the partition's header."
        )
        try field("decision", &decision, "The decision.")
    }
}

/// Why an accepted record cannot be read. The cluster stops there.
package indirect enum DecisionError: Error, Hashable, Sendable {
    /// The format is unknown. A newer program reads it.
    case upgrade(format: String)
    /// A later version wrote something unknown.
    case newer(version: String, JSONReadError)
    /// The record is damaged, or was written by hand.
    case damaged(JSONReadError)
    /// The record skips the previous one as damaged, although this program can read it. The writer
    /// has another state.
    case disputed(SequenceNumber)
}

extension DecisionError: CustomStringConvertible {
    /// The rest of a sentence that starts with "the record". It is safe to show in a terminal.
    package var description: String {
        switch self {
        case .upgrade(let format):
            "has the format \(JSONExcerpt.quoted(format)), which this version cannot read; "
                + "use the version of Muster that wrote it"
        case .newer(let version, let error):
            "was written by Muster \(JSONExcerpt.escaped(version, charactersMax: 60)) and holds "
                + "what version \(Release.version) does not know; upgrade this program (\(error))"
        case .damaged(let error):
            "is damaged: \(error)"
        case .disputed(let sequence):
            "passes over decision \(sequence) as damaged, which this version can read; look at it "
                + "with the version that could not"
        }
    }
}

/// Reads the records of the journal. Use one reader per thread for all records.
package final class JournalRecordReader {
    private let json = JSONReader()

    package init() {}

    /// Reads the decision of a record.
    ///
    /// - Parameter withEvent: whether to read the bytes of `cause.event`. `evolve` does not need
    ///   them.
    package func decision(
        of value: UnsafeRawBufferPointer, withEvent: Bool = false
    ) throws(DecisionError) -> Decision {
        do {
            return try json.read(value, .exact) { root throws(JSONReadError) -> Decision in
                var record = try root.object()
                _ = record.member("cluster")
                _ = record.member("seq")
                _ = record.member("previous")
                var decision = try Decision(reading: record.required("decision"))
                try record.finish()
                if withEvent, case .input(let position, let appended, _) = decision.cause,
                    let range = JSONReader.range(of: "/decision/cause/event", in: value)
                {
                    decision.cause = .input(
                        position, appended: appended, event: [UInt8](value[range]))
                }
                return decision
            }
        } catch {
            throw explained(error, value)
        }
    }

    /// Reads the decision of a record; see above.
    package func decision(
        of value: [UInt8], withEvent: Bool = false
    ) throws(DecisionError) -> Decision {
        try value.borrow { value throws(DecisionError) in
            try decision(of: value, withEvent: withEvent)
        }
    }

    /// Whether an unreadable record is damaged or was written by a later version.
    private func explained(
        _ error: JSONReadError, _ value: UnsafeRawBufferPointer
    ) -> DecisionError {
        // A record without these members is damaged.
        let origin = try? json.read(value, .exact) {
            root throws(JSONReadError) -> (format: String, version: String?) in
            var record = try root.object()
            var content = try record.required("decision").object()
            let format = try content.required("format").string()
            var manager = try content.member("manager")?.object()
            return (format, try manager?.member("version")?.string())
        }
        guard let origin else { return .damaged(error) }
        if !NameOrder.areEqual(origin.format, Decision.format.description) {
            return .upgrade(format: origin.format)
        }
        guard error.isUnknown, let version = origin.version, Release.isBefore(version) else {
            return .damaged(error)
        }
        return .newer(version: version, error)
    }
}
