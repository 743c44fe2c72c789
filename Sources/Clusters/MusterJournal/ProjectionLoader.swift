import MusterChain
package import MusterLog
package import MusterModel
package import MusterWire

/// Loads a projection for commands and views. `ChainLoader` does the work.
package struct ProjectionLoader {
    /// Whether snapshots are used; without them everything is folded from the start.
    package var usesSnapshots = true
    /// Whether `cause.event` is kept in what `onAccepted` is given.
    package var withEvents = false
    /// Only the journal partition of this cluster is read; nil: all of them.
    package var cluster: ClusterID?
    /// Told of every record read: how many so far, and how many there are in all.
    package var onProgress: ((UInt64, UInt64) -> Void)?
    /// Gets the records of the journal in order, before they are folded.
    package var onRead: (@Sendable (RecordBatch) async throws -> Void)?
    /// Gets a state, the accepted decision that extends it, and the offset of that decision's record.
    package typealias DecisionObserver = (ClusterState, Decision, Offset) -> Void
    package var beforeApplying: DecisionObserver?
    /// Told of every accepted decision, with the state after it. Keeping that state is expensive,
    /// because the next decision then has to copy it.
    package var onAccepted: ((HistoryEntry, ClusterState) throws -> Void)?

    package init() {}

    /// Reads the journal of a log up to the end that it has now, or a little further.
    package func load(_ log: any EventLog) async throws -> Projection {
        var loader = ChainLoader<AnyCluster>()
        (loader.usesSnapshots, loader.cluster) = (usesSnapshots, cluster)
        (loader.onProgress, loader.onRead) = (onProgress, onRead)
        loader.decoding.withEvents = withEvents
        loader.observer = Projection.Observer(beforeApplying, onAccepted)
        return try await loader.load(log)
    }

    /// The newest checkpoint of each partition that has one, in order.
    package func checkpoints(of log: any EventLog) async throws -> [Checkpoint] {
        try await ChainLoader<AnyCluster>().checkpoints(of: log)
    }
}
