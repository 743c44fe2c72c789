internal import MusterCore
internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// The cluster as the searches for symptoms see it. Verdicts, group health and advice are
/// expensive, so they are computed once for all searches.
struct ExaminedCluster {
    let state: ClusterState
    let evidence: Evidence
    let now: Timestamp
    let healthTime: Timestamp
    let verdicts: ClusterVerdicts
    let inspection: ClusterInspection
    private(set) var health = SortedMap<GroupID, GroupHealth>()
    private(set) var assessments = SortedMap<NodeID, NodeAssessment>()
    private let adviceIndex: AdviceIndex

    init(_ state: ClusterState, _ evidence: Evidence, now: Timestamp, healthTime: Timestamp) {
        (self.state, self.evidence, self.now, self.healthTime) = (state, evidence, now, healthTime)
        verdicts = ClusterVerdicts(state, evidence, at: healthTime)
        inspection = state.inspection(evidence: evidence, at: healthTime)
        adviceIndex = AdviceIndex(state.problemAdvice(evidence: evidence, at: now, verdicts))
        let (calmGroups, assess) = (CalmGroups(state, evidence, at: healthTime), inspection.health)
        for (group, recorded) in state.groups {
            let calm = calmGroups.health(of: group, recorded)
            assert(calm == nil || calm == assess(group), "\(group) is not calm")
            _ = health.append(group, calm ?? assess(group))
        }
        for (node, nodeState) in state.nodes where !state.hasMemberList {
            _ = assessments.append(node, inspection.assessment(of: nodeState))
        }
    }

    func advice(on subject: ProblemAdvice.Subject) -> [Advice] {
        adviceIndex.advice(on: subject)
    }

    func wouldBeAccepted(_ request: Advice) -> Bool {
        state.requestOrRemedies(for: request, evidence: evidence, at: healthTime) == [request]
    }

    /// The running nodes that have never been members, and that no change concerns.
    var waitingNodes: [NodeID] {
        state.nodes.filter { node, nodeState in
            nodeState.agent.isHeard && !state.isMember(node) && state.changes[node] == nil
                && state.newestTombstone(of: node) == nil
        }.map(\.key)
    }

    /// The request that adds one of the waiting nodes; empty if none would be accepted.
    var additionOfWaitingNode: [Advice] {
        let requests = waitingNodes.lazy.map { [state] node in
            Advice(
                .add(node: node, role: state.nodes[node]?.role ?? .voter, groups: .all, wipe: nil),
                to: "use the waiting node \(node.text)")
        }
        return requests.first(where: wouldBeAccepted).map { [$0] } ?? []
    }

    /// When automation will remove a silent node; nil unless only its removal delay holds that up.
    func timeOfRemoval(of node: NodeID) -> Timestamp? {
        guard case .removalDelay? = verdicts[.removal(node)].wait?.reason,
            case .waiting(let due) = RemovalPhase(of: node, in: state, at: healthTime)
        else { return nil }
        return due
    }

    /// Whether the node has sent a heartbeat within the last lease.
    func isHeard(_ node: NodeID) -> Bool {
        evidence.nodes[node].map { healthTime - $0.heard.appended <= state.lease } ?? false
    }

    /// Whether the journal has no node with the member's name, and no agent is heard under that name.
    func hasNoAgent(_ member: NodeID) -> Bool { state.nodes[member] == nil && !isHeard(member) }

    /// Who has contact with the node's server; nil if the server has failed or nothing is known.
    func witness(for node: NodeID) -> ServerCondition.Witness? {
        assessments[node].map(\.server.witness) ?? inspection.witness(for: node)
    }

    /// Whether the node's agent reports another disk, while its server goes on as the earlier member. The agent
    /// then looks at the wrong folder, or has lost only its own files.
    func hasServerOnEarlierDisk(_ node: NodeID, in group: GroupID) -> Bool {
        guard let nodeState = state.nodes[node], nodeState.agent.isHeard,
            nodeState.problems.contains(where: { $0.code == .wrongServer }),
            state.refusalIfWrongData(of: node)?.code == .storeChanged
        else { return false }
        guard let report = evidence.groups[group]?.view, report.view.confirmed,
            healthTime - report.heard.appended <= state.lease,
            let age = report.view.members.first(where: { $0.member.node == node })?.contactAge
        else { return false }
        return age <= state.lease && report.heard.appended - age > nodeState.started
    }

    /// Whether the name stands for another disk of a known node. Such a member has no agent to start.
    func isSecondMember(_ name: NodeID, in group: GroupID) -> Bool {
        state.groups[group]?.member(name).map(SecondMembers(state).contains) ?? false
    }

    /// The members that the node's server cannot reach, although both servers run.
    func unreachedMembers(of node: NodeID) -> [NodeID] {
        func isRunningMember(_ node: NodeID) -> Bool {
            state.nodes[node]?.agent.isHeard == true && state.isMember(node)
                && !state.isServerDown(on: node) && !hasNeverRun(node)
        }
        let reported = (state.nodes[node]?.problems ?? []).flatMap { problem in
            problem.unreached.filter { !mayBeAboutEarlierRun(problem, of: $0) }
        }
        return reported.filter { isRunningMember($0) && isRunningMember(node) }
    }

    /// After a node has started again, other agents need some time to withdraw their reports about its stopped server.
    private func mayBeAboutEarlierRun(_ problem: NodeProblem, of node: NodeID) -> Bool {
        guard let since = problem.since, let started = state.nodes[node]?.started else {
            return false
        }
        return since < started && now < started + .seconds(45)
    }

    /// Whether a new member has shown no server yet. Its agent reports no failure, because an empty disk needs no server.
    private func hasNeverRun(_ node: NodeID) -> Bool {
        guard let nodeState = state.nodes[node], nodeState.content.wasEmptyAtStart,
            case let groups = state.groups(of: node), !groups.isEmpty
        else { return false }
        return !groups.contains {
            evidence.groups[$0]?.members[node]?.own?.identity == nodeState.identity
        }
    }

    /// `planned` if a hold or permit explains the outage of all these nodes, and `trouble` otherwise.
    func severity(ofOutageOf nodes: [NodeID]) -> Symptom.Severity {
        nodes.allSatisfy(isOutagePlanned) ? .planned : .trouble
    }

    /// A hold also excuses an earlier failure, because people ask for it to get time for the repair. A
    /// permit only announces a stop.
    func isOutagePlanned(_ node: NodeID) -> Bool {
        guard state.isHeld(node, at: now) else { return false }
        guard let nodeState = state.nodes[node], nodeState.ordinaryHold == nil,
            let granted = nodeState.permits?.all.map(\.claim.since).min()
        else { return true }
        return nodeState.serverFailure?.since.map { $0 >= granted } ?? true
    }
}
