package import MusterModel
package import MusterState
package import MusterVerdicts

/// What is known about one group at this moment: its members, its leader, and which voters are
/// healthy.
///
/// There are two sources. The journal has the *recorded* configuration. The evidence has the newest
/// *view* of a leader, and what each member's own agent says. A proof needs both to agree.
///
/// Rule 4.1 has three levels of health. Each level includes the previous level:
///
/// | level | meaning |
/// |---|---|
/// | participating | the leader reaches the member, and its own agent reports no failure |
/// | healthy apart from lag | also, its agent sends heartbeats, and it is neither held nor flapping |
/// | healthy | also, it has all entries that were committed at the leader's previous view |
///
/// Proofs count healthy voters. Operators are shown the voters that participate and are not known
/// to lag.
///
/// This type is a class, because several conditions need the same lists, which are computed once.
package final class ObservedGroup: RuleComponent {
    package let situation: Situation
    package let id: GroupID
    /// The state of the group as the journal has recorded it.
    package let recordedState: GroupState
    /// What agents have reported about the group.
    package let reports: GroupEvidenceReader
    /// The node whose change is being evaluated. A command in progress for this node does not count
    /// as a conflicting change.
    private let requestingNode: NodeID?
    /// The node that the step acts on. It differs from `requestingNode` when a replacement promotes
    /// the successor. It can count as healthy even while it is held or flapping.
    private let nodeBeingChanged: NodeID?
    /// Whether flapping voters can count as healthy.
    private let countsFlappingVoters: Bool
    /// Whether the voters on partly failed servers can count as healthy.
    private let countsPartlyFailedVoters: Bool

    package init(
        _ situation: Situation, _ id: GroupID, askedBy requestingNode: NodeID? = nil,
        nodeBeingChanged: NodeID? = nil,
        countsFlappingVoters: Bool = false, countsPartlyFailedVoters: Bool = false
    ) {
        self.situation = situation
        self.id = id
        self.requestingNode = requestingNode
        self.nodeBeingChanged = nodeBeingChanged
        self.countsFlappingVoters = countsFlappingVoters
        self.countsPartlyFailedVoters = countsPartlyFailedVoters
        recordedState = situation.cluster.groups[id] ?? GroupState()
        reports = situation.evidence.group(id)
    }

    // MARK: Members and leader

    /// The newest report of a leader about the group; nil if no leader has reported yet.
    package private(set) lazy var latestLeaderReport = reports.view
    /// The members of the newest view. Before the first view, they are those of the recorded
    /// configuration.
    package private(set) lazy var members: [MemberView] =
        latestLeaderReport?.view.members
        ?? (recordedState.configuration?.members ?? []).map {
            MemberView(member: $0, match: nil, contactAge: nil)
        }

    package private(set) lazy var voters = memberNames { $0.member.role == .voter }
    package private(set) lazy var learners = memberNames { $0.member.role == .learner }
    package private(set) lazy var healthyVoters = memberNames {
        $0.member.role == .voter && isHealthy($0)
    }

    /// The leader that sent the newest report; nil if its node has since restarted or changed its
    /// disk, or has an identity conflict. Also nil if the report lists that node as a learner,
    /// which means that its agent watches the wrong server.
    package private(set) lazy var leader: NodeIdentity? = {
        guard let leader = latestLeaderReport?.leader else { return nil }
        let isCurrent = nodes.look(leader.node) {
            $0.identity.store == leader.store && $0.identity.start <= leader.start
                && $0.conflict == nil
        }
        return isCurrent == true && view(of: leader.node)?.member.role != .learner ? leader : nil
    }()

    /// The highest known term.
    package var term: Term { max(recordedState.term, reports.termMax) }

    /// The roles that running changes want nodes to have in this group.
    package var wantedSeats: ArraySlice<Seat> { seats.of(id) }

    /// The values that this engine cannot report about its members, such as their match index.
    package var missingEvidence: MissingEvidence {
        latestLeaderReport?.view.missing ?? MissingEvidence()
    }

    /// What the group's engine supports. If no member's agent has reported that, the report of
    /// `newcomer` is used.
    package func capabilities(for newcomer: NodeID? = nil) -> Capabilities {
        situation.capabilities(of: id, for: newcomer)
    }

    /// What the leader says about the node; nil if it is no member.
    package func view(of node: NodeID) -> MemberView? { members.first { $0.member.node == node } }

    /// Whether the newest view has the node as a voter.
    package func isVoter(_ node: NodeID?) -> Bool { node.flatMap(view)?.member.role == .voter }

    private func memberNames(where isWanted: (MemberView) -> Bool) -> [NodeID] {
        var nodeIDs: [NodeID] = []
        nodeIDs.reserveCapacity(members.count)
        for view in members where isWanted(view) { nodeIDs.append(view.member.node) }
        return nodeIDs
    }

    // MARK: What members say about themselves

    /// The age up to which a report counts as current.
    var reportAgeMax: Duration { max(policy.observationAgeMax, policy.lease) }

    /// Whether the last report of the node's current agent says that its server of the group runs.
    package func isRunning(_ node: NodeID) -> Bool {
        guard let selfReport = reports.selfReport(node) else { return false }
        return selfReport.state != .stopped && nodes.isCurrent(selfReport.identity)
    }

    /// The Raft state of the node's server according to its own agent; nil if there is no recent
    /// report.
    package func selfReportedState(_ node: NodeID) -> ServerState? {
        recentSelfReport(of: node)?.state
    }

    /// The last report of the node's agent about its server; nil if there is none, or if the report
    /// is older than `reportAgeMax` or comes from another disk.
    package func recentSelfReport(of node: NodeID) -> MemberEvidence.OwnReport? {
        guard let selfReport = reports.selfReport(node),
            now - selfReport.heard.appended <= reportAgeMax,
            nodes.look(node, { $0.identity.store }) == selfReport.identity.store
        else { return nil }
        return selfReport
    }

    // MARK: Health

    /// Whether the member counts as healthy in a quorum proof.
    package func isHealthy(_ view: MemberView) -> Bool {
        isHealthyApartFromLag(view) && isCaughtUp(view) == true
    }

    /// Whether the member meets all conditions for being healthy, except that its log may lag.
    func isHealthyApartFromLag(_ view: MemberView) -> Bool {
        let node = view.member.node
        let mayCount = nodes.look(node) { nodeState in
            // The agent has announced that it stops. Its server may stop at any moment, so a change
            // must not rely on it.
            if nodeState.stopAnnounced && requestingNode != nil { return false }
            if node == nodeBeingChanged { return true }
            return !nodeState.isHeld(at: now)
                && (countsFlappingVoters || !nodeState.flaps.isFlapping(at: now))
        }
        return mayCount == true && situation.hasRecentHeartbeat(node) && isParticipating(view)
    }

    /// Whether the leader is in contact with the member, and the member's own agent reports no
    /// failure.
    package func isParticipating(_ view: MemberView) -> Bool {
        guard let latestLeaderReport, !reportsOwnFailure(view.member) else { return false }
        if latestLeaderReport.leader.node == view.member.node {
            return latestLeaderReport.view.confirmed
        }
        return view.contactAge.map { $0 <= policy.lease } ?? false
    }

    /// Whether the member has all entries that were committed at the time of the leader's previous
    /// report; nil if that is unknown.
    package func isCaughtUp(_ view: MemberView) -> Bool? {
        if latestLeaderReport?.leader.node == view.member.node { return true }
        if let isCurrent = view.isCurrent {
            return latestLeaderReport?.commitBefore == nil ? nil : isCurrent
        }
        guard let match = view.match ?? reports.selfReport(view.member.node)?.applied,
            let commit = latestLeaderReport?.commitBefore
        else { return nil }
        return match >= commit && !isUnknownToLeader(view)
    }

    /// Whether nothing shows that the leader reaches this member: the engine reports no contact
    /// times, and the leader has a match index for other followers but not for this one. Such a
    /// member does not count as caught up even if its agent reports progress, because the agent may
    /// be watching the wrong server.
    private func isUnknownToLeader(_ view: MemberView) -> Bool {
        guard view.match == nil, missingEvidence[.contactAge] else { return false }
        return members.contains {
            $0.match != nil && $0.member.node != latestLeaderReport?.leader.node
        }
    }

    /// Rule 4.4: refuses unless the member has been continuously caught up for
    /// `policy.stabilization`.
    package func refusalIfNotCaughtUp(_ node: NodeID) -> Refusal? {
        let since = reports.member(node)?.caughtUpSince
        let stable = since.map { now - $0 } ?? .zero
        if let since, situation.hasReached(since + policy.stabilization) { return nil }
        let match: LogIndex? = view(of: node)?.match ?? reports.selfReport(node)?.applied
        let commit: LogIndex? = latestLeaderReport?.commitBefore
        return .notCaughtUp(
            in: id, node, match ?? LogIndex(0), commit ?? LogIndex(0), stable, policy.stabilization)
    }

    /// Whether the member's own agent reports a failure, such as a stopped server or a lost disk.
    /// The leader's view is not enough: a leader notices failures late, and on some engines not at
    /// all.
    private func reportsOwnFailure(_ member: Member) -> Bool {
        let group = id
        let isBroken = nodes.look(member.node) { nodeState in
            if !member.isOn(nodeState.identity.store) { return true }
            if cluster.refusalIfIdentityIsInvalid(nodeState) != nil { return true }
            if nodeState.strays.contains(where: { $0.group == group }) { return true }
            guard let failure = nodeState.serverFailure else { return false }
            return failure.affects(group)
                && !(countsPartlyFailedVoters && failure.extent == .service)
        }
        guard let isBroken else { return false }
        return isBroken || isStoppedOrLeaderless(member.node)
    }

    func isStoppedOrLeaderless(_ node: NodeID) -> Bool {
        let state = selfReportedState(node)
        return state == .stopped || state == .candidate
    }

    /// Whether the member's node is not known to have lost what the member has acknowledged.
    func mayHaveData(of member: Member) -> Bool {
        nodes.look(member.node) { $0.hasData(of: member) } ?? true
    }

    /// Whether a member has lost its data, or neither the manager nor the leader can reach it.
    package func isDead(_ node: NodeID) -> Bool {
        let view = view(of: node)
        let member = view?.member ?? Member(node: node, store: nil, role: .voter)
        if !mayHaveData(of: member) { return true }
        guard nodes[node]?.agent == .down else { return false }
        return view?.contactAge.map { $0 > policy.lease } ?? true
    }

    /// The voters whose servers run with the data of the present cluster, with or without a leader.
    package var runningVoters: [NodeID] {
        members.filter { view in
            let node = view.member.node
            guard view.member.role == .voter, let nodeState = nodes[node],
                nodeState.conflict == nil,
                view.member.isOn(nodeState.identity.store), situation.hasRecentHeartbeat(node),
                isRunning(node),
                let selfReport = reports.selfReport(node),
                now - selfReport.heard.appended <= policy.lease
            else { return false }
            return cluster.refusalIfForeignData(nodeState) == nil
                && !DataAdoption(cluster).hasOnlyDataFromBeforeAdoption(nodeState)
        }.map(\.member.node)
    }

    // MARK: Changes in progress

    /// Rule 6.15: whether Muster has started a server for this seat that may add itself as a voter
    /// at any moment.
    ///
    /// A blocked seat does not count. Otherwise it would hold up the very changes that could
    /// unblock it.
    package func mayAddItselfAsVoter(_ seat: Seat) -> Bool {
        seat.step.added && (seat.step.name == .start || seat.step.name == .learner)
            && !seat.step.hasFailed
            && !recordedState.has(seat.node)
            && capabilities(for: seat.node).votesOnStart
            // A seat that is blocked only by a maintenance hold still counts, because its running
            // server can add itself regardless.
            && (seat.step.blocked == nil
                || seat.step.name == .learner && seat.step.blocked?.code == .held)
    }

    /// Rule 6.6: whether the seat's node has become a voter without catching up, while the member
    /// that it should replace is still a voter. False if the group needs both for its minimum size.
    package func isSurplusVoterWithoutData(_ seat: Seat) -> Bool {
        guard seat.instead != seat.node, cluster.isVoter(seat.node, in: id),
            let old = seat.instead, cluster.isVoter(old, in: id),
            recordedState.voters.count > cluster.minimumVoters(of: id)
        else { return false }
        return view(of: seat.node).flatMap(isCaughtUp) != true
    }

    /// The refusal if a membership change for a node other than `requestingNode` may take effect at
    /// any moment.
    package var refusalIfChangeIsInFlight: Refusal? {
        for seat in wantedSeats where seat.node != requestingNode {
            if mayAddItselfAsVoter(seat) {
                return .changeInFlight(
                    in: id, seat.node, now - seat.step.since, "startMember \(seat.node)")
            }
            guard let outstanding = seat.step.outstanding, outstanding.command.require != nil else {
                continue
            }
            let age = now - outstanding.issued
            let what = "\(outstanding.command.action.name) \(seat.node)"
            if case .inDoubt = seat.step.phase {
                return .inDoubt(in: id, seat.node, age, "\(what) (\(outstanding.id))")
            }
            return .changeInFlight(in: id, seat.node, age, what)
        }
        return nil
    }

    // MARK: Whether the view can be used in a proof

    /// Rules 2.2 to 2.4: why the leader's newest report cannot be used to prove a change safe; nil
    /// if it can be used.
    package var refusalIfViewIsUnusable: Refusal? {
        guard let latestLeaderReport, latestLeaderReport.term >= term else {
            return refusalIfVoterHasForeignData ?? refusalForMissingLeader
        }
        let age = now - latestLeaderReport.heard.appended
        if age > policy.observationAgeMax {
            return refusalIfVoterHasForeignData ?? .stale(in: id, age, policy.observationAgeMax)
        }
        if !latestLeaderReport.view.confirmed {
            return .unconfirmed(in: id, latestLeaderReport.leader.node)
        }
        // Check whether a majority follows another leader. Skip this for a leader's first report,
        // because the members may not have reported since the election.
        if latestLeaderReport.commitBefore != nil,
            FollowerReports(situation, id).majorityLeader(otherThan: latestLeaderReport.leader.node)
                != nil
        {
            return .unconfirmed(in: id, latestLeaderReport.leader.node)
        }
        if leader == nil {
            return nodes[latestLeaderReport.leader.node]?.conflict ?? refusalForMissingLeader
        }
        if let refusal = refusalIfChangeIsInFlight { return refusal }
        if let closed = recordedState.closedAt, latestLeaderReport.view.version <= closed {
            return .closed(in: id, "\(closed)")
        }
        if let refusal = refusalIfViewDiffersFromJournal { return refusal }
        if latestLeaderReport.view.pending {
            return .changeInFlight(in: id, nil, nil, "a configuration not committed yet")
        }
        if !latestLeaderReport.view.changePermitted {
            return capabilities().reconciles
                ? .reconciled(in: id) : .changeNotPermitted(in: id, term)
        }
        return refusalIfTermIsTooNew
    }

    /// The refusal to use when no current leader has reported a view.
    package var refusalForMissingLeader: Refusal { .noLeader(in: id, term) }

    /// The refusal if the leader has reported only once in its term. It takes two reports to tell
    /// which voters are caught up. Nil if a majority is already known to be healthy, or if too few
    /// voters would be healthy even after catching up.
    var refusalIfTermIsTooNew: Refusal? {
        guard let latestLeaderReport, latestLeaderReport.commitBefore == nil else { return nil }
        let needed = Proof.quorum(of: voters.count)
        let reached = members.count { $0.member.role == .voter && isHealthyApartFromLag($0) }
        guard healthyVoters.count < needed, reached >= needed else { return nil }
        return .newTerm(in: id, latestLeaderReport.leader.node, latestLeaderReport.term)
    }

    /// The refusal if so many voters have lost their data that the others are no majority. No
    /// change is safe then.
    package var refusalIfQuorumIsLost: Refusal? {
        let voters = self.voters
        let needed = Proof.quorum(of: voters.count)
        let remaining = members.filter {
            $0.member.role == .voter && mayHaveData(of: $0.member)
        }
        if voters.isEmpty || remaining.count >= needed { return nil }
        // Just after restored data was adopted, the recorded members still have their old disks.
        // That is no loss of quorum.
        if DataAdoption(cluster).awaitsReportsAfterAdoption { return nil }
        return .quorumLost(
            in: id, remaining.map(\.member.node), remaining.count, voters.count, needed)
    }

    /// The refusal if the newest view has other members than the recorded configuration.
    package var refusalIfViewDiffersFromJournal: Refusal? {
        guard let view = latestLeaderReport?.view,
            let recordedConfiguration = recordedState.configuration
        else { return refusalForMissingLeader }
        if let disputed = recordedState.disputed, view.version <= disputed {
            return .disputed(in: id, "\(disputed)")
        }
        if recordedConfiguration.agrees(with: view.members.map(\.member)) { return nil }
        let why = view.version == recordedConfiguration.version ? Refusal.disputed : Refusal.closed
        return why(in: id, "\(recordedConfiguration.version)")
    }

    /// The refusal if a voter has the data of another cluster, for example after a restore, and no
    /// majority runs with the data of this cluster.
    private var refusalIfVoterHasForeignData: Refusal? {
        if runningVoters.count >= Proof.quorum(of: voters.count) { return nil }
        var refusal = voters.lazy.compactMap { [cluster] voter in
            cluster.nodes[voter].flatMap {
                $0.agent.isHeard ? cluster.refusalIfForeignData($0) : nil
            }
        }.first
        refusal?.group = id
        return refusal
    }
}
