package import MusterModel

/// Which members of a Raft cluster are in sync now? The topic `members` tells that to services.
///
/// A node is in sync from the first look that shows it caught up, until no look has shown that for a lease. So
/// an election or a burst of writes publishes nothing. The journal does not have this state: it follows from
/// evidence, and no decision uses it.
package struct SyncWatch: Sendable {
    private struct Entry {
        var store: StoreID
        /// When the node was last caught up, or first looked at.
        var since: Duration
        var isInSync: Bool?
    }

    private var entries: [NodeID: Entry] = [:]
    package private(set) var nextLook = Duration.zero

    package init() {}

    /// Nil if this manager cannot tell yet.
    package func isInSync(_ node: NodeID, on store: StoreID) -> Bool? {
        entries[node].flatMap { $0.store == store ? $0.isInSync : false }
    }

    /// - Returns: the nodes whose state has changed.
    package mutating func note(
        _ caughtUp: SortedMap<NodeID, Bool>, in state: ClusterState, lease: Duration, now: Duration
    ) -> [NodeID] {
        // A look reads every group, so large clusters get fewer looks.
        nextLook = now + min(lease / 2, .milliseconds(2 * state.groups.count))
        let before = entries
        entries = [:]
        for (node, isCaughtUp) in caughtUp {
            guard let store = state.nodes[node]?.identity.store else { continue }
            var entry = before[node] ?? Entry(store: store, since: now)
            if isCaughtUp {
                entry = Entry(store: store, since: now, isInSync: true)
            } else if entry.store != store || now - entry.since >= lease {
                entry.isInSync = false
            }
            entries[node] = entry
        }
        return caughtUp.keys.filter { node in
            let (old, new) = (before[node], entries[node])
            return new?.isInSync != nil
                && (old?.isInSync, old?.store) != (new?.isInSync, new?.store)
        }
    }
}
