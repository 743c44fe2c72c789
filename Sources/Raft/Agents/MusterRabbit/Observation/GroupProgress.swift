package import MusterModel

/// Tells which copies of one group are proved to keep up.
///
/// A copy is proved when its holder has reached the position that the group has, or had at the previous
/// observation. On a busy machine it often misses that once, so a proof lasts for a while. It ends at once
/// if the holder is gone, or has less than it had.
package struct GroupProgress: Sendable {
    private var group: Mark?
    private var proofs: [NodeID: Mark] = [:]

    private struct Mark {
        var position: UInt64
        var at: Duration
    }

    /// How long a copy may be slow or silent.
    private static let patience = Duration.seconds(10)

    package init() {}

    /// The position of the group when it last had one.
    var position: UInt64? { group?.position }

    /// The holders of the copies that count, in order.
    package var copies: [NodeID] { proofs.keys.sorted() }

    /// Notes an observation.
    ///
    /// - Parameters:
    ///   - position: nil if the group has no writer. Then no copy is proved, and none falls behind.
    ///   - reached: the position of each holder that has answered.
    ///   - silent: the holders that are connected, and have stated no position.
    package mutating func note(
        _ position: UInt64?, reached: [NodeID: UInt64], silent: [NodeID], now: Duration
    ) {
        proofs = proofs.filter { node, proof in
            now - proof.at < Self.patience
                && reached[node].map { $0 >= proof.position } ?? silent.contains(node)
        }
        guard let position else {
            proofs = proofs.mapValues { Mark(position: $0.position, at: now) }
            return
        }
        let previous = group.flatMap { now - $0.at < Self.patience ? $0.position : nil }
        let target = min(position, previous ?? position)
        for (node, own) in reached where own >= target {
            proofs[node] = Mark(position: own, at: now)
        }
        group = Mark(position: position, at: now)
    }
}
