import MusterModel
import MusterState
import MusterVerdicts

/// What does a voter's own agent show about its part in the group?
///
/// One rule says when a report counts: it is recent, and comes from the node's present process on
/// the member's disk. A voter without such a report may work, whatever was said about it before.
enum VoterStanding: Equatable {
    /// Its server is stopped, or its data is gone.
    case failed
    /// It asks for votes.
    case leaderless
    /// It calls itself the leader, and no majority confirms that.
    case unconfirmedLeader
    /// It follows this leader, or is this leader. Nil tells nothing: some hooks never name a leader, and
    /// others print a follower where the server has none.
    case led(by: NodeID?)
    /// Its agent is heard, and its next report may be on the way.
    case overdue
    /// No report is to be expected: its agent is down, or its server does not answer the agent.
    case silent

    init(of voter: NodeID, in group: ObservedGroup) {
        let member = group.view(of: voter)?.member
        if let report = group.recentSelfReport(of: voter), group.nodes.isCurrent(report.identity),
            member?.isOn(report.identity.store) != false
        {
            self.init(report, of: voter, in: group)
            return
        }
        guard let nodeState = group.situation.cluster.nodes[voter], nodeState.agent != .down else {
            self = .silent
            return
        }
        // Some agents report nothing about the groups of a stopped server, but only the stop itself.
        let failure = nodeState.serverFailure
        let isDataGone = member.map(group.mayHaveData) == false
        if nodeState.agent.isHeard, failure?.isStopped == true || isDataGone {
            self = .failed
        } else {
            self = failure?.hangs == true ? .silent : .overdue
        }
    }

    private init(_ report: MemberEvidence.OwnReport, of voter: NodeID, in group: ObservedGroup) {
        let leader = group.reports.acceptedLeader(of: voter)?.leader
        switch report.state {
        case .stopped:
            self = group.mayHaveStarted(voter, after: report.heard.appended) ? .overdue : .failed
        case .candidate: self = .leaderless
        case .leader where leader == nil: self = .unconfirmedLeader
        case .leader, .follower, .learner: self = .led(by: leader)
        }
    }
}

extension ObservedGroup {
    /// A server may have started again since its last report. Two stops at different times are no loss.
    fileprivate func mayHaveStarted(_ voter: NodeID, after moment: Timestamp) -> Bool {
        // An agent repeats the stop, so a report that is older than a lease says nothing about now.
        let isRepeated = now - moment <= policy.lease
        let isStopKnown = isRepeated || nodes[voter]?.serverFailure?.isStopped == true
        return !isStopKnown || mayLeaderHaveReached(voter, after: moment)
            || wasSeenForPermit(voter, after: moment)
    }

    private func wasSeenForPermit(_ voter: NodeID, after moment: Timestamp) -> Bool {
        guard let permits = nodes[voter]?.permits, permits.run != nil else { return false }
        return permits.watchedSince > moment
    }

    /// If the engine tells no contacts, any voter may be among those that have confirmed the leader.
    private func mayLeaderHaveReached(_ voter: NodeID, after moment: Timestamp) -> Bool {
        guard let latest = latestLeaderReport, latest.view.confirmed, latest.heard.appended > moment
        else { return false }
        return view(of: voter)?.contactAge.map { $0 <= policy.lease }
            ?? missingEvidence[.contactAge]
    }
}
