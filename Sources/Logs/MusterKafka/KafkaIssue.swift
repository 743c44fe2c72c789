/// An error of a partition that may be temporary. The partition is checked again, and the reader
/// gets the error only if it persists.
struct KafkaIssue {
    enum Kind {
        /// The partition does not exist. A broker may also report this for an existing partition if
        /// the broker has just started or does not know a new topic yet.
        case absent
        /// The position is outside the available range. A new leader may also report this for a
        /// position that it will have a moment later.
        case outOfRange
    }

    let kind: Kind
    let since = ContinuousClock.now
    var isReported = false
    /// When to check the partition again; nil during a check.
    var again: ContinuousClock.Instant?

    var isOld: Bool { .now - since >= .seconds(8) }
}
