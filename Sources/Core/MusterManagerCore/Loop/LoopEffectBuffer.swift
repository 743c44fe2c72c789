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

    /// The journal has every step. The manager's own log only says who has joined and left.
    mutating func logChangedMembers(
        in decision: some ManagedDecision, number: SequenceNumber, of cluster: ClusterID
    ) {
        for (node, removal) in decision.memberChanges {
            let change = removal.map { "was removed (\($0))" } ?? "has joined"
            log(.notice, "\(node) \(change) in decision \(number)", cluster)
        }
    }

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
