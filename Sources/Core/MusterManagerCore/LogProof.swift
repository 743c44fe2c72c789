package import MusterValues

/// When could the nodes have been heard, as far as the manager has proved it with its own records? (Rule 10.15.)
package struct LogProof: Sendable {
    /// The manager has read every heartbeat that the log took before this time.
    package var readUntil: Timestamp
    /// The times in which some partition of `heartbeats` got no record, oldest first. A gap is left out
    /// if a later one is at least as long.
    package var gaps: [HeartbeatGap] = []

    package init(readUntil: Timestamp) { self.readUntil = readUntil }

    /// The newest gap of which more than `length` lies after `start`; nil if there is none.
    package func gap(longerThan length: Duration, after start: Timestamp) -> HeartbeatGap? {
        gaps.last { $0.to - max($0.from, start) > length }
    }
}
