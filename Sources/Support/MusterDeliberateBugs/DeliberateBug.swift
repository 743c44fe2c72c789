/// Mistakes that a good engineer could make. `muster simulate` must find each of them, which shows
/// that it still looks where it should. They exist only in builds with `-DMUSTER_DELIBERATE_BUGS`;
/// elsewhere `isOn` is false and costs nothing.
package enum DeliberateBug: String, CaseIterable, Sendable {
    /// After a failed append, the manager goes on as if the record had landed.
    case lostAppendIgnored
    /// After a lost race, inputs that had decided nothing are not considered again.
    case undecidedInputsForgotten
    /// A checkpoint is written without reading the journal to its end.
    case checkpointWithoutFence
    /// A record extends the journal if its number is the next one, whatever its hash says.
    case chainCheckedByNumber
    /// A manager that takes over does not publish outstanding commands.
    case outstandingCommandsForgotten
    /// Deadlines follow the manager's wall clock, which is fast.
    case wallClockTrusted
    /// After a restart, an agent does not know which commands it began.
    case begunCommandsForgotten
    /// An agent begins a command after its `notAfter`.
    case lateCommandBegun
    /// An agent does not check what a command requires.
    case preconditionIgnored
    /// The majority needed after a change is computed from the configuration before it.
    case majorityOfOldConfiguration
    /// The view of a leader that no majority confirms proves something.
    case unconfirmedViewTrusted
    /// Automation removes voters below the floor.
    case floorIgnored
    /// A voter is healthy although its own agent says that its server has stopped.
    case stoppedServerCounted
    /// A view counts although it cannot follow from the known configuration.
    case strayBelieved
    /// A group with another incarnation is taken for the known one.
    case incarnationIgnored
    /// The evidence about a group outlives the group.
    case evidenceOutlivesGroup
    /// A wait that only a person can end is not reported.
    case personNotCalled
    /// The reason of a wait is recorded whenever it is judged, so the journal never comes to rest.
    case reasonRecordedAgain
    /// A recorded refusal counts as a problem after its cause has ended.
    case problemOutlivesCause
    /// A permit is granted on reports from before its request.
    case permitOnOldReports
    /// A restart ends a permit whose owner has not finished.
    case permitInherited
    /// A node that starts with another disk has no last copies any more.
    case lastCopiesForgotten
    /// Changes go on while the engine makes up copies.
    case copiesNotAwaited

    #if MUSTER_DELIBERATE_BUGS
        /// Owned by the process, on any thread: set once, before any simulation starts.
        package nonisolated(unsafe) static var active: DeliberateBug?

        package var isOn: Bool { self == Self.active }
    #else
        @inlinable package var isOn: Bool { false }
    #endif
}
