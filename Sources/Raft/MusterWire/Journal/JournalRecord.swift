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

    /// The maximum size of a new record.
    package static let bytesMax = JournalEnvelope.recordBytesMax

    /// The record for the log. Its key and its headers are for people and tools. Muster does not
    /// read them.
    ///
    /// - Parameter hash: the hash of `value`.
    package func outgoing(value: [UInt8], hash: Hash) -> OutgoingRecord {
        envelope.outgoing(value: value, hash: hash, correlation: decision.correlation)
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
        try envelope.visit(&field)
        try field("decision", &decision, "The decision.")
    }
}

/// Reads journal records of format 1. Use one reader per thread for all records.
package struct JournalRecordReader {
    private let json: JSONReader

    package init(_ json: JSONReader = JSONReader()) { self.json = json }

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
            throw DecisionError(error, in: value, json)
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

}
