/// The digests of the last lifecycle events of a list. An event with one of them is a repetition.
package struct RecentEvents: Equatable, Sendable {
    /// Once it is full, a ring whose oldest element is at `oldest`.
    private var ring: [UInt64] = []
    private var oldest = 0
    private var known: Set<UInt64> = []

    /// Within so many lifecycle events of a list, a repetition has no effect.
    package static let countMax = 4096

    package init(oldestFirst digests: [UInt64] = []) {
        for digest in digests { note(digest) }
    }

    package var oldestFirst: [UInt64] { Array(ring[oldest...] + ring[..<oldest]) }

    func contains(_ digest: UInt64) -> Bool { known.contains(digest) }

    mutating func note(_ digest: UInt64) {
        guard known.insert(digest).inserted else { return }
        guard ring.count == Self.countMax else { return ring.append(digest) }
        known.remove(ring[oldest])
        ring[oldest] = digest
        oldest = (oldest + 1) % Self.countMax
    }

    package static func == (left: Self, right: Self) -> Bool {
        left.oldestFirst == right.oldestFirst
    }
}
