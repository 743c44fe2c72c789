/// Counters since the loop began.
package struct LoopCounts: Sendable {
    /// Facts and requests that the rules were asked about, including repetitions after a reset.
    package var considered: UInt64 = 0
    /// Decisions that were appended, whether or not the journal has accepted them.
    package var decided: UInt64 = 0
    package var resets: UInt64 = 0
    package var quarantined: UInt64 = 0
    /// Heartbeats and reports that became evidence.
    package var heard: UInt64 = 0
    /// Inputs in another partition than that of their cluster.
    package var misplaced: UInt64 = 0
    /// Appends of records other than decisions.
    package var published: UInt64 = 0
    /// The inputs that are waiting to be considered now.
    package var queued: Int = 0

    package init() {}
}
