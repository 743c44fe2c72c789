package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Whom do the members of a group follow, by their own reports?
///
/// A leader's view is the word of one node. It counts unless the members say something else, each about itself.
/// Only fresh reports from the disks in the recorded configuration are asked, and only voters with an agent make
/// up the majority. So a node gains nothing by inventing members.
package struct MemberPoll: RuleComponent {
    package let situation: Situation
    private let seen: GroupEvidenceReader
    private let group: GroupID

    /// The time that it is about; nil: now.
    private let moment: Timestamp?

    /// - Parameter moment: the time of a fact. A manager that catches up knows much later reports, and those
    ///   cannot contradict it.
    package init(_ situation: Situation, _ group: GroupID, at moment: Timestamp? = nil) {
        self.moment = moment
        self.situation = situation
        self.group = group
        seen = situation.evidence.group(group)
    }

    /// The other node that a majority follows; nil if there is none.
    package func leader(beside node: NodeID) -> NodeID? { leadership(beside: node)?.leader }

    /// Whether a majority contradicts the report of a leader. A later leader does not: it may be its successor.
    package func contradicts(_ report: GroupReport, by node: NodeID) -> Bool {
        guard let other = leadership(beside: node) else { return false }
        return other.term <= report.term
            || groups[group].map { report.term < $0.term } == true
    }

    /// Whether other voters in the view of a leader say that they run, and none follows it or a successor.
    package func nobodyFollows(_ report: GroupReport, by node: NodeID) -> Bool {
        let running = voters.filter { voter in
            voter.node != node && report.hasInView(voter.node)
                && ownReport(of: voter).map { $0.state != .stopped } == true
        }
        let claim = Allegiance(leader: node, term: report.term)
        return !running.isEmpty
            && !running.compactMap(allegiance).contains {
                $0.agrees(with: claim) || $0.term > report.term
            }
    }

    /// Whether other members contradict this member's word that the group is deleted.
    ///
    /// A majority that follows another leader contradicts any member. The leader alone contradicts a follower, so
    /// Muster waits for the leader's report for one lease.
    package func doubtsDeletion(by node: NodeID) -> Bool {
        if leader(beside: node) != nil { return true }
        guard let leader = voters.first(where: { $0.node == groups[group]?.leader }),
            leader.node != node
        else { return false }
        if let own = ownReport(of: leader) { return own.state == .leader }
        return nodes[leader.node]?.liveness != .down
            && now - (moment ?? now) < policy.lease
    }

    /// Whether the agent of that voter has just said that its server leads.
    package func stillLeads(_ node: NodeID) -> Bool {
        voters.contains { $0.node == node && ownReport(of: $0)?.state == .leader }
    }

    /// Whether a majority follows that leader in that term.
    package func hasMajority(for leader: NodeID, in term: Term) -> Bool {
        let voters = voters
        return isMajority(
            voters.compactMap(allegiance), of: voters, for: Allegiance(leader: leader, term: term))
    }

    /// Whether a member of the cluster names the node as the leader of the group.
    package func hasFollower(of node: NodeID) -> Bool {
        let members =
            groups[group]?.configuration?.members
            ?? nodes.keys.filter(cluster.belongsToCluster).map {
                Member(node: $0, store: nil, role: .voter)
            }
        return members.contains { $0.node != node && allegiance(of: $0)?.leader == node }
    }

    /// Whether another voter follows the node in a term after that one.
    package func hasFollower(of node: NodeID, after term: Term) -> Bool {
        voters.filter { $0.node != node }.compactMap(allegiance).contains {
            $0.leader == node && $0.term > term
        }
    }

    /// Whether a voter that the stray view leaves out still follows its node. Then it is no forced recovery.
    package func hasFollowerOutside(_ stray: Stray, of node: NodeID) -> Bool {
        voters.contains { voter in
            !stray.configuration.members.contains { $0.node == voter.node }
                && ownReport(of: voter)?.state == .follower && allegiance(of: voter)?.leader == node
        }
    }

    /// Whether any node names that one as its leader, also for one that was removed.
    ///
    /// A leader names itself only when a majority has just confirmed it. That counts unless it leads other voters.
    package func isNamedAsLeader(_ node: NodeID) -> Bool {
        let stray = cluster.stray(node, in: group)?.configuration.members
        let isApart = stray.flatMap { groups[group]?.configuration?.hasMajorityMissing(from: $0) }
        return nodes.keys.filter { $0 != node || isApart != true }.contains {
            allegiance(of: Member(node: $0, store: nil, role: .voter))?.leader == node
        }
    }

    private var voters: [Member] {
        (groups[group]?.configuration?.members ?? []).filter {
            $0.role == .voter && nodes.place(holding: $0.node) != nil
        }
    }

    private func leadership(beside node: NodeID) -> Allegiance? {
        // Usually nobody disagrees, and the decision needs none of these reports.
        guard seen.namesLeader(otherThan: node), evidence.searching({ rival(of: node) }) != nil
        else { return nil }
        return rival(of: node)
    }

    private func rival(of node: NodeID) -> Allegiance? {
        let voters = voters
        let stated = voters.compactMap(allegiance)
        // One voice against another decides nothing.
        if stated.count < 2 { return nil }
        return stated.filter {
            $0.leader ?? node != node && isMajority(stated, of: voters, for: $0)
        }
        .max { $0.term < $1.term }
    }

    private func isMajority(_ stated: [Allegiance], of voters: [Member], for one: Allegiance)
        -> Bool
    {
        stated.count(where: one.agrees) >= Proof.quorum(of: voters.count)
    }

    private func allegiance(of member: Member) -> Allegiance? {
        ownReport(of: member) == nil ? nil : seen.allegiance(of: member.node)
    }

    private func ownReport(of member: Member) -> MemberEvidence.OwnReport? {
        let ageMax = policy.observationAgeMax
        guard let own = seen.own(member.node), member.isOn(own.identity.store),
            now - own.heard.appended <= ageMax,
            moment.map({ own.heard.appended - $0 <= ageMax }) ?? true
        else { return nil }
        return own
    }
}
