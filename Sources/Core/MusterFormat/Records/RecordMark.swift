package import MusterValues

/// A record by which readers notice that a partition has lost records or was created again.
package struct RecordMark: Hashable, Sendable {
    package var offset: Offset
    /// The hash of the value; for an input, that of its headers and its value.
    package var hash: Hash

    package init(offset: Offset, hash: Hash) {
        self.offset = offset
        self.hash = hash
    }
}

extension RecordMark: WireObject, WireMapValue {
    package typealias WireKey = TopicPartition

    package static var zero: RecordMark { RecordMark(offset: .zero, hash: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("offset", &offset, "The offset.")
        try field("hash", &hash, "The hash of the record.")
    }

    package mutating func visit<V: FieldVisitor>(
        with partition: inout TopicPartition, _ field: inout V
    ) throws(V.Failure) {
        try partition.visit(&field)
        try visit(&field)
    }
}
