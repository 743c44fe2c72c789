package import MusterFormat
import MusterValues

/// A journal record of format 2, as JSON readers and the schema see it. `ListBatch.record` writes it.
package struct ListRecord: WireObject {
    private var envelope = JournalEnvelope(cluster: .zero, sequence: .zero, previous: .zero)
    private(set) var batch = ListBatch.zero

    package static var zero: Self { Self() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        field.kind(
            "decision", "A record with the decisions about a list of members on a batch of inputs.")
        try envelope.visit(&field)
        try field("decision", &batch, "The decisions. seq is the number of the first one.")
    }
}
