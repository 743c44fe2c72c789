internal import MusterModel

/// When any node of a cluster was heard before a takeover (rule 3.3).
///
/// The partitions of the heartbeats are read in any order. One of them may fill a silence in another, so
/// the gaps are known only when all are read.
struct HeardTimes: Sendable {
    /// The time from which no heartbeat is missing.
    private let from: Timestamp
    /// The time of the last decision. A silence before the first sign of life counts from then.
    private let decided: Timestamp
    /// The times without a gap, in order. More than a lease lies between two of them.
    private var spans: [ClosedRange<Timestamp>] = []

    init(from: Timestamp, decided: Timestamp) {
        self.from = from
        self.decided = decided
    }

    var isEmpty: Bool { spans.isEmpty }

    mutating func note(_ time: Timestamp, lease: Duration) {
        if time < from { return }
        // Most signs of life continue the last span.
        let after = spans.lastIndex { $0.lowerBound - time <= lease }.map { $0 + 1 } ?? 0
        var (first, span) = (after, time...time)
        while first > 0, time - spans[first - 1].upperBound <= lease {
            first -= 1
            let near = spans[first]
            span = min(near.lowerBound, span.lowerBound)...max(near.upperBound, span.upperBound)
        }
        spans.replaceSubrange(first..<after, with: CollectionOfOne(span))
    }

    /// The newest time of more than a lease in which nobody was heard; nil if there is none.
    func newestGap(lease: Duration) -> Evidence.Gap? {
        guard let end = spans.last?.lowerBound else { return nil }
        let start = spans.dropLast().last?.upperBound ?? max(from, decided)
        return end - start > lease ? Evidence.Gap(from: start, to: end) : nil
    }
}
