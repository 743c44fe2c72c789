package import MusterModel

/// The results for all inputs that are still in their topics.
package struct InputCounts: Hashable, Sendable {
    /// Records of input topics that were read.
    package var seen: UInt64 = 0
    /// Inputs with a decision of their own.
    package var decided: UInt64 = 0
    /// Inputs that led to no decision on a valid state.
    package var silent: UInt64 = 0
    /// Inputs that cannot be checked, because they depend on evidence or because clocks differ.
    package var unproved: UInt64 = 0
    /// Unreadable inputs, which are in quarantine.
    package var unreadable: UInt64 = 0
    /// Inputs that no manager has considered yet.
    package var pending: UInt64 = 0
    /// Inputs that should have a record but have none.
    package var skipped: UInt64 = 0
    /// Inputs that retention has deleted.
    package var gone: UInt64 = 0
    /// The input partitions that were not read.
    package var leftOut: [TopicPartition] = []
}
