internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Rule 7.11: may this node stop now, and at any later time until its permit ends?
///
/// The module's invariants: every permit is granted with a proof of its own, and every permit
/// expires. A node with a permit counts as held, so the proof for another node does not rely on it.
///
/// The proof has three parts, and each can refuse:
///
/// 1. Each group in which the node votes has a healthy majority of other voters that are not held.
///    A group whose own settings ask for only one or two replicas is not checked, but its outage
///    counts as a harm.
/// 2. The reports that show this are newer than the request. So a restart or a failure from before
///    the request is known, however late the agents have noticed it.
/// 3. Neither the protected groups nor the engine's own check show a harm that the request does not
///    accept.
///
/// For example, a permit for n1 is requested at 10:00:00. The request waits (rule 7.12) until n1,
/// n2 and n3 have reported after that time, and is granted if n2 and n3 are healthy. A dry run
/// skips this wait.
struct StopProof: RuleComponent {
    let situation: Situation
    private let request: Request
    private let nodeState: NodeState
    /// The stored request, once it is waiting for fresh reports; nil when the request is first
    /// decided.
    private let waitingRequest: WaitingRequest?

    init(_ situation: Situation, _ request: Request, _ nodeState: NodeState) {
        self.situation = situation
        self.request = request
        self.nodeState = nodeState
        waitingRequest = situation.cluster.waitingRequest(request.id)
    }

    private var node: NodeID { nodeState.identity.node }
    private var requestTime: Timestamp { waitingRequest?.since ?? now }
    /// Reports about the node's own server count only if they are newer than this time. It is at or
    /// after both the request and the end of the node's last permit.
    private var nodeReportsNeededAfter: Timestamp {
        max(
            nodeState.earliestUsableReportTime(after: requestTime),
            nodeState.permits?.watchedSince ?? requestTime)
    }
    private var server: ServerObservation { ServerObservation(situation, nodeState) }
    /// The request, if groups that are created after it need no proof. Only the node's agent can tell
    /// in time that a group is older.
    private var requestExemptingNewGroups: WaitingRequest? {
        nodeState.agent != .works ? nil : waitingRequest
    }

    /// Returns the grant of the permit, or throws if the node may not stop.
    func grantIfSafe(_ permit: Permit) throws(RefusalError) -> PermitGrant {
        // Two servers that both need a restart would otherwise wait for each other.
        let isRepair = nodeState.reportsTrouble
        let groups = groupsOfNode.map {
            StopConditions(
                ObservedGroup(situation, $0, askedBy: node, countsPartlyFailedVoters: isRepair))
        }
        .filter { !$0.isNewGroupWithUnknownHealth(for: requestExemptingNewGroups) }
        try throwIfRefused(
            refusalIfMembershipIsUnknown ?? refusalIfVoterInSplitGroup
                ?? refusalIfNeeded(by: groups))
        if !situation.isDryRun, case let silent = nodesYetToReport(groups), !silent.isEmpty {
            throw RefusalError(.notReported(silent))
        }
        let answer = situation.isDryRun ? nil : server.stopAnswer(after: nodeReportsNeededAfter)
        let check = answer?.check ?? .unavailable(reasonEngineCheckIsUnavailable)
        let provedHarms =
            (groups.compactMap { $0.unavoidableOutage(without: node) } + harmsToProtectedGroups)
            .compactMap { harmNotSupersededBy(check, $0) }
        try throwIfRefused(
            refusalForUnacceptedHarms(among: provedHarms, and: check)
                ?? refusalIfCopyMayHaveDiverged)

        var grant = PermitGrant(
            permit, run: server.state(after: nodeReportsNeededAfter).runningProcess)
        grant.permit.machineStart = answer?.machine.start
        grant.harms = provedHarms.combined(with: check.harms)
        grant.unchecked = check.result == .unavailable ? check.detail : nil
        return grant
    }

    // MARK: Muster's own groups

    /// The groups that have the node, and those to which a change is adding it.
    private var groupsOfNode: [GroupID] {
        let joining = cluster.seats.all.filter { $0.node == node }.compactMap(\.group)
        return cluster.groups(of: node) + joining.filter { cluster.groups[$0]?.has(node) == false }
    }

    /// The refusal if the node may be a voter of a group whose members no leader has reported yet.
    private var refusalIfMembershipIsUnknown: Refusal? {
        if isStoppedWithAlreadyDownOverride { return nil }
        let unreported = PossibleGroups(of: node, in: cluster).unreported.first {
            requestExemptingNewGroups?.predatesCreation(of: $0, in: cluster) != true
        }
        if let group = unreported ?? ServerLiveness(situation).deletedGroupStillRunning(on: node) {
            return .noLeader(in: group, Term(0))
        }
        let isServerUnobservedOrFailing =
            nodeState.isServerUnobserved || nodeState.serverFailure != nil
        return cluster.groups.isEmpty && isServerUnobservedOrFailing ? .noLeader(Term(0)) : nil
    }

    /// The refusal if the node may be a voter in a group that has split off from the recorded
    /// group.
    private var refusalIfVoterInSplitGroup: Refusal? {
        // Skip the expensive check of every group, unless this disk was removed or some node leads
        // a separate group.
        guard
            cluster.tombstones[nodeState.identity.store] != nil
                || cluster.nodes.hasValue({ !$0.strays.isEmpty }), !isStoppedWithAlreadyDownOverride
        else { return nil }
        return nodeState.groups.map(\.group).first { group in
            cluster.groups[group] != nil
                && StopConditions(ObservedGroup(situation, group))
                    .mayVoteInSplitGroup(
                        node, allowIfAlreadyDown: request.overrides.contains(.alreadyDown))
        }.map { .votesInStray(in: $0, node) }
    }

    /// Whether the server is already stopped, and the request has the override `alreadyDown`.
    private var isStoppedWithAlreadyDownOverride: Bool {
        request.overrides.contains(.alreadyDown) && server.isStopped
    }

    /// The refusal of the first group that cannot spare the node. A lasting refusal is preferred to
    /// a refusal that new reports may soon clear, and also lists the other affected groups.
    private func refusalIfNeeded(by groups: [StopConditions]) -> Refusal? {
        let allowIfAlreadyDown = request.overrides.contains(.alreadyDown)
        let refusals = groups.compactMap {
            $0.refusalToStop(node, allowIfAlreadyDown: allowIfAlreadyDown)
        }
        let lasting = refusals.filter { !PendingEvidence(situation).expectsReportsSoon(after: $0) }
        guard var first = lasting.first else { return refusals.first }
        let others = lasting.dropFirst().filter { $0.code == .quorumAfter }.compactMap(
            \.group?.text)
        let harms =
            (others.isEmpty ? [] : [Harm(.majority, kind: "group", names: others)])
            + harmsToProtectedGroups
        if !harms.isEmpty { first.besides = harms.sentence }
        return first
    }

    /// Returns `harm` without the groups for which the engine's own check reports a different harm;
    /// nil if no group remains. The engine's result replaces only a predicted pause, so any other
    /// harm is returned unchanged.
    private func harmNotSupersededBy(_ check: EngineCheck, _ harm: Harm) -> Harm? {
        guard harm.effect == .pause else { return harm }
        let named = check.harms.filter { $0.effect != .pause || $0.kind != harm.kind }
            .flatMap(\.names)
        var remaining = harm
        remaining.names.removeAll(where: named.contains)
        remaining.count -= min(
            remaining.count, UInt32(clamping: harm.names.count - remaining.names.count))
        return remaining.names.isEmpty ? nil : remaining
    }

    // MARK: Reports after the request

    /// The nodes from which the proof still needs a report.
    private func nodesYetToReport(_ groups: [StopConditions]) -> [NodeID] {
        var silent = SortedMap<NodeID, Bool>()
        if !server.hasReported(after: nodeReportsNeededAfter) || mayVoteInRecreatedGroup {
            silent[node] = true
        }
        for group in groups {
            for voter in group.votersYetToReport(after: requestTime, beside: node) {
                silent[voter] = true
            }
        }
        for nodeWithCopy in ProtectedCopies(situation).groups(on: node).flatMap(\.copies)
        where nodeWithCopy != node {
            guard let other = cluster.nodes[nodeWithCopy], other.agent == .works
            else { continue }
            if other.lastHeard(evidence) <= other.earliestUsableReportTime(after: requestTime) {
                silent[nodeWithCopy] = true
            }
        }
        // Wait until the server's latest start or stop is recorded for the existing permits, so
        // that it is not attributed to the new permit.
        if silent.isEmpty, PermitProgress(situation, nodeState).eventForUnrecordedStartOrStop != nil
        {
            return [node]
        }
        return silent.keys
    }

    /// Whether the node may have a group in which only old reports deny it a vote. The group may have been
    /// created again with other members, whose reports count only after they have elected a leader.
    ///
    /// Without the node's agent, this concerns all groups. Their leaders then get one lease, so that a
    /// lost group on other nodes does not prevent the permit.
    private var mayVoteInRecreatedGroup: Bool {
        if isStoppedWithAlreadyDownOverride { return false }
        if nodeState.agent != .works, situation.hasPassed(requestTime + policy.lease) {
            return false
        }
        return PossibleGroups(of: node, in: cluster).all.contains { id in
            guard cluster.groups[id]?.incarnation != nil, !cluster.isVoter(node, in: id) else {
                return false
            }
            let group = ObservedGroup(situation, id)
            // A server of another incarnation is recorded as stopped.
            let own = group.recentSelfReport(of: node).flatMap { $0.state == .stopped ? nil : $0 }
            let reports = [group.latestLeaderReport?.heard, own?.heard]
            return reports.allSatisfy { $0?.appended ?? .zero <= requestTime }
        }
    }

    // MARK: Protected groups and the engine

    private var harmsToProtectedGroups: [Harm] {
        if isStoppedWithAlreadyDownOverride { return [] }
        let harms = ProtectedCopies(situation).harms(ofRestarting: node)
        // If the server is already stopped, the groups that always depend on it are already
        // unavailable. Only the loss of a majority still matters.
        return server.isStopped ? harms.filter { $0.effect == .majority } : harms
    }

    /// A restart replaces a diverged copy, and deletes the data that only this copy knows. The node's last
    /// report cannot rule that out, because a partition may have cut off its agent too.
    ///
    /// Scripts pass `protected` out of habit, so a request has to name the group.
    private var refusalIfCopyMayHaveDiverged: Refusal? {
        guard nodeState.agent != .works,
            !nodeState.content.wasEmptyAtStart || nodeState.inventory != nil
        else { return nil }
        let risks = AcceptedRisks(groups: request.riskedGroups)
        let harms = ProtectedCopies(situation).groups(on: node).filter(\.canDiverge)
            .map { $0.harm(.loss) }.filter { !risks.covers($0) }
        if harms.isEmpty { return nil }
        return .vetoed(
            node,
            "it cannot run while the agent is away. After a partition, \(harms.subject) may differ on this node, "
                + "and a restart would delete what clients have created there. Start the agent, or repair its network"
        )
    }

    private var reasonEngineCheckIsUnavailable: String {
        nodeState.agent != .works
            ? "the agent of the node is away" : "the node offers no such check"
    }

    /// Combines the harms that Muster and the engine's own check have found into one refusal; nil
    /// if the request accepts them all.
    private func refusalForUnacceptedHarms(among provedHarms: [Harm], and check: EngineCheck)
        -> Refusal?
    {
        let risks = request.risks
        if check.result == .refused {
            var veto = Refusal.vetoed(node, check.detail)
            if !provedHarms.isEmpty { veto.besides = provedHarms.sentence }
            return veto
        }
        guard var refusal = Refusal.of(provedHarms + check.harms, without: node, accepting: risks)
        else { return nil }
        refusal.text = provedHarms.combined(with: check.harms).sentence
        let isVeto = refusal.override == nil && provedHarms.allSatisfy(risks.covers)
        return isVeto ? .vetoed(node, refusal.sentence) : refusal
    }
}
