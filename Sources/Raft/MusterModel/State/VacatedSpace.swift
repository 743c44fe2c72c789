/// Rule 8.8: the space of replicas that have recently left a disk. An engine may free it minutes
/// later, and no further replicas should leave meanwhile.
///
/// For example, 30 GB leave a disk that has 930 GB in use. The state now assumes 900 GB, and has
/// 30 GB in `unreportedBytes`. The next report says 920 GB, which gives 20 GB in `unfreedBytes`.
package struct VacatedSpace: Hashable, Sendable {
    /// The size of the replicas that have left since the last report of space.
    package var unreportedBytes: UInt64 = 0
    /// The bytes that the engine had not freed yet at that report.
    package var unfreedBytes: UInt64 = 0
    /// The record has no effect from this time on.
    package var until: Timestamp

    package init(until: Timestamp) { self.until = until }
}
