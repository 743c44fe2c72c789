/// A series of beginnings of the same change, each soon after the one before. Its pauses double, so
/// the journal hardly grows however long the change keeps failing.
package struct AttemptSeries: Hashable, Sendable {
    package var aim: Aim
    /// How often it has begun.
    package var count: UInt32
    /// The first beginning.
    package var since: Timestamp
    /// The last beginning or end.
    package var last: Timestamp
    /// The nodes that could not take the group's replica, the latest last.
    package var tried: [NodeID] = []

    /// So many beginnings are usual, and need no pause between them.
    private static let countUsual: UInt32 = 4

    /// What the changes of a series have in common.
    package struct Aim: Hashable, Sendable {
        /// Nil: moves that only improve the balance.
        package var kind: ChangeKind?
        /// The node that is changed, or that gives its replica up; nil if there is none.
        package var node: NodeID?

        package static let balance = Aim(kind: nil, node: nil)

        package init(kind: ChangeKind?, node: NodeID?) {
            self.kind = kind
            self.node = node
        }

        package init(_ change: Change) { self.init(kind: change.kind, node: change.node) }

        package init(_ move: Move) {
            let isForBalance = move.why.isBalance && move.why != .surplus
            self = isForBalance ? .balance : Aim(kind: move.change.kind, node: move.oldNode)
        }
    }

    /// The series after a beginning.
    ///
    /// - Parameter earlier: the series so far; nil: none.
    package init(_ aim: Aim, at moment: Timestamp, after earlier: AttemptSeries?, _ policy: Policy)
    {
        (self.aim, count, since, last) = (aim, 1, moment, moment)
        guard let earlier, earlier.aim == aim, earlier.isRecent(at: moment, policy) else { return }
        (count, since) = (min(earlier.count, .max - 1) + 1, earlier.since)
        tried = earlier.tried
    }

    /// Whether it is slowed down and reported.
    package var isLong: Bool { count >= Self.countUsual }

    /// The time from its last end to its next beginning.
    package func pause(_ policy: Policy) -> Duration {
        isLong ? policy.backoffMax * (1 << min(Int(count - Self.countUsual), 20)) : .zero
    }

    /// Whether a beginning at that moment would continue it.
    package func isRecent(at moment: Timestamp, _ policy: Policy) -> Bool {
        moment - last <= max(pause(policy), policy.stallRetry) * 2
    }
}
