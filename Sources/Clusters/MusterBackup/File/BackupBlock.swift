internal import MusterJournal
internal import MusterLog
internal import MusterModel

/// Consecutive records of one partition in a backup file.
///
/// A frame that `zstd` skips has this description and the compressed index: offsets, times, keys and
/// headers. An ordinary frame follows, with one value on each line.
struct BackupBlock: Sendable {
    /// Where it begins in the file.
    let start: Int
    let place: TopicPartition
    let offsets: Range<Offset>
    /// The latest append time.
    let latest: Timestamp
    let count: Int
    private let index: Part
    private let values: Part

    private struct Part {
        let size: Int
        let compressed: Int
    }

    static let descriptionSize = 11 * Words.size
    /// No part is larger: a block ends with the record that fills it.
    private static let partMax = 4 * NewRecord.storedBytesMax

    /// Reads a description; nil if it is invalid.
    init?(_ bytes: [UInt8], at start: Int) {
        var words = Words(bytes, from: Words.size)
        let (topic, partition) = (Topic(rawValue: UInt8(clamping: words.next())), words.size())
        let (first, next) = (Offset(words.next()), Offset(words.next()))
        guard let topic, first < next, partition < BackupHead.partitionsMax else { return nil }
        (self.start, place, offsets) = (
            start, TopicPartition(topic, Int32(partition)), first..<next
        )
        (latest, count) = (words.time(), words.size())
        index = Part(size: words.size(), compressed: words.size())
        values = Part(size: words.size(), compressed: words.size())
        let sizes = [count, index.size, index.compressed, values.size, values.compressed]
        guard sizes.allSatisfy({ 1...Self.partMax ~= $0 }), description == bytes else { return nil }
    }

    private init(_ draft: Draft, at start: Int, index: [UInt8], values: [UInt8]) {
        (self.start, place, offsets) = (start, draft.place, draft.first..<draft.next)
        (latest, count) = (draft.latest, draft.count)
        self.index = Part(size: draft.index.count, compressed: index.count)
        self.values = Part(size: draft.values.count, compressed: values.count)
    }

    /// Its number of bytes in the file.
    var length: Int { Self.descriptionSize + index.compressed + values.compressed }

    var description: [UInt8] {
        var bytes: [UInt8] = []
        bytes.add(Words.skippable(Self.descriptionSize - Words.size + index.compressed))
        bytes.add(size: Int(place.topic.rawValue))
        bytes.add(size: Int(place.partition))
        bytes.add(offsets.lowerBound.value)
        bytes.add(offsets.upperBound.value)
        bytes.add(latest)
        for size in [count, index.size, index.compressed, values.size, values.compressed] {
            bytes.add(size: size)
        }
        return bytes
    }

    /// Its records from an offset on; nil if they are damaged.
    ///
    /// - Parameter bytes: the whole block.
    func records(in bytes: [UInt8], from: Offset) -> RecordBatch? {
        let middle = Self.descriptionSize + index.compressed
        guard bytes.count == length,
            let entries = Zstd.decompress(bytes[Self.descriptionSize..<middle], size: index.size),
            let lines = Zstd.decompress(bytes[middle...], size: values.size)
        else { return nil }
        return entries.withUnsafeBytes { known in
            lines.withUnsafeBytes { lines in batch(Words(entries), known, lines, from: from) }
        }
    }

    private func batch(
        _ entries: Words, _ known: UnsafeRawBufferPointer, _ lines: UnsafeRawBufferPointer,
        from: Offset
    ) -> RecordBatch? {
        var (words, line, least) = (entries, 0, offsets.lowerBound)
        var arena = RecordArena(bytes: known.count + lines.count, records: count)
        for _ in 0..<count {
            let (offset, appended) = (Offset(words.next()), words.time())
            // Zero stands for a part that is missing, which differs from an empty one.
            let (key, headers, value) = (words.size() - 1, words.size() - 1, words.size() - 1)
            let (keyBytes, headerBytes) = (words.skip(max(0, key)), words.skip(max(0, headers)))
            let valueBytes = line..<line + max(0, value)
            guard words.place <= known.count, valueBytes.upperBound < lines.count,
                least <= offset, offset < offsets.upperBound
            else { return nil }
            (line, least) = (valueBytes.upperBound + 1, offset.next)
            if offset < from { continue }
            arena.add(
                offset: offset, appended: appended,
                key: key < 0 ? nil : UnsafeRawBufferPointer(rebasing: known[keyBytes]),
                headers: headers < 0 ? nil : UnsafeRawBufferPointer(rebasing: known[headerBytes]),
                value: value < 0 ? nil : UnsafeRawBufferPointer(rebasing: lines[valueBytes]))
        }
        return arena.finish(partition: place, start: from, next: offsets.upperBound)
    }

    /// The records of a block that is not written yet.
    struct Draft: Sendable {
        let place: TopicPartition
        private(set) var count = 0
        fileprivate var (first, next) = (Offset.zero, Offset.zero)
        fileprivate var latest = Timestamp.zero
        fileprivate var index: [UInt8] = []
        fileprivate var values: [UInt8] = []

        init(_ place: TopicPartition) { self.place = place }

        var isFull: Bool { index.count + values.count >= 1 << 20 }

        mutating func add(_ batch: RecordBatch, _ number: Int) {
            let view = batch[number]
            let headers = HeaderCoding.frames(of: batch, at: number)
            if count == 0 { first = view.offset }
            (count, next, latest) = (count + 1, view.offset.next, max(latest, view.appended))
            index.add(view.offset.value)
            index.add(view.appended)
            index.add(size: (view.key?.count ?? -1) + 1)
            index.add(size: (headers?.count ?? -1) + 1)
            index.add(size: (view.value?.count ?? -1) + 1)
            if let key = view.key { index += key }
            if let headers { index += headers }
            if let value = view.value { values += value }
            values.append(UInt8(ascii: "\n"))
        }

        /// The block and its bytes.
        func finish(at start: Int) -> (block: BackupBlock, bytes: [UInt8]) {
            let (entries, lines) = (Zstd.compress(index), Zstd.compress(values))
            let block = BackupBlock(self, at: start, index: entries, values: lines)
            return (block, block.description + entries + lines)
        }
    }
}
