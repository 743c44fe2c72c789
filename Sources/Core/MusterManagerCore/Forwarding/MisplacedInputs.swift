package import MusterValues

/// What do two partitions owe each other for an input that lies in one, and whose cluster lives in the other?
///
/// The cluster's partition considers the input, and then gives a *receipt* in its checkpoint. The partition that
/// holds the input keeps its own checkpoint before it until then. So every reader can rely on one checkpoint.
///
/// Example: offset 7 of `events/0` is about a cluster of partition 1. The checkpoint of 0 stays at 7. When the
/// checkpoint of 1 has the receipt 8 for `events/0`, the next one of 0 moves on.
package struct MisplacedInputs: Sendable {
    /// An offset for each input partition.
    package typealias Offsets = SortedMap<TopicPartition, Offset>

    /// For each input partition of others, up to where a receipt may be awaited.
    private var owed = Offsets()
    /// For each other partition of the journal, where its inputs lie that have no receipt yet.
    private var awaited = SortedMap<Int32, SortedMap<TopicPartition, Range<Offset>>>()

    package init() {}

    /// Notes an own input in another partition, or the start of reading there: the owner of that partition may
    /// have begun at an older checkpoint.
    package mutating func oweReceipt(upTo next: Position) {
        if next.offset > .zero { owed[next.partition] = next.offset }
    }

    /// Notes an input of another partition of the journal. Inputs come in the order of their offsets.
    package mutating func awaitReceipt(for input: Position, from home: Int32) {
        let next = input.offset.next
        awaited.update(home, default: SortedMap()) { ranges in
            ranges.update(input.partition, default: input.offset..<next) {
                $0 = $0.lowerBound..<next
            }
        }
    }

    /// They change only after a misplaced input, so an idle partition writes no checkpoints.
    package func receipts(for considered: Offsets) -> Offsets {
        var receipts = Offsets()
        for (place, next) in owed { receipts[place] = min(next, considered[place] ?? .zero) }
        return receipts
    }

    /// Moves the offsets back to the first inputs without a receipt.
    package mutating func holdBack(_ offsets: inout Offsets, receipts: (Int32) -> Offsets?) {
        for (home, ranges) in awaited {
            let given = receipts(home)
            var open = SortedMap<TopicPartition, Range<Offset>>()
            for (place, range) in ranges {
                let first = max(range.lowerBound, given?[place] ?? .zero)
                guard first < range.upperBound else { continue }
                open[place] = first..<range.upperBound
                offsets.update(place) { $0 = min($0, first) }
            }
            awaited[home] = open.isEmpty ? nil : open
        }
    }
}
