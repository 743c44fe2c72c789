import MusterModel
package import MusterState
import MusterVerdicts

/// What is an operator told about a group? Both "works" and "lost" need evidence.
///
/// For example, the leader's agent is so slow that it knows only old contacts. A majority has still
/// confirmed that leader, so the group is not lost.
package struct GroupAssessment {
    private let group: ObservedGroup
    private let availability: GroupAvailability
    /// A slow agent explains no contact that is older than this.
    private static let slowContactAgeMax = Duration.seconds(300)

    package init(_ group: ObservedGroup) {
        self.group = group
        availability = GroupAvailability(group)
    }

    package var condition: GroupHealth.Condition {
        let condition = availability.condition
        if condition == .works || group.voters.isEmpty || group.refusalIfQuorumIsLost != nil {
            return condition
        }
        if mayWorkUnreported { return .unknown }
        if !isMajority(group.voters.filter { !isStopped($0) }) { return .lost }
        if let latest = availability.freshLeaderReport {
            // The age of a contact is only an upper bound.
            let following = group.voters.filter {
                $0 == latest.leader.node || leader(of: $0) == latest.leader.node
            }
            return isMajority(latest.view.confirmed ? votersThatMayFollow : following)
                ? .unknown : condition
        }
        let mayHaveLeader = group.voters.filter { !isStopped($0) && !hasNoLeader($0) }
        // Too few servers are left for an election, and they have no leader.
        let isLeaderless = !isMajority(availability.votersSeenRunning) && !isMajority(mayHaveLeader)
        return isLeaderless ? .lost : condition
    }

    /// Whether so many voters are known to have failed that the others are no majority. A silent voter may
    /// still run behind a partition, so a forced recovery could lose its writes.
    package var hasFailedMajority: Bool {
        let situation = group.situation
        let mayWork = group.voters.filter { voter in
            guard let nodeState = situation.cluster.nodes[voter] else { return true }
            return !NodeAssessment(nodeState, in: situation).hasFailed && !isStopped(voter)
        }
        return !isMajority(mayWork)
    }

    /// Whether a majority may have a leader whose report is only late. One candidate says nothing about the others.
    private var mayWorkUnreported: Bool {
        let hasFreshView = availability.freshLeaderReport != nil
        return possibleVoterLists.contains { voters in
            if hasFreshView && voters.sorted() == group.voters { return false }
            // A voter that still follows speaks for servers whose agents are down.
            let isLed = !hasFreshView && voters.contains { leader(of: $0) != nil }
            let mayFollow = voters.count { voter in
                let mayReport = group.nodes[voter].map { $0.agent != .down } ?? false
                return (isLed || mayReport) && !isStopped(voter) && !hasNoLeader(voter)
            }
            return mayFollow >= Proof.quorum(of: voters.count)
        }
    }

    /// The voters of the last view, those of the journal, and those after each command in flight.
    private var possibleVoterLists: [[NodeID]] {
        [group.voters, group.recordedState.voters]
            + group.wantedSeats.compactMap { seat in
                let others = group.voters.filter { $0 != seat.node }
                return switch seat.step.outstanding?.command.action {
                case .promoteMember, .addMember(as: .voter): others + [seat.node]
                case .removeMember, .demoteMember: others
                default: nil
                }
            }
    }

    private func isMajority(_ voters: [NodeID]) -> Bool {
        voters.count >= Proof.quorum(of: group.voters.count)
    }

    /// Some agents report nothing about the groups of a stopped server, but only the stop itself.
    /// The report of an earlier start is outdated, because the server may have started with its agent.
    private func isStopped(_ voter: NodeID) -> Bool {
        if let report = group.recentSelfReport(of: voter), group.nodes.isCurrent(report.identity) {
            return report.state == .stopped
                && !mayHaveConfirmedLeader(voter, after: report.heard.appended)
        }
        guard let node = group.situation.cluster.nodes[voter], node.agent.isHeard else {
            return false
        }
        return node.serverFailure?.isStopped == true
    }

    /// A server may have started again since its last report. Two stops at different times are no loss.
    private func mayHaveConfirmedLeader(_ voter: NodeID, after moment: Timestamp) -> Bool {
        guard let latest = availability.freshLeaderReport, latest.view.confirmed,
            let age = group.view(of: voter)?.contactAge
        else { return false }
        return latest.heard.appended > moment && age <= group.policy.lease
    }

    /// The voters that may have confirmed the leader, and have not failed since.
    private var votersThatMayFollow: [NodeID] {
        let intact = group.voters.filter {
            mayHaveData($0) && !isStopped($0) && group.selfReportedState($0) != .candidate
        }
        // Such an age is that of an agent's report, and says nothing about its server.
        if group.missingEvidence[.contactAge] { return intact }
        // If a failed voter may have given the confirmation, it says nothing about a silent one that the leader misses.
        let countsSilent = intact.count == group.voters.count
        return intact.filter { voter in
            (countsSilent || group.nodes[voter]?.agent.isHeard == true)
                && group.view(of: voter)?.contactAge ?? .zero <= Self.slowContactAgeMax
        }
    }

    private func mayHaveData(_ voter: NodeID) -> Bool {
        group.view(of: voter).map { group.mayHaveData(of: $0.member) } ?? false
    }

    private func leader(of voter: NodeID) -> NodeID? {
        group.selfReportedState(voter) == .follower
            ? group.reports.acceptedLeader(of: voter)?.leader : nil
    }

    /// Hooks need not name a follower's leader, so that counts only if the last leader is known not to lead.
    private func hasNoLeader(_ voter: NodeID) -> Bool {
        guard let state = group.selfReportedState(voter), state != .leader, leader(of: voter) == nil
        else { return false }
        let lastLeader = group.recordedState.leader.flatMap(group.selfReportedState)
        return state == .candidate || lastLeader ?? .leader != .leader
    }
}
