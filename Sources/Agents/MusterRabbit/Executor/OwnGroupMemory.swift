internal import MusterModel

/// Tells which members of RabbitMQ's own groups keep up.
///
/// A member keeps up if it has applied what any member had at the previous observation. On a busy
/// machine it often misses that once, so it is behind only after a while. A member that does not run is
/// behind at once.
struct OwnGroupMemory: Sendable {
    private var groups: [GroupKind: Progress] = [:]

    private struct Progress {
        /// The newest entry that a member had applied.
        var newest: UInt64 = 0
        /// When each running member last kept up.
        var keptUp: [NodeID: Duration] = [:]
    }

    /// How long a member may be slow or silent.
    private static let patience = Duration.seconds(10)

    /// Notes an observation, and returns the groups as Muster protects them.
    mutating func note(_ sight: BrokerSight, now: Duration) -> [ProtectedGroups] {
        let earlier = groups
        groups = [:]
        return sight.ownGroups.map { group in
            let progress = Self.progress(of: group, after: earlier[group.kind], now: now)
            groups[group.kind] = progress
            let copies = progress.keptUp.filter { now - $0.value < Self.patience }.map(\.key)
            return group.kind.group(
                nil, copies: copies,
                behind: Self.expected(in: group, among: sight.nodes).filter {
                    !copies.contains($0)
                }, needed: group.needed)
        }
    }

    private static func progress(
        of group: OwnGroupSight, after earlier: Progress?, now: Duration
    ) -> Progress {
        let earlier = earlier ?? Progress()
        var progress = Progress(newest: group.applied.values.max() ?? earlier.newest)
        for node in group.silent { progress.keptUp[node] = earlier.keptUp[node] }
        for (node, applied) in group.applied {
            progress.keptUp[node] = applied >= earlier.newest ? now : earlier.keptUp[node]
        }
        return progress
    }

    /// RabbitMQ adds each broker to the stream coordinator by itself. A coordinator that is about to get
    /// its third member must not pass for one that can never spare a member.
    private static func expected(in group: OwnGroupSight, among brokers: [NodeID]) -> [NodeID] {
        guard group.kind == .streamCoordinator, group.members.count < 3 else {
            return group.members
        }
        return Array(Set(group.members + brokers))
    }
}
