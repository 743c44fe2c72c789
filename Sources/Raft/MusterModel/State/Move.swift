/// A change of one group's members in a cluster that places replicas: a replica comes, goes, or moves
/// to another node, or the leadership does. A group has at most one at a time.
package struct Move: Hashable, Sendable {
    /// The record of the change.
    package var change: Change
    package var why: Why

    /// Why a group is changed.
    package enum Why: String, CaseIterable, Hashable, Sendable {
        /// The group has fewer replicas than wanted.
        case missing
        /// The node of a replica is gone or leaves, is drained, or lost its disk.
        case lost
        /// The group has more replicas than wanted.
        case surplus
        /// The replicas are spread over more zones.
        case zones
        /// The nodes get a more even number of replicas.
        case load
        /// The nodes lead a more even number of groups.
        case leaders
        /// A person asked for it.
        case request
        /// The disk of a node is nearly full.
        case space

        /// Whether the group works as well without the move. Then repairs come first.
        package var isBalance: Bool { [.surplus, .zones, .load, .leaders, .space].contains(self) }
    }

    package init(change: Change, why: Why) {
        self.change = change
        self.why = why
    }
}

extension Move {
    /// Whether it brings a replica to a node, which takes a copy of the data.
    package var copies: Bool { change.kind == .join || change.kind == .replace }

    /// The node that gets the replica; nil if none does.
    package var newNode: NodeID? { copies ? change.joiningNode.node : nil }

    /// The node that loses the replica; nil if none does.
    package var oldNode: NodeID? {
        switch change.kind {
        case .remove, .replace: change.node
        case .join, .leave, .promote, .demote, .transfer: nil
        }
    }
}

/// The last move of a group that failed. Other nodes are tried before the same one.
package struct FailedMove: Hashable, Sendable {
    /// The node that could not get the replica or the leadership.
    package var node: NodeID
    package var refusal: Refusal
    package var until: Timestamp

    package init(node: NodeID, refusal: Refusal, until: Timestamp) {
        self.node = node
        self.refusal = refusal
        self.until = until
    }

    /// Whether the node could not take over the leadership. It can get a replica nevertheless.
    package var isOfLeadershipTransfer: Bool {
        refusal.code == .lapsed || refusal.code == .otherLeader
    }

    /// Whether a person has cancelled the move.
    package var isCancelled: Bool { refusal.code == .superseded }

    /// When the node is tried again if no other one can take the replica.
    package func again(_ policy: Policy) -> Timestamp {
        min(until, until - policy.stallRetry + policy.backoffMax)
    }

    /// Whether no move of the group begins yet. A rejection takes no time, so without a pause an
    /// engine that rejects every node would be asked again and again.
    package func pauses(at moment: Timestamp, _ policy: Policy) -> Bool {
        (refusal.code == .commandRejected || isCancelled) && moment < again(policy)
    }
}
