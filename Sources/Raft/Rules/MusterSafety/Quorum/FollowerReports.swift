package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Which leader do the members of a group follow, according to their own agents?
///
/// Muster believes a leader's report unless the other members contradict it. Only recent reports of
/// recorded members count, and the majority is taken among the voters that have an agent. So a
/// faulty node gains nothing by inventing members.
///
/// For example, n2 claims to lead in term 5, but n1 and n3 both name n1 as the leader of term 5.
/// They are a majority, so they contradict n2.
package struct FollowerReports: RuleComponent {
    package let situation: Situation
    private let reports: GroupEvidenceReader
    private let group: GroupID

    /// The time of the claim that is being checked; nil for the current time.
    private let referenceTime: Timestamp?

    /// - Parameter referenceTime: the time of the claim to check. Much later reports are ignored,
    ///   because they say nothing about that time.
    package init(_ situation: Situation, _ group: GroupID, at referenceTime: Timestamp? = nil) {
        self.referenceTime = referenceTime
        self.situation = situation
        self.group = group
        reports = situation.evidence.group(group)
    }

    /// The leader that a majority of the voters follows, if that leader is not `node`; nil
    /// otherwise.
    package func majorityLeader(otherThan node: NodeID) -> NodeID? {
        majorityLeaderAndTerm(otherThan: node)?.leader
    }

    /// Whether a majority follows a leader other than `node`, which sent the report. A leader of a
    /// later term may have been elected after the report. So such a leader counts as a
    /// contradiction only if the journal also has a later term than the report.
    package func contradicts(_ report: GroupReport, by node: NodeID) -> Bool {
        guard let other = majorityLeaderAndTerm(otherThan: node) else { return false }
        return other.term <= report.term
            || groups[group].map { report.term < $0.term } == true
    }

    /// Whether other voters in the leader's report are running, but none of them follows that
    /// leader or has a later term.
    package func hasNoFollowers(_ report: GroupReport, by node: NodeID) -> Bool {
        let running = votersWithAgents.filter { voter in
            voter.node != node && report.listsMember(voter.node)
                && freshSelfReport(of: voter).map { $0.state != .stopped } == true
        }
        let claim = AcceptedLeader(leader: node, term: report.term)
        return !running.isEmpty
            && !running.compactMap(acceptedLeader).contains {
                $0.agrees(with: claim) || $0.term > report.term
            }
    }

    /// Whether other members contradict the report of `node` that the group was deleted.
    ///
    /// They do if a majority follows another leader, or if the recorded leader says that it still
    /// leads. A leader that has not reported gets one lease to do so.
    package func disputesDeletionReport(by node: NodeID) -> Bool {
        if majorityLeader(otherThan: node) != nil { return true }
        guard let leader = votersWithAgents.first(where: { $0.node == groups[group]?.leader }),
            leader.node != node
        else { return false }
        if let selfReport = freshSelfReport(of: leader) { return selfReport.state == .leader }
        return nodes[leader.node]?.agent != .down
            && now - (referenceTime ?? now) < policy.lease
    }

    /// Whether `node` is a voter whose agent has recently reported its server as the leader.
    package func stillClaimsLeadership(_ node: NodeID) -> Bool {
        votersWithAgents.contains { $0.node == node && freshSelfReport(of: $0)?.state == .leader }
    }

    /// Whether a majority of the voters reports `leader` as the leader of `term`.
    package func hasMajority(for leader: NodeID, in term: Term) -> Bool {
        let voters = votersWithAgents
        return isMajority(
            voters.compactMap(acceptedLeader), of: voters,
            for: AcceptedLeader(leader: leader, term: term))
    }

    /// Whether another member of the group names `node` as its leader. If the group's members are
    /// not recorded yet, any other node that belongs to the cluster counts.
    package func isFollowedByAnotherMember(_ node: NodeID) -> Bool {
        let members =
            groups[group]?.configuration?.members
            ?? nodes.keys.filter(cluster.belongsToCluster).map {
                Member(node: $0, store: nil, role: .voter)
            }
        return members.contains { $0.node != node && acceptedLeader(of: $0)?.leader == node }
    }

    /// Whether a voter has followed `node` within the last lease.
    ///
    /// A voter calls an election when its leader falls silent. A learner may name a dead leader for ever.
    package func isFollowedByAnotherVoter(_ node: NodeID) -> Bool {
        votersWithAgents.contains { voter in
            guard voter.node != node, let report = freshSelfReport(of: voter) else { return false }
            return now - report.heard.appended <= policy.lease
                && reports.acceptedLeader(of: voter.node)?.leader == node
        }
    }

    /// Whether another voter follows `node` in a term later than `term`.
    package func isFollowedByAnotherMember(_ node: NodeID, after term: Term) -> Bool {
        votersWithAgents.filter { $0.node != node }.compactMap(acceptedLeader).contains {
            $0.leader == node && $0.term > term
        }
    }

    /// Whether a recorded voter follows `node`, although the stray view of `node` omits that voter.
    /// After a forced recovery, an omitted voter would not follow `node`, so the view must be
    /// wrong.
    package func hasFollowerOmittedFrom(_ stray: Stray, of node: NodeID) -> Bool {
        votersWithAgents.contains { voter in
            !stray.configuration.members.contains { $0.node == voter.node }
                && freshSelfReport(of: voter)?.state == .follower
                && acceptedLeader(of: voter)?.leader == node
        }
    }

    /// Whether any known node, member or not, reports `node` as its leader.
    ///
    /// The node's own confirmed claim counts too, unless the node leads a separate group.
    package func isNamedAsLeader(_ node: NodeID) -> Bool {
        let stray = cluster.strayView(node, in: group)?.configuration.members
        let leadsSeparateGroup = stray.flatMap {
            groups[group]?.configuration?.isMajorityAbsent(from: $0)
        }
        return nodes.keys.filter { $0 != node || leadsSeparateGroup != true }.contains {
            acceptedLeader(of: Member(node: $0, store: nil, role: .voter))?.leader == node
        }
    }

    private var votersWithAgents: [Member] {
        (groups[group]?.configuration?.members ?? []).filter {
            $0.role == .voter && nodes.place(holding: $0.node) != nil
        }
    }

    private func majorityLeaderAndTerm(otherThan node: NodeID) -> AcceptedLeader? {
        // Search first without recording reads. Usually no other leader is found, and the decision
        // then need not store the members' reports.
        guard reports.anyReportNamesLeader(otherThan: node),
            evidence.withoutRecordingReads({ findMajorityLeader(otherThan: node) }) != nil
        else { return nil }
        return findMajorityLeader(otherThan: node)
    }

    private func findMajorityLeader(otherThan node: NodeID) -> AcceptedLeader? {
        let voters = votersWithAgents
        let acceptedLeaders = voters.compactMap(acceptedLeader)
        // A single report is not enough to contradict a leader.
        if acceptedLeaders.count < 2 { return nil }
        return acceptedLeaders.filter {
            $0.leader ?? node != node && isMajority(acceptedLeaders, of: voters, for: $0)
        }
        .max { $0.term < $1.term }
    }

    private func isMajority(
        _ acceptedLeaders: [AcceptedLeader], of voters: [Member], for leadership: AcceptedLeader
    )
        -> Bool
    {
        acceptedLeaders.count(where: leadership.agrees) >= Proof.quorum(of: voters.count)
    }

    private func acceptedLeader(of member: Member) -> AcceptedLeader? {
        freshSelfReport(of: member) == nil ? nil : reports.acceptedLeader(of: member.node)
    }

    private func freshSelfReport(of member: Member) -> MemberEvidence.OwnReport? {
        let ageMax = policy.observationAgeMax
        guard let selfReport = reports.selfReport(member.node),
            member.isOn(selfReport.identity.store),
            now - selfReport.heard.appended <= ageMax,
            referenceTime.map({ selfReport.heard.appended - $0 <= ageMax }) ?? true
        else { return nil }
        return selfReport
    }
}
