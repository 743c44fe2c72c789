package import MusterValues

/// What a manager has to find in the log when it takes a partition over. `TakeoverOffsets` is the answer.
package struct Takeover: Sendable {
    package let ask: UInt64
    package let partition: Int32
    /// Heartbeats are needed from this time, or from `lookBack` before the newest one if that is earlier.
    package let since: Timestamp?
    package let lookBack: Duration
    /// Where facts and requests continue, by the checkpoints. If an event waits there, heartbeats are also needed
    /// from its time: a node that has come and died while no manager ran must count as one that sends heartbeats.
    package let resumed: SortedMap<TopicPartition, Offset>
}
