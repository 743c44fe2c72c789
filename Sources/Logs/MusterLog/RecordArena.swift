internal import MusterFormat
package import MusterValues

/// Builds a batch in a single allocation, for backends that copy records out of their store.
///
/// Owner of the allocation: the arena, until `finish` passes it to the batch. An arena that is
/// dropped frees it. Thread: only the one that builds. The bytes are valid as long as the batch
/// exists.
package struct RecordArena: ~Copyable {
    private let memory: Memory
    private var used = 0
    private var views: [RecordView] = []

    /// Allocates `bytes` for keys, headers and values, and reserves space for about `records`
    /// records.
    package init(bytes: Int, records: Int) {
        memory = Memory(bytes: max(bytes, 1))
        views.reserveCapacity(records)
    }

    /// Whether this number of bytes still fits.
    package func hasRoom(for bytes: Int) -> Bool { memory.capacity - used >= bytes }

    /// Copies a record into the arena. Its bytes must fit.
    package mutating func add(
        offset: Offset, appended: Timestamp, key: UnsafeRawBufferPointer?,
        headers: UnsafeRawBufferPointer?, value: UnsafeRawBufferPointer?
    ) {
        views.append(
            RecordView(
                offset: offset, appended: appended, key: copy(key), value: copy(value),
                headerBytes: copy(headers)))
    }

    /// Returns the batch of all added records. Their headers must have the format of
    /// `HeaderCoding`.
    package consuming func finish(
        partition: TopicPartition, start: Offset = .zero, next: Offset
    ) -> RecordBatch {
        RecordBatch(
            partition: partition, start: start, next: next, views: views, bytes: used,
            owner: memory,
            walkHeaders: { HeaderCoding.walk($0, $1) })
    }

    private mutating func copy(_ bytes: UnsafeRawBufferPointer?) -> UnsafeRawBufferPointer? {
        guard let bytes else { return nil }
        precondition(hasRoom(for: bytes.count), "\(bytes.count) bytes do not fit into the arena")
        let target = memory.base + used
        if let source = bytes.baseAddress {
            target.copyMemory(from: source, byteCount: bytes.count)
        }
        used += bytes.count
        return UnsafeRawBufferPointer(start: target, count: bytes.count)
    }
}

extension RecordBatch {
    /// Copies records into a batch. They must be in the order of their offsets.
    ///
    /// - Parameters:
    ///   - start: the position at which reading began. Zero means that no earlier records were
    ///     skipped.
    ///   - next: the position at which reading continues; nil: after the last record.
    package static func copying(
        _ records: [LogRecord], of partition: TopicPartition, start: Offset = .zero,
        next: Offset? = nil
    ) -> RecordBatch {
        let headers = records.map { HeaderCoding.frames(of: $0.headers) }
        var bytes = 0
        for (record, headers) in zip(records, headers) {
            bytes += (record.key?.count ?? 0) + (record.value?.count ?? 0) + (headers?.count ?? 0)
        }
        var arena = RecordArena(bytes: bytes, records: records.count)
        for (record, headers) in zip(records, headers) {
            record.key.borrow { key in
                headers.borrow { headers in
                    record.value.borrow { value in
                        arena.add(
                            offset: record.position.offset, appended: record.appended, key: key,
                            headers: headers, value: value)
                    }
                }
            }
        }
        let end = next ?? records.last?.position.offset.next ?? .zero
        return arena.finish(partition: partition, start: start, next: end)
    }
}

extension RecordArena {
    /// The allocation. `@unchecked Sendable`: it is written only while the batch is built, and only
    /// read afterwards.
    private final class Memory: @unchecked Sendable {
        let base: UnsafeMutableRawPointer
        let capacity: Int

        init(bytes: Int) {
            capacity = bytes
            base = .allocate(byteCount: bytes, alignment: 16)
        }

        deinit { base.deallocate() }
    }
}
