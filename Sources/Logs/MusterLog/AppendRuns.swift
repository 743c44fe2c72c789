internal import MusterValues

/// How a record depends on those that were submitted to its partition before it.
///
/// A *run* is a sequence of appends of which the log may lose the end, but never a part in the middle. So its
/// records can be in flight together, and still none appears before all earlier ones.
package enum AppendOrder: Hashable, Sendable {
    /// It belongs to no run, and may be written although an earlier append has failed.
    case free
    /// It begins a run.
    case first
    /// It continues the partition's run, and fails if an earlier append of that run has failed.
    case next
}

/// Which partitions have a run with a failed append? A backend asks this just before it writes a record.
package struct AppendRuns: Sendable {
    private var failures: [TopicPartition: LogError] = [:]

    package init() {}

    /// The error with which the append has to fail; nil if the record may be written.
    package mutating func refusal(of record: NewRecord) -> LogError? {
        if failures.isEmpty { return nil }
        if record.order == .first { failures[record.partition] = nil }
        return record.order == .next ? failures[record.partition] : nil
    }

    /// Follows each failed append, before its completion is called.
    package mutating func noteFailure(of record: NewRecord, _ error: LogError) {
        if record.order != .free { failures[record.partition] = error }
    }
}
