internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// In which groups is nothing wrong or in progress?
///
/// Nearly all groups of a large cluster are *calm*: every voter is healthy, and the leader's view could
/// be used in a proof. This type recognizes them cheaply, because it judges each node once for all
/// its groups. `ClusterInspection` assesses any other group.
///
/// Invariant: a calm group has the health that its full assessment would give. A build with assertions
/// checks that for each answer.
///
/// For example, n3 is held, and has replicas of 150 of 5,000 groups. The other 4,850 groups are calm.
struct CalmGroups {
    private let situation: Situation
    private let evidence: Evidence
    /// The nodes against which nothing speaks in any group.
    private var soundNodes = SortedMap<NodeID, NodeIdentity>()

    init(_ state: ClusterState, _ evidence: Evidence, at moment: Timestamp) {
        situation = Situation(state, evidence: evidence, at: moment)
        self.evidence = evidence
        // The steps of an old release have no seats, so the groups that they change would look calm.
        if state.groups.isEmpty || state.hasLegacySteps { return }
        for (node, nodeState) in situation.cluster.nodes where isSound(nodeState) {
            _ = soundNodes.append(node, nodeState.identity)
        }
    }

    /// The health of a calm group; nil for any other group.
    func health(of id: GroupID, _ recorded: GroupState) -> GroupHealth? {
        guard situation.cluster.seats.of(id).isEmpty,
            let reports = evidence.groups[id], let report = reports.view,
            report.term >= reports.termMax, isUsable(report, recorded)
        else { return nil }
        let members = report.view.members
        var voters: [NodeID] = []
        voters.reserveCapacity(members.count)
        for view in members where view.member.role == .voter {
            guard keepsUp(view, report), isRunning(view.member, under: report.leader, reports)
            else { return nil }
            voters.append(view.member.node)
        }
        guard voters.contains(report.leader.node) else { return nil }
        return GroupHealth(
            voters: voters, healthy: voters, majoritySize: Proof.quorum(of: voters.count),
            lastReportTime: report.heard.appended, refusalIfReportIsUnusable: nil,
            condition: .works, participatingVoters: voters, runningVoters: voters,
            recoveredVoters: [])
    }

    private func isSound(_ nodeState: NodeState) -> Bool {
        let now = situation.now
        return situation.hasRecentHeartbeat(nodeState.identity.node)
            && situation.cluster.disk(of: nodeState) == .works
            && situation.cluster.refusalIfIdentityIsInvalid(nodeState) == nil
            && nodeState.serverFailure == nil && nodeState.strays.isEmpty
            && !nodeState.isHeld(at: now) && !nodeState.flaps.isFlapping(at: now)
    }

    private func isUsable(_ report: GroupEvidence.Observation, _ recorded: GroupState) -> Bool {
        let view = report.view
        guard view.confirmed, view.changePermitted, !view.pending, report.term >= recorded.term,
            situation.now - report.heard.appended <= situation.policy.observationAgeMax,
            recorded.disputed == nil, recorded.closedAt.map({ view.version > $0 }) ?? true
        else { return false }
        return recorded.configuration?.agrees(with: view.members.map(\.member)) == true
    }

    /// Whether the leader reaches the voter, and shows it as caught up.
    private func keepsUp(_ view: MemberView, _ report: GroupEvidence.Observation) -> Bool {
        guard let commit = report.commitBefore else { return false }
        if view.member.node == report.leader.node { return true }
        guard let age = view.contactAge, age <= situation.policy.lease else { return false }
        return view.isCurrent ?? view.match.map { $0 >= commit } ?? false
    }

    /// Whether the voter's node is sound, and its agent has recently reported a server that works under
    /// this leader.
    private func isRunning(_ voter: Member, under leader: NodeIdentity, _ reports: GroupEvidence)
        -> Bool
    {
        guard let identity = soundNodes[voter.node], voter.isOn(identity.store),
            voter.node != leader.node || identity == leader,
            let member = reports.members[voter.node], let own = member.own
        else { return false }
        return own.identity.store == identity.store
            && (own.state == .leader || own.state == .follower)
            && situation.now - own.heard.appended <= situation.policy.lease
            && member.allegiance?.leader ?? leader.node == leader.node
    }
}
