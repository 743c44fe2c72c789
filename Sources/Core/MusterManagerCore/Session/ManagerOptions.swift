package import MusterChain
import MusterFormat
package import MusterValues

/// How a manager is run.
package struct ManagerOptions: Sendable {
    /// The number of partitions of a new log; nil for the usual number.
    package var partitions: Int32?
    /// How many brokers store each record of a new log; nil leaves this to the brokers.
    package var replication: Int32?
    /// The managers of one group divide the partitions among themselves.
    package var group = "muster"
    /// See `ManagerSettings`.
    package var allowsShortRemovalDelay = false
    package var checkpointInterval: Duration = .seconds(5)
    /// The version of the program that is recorded in the journal.
    package var version = Release.version
    /// Called when the journal has been read and work begins, also after it had to be read again.
    package var onReady: @Sendable () -> Void = {}
    /// Called after each round of the loop with its counters and the number of its partitions. It
    /// must return quickly.
    package var onTurn: @Sendable (LoopCounts, Int) -> Void = { _, _ in }
    /// Gets each judgement of the log. It must return quickly.
    package var onJudgement: @Sendable (LogJudgement) -> Void = { _ in }
    /// Called with the id of the journal once the journal is read. Returns a warning for this
    /// manager's `ManagerRecord`, or nil.
    package var warning: @Sendable (Identifier) -> String? = { _ in nil }
    /// Returns a further warning, which may come and go. Called twice a second.
    package var currentWarning: @Sendable () -> String? = { nil }
    /// Returns the text for `ManagerRecord.problem`; empty if there is no problem. Called twice a
    /// second.
    package var problem: @Sendable () -> String = { "" }
    /// Called whenever `onTurn` is, with a function that gives the live state of a cluster.
    package var onStates: (@Sendable ((ClusterID) -> (any ClusterFold)?) -> Void)?

    package init() {}
}
