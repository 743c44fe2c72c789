package import MusterValues

/// The first record of a journal partition. It never changes.
///
/// The first record that starts with `{"journal":` is the header. The `previous` of each cluster's
/// first decision is the SHA-256 hash of its bytes.
package struct JournalHeader: Hashable, Sendable {
    /// The random identity of the log. If a log is created again, its commands have other ids.
    package var log: Identifier
    /// The number of journal partitions, at least 1.
    package var partitions: UInt32

    package init(log: Identifier, partitions: UInt32) {
        self.log = log
        self.partitions = partitions
    }

    package var bytes: [UInt8] { json() }

    /// Whether a value starts like a header. Nothing else determines which record is the header.
    package static func begins(_ value: UnsafeRawBufferPointer) -> Bool {
        value.starts(with: #"{"journal":"#.utf8)
    }

    /// Whether a value starts like a header.
    package static func begins(_ value: [UInt8]) -> Bool { value.borrow { begins($0) } }

    /// Reads a header.
    ///
    /// - Throws: what is wrong. A journal with such a header must not be used.
    package init(_ value: [UInt8], reader: JSONReader) throws(JSONReadError) {
        self = try reader.read(value, .exact) { root throws(JSONReadError) -> JournalHeader in
            let header = try JournalHeader(reading: root)
            if header.partitions == 0 { throw root.invalid("the journal has no partitions") }
            return header
        }
    }

    /// The record for a journal partition.
    package func outgoing(partition: UInt32) -> OutgoingRecord {
        OutgoingRecord(.journal, id: Array("\(log)/\(partition)".utf8), key: nil, value: bytes)
    }
}

extension JournalHeader: WireObject {
    package static var zero: JournalHeader { JournalHeader(log: .zero, partitions: 0) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        field.kind(
            "journal",
            "The header: the first record of a journal partition. The previous of each cluster's first decision is the SHA-256 hash of its bytes."
        )
        try field("journal", &content, "The settings of the journal. They never change.")
    }

    fileprivate var content: HeaderContent {
        get { HeaderContent(header: self) }
        set { self = newValue.header }
    }
}

/// The value of the only member of a header.
private struct HeaderContent: WireObject {
    var header: JournalHeader

    static var zero: HeaderContent { HeaderContent(header: .zero) }

    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field.constant("format", "1", "The version of the format.")
        try field("log", &header.log, "The identity of the log: 128 random bits.")
        try field("partitions", &header.partitions.asText, "The number of journal partitions.")
        try field.constant(
            "partitioner", Partitioner.name,
            "The partition of a cluster: Kafka's murmur2 of the name's UTF-8 bytes, & 0x7fffffff, mod partitions."
        )
        try field.constant("hash", "sha256", "The hash function of the chain.")
    }
}

/// An integer that is written as a string of digits, although it has only 32 bits.
private struct DigitText: WireForm {
    var number: UInt32

    static var zero: DigitText { DigitText(number: 0) }

    init(number: UInt32) { self.number = number }

    init(reading value: JSONValue) throws(JSONReadError) { number = try value.integer() }

    func write(to writer: inout JSONWriter) { writer.string(number) }

    static func schema(_ shapes: SchemaShapes) -> SchemaNode {
        ["type": "string", "pattern": "^[1-9][0-9]*$"]
    }
}

extension UInt32 {
    fileprivate var asText: DigitText {
        get { DigitText(number: self) }
        set { self = newValue.number }
    }
}
