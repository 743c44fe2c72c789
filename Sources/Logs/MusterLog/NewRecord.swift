package import MusterFormat
package import MusterValues

/// A record to append.
package struct NewRecord: Hashable, Sendable {
    package var partition: TopicPartition
    /// The key for compaction; nil: no key. This differs from an empty key.
    package var key: [UInt8]?
    /// The headers, in order. Names may repeat.
    package var packedHeaders: PackedHeaders
    /// nil: a tombstone. This differs from an empty value.
    package var value: [UInt8]?
    /// It is not stored. A log over HTTPS ignores it: no manager runs there.
    package var order = AppendOrder.free

    package init(
        _ partition: TopicPartition, key: [UInt8]?, headers: [Header] = [], value: [UInt8]?
    ) {
        self.partition = partition
        self.key = key
        packedHeaders = PackedHeaders(headers)
        self.value = value
    }

    /// Creates a record from a message, for a partition of its topic.
    package init(_ message: OutgoingRecord, _ partition: Int32) {
        self.partition = TopicPartition(message.topic, partition)
        (key, packedHeaders, value) = (message.key, message.packedHeaders, message.value)
    }

    package var headers: [Header] {
        get { packedHeaders.all }
        set { packedHeaders = PackedHeaders(newValue) }
    }

    /// The maximum size of a record that every backend accepts: key, headers and value together.
    ///
    /// Kafka services allow 8 MiB for a record with its overhead: 61 bytes for its batch, and a few
    /// for each header.
    package static let bytesMax = (8 << 20) - (16 << 10)

    /// The maximum size on SQLite and in memory. Earlier releases wrote records of this size, and
    /// copies of them must fit.
    package static let storedBytesMax = (8 << 20) + (64 << 10)

    /// The size that these limits concern.
    package var bytes: Int { (key?.count ?? 0) + packedHeaders.size + (value?.count ?? 0) }
}

/// Called once with the result of an append.
package typealias AppendCompletion = @Sendable (Result<Appended, LogError>) -> Void

/// A record that waits for its append.
package typealias Submission = (record: NewRecord, completion: AppendCompletion)

/// The result of a successful append.
package struct Appended: Hashable, Sendable {
    package var offset: Offset
    /// The append time. All decisions of Muster use it as the time of the record.
    package var appended: Timestamp

    package init(offset: Offset, appended: Timestamp) {
        self.offset = offset
        self.appended = appended
    }
}
