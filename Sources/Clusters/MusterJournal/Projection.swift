package import MusterChain
package import MusterLog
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

    /// Reads the next records of a journal partition.
    ///
    /// - Parameters:
    ///   - judge: gets each accepted decision before it is applied, and the state that it extends.
    ///   - onAccepted: gets each accepted decision, with the state after it.
    package mutating func read(
        _ batch: RecordBatch, judge: ((ClusterState, Decision) -> Void)? = nil,
        onAccepted: ((HistoryEntry, ClusterState) throws -> Void)?
    ) throws {
        let before: ProjectionLoader.DecisionObserver? = judge.map { judge in
            { state, decision, _ in judge(state, decision) }
        }
        try read(batch, observer: Observer(before, onAccepted))
    }
}

extension Projection.Observer {
    init(
        _ before: ProjectionLoader.DecisionObserver?,
        _ after: ((HistoryEntry, ClusterState) throws -> Void)?
    ) {
        self.init()
        if let before { self.before = { before($0.described, $1.described, $2.offset) } }
        guard let after else { return }
        self.after = { applied, cluster, position in
            let entry = HistoryEntry(
                cluster: cluster.id, sequence: applied.head.sequence, hash: applied.head.hash,
                decision: applied.decision.described, position: position, left: applied.left)
            try after(entry, cluster.described)
        }
    }
}
