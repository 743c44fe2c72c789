internal import MusterFormat
package import MusterValues

/// The settings of a manager.
package struct ManagerSettings: Sendable {
    package var identity: ManagerIdentity
    /// How many journal records of one cluster may be in flight.
    package var windowMax = 256
    /// How many clusters are evaluated before their decisions are sent to the log.
    package var clustersPerCallMax = 256
    package var checkpointInterval: Duration = .seconds(5)
    /// After how many journal records a new snapshot is written at the earliest.
    package var snapshotEvery: UInt64 = 1000
    /// Reading pauses while more inputs are queued, over all clusters.
    package var queueMax = 20_000
    /// Inputs for further clusters go to quarantine. Forgotten clusters do not count.
    package var clustersMax = Self.clustersPerLogMax
    /// The largest size of a decision's record, in bytes.
    package var recordBytesMax = JournalEnvelope.recordBytesMax
    /// If the loop is called late by less than this time, the process never counts as having been
    /// paused.
    package var processPauseMin: Duration = .seconds(2)
    /// Whether the driver regularly gives `LoopInput.heartbeatEnds`, and answers `askInputEnds`.
    package var driverReportsPartitionEnds = false
    /// Whether the driver answers `load`. Otherwise the loop follows the whole journal.
    package var driverLoadsPartitions = false
    /// A random number for each `Subscription`. Without it, the manager reads all input partitions itself.
    package var forwardingSecret: UInt64?
    /// Whether views also change by what was heard. See `StateMachine.nodesWithNewViews`.
    package var publishesSyncState = false
    /// Whether removal delays of less than a minute are accepted, for tests and demonstrations.
    package var allowsShortRemovalDelay = false

    /// A log needs no set-up for a new cluster, so a publisher's mistake could create them without end.
    package static let clustersPerLogMax = 50_000

    package init(identity: ManagerIdentity) { self.identity = identity }
}
