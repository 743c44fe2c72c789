/// Rule 8.8: a sudden change in the reported space of a disk. The report may be wrong, so
/// rebalancing waits until the agent has had the time to correct it.
package struct SpaceJump: Hashable, Sendable {
    /// The size of the disk before the change, in bytes.
    package var totalBefore: UInt64
    /// The record has no effect from this time on.
    package var until: Timestamp

    package init(totalBefore: UInt64, until: Timestamp) {
        self.totalBefore = totalBefore
        self.until = until
    }
}
