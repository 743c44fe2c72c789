import MusterChain
internal import MusterValues

/// Collects the effects of one call of `DecisionLoop.handle`, in order, and hands out the tokens by
/// which the driver reports their results. No token is handed out twice.
package struct LoopEffectBuffer: Sendable {
    private var effects: [LoopEffect] = []
    private var lastToken: UInt64 = 0

    package init() {}

    mutating func append(_ effect: LoopEffect) { effects.append(effect) }

    mutating func nextToken() -> UInt64 {
        lastToken += 1
        return lastToken
    }

    mutating func log(_ level: ManagerLogLine.Level, _ text: String, _ cluster: ClusterID? = nil) {
        effects.append(.writeLogLine(ManagerLogLine(level: level, text: text, cluster: cluster)))
    }

    /// The journal has every step. The manager's own log only says who has joined and left, or how many.
    mutating func logChangedMembers<State: ManagedState>(
        in record: ChainReader<State>.Accepted, of cluster: ClusterID
    ) {
        let changes = record.decisions.flatMap { applied in
            applied.decision.memberChanges.map { (change: $0, number: applied.head.sequence) }
        }
        if changes.count > Self.namedChangesMax, let first = changes.first, let last = changes.last
        {
            let joins = changes.count { $0.change.removal == nil }
            let counts = "members added: \(joins), removed: \(changes.count - joins)"
            return log(
                .notice, "\(counts), in decisions \(first.number) to \(last.number)", cluster)
        }
        for ((node, removal), number) in changes {
            let change = removal.map { "was removed (\($0))" } ?? "has joined"
            log(.notice, "\(node) \(change) in decision \(number)", cluster)
        }
    }

    /// If one record has more changes, they share a line.
    private static let namedChangesMax = 16

    /// Removes the effects, and returns them.
    package mutating func takeAll() -> [LoopEffect] {
        // The capacity is limited: allocating room for a large burst in each call would cost more
        // than the call itself.
        let result = effects
        effects = []
        effects.reserveCapacity(min(result.count, 128))
        return result
    }
}
