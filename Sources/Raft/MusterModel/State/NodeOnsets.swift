/// When the present conditions of a node began. Each time is nil while its condition does not hold.
///
/// Findings say since when they stand, and must not search the journal for that. No decision depends on these times.
package struct NodeOnsets: Hashable, Sendable {
    /// The node is silent. This is its last sign of life.
    package var silence: Timestamp?
    /// The node asks to leave.
    package var leaving: Timestamp?
    /// Two processes use the node's name.
    package var conflict: Timestamp?
    /// The agent reports no problem any more.
    package var recovery: Timestamp?
    package var nearlyFullDisk: Timestamp?
    /// A protected group of users has fewer copies than it wants.
    package var unplacedCopies: Timestamp?
    /// A copy of a protected group of users is not up to date.
    package var laggingCopies: Timestamp?
    package var unprovedCopies: Timestamp?
    /// A member of one of the engine's own groups does not work.
    package var missingEngineMember: Timestamp?
    /// One of the engine's own groups needs each of its members.
    package var smallEngineGroup: Timestamp?

    package init() {}
}
