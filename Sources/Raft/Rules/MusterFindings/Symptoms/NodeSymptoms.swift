package import MusterCore
package import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// What can be the matter with a node.
package enum NodeCondition: Sendable {
    /// Neither the node's agent nor its server shows a sign of life.
    /// `standby` is the request that lets a waiting node take its place; empty if there is none.
    case down(NodeState.Liveness, outlook: Outlook, standby: [Advice], StartRisk?)
    /// The node's agent is silent, but its server works. `reachedBy` is a leader that reaches the
    /// server; nil if the server is itself a leader that others follow.
    /// `isBlocked` says whether the agent has last reported that it cannot observe its server.
    case agentSilent(reachedBy: NodeID?, isBlocked: Bool)
    /// Rule 3.8: the voter is up, but counts as healthy only from this time on.
    case unstable(until: Timestamp)
    /// A group lists the node as a member, but no agent has announced the node.
    case neverHeard
    /// Muster has forgotten the node, but it is a member and its agent sends heartbeats.
    case forgottenMember
    /// Muster has removed and forgotten the node, but its agent sends heartbeats again.
    case forgottenAfterRemoval
    /// The node's agent sends heartbeats, but the journal has no announcement of the node.
    case unannounced
    /// What the agents of the symptom's nodes report.
    case reported(NodeProblem)

    case identityConflict(Refusal)
    /// A second disk has announced the node's name, and the recorded disk is silent but not down yet.
    case startedOnOtherDisk
    /// An agent sends heartbeats under the node's name from this disk, while the node is recorded
    /// as down on another disk.
    case agentOnOtherDisk(StoreID)
    case leadsSeparateGroup(Stray, acceptance: ConditionForAcceptingStrayView, DiskClearance)
    /// The node was forced to go on alone, and these voters have no leader now. They still have their data.
    case hasDisplacedMajority(Stray, voters: [NodeID])
    /// The symptom's nodes were removed, but their servers have elected a leader among themselves.
    case removedMembersRunAgain(Stray)
    case foreignData(Refusal, isMember: Bool, DiskClearance)
    case otherDisk(Refusal)
    case emptyDiskAwaitsRequest
    case ownDiskWithoutData
    /// The node's disk is empty, and this group does not say on which disk the node was a member.
    case emptyDiskOfUnknownMember(GroupID, Role)

    case overruled
    case leadsUnrecordedGroups
    /// - Parameter isNeeded: whether a group has too few voters.
    case needsRequestToRejoin(Refusal, isNeeded: Bool)
    /// Automation would add the node, but its settings do not fit.
    case unfitNewcomer(Refusal)
    case removedByOthers
    /// It was removed, and has started with the data of this other cluster since.
    case hasLeftForOtherCluster(String)
    case held(Claim)
    case permitted(Permit)

    /// What Muster will do with a node that stays down.
    package enum Outlook: Sendable {
        /// The rules would allow the removal now, without a successor.
        case removal(at: Timestamp)
        /// Its groups need it, and the policy admits a successor.
        case replacement(from: Timestamp)
        /// Its groups need it, and a successor would need a request.
        case noSuccessor
        case removalCancelled
        case onlyByRequest
        /// No removal is scheduled yet, or another symptom says what prevents the removal.
        case open
    }

    /// What has to happen before Muster accepts a separate group in place of the recorded group.
    package enum ConditionForAcceptingStrayView: Sendable {
        case request, namedByMember, earlierVotersWithoutLeader
    }
}

/// Finds what the journal and the heartbeats show about each node.
struct NodeSymptoms {
    let examined: ExaminedCluster

    private var state: ClusterState { examined.state }

    var all: [Symptom] {
        let symptomsOfKnownNodes = state.nodes.values.flatMap { node -> [Symptom] in
            let possibleSymptoms = [
                symptomOfOverruledReports(of: node), symptomOfUnrecordedGroups(of: node),
                symptomOfSilence(of: node) ?? symptomOfInstability(of: node),
                symptomOfEmptyDisk(of: node),
                symptomOfAgentOnOtherDisk(of: node), symptomOfRefusedRejoin(of: node),
                symptomOfIdentityConflict(of: node), symptomOfUnfitSettings(of: node),
                symptomOfWrongData(of: node) ?? symptomOfOtherCluster(on: node),
            ]
            return symptomsOfSeparateGroups(of: node) + possibleSymptoms.compactMap(\.self)
                + symptomsOfHolds(of: node)
        }
        return symptomsOfKnownNodes + symptomsOfMembersWithoutAgent + symptomsOfUnknownAgents
            + symptomsOfExternalRemovals
    }

    // MARK: Agents

    private func symptomOfSilence(of nodeState: NodeState) -> Symptom? {
        let node = nodeState.identity.node
        let isRecorded = nodeState.agent == .down || nodeState.liveness == .suspect
        guard state.isMember(node), isRecorded || isSilentWithoutRecord(nodeState) else {
            return nil
        }
        let witness = examined.inspection.witness(for: node)
        let leader: NodeID? = if case .leader(let leader) = witness { leader } else { nil }
        let hasWorkingServer = witness != nil
        let isBlocked =
            nodeState.isServerUnobserved || nodeState.problems.contains { $0.code == .wrongServer }
        let condition: NodeCondition =
            hasWorkingServer
            ? .agentSilent(reachedBy: leader, isBlocked: isBlocked)
            : .down(
                isRecorded ? nodeState.liveness : .down, outlook: removalOutlook(of: nodeState),
                standby: useOfWaitingNode(for: nodeState), StartRisk(of: node, in: state))
        return Symptom(
            hasWorkingServer ? .agentSilent : .memberDown, of: node, condition,
            examined.severity(ofOutageOf: [node]),
            since: isRecorded ? nodeState.startOfOutage : nodeState.lastHeard(examined.evidence)
        ).asking(for: [.startAgent(node)])
    }

    private func symptomOfInstability(of nodeState: NodeState) -> Symptom? {
        let node = nodeState.identity.node
        guard let end = nodeState.flaps.endOfFlapping(after: examined.now),
            state.groups(of: node).contains(where: { state.isVoter(node, in: $0) })
        else { return nil }
        return Symptom(
            .voterUnstable, of: node, .unstable(until: end), examined.severity(ofOutageOf: [node]),
            since: nodeState.flaps.since)
    }

    /// Whether the agent has long been silent, while no manager has recorded that. If half of the members are
    /// silent, `InferredCauses` tells it for all of them.
    private func isSilentWithoutRecord(_ nodeState: NodeState) -> Bool {
        let silence = examined.healthTime - nodeState.lastHeard(examined.evidence)
        guard nodeState.agent.isHeard,
            silence > state.lease * Policy.downLeases + ClusterSymptoms.decisionDelayMax
        else {
            return false
        }
        let members = state.nodes.keys.filter { state.isMember($0) }
        return members.count(where: examined.isHeard) * 2 > members.count
    }

    /// It is no `advice` of the symptom, because only a person knows whether the node will return.
    private func useOfWaitingNode(for nodeState: NodeState) -> [Advice] {
        let node = nodeState.identity.node
        guard nodeState.agent == .down, !state.isHeld(node, at: examined.now) else { return [] }
        if state.isPlaced { return examined.additionOfWaitingNode }
        guard state.changes[node] == nil else { return [] }
        let requests = examined.waitingNodes.lazy.map {
            Advice(
                .replace(node: node, with: $0),
                to: "let the waiting node \($0.text) take its place now")
        }
        return requests.first(where: examined.wouldBeAccepted).map { [$0] } ?? []
    }

    private func removalOutlook(of nodeState: NodeState) -> NodeCondition.Outlook {
        if nodeState.staysByRequest { return .removalCancelled }
        if state.policy?.removesSilentNodes != true { return .onlyByRequest }
        let hasLostGroup = state.groups(of: nodeState.identity.node).contains {
            examined.health[$0]?.isInOutage == true
        }
        guard !hasLostGroup, let due = examined.timeOfRemoval(of: nodeState.identity.node)
        else { return .open }
        let request = Advice(.remove(node: nodeState.identity.node), to: "")
        if examined.wouldBeAccepted(request) { return .removal(at: due) }
        return admitsSuccessor ? .replacement(from: due) : .noSuccessor
    }

    private var admitsSuccessor: Bool {
        guard let policy = state.policy else { return false }
        return policy.joinPolicy == .open || policy.listed.contains { !state.isMember($0) }
    }

    private var symptomsOfMembersWithoutAgent: [Symptom] {
        state.nodesInGroups.filter(examined.hasNoAgent)
            .filter { name in
                !state.groups(of: name).contains { examined.isSecondMember(name, in: $0) }
            }
            .filter { !isUnhealthyVoter($0) }
            .distinct.map {
                Symptom(.agentSilent, of: $0, .neverHeard, .notice).advising(
                    removalOfAbsentLearner($0))
            }
    }

    /// `GroupSymptoms` reports such a voter, and says that it has no agent.
    private func isUnhealthyVoter(_ node: NodeID) -> Bool {
        state.policy != nil
            && state.groups(of: node).contains { group in
                if examined.health[group]?.isInOutage == true {
                    return state.isVoter(node, in: group)
                }
                guard let health = examined.health[group]?.countingParticipatingVoters else {
                    return false
                }
                return health.voters.contains(node) && !health.healthy.contains(node)
            }
    }

    /// A learner whose server never starts keeps its place from every other new member.
    private func removalOfAbsentLearner(_ node: NodeID) -> [Advice] {
        guard !state.groups(of: node).contains(where: { state.isVoter(node, in: $0) }),
            state.changes[node] == nil,
            examined.witness(for: node) == nil
        else { return [] }
        return [Advice(.remove(node: node), to: "remove it, if it will not start")].filter(
            examined.wouldBeAccepted)
    }

    /// Nodes that send heartbeats, but were never announced or are forgotten.
    private var symptomsOfUnknownAgents: [Symptom] {
        examined.evidence.nodes.keys.filter { state.nodes[$0] == nil && examined.isHeard($0) }
            .compactMap { node in
                if !state.isMember(node), state.newestTombstone(of: node) != nil {
                    return Symptom(.nodeOutside, of: node, .forgottenAfterRemoval, .notice)
                }
                guard state.forgotten.contains(node) else {
                    return Symptom(.nodeOutside, of: node, .unannounced, .notice)
                }
                guard state.isMember(node) else { return nil }
                return Symptom(.agentSilent, of: node, .forgottenMember).asking(for: [
                    .startAgent(node)
                ])
            }
    }

    // MARK: Identity and data

    private func symptomOfIdentityConflict(of nodeState: NodeState) -> Symptom? {
        let node = nodeState.identity.node
        guard let conflict = nodeState.conflict else { return nil }
        let symptom =
            if let since = silenceBeforeOtherDisk(of: nodeState) {
                Symptom(.diskLost, of: node, .startedOnOtherDisk, since: since)
            } else {
                Symptom(.duplicateNode, of: node, .identityConflict(conflict))
            }
        return symptom.asking(for: [.startAgent(node)]).blocking([.change(node)], by: conflict)
    }

    /// The last heartbeat of the recorded disk, if only another disk is heard now. A machine that restarts
    /// quickly on an empty disk looks like this until its earlier disk counts as down.
    private func silenceBeforeOtherDisk(of nodeState: NodeState) -> Timestamp? {
        guard nodeState.agent != .down,
            let heard = examined.evidence.nodes[nodeState.identity.node],
            let rival = heard.rival, rival.store != nodeState.identity.store,
            rival.heard.appended - heard.heard.appended > state.lease / 2
        else { return nil }
        return heard.heard.appended
    }

    /// Finds an agent that sends heartbeats from another disk than the recorded one. This happens
    /// when an announcement from the node's former disk arrives late, and is recorded last.
    private func symptomOfAgentOnOtherDisk(of nodeState: NodeState) -> Symptom? {
        let node = nodeState.identity.node
        guard nodeState.agent == .down, nodeState.conflict == nil,
            let heard = examined.evidence.nodes[node]
        else { return nil }
        let lastHeartbeats = [
            (heard.identity.store, heard.heard), heard.rival.map { ($0.store, $0.heard) },
        ]
        for case let (store, heartbeat)? in lastHeartbeats
        where store != nodeState.identity.store && heartbeat.appended >= examined.now - state.lease
        {
            return Symptom(.duplicateNode, of: node, .agentOnOtherDisk(store)).asking(for: [
                .startAgent(node)
            ])
        }
        return nil
    }

    private func symptomsOfSeparateGroups(of nodeState: NodeState) -> [Symptom] {
        let node = nodeState.identity.node
        return nodeState.strays.map { stray in
            if let symptom = symptomOfDisplacedMajority(by: node, stray) { return symptom }
            let clearance = DiskClearance(of: node, in: state, examined.evidence)
            let mayBeRecovery = state.recordedGroupMayHaveEvolved(into: stray, reportedBy: node)
            let hasRightfulMajority =
                mayBeRecovery && !state.intactMajority(omittedFrom: stray).isEmpty
            let acceptance: NodeCondition.ConditionForAcceptingStrayView =
                if !mayBeRecovery || hasRightfulMajority {
                    .request
                } else if state.isOutsider(node, to: stray.group) {
                    .namedByMember
                } else {
                    .earlierVotersWithoutLeader
                }
            let removed = stray.configuration.members.map(\.node).filter {
                state.membership(of: $0) == .removed
            }
            let isOfRemovedMembers = removed.contains(node) && removed.count > 1
            let condition: NodeCondition =
                isOfRemovedMembers
                ? .removedMembersRunAgain(stray)
                : .leadsSeparateGroup(stray, acceptance: acceptance, clearance)
            return Symptom(
                .separateGroup, .node(node, condition),
                nodes: isOfRemovedMembers ? removed : [node], since: stray.since
            )
            .advising(
                acceptance == .earlierVotersWithoutLeader || hasRightfulMajority
                    ? [] : examined.advice(on: .stray(node))
            )
            .asking(for: clearance.allowsEmptying ? [.emptyDisk(node)] : [])
            .blocking([], by: stray.refusal(of: node))
        }
    }

    /// Nil once the earlier voters work again, because the separate group is then the only problem.
    private func symptomOfDisplacedMajority(by node: NodeID, _ stray: Stray) -> Symptom? {
        let voters = state.intactMajority(omittedFrom: stray)
        guard !voters.isEmpty, state.recordedGroupMayHaveEvolved(into: stray, reportedBy: node),
            examined.health[stray.group]?.condition != .works
        else { return nil }
        return Symptom(
            .separateGroup, .node(node, .hasDisplacedMajority(stray, voters: voters)),
            nodes: [node] + voters, since: stray.since
        )
        .advising(examined.advice(on: .stray(node))).blocking([], by: stray.refusal(of: node))
    }

    /// Only a notice, because somebody may use the machine for another cluster on purpose.
    private func symptomOfOtherCluster(on nodeState: NodeState) -> Symptom? {
        let node = nodeState.identity.node
        guard let foreign = state.refusalIfForeignData(nodeState), nodeState.agent.isHeard,
            let removal = state.newestTombstone(of: node), nodeState.started > removal.at
        else { return nil }
        return Symptom(
            .nodeOutside, of: node, .hasLeftForOtherCluster(foreign.text), .notice,
            since: nodeState.started)
    }

    private func symptomOfWrongData(of nodeState: NodeState) -> Symptom? {
        let node = nodeState.identity.node
        guard let refusal = state.refusalIfWrongData(of: node) else { return nil }
        let clearance = DiskClearance(of: node, in: state, examined.evidence)
        let symptom =
            if refusal.code == .foreign {
                Symptom(
                    .foreignData, of: node,
                    .foreignData(refusal, isMember: state.isMember(node), clearance),
                    since: nodeState.started)
            } else {
                Symptom(.diskLost, of: node, .otherDisk(refusal), since: nodeState.started)
                    .asking(
                        for: clearance.allowsEmptying && !nodeState.strays.isEmpty
                            ? [.emptyDisk(node)] : [])
            }
        return symptom.advising(examined.advice(on: .node(node)))
            .blocking(state.changes[node] == nil ? [.change(node)] : [], by: refusal)
    }

    /// The symptom of a member that has no data, if automation does not repair the member.
    private func symptomOfEmptyDisk(of nodeState: NodeState) -> Symptom? {
        let node = nodeState.identity.node
        let advice = examined.advice(on: .disk(node))
        let condition: NodeCondition
        if let group = state.groupWithUnknownMemberDisk(of: node) {
            condition = .emptyDiskOfUnknownMember(group, nodeState.role)
        } else if advice.isEmpty {
            return nil
        } else {
            condition =
                state.awaitsReplacementByRequest(node)
                ? .emptyDiskAwaitsRequest : .ownDiskWithoutData
        }
        return Symptom(.diskLost, of: node, condition, since: nodeState.started).advising(advice)
    }

    // MARK: Reports that do not count (rules 2.10 and 2.11)

    private func symptomOfOverruledReports(of nodeState: NodeState) -> Symptom? {
        let node = nodeState.identity.node
        if nodeState.overruledIn.isEmpty { return nil }
        return Symptom(
            .reportContradicted, .node(node, .overruled), nodes: [node],
            groups: nodeState.overruledIn
        )
        .asking(for: [.checkServer(node)])
    }

    private func symptomOfUnrecordedGroups(of nodeState: NodeState) -> Symptom? {
        let node = nodeState.identity.node
        let groups = examined.evidence.unheeded.filter { view in
            view.observer.node == node && state.groups[view.report.group]?.configuration == nil
        }.map(\.report.group)
        if groups.isEmpty || state.isMember(node) { return nil }
        return Symptom(
            .nodeOutside, .node(node, .leadsUnrecordedGroups), .notice, nodes: [node],
            groups: groups)
    }

    // MARK: What people have done

    /// Rule 1.7: the symptom of a node that has returned after Muster gave up its disk, and that
    /// rejoins only at an operator's request.
    private func symptomOfRefusedRejoin(of nodeState: NodeState) -> Symptom? {
        let node = nodeState.identity.node
        guard state.needsRequestToRejoin(node), let refusal = state.refusalStillInEffect(of: node),
            case let advice = examined.advice(on: .node(node)), !advice.isEmpty
        else { return nil }
        let condition = NodeCondition.needsRequestToRejoin(refusal, isNeeded: areVotersMissing)
        return Symptom(.nodeOutside, of: node, condition, .notice)
            .advising(advice).blocking([], by: refusal)
    }

    /// Rule 1.14: the symptom of a node whose join was refused, as long as its settings do not fit.
    private func symptomOfUnfitSettings(of nodeState: NodeState) -> Symptom? {
        let node = nodeState.identity.node
        guard nodeState.refused?.code == .unfit, examined.waitingNodes.contains(node),
            let refusal = examined.inspection.refusalIfSettingsAreUnfit(nodeState)
        else { return nil }
        return Symptom(
            .nodeOutside, of: node, .unfitNewcomer(refusal), .notice, since: nodeState.started
        ).blocking([], by: refusal)
    }

    /// The members that were removed without Muster within the last day, and are not forgotten. Those that have gone within one
    /// lease, as in a forced recovery, share a symptom.
    private var symptomsOfExternalRemovals: [Symptom] {
        let removals = state.tombstones.values.filter {
            $0.reason == .external && examined.now - $0.at < .seconds(24 * 3600)
                && state.nodes[$0.node] != nil && !state.isMember($0.node)
                && state.newestTombstone(of: $0.node) == $0
        }
        var symptoms: [Symptom] = []
        for removal in removals.sorted(by: { $0.at < $1.at }) {
            if let last = symptoms.last, let since = last.since, removal.at - since <= state.lease {
                symptoms[symptoms.count - 1].nodes = (last.nodes + [removal.node]).distinct
            } else {
                symptoms.append(
                    Symptom(
                        .nodeOutside, of: removal.node, .removedByOthers, .notice, since: removal.at
                    ))
            }
        }
        return symptoms.map { $0.advising(additionIfVotersAreMissing(of: $0.nodes)) }
    }

    private var areVotersMissing: Bool {
        state.groups.contains { $0.value.voters.count < state.votersWanted(in: $0.key) }
    }

    private func additionIfVotersAreMissing(of removed: [NodeID]) -> [Advice] {
        guard areVotersMissing else { return [] }
        return removed.filter { state.nodes[$0]?.agent.isHeard == true && state.changes[$0] == nil }
            .map {
                Advice(
                    .add(node: $0, role: .voter, groups: .all, wipe: nil),
                    to: "let \($0.text) join again")
            }
            .filter(examined.wouldBeAccepted)
    }

    private func symptomsOfHolds(of nodeState: NodeState) -> [Symptom] {
        var conditions = (nodeState.permits?.all ?? []).filter { examined.now < $0.claim.until }
            .map(
                NodeCondition.permitted)
        conditions.insert(
            contentsOf: nodeState.ordinaryHolds.live(at: examined.now).map(NodeCondition.held),
            at: 0)
        return conditions.map { Symptom(.held, of: nodeState.identity.node, $0, .notice) }
    }
}
