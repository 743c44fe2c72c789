/// Conditions that must always hold in a simulated world. Those of the journal protocol have the
/// names of its specification in docs/internals/spec. The others are about membership.
package enum Promise: String, CaseIterable, Sendable {
    case noInputTwice = "NoInputTwice"
    case noInputSkipped = "NoInputSkipped"
    case readersAgree = "ReadersAgree"
    case snapshotsAgree = "SnapshotsAgree"
    case inputsInOrder = "InputsInOrder"
    case onlyAcceptedCommands = "OnlyAcceptedCommands"
    case noCommandTwice = "NoCommandTwice"
    case checkpointsAreTrue = "CheckpointsAreTrue"
    case noDeadlineEarly = "NoDeadlineEarly"
    case nobodyWaitsForNothing = "NobodyWaitsForNothing"
    case booksAreRight = "BooksAreRight"
    case decidedOnWhatItExtends = "DecidedOnWhatItExtends"
    case noStaleInput = "NoStaleInput"
    case noStorm = "NoStorm"
    case everyInputIsDecided = "EveryInputIsDecided"
    case everyCommandIsPublished = "EveryCommandIsPublished"

    /// Unreadable records are in quarantine with their bytes.
    case unreadableIsKept = "UnreadableIsKept"
    /// A manager stops only when it is told to, and the records that it has read stay in the log.
    case nobodyGivesUp = "NobodyGivesUp"
    /// Every state keeps the invariants of `ClusterState`.
    case statesAreSound = "StatesAreSound"
    /// Each change has a correct proof, based on a view that allows it and that is newer than the
    /// last change.
    case changesAreProved = "ChangesAreProved"
    /// The executor checks the configuration again and proposes nothing if it differs.
    case changesAreCheckedAgain = "ChangesAreCheckedAgain"
    /// At most one change of a group is in progress.
    case oneChangeAtATime = "OneChangeAtATime"
    /// Automation never takes a group below its minimum size.
    case neverBelowTheFloor = "NeverBelowTheFloor"
    /// A node votes only after it has caught up, and data is never copied from a node that may be
    /// behind.
    case onlyWhoCaughtUpVotes = "OnlyWhoCaughtUpVotes"
    /// Raft loses no acknowledged write, except through the vote of a disk that lost some.
    case noWriteIsLost = "NoWriteIsLost"
    /// No change takes away the quorum of a group.
    case quorumsAreKept = "QuorumsAreKept"
    /// No permitted stop takes it away either, apart from faults that came after the request.
    case stopsKeepQuorums = "StopsKeepQuorums"
    /// A permit lasts until its owner has stopped the node, unless it expires or is released, or a fault
    /// looks like that stop.
    case permitsAreOwned = "PermitsAreOwned"
    /// No command takes the last complete copy of a stream, unless a person has named the stream.
    case lastCopiesStay = "LastCopiesStay"
    /// While the engine fills a copy, no removal ends, and none takes a working copy of that stream.
    case copiesAreMadeUp = "CopiesAreMadeUp"
    /// No node is removed for silence while a leader reaches it, or while the manager may be blind.
    case silenceIsProved = "SilenceIsProved"
    /// Each removal has a command, a proof, a view, a policy and a reason in the log.
    case removalsHaveReasons = "RemovalsHaveReasons"
    /// After a gap every deadline starts again, in full.
    case gapsRestartDeadlines = "GapsRestartDeadlines"
    /// Messages of an earlier start of a node have no effect.
    case noStaleIncarnation = "NoStaleIncarnation"
    /// Another disk, or one that is known to have lost entries, does not count as the same voter.
    /// No other disk is treated like this.
    case disksAreToldApart = "DisksAreToldApart"
    /// Neither a stray cluster nor another incarnation is taken for the known group.
    case historiesAreToldApart = "HistoriesAreToldApart"
    /// A node that is not listed neither becomes a member nor leads by its own word.
    case onlyMembersSpeak = "OnlyMembersSpeak"
    /// No report about another node gets a working voter stopped or cleared.
    case noSingleWordHarms = "NoSingleWordHarms"
    /// The projection goes back to an earlier term or version of a group only after a false report.
    case onlyLiesAreTakenBack = "OnlyLiesAreTakenBack"
    /// A change with an unknown result is observed, not repeated.
    case doubtIsResolved = "DoubtIsResolved"
    /// The reason that blocks a step is written when it changes, and only then.
    case refusalsAreSaidOnce = "RefusalsAreSaidOnce"
    /// The agent that began a command reports its result.
    case everyCommandIsAnswered = "EveryCommandIsAnswered"
    /// A person who follows the advice of Muster at once is not refused.
    case adviceIsAccepted = "AdviceIsAccepted"
    /// No matters wait only for each other, or for something that nobody works on.
    case noWaitIsStuck = "NoWaitIsStuck"
    /// `muster status` is not well while the world stays other than it is wanted.
    case wellMeansWell = "WellMeansWell"
    /// `muster status` prints no problem that the world does not have, also after agents and managers have restarted.
    case problemsHaveCauses = "ProblemsHaveCauses"
    /// No group is called lost that has kept a majority, and no server is said to work that has been dead for a lease.
    case diagnosesHaveEvidence = "DiagnosesHaveEvidence"
    /// A manager evaluates each node for which the rules would start a change.
    case noChangeIsOverlooked = "NoChangeIsOverlooked"
    /// After one lasting fault, `muster status` has one finding that is a problem, and it names the faulty node.
    case oneFaultIsOneFinding = "OneFaultIsOneFinding"
    /// When automation ends a change, a move or a proposal, it records a cause that is true.
    case endingsHaveTrueCauses = "EndingsHaveTrueCauses"
    /// What `muster status` tells a person to do costs no group its majority.
    case adviceHarmsNothing = "AdviceHarmsNothing"
    /// A dead node's replicas are elsewhere within a bound, if each group has one good target.
    case repairsEnd = "RepairsEnd"
    /// Each of them is copied once, and tried at most once on each bad node.
    case repairsAreFew = "RepairsAreFew"
    /// No more decisions are made when everything is as wanted.
    case journalComesToRest = "JournalComesToRest"
    /// After the faults have stopped, the projection matches the Raft groups and the policy.
    case everythingConverges = "EverythingConverges"
}

/// A broken promise.
package struct Breach: Sendable {
    let promise: Promise
    let text: String

    package init(_ promise: Promise, _ text: String) {
        self.promise = promise
        self.text = text
    }
}
