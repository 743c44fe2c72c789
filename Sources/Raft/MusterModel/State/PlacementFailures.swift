/// Rule 8.7: the failures of a node to take replicas, or to keep leaderships, since its last success.
///
/// It gets none until a pause is over, and then one as a trial.
package struct PlacementFailures: Hashable, Sendable {
    /// How many attempts have failed in a row. Those that ran at the same time count once.
    package var count: UInt32
    /// The last failure that counted.
    package var last: Timestamp
    /// The end of the pause.
    package var until: Timestamp
    package var refusal: Refusal
    /// When the node got a leadership as its trial; nil if it has not.
    package var trial: Timestamp?

    /// The distrust after a failure. The pauses double from `backoffMax` to `stallRetry`.
    package init(
        _ refusal: Refusal, at moment: Timestamp, after earlier: PlacementFailures?,
        _ policy: Policy
    ) {
        count = min(earlier?.count ?? 0, .max - 1) + 1
        let pause = policy.backoffMax * (1 << min(Int(count) - 1, 20))
        (last, until) = (moment, moment + min(pause, max(policy.stallRetry, policy.backoffMax)))
        self.refusal = refusal
    }

    /// When the node has kept the leadership of its trial long enough; nil without a trial.
    package func endOfProbation(_ policy: Policy) -> Timestamp? {
        trial.map { $0 + policy.leadershipMin }
    }
}

/// A leadership that placement has given to a node.
package struct GivenLeadership: Hashable, Sendable {
    package var node: NodeID
    package var since: Timestamp

    package init(node: NodeID, since: Timestamp) {
        self.node = node
        self.since = since
    }
}

extension Policy {
    /// A node that loses a given leadership within this time has failed to keep it.
    package var leadershipMin: Duration { max(backoffMax, lease * Self.downLeases) }
}
