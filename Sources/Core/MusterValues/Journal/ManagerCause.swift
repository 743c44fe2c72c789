/// Decisions without an input.
package enum ManagerCause: Hashable, Sendable {
    /// An input whose decision could not be written. It is in quarantine, and this decision
    /// takes its place.
    case unreadable(Position, appended: Timestamp)
    /// A damaged record was skipped by request, with its reason.
    case skipped(SequenceNumber, Hash, reason: String)
    /// Inputs were lost from the log and are given up by request. Reading continues at `next`:
    /// after the gap or, if `next` is before `from`, in a new topic.
    case inputsLost(TopicPartition, from: Offset, next: Offset, reason: String)
    /// The journal was restored from a backup of that time. Its input topics are new.
    case restored(taken: Timestamp, reason: String)
    /// The journal partition has lost its newest records. Decisions between the previous one and
    /// `noticed` may be missing.
    case recordsLost(noticed: Timestamp)
}
