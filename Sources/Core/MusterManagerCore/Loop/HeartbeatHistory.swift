package import MusterValues

/// When, before a takeover, was no node of a cluster heard for more than a lease? (Rule 3.3.)
///
/// The partitions of the topic `heartbeats` are read in any order, so the gaps are known only when
/// all partitions are read. Example, with a lease of 10 seconds: partition 0 has heartbeats at
/// seconds 0 and 16. That looks like a gap, until partition 1 shows a heartbeat at second 8.
package struct HeartbeatHistory: Sendable {
    /// The time from which no heartbeat is missing.
    private let completeFrom: Timestamp
    /// A silence before the first heartbeat counts from this time.
    private let lastDecisionAt: Timestamp
    /// The periods without a gap, in order. More than a lease lies between two periods.
    private var spans: [ClosedRange<Timestamp>] = []

    package init(completeFrom: Timestamp, lastDecisionAt: Timestamp) {
        self.completeFrom = completeFrom
        self.lastDecisionAt = lastDecisionAt
    }

    package var isEmpty: Bool { spans.isEmpty }

    package mutating func note(_ time: Timestamp, lease: Duration) {
        if time < completeFrom { return }
        // Most signs of life continue the last span.
        let after = spans.lastIndex { $0.lowerBound - time <= lease }.map { $0 + 1 } ?? 0
        var (first, span) = (after, time...time)
        while first > 0, time - spans[first - 1].upperBound <= lease {
            first -= 1
            let adjacent = spans[first]
            span =
                min(
                    adjacent.lowerBound, span.lowerBound)...max(
                    adjacent.upperBound, span.upperBound)
        }
        spans.replaceSubrange(first..<after, with: CollectionOfOne(span))
    }

    /// The newest period of more than a lease in which no node was heard; nil if there is none.
    package func newestGap(lease: Duration) -> HeartbeatGap? {
        guard let end = spans.last?.lowerBound else { return nil }
        let start = spans.dropLast().last?.upperBound ?? max(completeFrom, lastDecisionAt)
        return end - start > lease ? HeartbeatGap(from: start, to: end) : nil
    }
}
