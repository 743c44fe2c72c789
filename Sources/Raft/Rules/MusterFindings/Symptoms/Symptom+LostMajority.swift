package import MusterModel
package import MusterState

extension Symptom {
    /// The symptom of a group that has lost its majority, or whose majority is silent; nil for any other group.
    ///
    /// - Parameter lastConfirmed: when a majority has last confirmed a leader; nil if that is not known.
    package init?(
        lossOf id: GroupID, _ health: GroupHealth, in state: ClusterState,
        lastConfirmed: Timestamp? = nil
    ) {
        guard health.isInOutage else { return nil }
        // A voter counts as running even if it does not participate: a leader without a majority
        // runs, but cannot confirm that it leads.
        var running = health.voters.filter {
            health.participatingVoters.contains($0) || health.runningVoters.contains($0)
        }
        // A server on another disk is not that voter.
        running.removeAll { Self.isOnOtherDisk($0, in: id, state) }
        // A server that hangs explains the missing leader better than the network does.
        if running.count >= health.majoritySize { running.removeAll(where: state.isServerDown) }
        let away = health.voters.filter { !running.contains($0) }
        let reasons = away.map { Self.reasonForAbsence(of: $0, from: id, state) }
        let checks = health.voters.filter { !health.runningVoters.contains($0) }
            .map(Handwork.checkServer)
        if health.isMajoritySilent {
            self = Symptom(
                .leaderUnknown, .group(id, .silentMajority(running: running, away: reasons)), .loss,
                nodes: away, groups: [id], since: lastConfirmed
            )
            .asking(for: checks)
            return
        }
        let (condition, suspects): (GroupCondition, [NodeID]) =
            if !health.recoveredVoters.isEmpty {
                (.mayHaveLostWrites(recovered: health.recoveredVoters), health.recoveredVoters)
            } else if running.count >= health.majoritySize {
                (.noElection(running: running, voters: health.voters.count), health.voters)
            } else {
                (
                    .tooFewRunning(
                        running: running, away: reasons,
                        hasFailedMajority: health.hasFailedMajority),
                    away
                )
            }
        self = Symptom(
            .majorityLost, .group(id, condition), .loss, nodes: suspects, groups: [id],
            since: health.recoveredVoters.isEmpty ? lastConfirmed : nil
        )
        .asking(for: checks + [.recover(id)])
    }

    private static func reasonForAbsence(
        of voter: NodeID, from group: GroupID, _ state: ClusterState
    )
        -> GroupCondition.AbsentVoter
    {
        guard let nodeState = state.nodes[voter], nodeState.agent.isHeard else {
            return .stopped(voter)
        }
        if isOnOtherDisk(voter, in: group, state) { return .onOtherDisk(voter) }
        // A server that waits for others, or whose start would do harm, must not simply be started either.
        let problem = nodeState.problems.first {
            !$0.advice.isEmpty
                && ($0.group == group
                    || $0.code == .serverDown && ($0.preventsStart || !$0.awaited.isEmpty))
        }
        // A server with an alarm runs, so it cannot be started.
        let alarm =
            state.isServerDown(on: voter) ? nil : nodeState.problems.first { $0.code == .alarm }
        return (problem ?? alarm).map { .reporting(voter, $0) } ?? .stopped(voter)
    }

    private static func isOnOtherDisk(_ voter: NodeID, in group: GroupID, _ state: ClusterState)
        -> Bool
    {
        guard let store = state.nodes[voter]?.identity.store else { return false }
        return state.groups[group]?.member(voter)?.isOn(store) == false
    }
}
