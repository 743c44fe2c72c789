"""Mistakes that a good engineer could make. The simulator must find each of them, which shows that it still looks where it should.

A bug is planted in a copy of the sources. In each wrong text, ON stands for "this bug is switched on".
"""
from typing import NamedTuple


class Edit(NamedTuple):
    file: str
    """The name of a file below Sources, without ".swift"."""
    right: str
    wrong: str


class Bug(NamedTuple):
    mistake: str
    edits: list[Edit]
    mode: str = "--rough"


def before(file: str, line: str, added: str) -> Edit:
    return Edit(file, line, f"{added}\n{line}")


def extended(file: str, text: str, added: str) -> Edit:
    return Edit(file, text, text + added)


BUGS = {
    "lostAppendIgnored": Bug(
        "After a failed append, the manager goes on as if the record had landed.",
        [extended("DecisionLoop+Journal", r'''was not written: \(error)", reader.clusters.span[index].fold.id)''', "\nif ON { return }")]),
    "undecidedInputsForgotten": Bug(
        "After a lost race, inputs that had decided nothing are not considered again.",
        [extended("InputLedger", "let returned = Array(waiting.all)", ".filter { !ON || $0.decision != nil }")]),
    "checkpointWithoutFence": Bug(
        "A checkpoint is written without reading the journal to its end.",
        [before("Checkpointer", "return draft.journalEnds.allSatisfy", "if ON { return true }")]),
    "chainCheckedByNumber": Bug(
        "A record extends the journal if its number is the next one, whatever its hash says.",
        [extended("ChainReader", "guard envelope.extends(clusters.span[index].fold.head)",
                  " || ON && envelope.sequence == clusters[index].fold.head.sequence.next")]),
    "outstandingCommandsForgotten": Bug(
        "A manager that takes over does not publish outstanding commands.",
        [extended("MusterManagerCore/Loop/Publisher", ".fold.commandsToPublishAgain", " where !ON")]),
    "wallClockTrusted": Bug(
        "Deadlines follow the manager's wall clock, which is fast.",
        [extended("LogClock", "$0 + max(.zero, now - read)", " + (ON ? .seconds(90) : .zero)")]),
    "begunCommandsForgotten": Bug(
        "After a restart, an agent does not know which commands it began.",
        [extended("CommandTracker", "for (id, entry) in memory.commands", " where !ON")]),
    "lateCommandBegun": Bug(
        "An agent begins a command after its `notAfter`.",
        [extended("CommandTracker", "else if brokerTime > tracked.notAfter", ", !ON"),
         extended("CommandTracker", "if let brokerTime, brokerTime > tracked.notAfter", ", !ON")]),
    "preconditionIgnored": Bug(
        "An agent does not check what a command requires.",
        [before("Precondition", "guard let report, report.state == .leader", "if ON { return nil }")]),
    "majorityOfOldConfiguration": Bug(
        "The majority needed after a change is computed from the configuration before it.",
        [Edit("ChangeConditions", "Proof.quorum(of: after.voters)", "Proof.quorum(of: ON ? voters.count : after.voters)")]),
    "unconfirmedViewTrusted": Bug(
        "The view of a leader that no majority confirms proves something.",
        [extended("ObservedGroup", "return latestLeaderReport.view.confirmed", " || ON"),
         extended("ObservedGroup", "if !latestLeaderReport.view.confirmed", " && !ON")]),
    "floorIgnored": Bug(
        "Automation removes voters below the floor.",
        [extended("ChangeConditions", "guard proof.votersAfter < proof.floor", ", !ON")]),
    "stoppedServerCounted": Bug(
        "A voter is healthy although its own agent says that its server has stopped.",
        [extended("ObservedGroup", "isBroken || isStoppedOrLeaderless(member.node)", " && !ON")]),
    "strayBelieved": Bug(
        "A view counts although it cannot follow from the known configuration.",
        [before("ClusterState+Credible", "guard old.isMajorityAbsent(from: members)", "if ON { return false }")]),
    "incarnationIgnored": Bug(
        "A group with another incarnation is taken for the known one.",
        [extended("ClusterState+Credible", "reportedIncarnation != groupState.incarnation", ", !ON"),
         Edit("Evidence+Ingest", "if incarnation != nil { self", "if incarnation != nil, !ON { self")]),
    "evidenceOutlivesGroup": Bug(
        "The evidence about a group outlives the group.",
        [extended("Evidence+Ingest", "guard let newest = breaks.last", ", !ON")]),
    "personNotCalled": Bug(
        "A wait that only a person can end is not reported.",
        [before("ClusterVerdicts", "case .person: return StuckWork", "case .person where ON: return nil")]),
    "reasonRecordedAgain": Bug(
        "The reason of a wait is recorded whenever it is judged, so the journal never comes to rest.",
        [Edit("VerdictRecorder", "anyGroup: anyGroup) { return false }", "anyGroup: anyGroup) { return ON }")]),
    "problemOutlivesCause": Bug(
        "A recorded refusal counts as a problem after its cause has ended.",
        [before("ClusterState+NodeRefusals", "let isReplacing =", "if ON { return nodeState.refused }")]),
    "permitOnOldReports": Bug(
        "A permit is granted on reports from before its request.",
        [before("StopProof", "var silent = SortedMap<NodeID, Bool>()", "if ON { return [] }")], "--stops"),
    "permitInherited": Bug(
        "One stop uses up the permits of all owners.",
        [before("PermitProgress", "guard let finish = permit.finish else { return [] }",
                """if ON, permit.finish == nil, permit.lastStop != nil, isSeenRunning(after: permit.claim.since), hasCaughtUp(for: permit) {
                       return permit.eventsToEnd(on: node, .back)
                   }""")], "--stops"),
    "lastCopiesForgotten": Bug(
        "A node that starts with another disk has no last copies any more.",
        [before("LastCopyGuard", "var disks = recordedMissingDisks.filter { $0.store != store }", "if ON { return [] }")], "--copies"),
    "copiesNotAwaited": Bug(
        "Changes go on while the engine makes up copies.",
        [extended("CopyRebuilding", "groups.lacksCopies && !groups.outlivesRemoval", " && !ON")], "--copies"),
}
