package import MusterModel

/// The health of a group: whether it has a working majority, and which voters are healthy.
package struct GroupHealth: Hashable, Sendable {
    /// The voters of the last committed configuration, in node order.
    package var voters: [NodeID]
    /// The healthy voters, in node order.
    package var healthy: [NodeID]
    /// How many voters make a majority.
    package var majoritySize: Int
    /// When the leader's newest report was appended to the log; nil if there is no report.
    package var lastReportTime: Timestamp?
    /// Why the leader's newest report cannot be used to prove a change safe; nil if it can be used.
    package var refusalIfReportIsUnusable: Refusal?

    /// Whether a majority works, as far as anybody can tell.
    package var condition: Condition
    /// The voters that take part in the group according to its leader, in node order. Unlike
    /// `healthy`, this does not depend on the heartbeats of their agents.
    package var participatingVoters: [NodeID]
    /// The voters whose agents say that their servers run, in node order.
    package var runningVoters: [NodeID]
    /// In a group that has lost its quorum: the voters that had lost log entries and have since
    /// caught up. An operator can let them count again.
    package var recoveredVoters: [NodeID]
    /// Whether the voters that are known to have failed leave no majority. Silent voters do not count.
    package var hasFailedMajority = false
    /// Whether the condition is unknown, although the voters that report have no leader: the silent ones
    /// could be a majority of their own.
    package var isMajoritySilent = false

    package init(
        voters: [NodeID], healthy: [NodeID], majoritySize: Int, lastReportTime: Timestamp?,
        refusalIfReportIsUnusable: Refusal?,
        condition: Condition, participatingVoters: [NodeID], runningVoters: [NodeID],
        recoveredVoters: [NodeID]
    ) {
        (self.voters, self.healthy, self.majoritySize) = (voters, healthy, majoritySize)
        (self.lastReportTime, self.refusalIfReportIsUnusable, self.condition) = (
            lastReportTime, refusalIfReportIsUnusable, condition
        )
        (self.participatingVoters, self.runningVoters, self.recoveredVoters) = (
            participatingVoters, runningVoters, recoveredVoters
        )
    }

    /// Whether a group works.
    package enum Condition: Hashable, Sendable {
        case works
        /// No majority is left, so the group accepts no writes.
        case lost
        /// There are too few recent reports to tell whether the group works.
        case unknown
    }

    /// Whether the group is lost, or works only if silent voters do. Somebody has to act at once.
    package var isInOutage: Bool { condition == .lost || isMajoritySilent }

    /// Whether the leader is so new that `healthy` and `toleratedFailures` are not known yet.
    package var isUnknownAfterElection: Bool { refusalIfReportIsUnusable?.code == .newTerm }

    /// The number of healthy voters that may fail; negative if there is no majority.
    package var toleratedFailures: Int { healthy.count - majoritySize }
}
