/// The position and append time of a record.
package struct Heard: Hashable, Sendable {
    package var position: Position
    /// The record's append time.
    package var appended: Timestamp

    package init(position: Position, appended: Timestamp) {
        self.position = position
        self.appended = appended
    }
}

/// A time without any heartbeat in the cluster, in append times.
package struct HeartbeatGap: Hashable, Sendable {
    package var from: Timestamp
    package var to: Timestamp

    package init(from: Timestamp, to: Timestamp) {
        self.from = from
        self.to = to
    }
}
