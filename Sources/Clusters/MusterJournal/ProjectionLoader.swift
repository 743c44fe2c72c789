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
    /// Whether the other clusters of that partition may be passed over.
    package var leavesOutOtherClusters = true
    /// Whether the description of each list is made at the end, and kept up to date from there. Otherwise each
    /// question for the `ClusterState` of a list makes a new one.
    package var describesLists = true
    /// Told of every record read: how many so far, and how many there are in all.
    package var onProgress: ((UInt64, UInt64) -> Void)?
    /// Gets the records of the journal in order, before they are folded.
    package var onRead: (@Sendable (RecordBatch) async throws -> Void)?
    package var beforeApplying: Projection.Preview?
    package var onAccepted: Projection.Review?

    package init() {}

    /// Reads the journal of a log up to the end that it has now, or a little further.
    package func load(_ log: any EventLog) async throws -> Projection {
        var loader = ChainLoader<AnyCluster>()
        (loader.usesSnapshots, loader.cluster) = (usesSnapshots, cluster)
        (loader.onProgress, loader.onRead) = (onProgress, onRead)
        loader.leavesOutOtherClusters = leavesOutOtherClusters
        (loader.decoding.withEvents, loader.decoding.isForPeople) = (withEvents, describesLists)
        loader.observer = Projection.Observer(before: beforeApplying, after: onAccepted)
        return try await loader.load(log)
    }

    /// The newest checkpoint of each partition that has one, in order.
    package func checkpoints(of log: any EventLog) async throws -> [Checkpoint] {
        try await ChainLoader<AnyCluster>().checkpoints(of: log)
    }
}
