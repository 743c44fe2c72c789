import MusterModel
package import MusterState
import MusterVerdicts

/// What is an operator told about a group? Both "works" and "lost" need evidence.
///
/// A group works if its leader reaches a majority. It is lost if the reports of its voters leave no
/// majority that could have a leader. `VoterStanding` says which reports count. Silence shows nothing.
///
/// For example, n1 asks for votes, and the agents of n2 and n3 are down. Either their machines are off,
/// or they work and n1 is cut off. So the condition is unknown. Once n2 is reported as stopped, it is lost.
package struct GroupAssessment {
    private let group: ObservedGroup

    package init(_ group: ObservedGroup) { self.group = group }

    package var condition: GroupHealth.Condition {
        if group.voters.isEmpty { return .unknown }
        if group.refusalIfQuorumIsLost != nil { return .lost }
        if GroupAvailability(group).condition == .works { return .works }
        return possibleVoterLists.contains { mayWork($0) } ? .unknown : .lost
    }

    /// For a group in an unknown condition: whether the voters that report have no leader, so that it
    /// works only if the silent ones do so unheard.
    package var isMajoritySilent: Bool {
        let standings = group.voters.map(standing)
        let hasLeader = standings.contains {
            if case .led(let leader?) = $0 {
                standing(of: leader) != .unconfirmedLeader
            } else {
                false
            }
        }
        let missesLeader =
            standings.contains(.leaderless) || standings.contains(.unconfirmedLeader)
            || group.recordedState.leader.map(standing) == .led(by: nil)
        return missesLeader && !hasLeader && !hasRecentConfirmation
            && !mayWork(group.voters, countsSilent: false)
    }

    /// Whether so many voters are known to have failed that the others are no majority. A silent voter may
    /// still run behind a partition, so a forced recovery could lose its writes.
    package var hasFailedMajority: Bool {
        let situation = group.situation
        let others = group.voters.count { voter in
            guard let nodeState = situation.cluster.nodes[voter] else { return true }
            return !NodeAssessment(nodeState, in: situation).hasFailed
                && standing(of: voter) != .failed
        }
        return others < Proof.quorum(of: group.voters.count)
    }

    /// Whether a majority of these voters may have a leader.
    private func mayWork(_ voters: [NodeID], countsSilent: Bool = true) -> Bool {
        let needed = Proof.quorum(of: voters.count)
        let standings = voters.map(standing)
        // A confirmation speaks for a majority, and so does an election. Other reports may be older than these.
        if hasRecentConfirmation || hasNewLeader {
            return standings.count { $0 != .failed } >= needed
        }
        // The agent of an unconfirmed leader may only be slow, but its followers have to show that.
        let unconfirmed = voters.filter { standing(of: $0) == .unconfirmedLeader }
        let isOneFollowed = unconfirmed.contains { leader in
            1 + standings.count { $0 == .led(by: leader) || $0 == .led(by: nil) } >= needed
        }
        let free = standings.count { standing in
            switch standing {
            case .failed, .leaderless, .unconfirmedLeader: false
            case .led(let leader): !unconfirmed.contains { $0 == leader }
            case .overdue: true
            case .silent: countsSilent
            }
        }
        return isOneFollowed || free >= needed
    }

    private var hasRecentConfirmation: Bool {
        guard let latest = group.latestLeaderReport else { return false }
        return latest.view.confirmed && group.now - latest.heard.appended <= group.reportAgeMax
    }

    /// Whether a voter follows a leader that was elected after the last view.
    private var hasNewLeader: Bool {
        guard let latest = group.latestLeaderReport else { return false }
        return group.voters.contains { voter in
            guard case .led(let leader?) = standing(of: voter), standing(of: leader) != .failed
            else {
                return false
            }
            return group.reports.acceptedLeader(of: voter).map { $0.term > latest.term } ?? false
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

    private func standing(of voter: NodeID) -> VoterStanding { VoterStanding(of: voter, in: group) }
}
