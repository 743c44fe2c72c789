import MusterJournal
import MusterLog
import MusterModel
import MusterReading
import MusterWire

/// Finds the decisions between two marks of the journal, for a client that reconnects late.
///
/// Void records are ignored: only decisions in the chains of the clusters count.
extension DecisionFeed.Start {
    /// The maximum number of records that are read. A client that missed more gets the newest state
    /// instead.
    static let recordsMax: UInt64 = 20_000

    /// Returns the decisions after a mark, in order for each partition; nil if there are too many,
    /// or if the mark does not belong to this journal.
    func missed(since earlier: JournalMark, in log: any EventLog) async throws -> [HistoryEntry]? {
        guard let spans = mark.span(since: earlier) else { return nil }
        let count = spans.reduce(0) { $0 + $1.range.upperBound.value - $1.range.lowerBound.value }
        guard count <= Self.recordsMax else { return nil }
        var found: [HistoryEntry] = []
        for (partition, range) in spans {
            var records: [LogRecord] = []
            try await log.read(TopicPartition(.journal, partition), in: range) {
                records.append($0)
            }
            var heads = heads
            found += try HistoryEntry.chained(in: records, upTo: &heads)
        }
        return found
    }
}

/// A position in the journal: the next offset to read in each partition.
///
/// Its text is the id of a server-sent event: the offsets in the order of the partitions, separated
/// by dots. A client that reconnects therefore gets exactly the events that it missed, also from
/// another server on the same log.
struct JournalMark: Hashable, Sendable {
    private(set) var next: [UInt64]

    init(_ reader: JournalReader) {
        let positions = reader.positions
        next = (0..<Int32(positions.count)).map { positions[$0]?.value ?? 0 }
    }

    init?(_ text: String) {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        let numbers = parts.compactMap { UInt64($0) }
        guard !numbers.isEmpty, numbers.count == parts.count, numbers.count <= 1024 else {
            return nil
        }
        next = numbers
    }

    var text: String { next.map { String($0) }.joined(separator: ".") }

    func includes(_ position: Position) -> Bool {
        let partition = Int(position.partition.partition)
        return next.indices.contains(partition) && position.offset.value < next[partition]
    }

    mutating func pass(_ position: Position) {
        let partition = Int(position.partition.partition)
        guard next.indices.contains(partition) else { return }
        next[partition] = max(next[partition], position.offset.value + 1)
    }

    /// Returns the ranges between an earlier mark and this one, by partition; nil if the other mark
    /// does not belong to this journal.
    func span(since earlier: JournalMark) -> [(partition: Int32, range: Range<Offset>)]? {
        guard earlier.next.count == next.count else { return nil }
        return next.indices.compactMap { index in
            let (from, to) = (earlier.next[index], next[index])
            return from < to ? (Int32(index), Offset(from)..<Offset(to)) : nil
        }
    }
}
