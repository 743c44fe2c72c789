package import MusterValues

/// A record of the log that owns its bytes.
///
/// For many records, use `RecordBatch` and its views, which do not copy the bytes.
package struct LogRecord: Hashable, Sendable {
    package var position: Position
    package var appended: Timestamp
    /// nil: no key. This differs from an empty key.
    package var key: [UInt8]?
    package var headers: [Header]
    /// nil: a tombstone.
    package var value: [UInt8]?

    package init(
        position: Position, appended: Timestamp, key: [UInt8]?, headers: [Header], value: [UInt8]?
    ) {
        self.position = position
        self.appended = appended
        self.key = key
        self.headers = headers
        self.value = value
    }

    /// The hash of the headers and the value. A restored copy of the record has the same.
    package var contentHash: Hash {
        SHA256.hash(of: (HeaderCoding.encode(headers) ?? []) + (value ?? []))
    }

    /// A record after its append.
    package init(_ record: NewRecord, _ place: Appended) {
        self.init(
            position: Position(record.partition, place.offset), appended: place.appended,
            key: record.key, headers: record.headers, value: record.value)
    }
}
