package import MusterChain
import MusterLog
package import MusterModel

// The journal of a log with both kinds of cluster, as commands and views read it.

/// Folds the journal for clusters of any kind.
package typealias JournalReader = ChainReader<AnyCluster>
/// The folded journal, with clusters of any kind.
package typealias Projection = ChainProjection<AnyCluster>

extension JournalReader {
    /// The state of a cluster in the form that views read; nil when nothing of it was read.
    package func state(of cluster: ClusterID) -> ClusterState? { fold(of: cluster)?.described }
}

extension JournalReader.Cluster {
    /// The state in the form that views read.
    package var state: ClusterState { fold.described }
}

extension Projection {
    /// The clusters in the order of their names.
    package var clusters: [ClusterState] { reader.sorted.map(\.state) }

    /// Gets a state, the accepted decision that extends it, and the offset of that decision's record.
    package typealias Preview = (AnyCluster, AnyDecision, Offset) -> Void
    /// Gets an accepted decision, with the state after it.
    package typealias Review = (HistoryEntry, AnyCluster) throws -> Void
}

extension Projection.Observer {
    /// Keeping a state is expensive, because the next decision then has to copy it. So is `described` for
    /// a list, which looks at all nodes.
    package init(before: Projection.Preview? = nil, after: Projection.Review?) {
        self.init()
        if let before { self.before = { before($0, $1, $2.offset) } }
        guard let after else { return }
        self.after = { applied, cluster, position in
            let entry = HistoryEntry(
                cluster: cluster.id, sequence: applied.head.sequence, hash: applied.head.hash,
                decision: applied.decision.described, position: position, left: applied.left)
            try after(entry, cluster)
        }
    }
}
