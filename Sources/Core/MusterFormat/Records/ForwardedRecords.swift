package import MusterValues

/// The answer to a `Subscription`: what a stretch of each input partition has for the subscriber.
///
/// The originals stay where they are, and decisions name them. So an answer may be lost or repeated.
package struct ForwardedRecords: Hashable, Sendable {
    package var secret: Identifier
    /// One for each input partition that belongs to one partition of the journal.
    package var stretches: [Stretch]

    /// The offsets of a partition from `start` to before `next`.
    package struct Stretch: Hashable, Sendable {
        package var partition: TopicPartition
        package var start: Offset
        package var next: Offset
        /// The inputs of the subscriber's clusters, and its own probes. The stretch has no others.
        package var copies: [Copy] = []

        /// An empty stretch.
        package init(at position: Position) {
            (partition, start, next) = (position.partition, position.offset, position.offset)
        }
    }

    /// A record with its original offset and time.
    package struct Copy: Hashable, Sendable {
        package var offset: Offset
        package var appended: Timestamp
        package var key: [UInt8]?
        package var headers: [Header]
        package var value: [UInt8]?

        package init(
            offset: Offset, appended: Timestamp, key: [UInt8]?, headers: [Header], value: [UInt8]?
        ) {
            self.offset = offset
            self.appended = appended
            self.key = key
            self.headers = headers
            self.value = value
        }
    }

    /// The key of all answers. No cluster has this name.
    package static let key = Array("m/forwarded".utf8)
    /// The header with the type of an answer.
    package static let typeHeader = Header(.type, MessageType.forwarded.nameBytes)

    package init(secret: Identifier, stretches: [Stretch]) {
        self.secret = secret
        self.stretches = stretches
    }

    /// The record for the log.
    ///
    /// - Parameter name: tells it from all other answers.
    package func outgoing(name: String) -> OutgoingRecord {
        OutgoingRecord(.forwarded, id: Array("m/\(name)".utf8), key: Self.key, value: json())
    }
}

extension ForwardedRecords: WireObject {
    package static var zero: ForwardedRecords { ForwardedRecords(secret: .zero, stretches: []) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        field.kind(
            "forwarded",
            "Copies of inputs in a wrong partition, for the manager of their clusters. Key m/forwarded. Only managers write it, and other readers skip it."
        )
        try field("secret", &secret, "That of the subscription.")
        try field("stretches", &stretches, "One for each input partition of the sender's.")
    }
}

extension ForwardedRecords.Stretch: WireObject {
    package static var zero: Self { Self(at: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try partition.visit(&field)
        try field("start", &start, "The first offset.")
        try field("next", &next, "The offset after the last one.")
        try field("copies", &copies, default: [], "All records in it that are for the subscriber.")
    }
}

extension ForwardedRecords.Copy: WireObject {
    package static var zero: Self {
        Self(offset: .zero, appended: .zero, key: nil, headers: [], value: nil)
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("offset", &offset, "The offset of the original.")
        try field("appended", &appended, "The append time of the original.")
        try field("key", &key.asBase64, "The key in Base64; absent if there is none.")
        try field("headers", &headers, default: [], "The headers, in order.")
        try field("value", &value.asBase64, "The value in Base64; absent if there is none.")
    }
}
