package import MusterFormat
package import MusterValues

/// Consecutive records of one partition, borrowed from the backend.
///
/// Owner of the bytes: the backend's object `owner`, which frees them after the last reference to
/// the batch is gone. The pointers in a `RecordView` are valid only as long as the batch exists.
/// Keep the batch (`withExtendedLifetime`) while you use a view, or copy the record with
/// `record(at:)`. Thread: any. Nothing changes after `init`, so `@unchecked Sendable` is correct
/// although the views contain pointers.
package final class RecordBatch: @unchecked Sendable {
    package let partition: TopicPartition
    /// The position at which reading began. The batch contains every record from here to `next`.
    package let start: Offset
    /// Where reading continues: after the last record, or later if the backend knows
    /// of a gap.
    package let next: Offset

    private let views: [RecordView]
    private let walkHeaders: HeaderWalk
    private let owner: any AnyObject & Sendable

    /// Calls a function with each header of a view's `headerBytes`, in order. Name and value are
    /// borrowed for the call.
    package typealias HeaderWalk =
        @Sendable (
            UnsafeRawBufferPointer,
            (UnsafeRawBufferPointer, UnsafeRawBufferPointer?) -> Void
        ) -> Void

    /// Creates a batch from data of the backend.
    ///
    /// - Parameters:
    ///   - start: the position at which reading began.
    ///   - views: the records in the order of their offsets. Their pointers must be valid as long
    ///     as `owner` exists.
    ///   - bytes: the size of all keys, headers and values.
    ///   - owner: frees the bytes of the views in its `deinit`.
    ///   - walkHeaders: reads the `headerBytes` of a view, whose format depends on the backend.
    package init(
        partition: TopicPartition, start: Offset, next: Offset, views: [RecordView], bytes: Int,
        owner: any AnyObject & Sendable, walkHeaders: @escaping HeaderWalk
    ) {
        self.partition = partition
        self.start = start
        self.next = next
        self.views = views
        self.bytes = bytes
        self.owner = owner
        self.walkHeaders = walkHeaders
    }

    /// Splits the batch into the first `count` records and the rest. Both parts share the bytes,
    /// and neither may be empty.
    package func split(at count: Int) -> (RecordBatch, RecordBatch) {
        precondition(
            views.indices.contains(count) && count > 0,
            "a batch of \(views.count) records cannot be split at \(count)")
        func part(_ views: ArraySlice<RecordView>, _ start: Offset, _ next: Offset) -> RecordBatch {
            let bytes = views.reduce(0) { sum, view in
                sum + (view.key?.count ?? 0) + (view.value?.count ?? 0)
                    + (view.headerBytes?.count ?? 0)
            }
            return RecordBatch(
                partition: partition, start: start, next: next, views: Array(views), bytes: bytes,
                owner: owner, walkHeaders: walkHeaders)
        }
        let middle = views[count].offset
        return (part(views[..<count], start, middle), part(views[count...], middle, next))
    }

    package var count: Int { views.count }
    package let bytes: Int
    package var indices: Range<Int> { 0..<views.count }

    /// The record at this index. Valid as long as the batch exists.
    @inline(__always)
    package subscript(index: Int) -> RecordView { views[index] }

    /// The headers of a record, in order. They are decoded at each call, because most readers do
    /// not need them.
    package func headers(at index: Int) -> [Header] {
        var headers: [Header] = []
        eachHeader(at: index) { name, value in
            headers.append(Header(name: [UInt8](name), value: value.map { [UInt8]($0) }))
        }
        return headers
    }

    /// The CloudEvents headers of a record.
    package func eventHeaders(at index: Int) -> EventHeaders {
        var headers = EventHeaders()
        eachHeader(at: index) { headers.note($0, $1) }
        return headers
    }

    /// The CloudEvents headers of a heartbeat or a report, without copies.
    package func plainHeaders(at index: Int) -> PlainHeaders {
        var headers = PlainHeaders()
        eachHeader(at: index) { headers.note($0, $1) }
        return headers
    }

    /// Whether a record is a manager's probe.
    package func isProbe(at index: Int) -> Bool {
        has(ProbeRecord.key, ProbeRecord.typeHeader, at: index)
    }

    /// Whether a record has `ForwardedRecords`.
    package func isForwarding(at index: Int) -> Bool {
        has(ForwardedRecords.key, ForwardedRecords.typeHeader, at: index)
    }

    /// The key spares heartbeats the decoding of their headers.
    private func has(_ key: [UInt8], _ header: Header, at index: Int) -> Bool {
        guard let found = views[index].key, found.count == key.count else { return false }
        return found.elementsEqual(key) && headers(at: index).contains(header)
    }

    /// Calls `body` with each header of a record, in order. Name and value are borrowed for the
    /// call.
    package func eachHeader(
        at index: Int, _ body: (UnsafeRawBufferPointer, UnsafeRawBufferPointer?) -> Void
    ) {
        if let bytes = views[index].headerBytes { walkHeaders(bytes, body) }
    }

    /// A copy of the record that owns its bytes.
    ///
    /// - Parameter withHeaders: false leaves them out. They cost more to copy than a small value.
    package func record(at index: Int, withHeaders: Bool = true) -> LogRecord {
        let view = views[index]
        return LogRecord(
            position: Position(partition, view.offset), appended: view.appended,
            key: view.key.map { [UInt8]($0) }, headers: withHeaders ? headers(at: index) : [],
            value: view.value.map { [UInt8]($0) })
    }
}

/// A record of a batch. Its pointers are valid as long as the batch exists.
package struct RecordView {
    package let offset: Offset
    package let appended: Timestamp
    /// nil: no key. This differs from an empty key.
    package let key: UnsafeRawBufferPointer?
    /// nil: a tombstone.
    package let value: UnsafeRawBufferPointer?
    /// The headers in the format of the backend; nil if there are none. See
    /// `RecordBatch.headers(at:)`.
    package let headerBytes: UnsafeRawBufferPointer?

    package init(
        offset: Offset, appended: Timestamp, key: UnsafeRawBufferPointer?,
        value: UnsafeRawBufferPointer?, headerBytes: UnsafeRawBufferPointer?
    ) {
        self.offset = offset
        self.appended = appended
        self.key = key
        self.value = value
        self.headerBytes = headerBytes
    }
}
