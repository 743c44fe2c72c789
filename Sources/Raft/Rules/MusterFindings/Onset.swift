internal import MusterCore
internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// When did a symptom begin, if the search that found it does not say?
///
/// The state has that time for everything that a decision has recorded. Other symptoms, such as lag, show only in
/// reports. A reader has only the recent reports, so it may know no more than that the symptom is older than they are.
struct Onset {
    let examined: ExaminedCluster

    private var state: ClusterState { examined.state }

    /// Nil if the beginning is not known.
    func time(of symptom: Symptom) -> Timestamp? {
        switch symptom.condition {
        case .node(let node, let condition): time(of: condition, on: node, in: symptom.groups)
        case .group(let group, let condition): time(of: condition, in: group, on: symptom.nodes)
        case .work(let condition): time(of: condition)
        case .cluster(let condition):
            time(of: condition, on: symptom.nodes.compactMap { state.nodes[$0] })
        case .copies(let condition): time(of: condition)
        case .list, .inferred, .foundInLog: nil
        }
    }

    /// The earliest moment at which a symptom without a known beginning is known to have stood.
    func firstSighting(of symptom: Symptom) -> Timestamp? {
        switch symptom.condition {
        case .group(let group, .unhealthyVoters):
            symptom.nodes.compactMap { examined.evidence.groups[group]?.members[$0] }
                .flatMap { [$0.behindSince, $0.outOfContactSince] }.compactMap(\.self).min()
        case .node(let node, .neverHeard):
            state.groups(of: node).compactMap { state.groups[$0]?.newestMemberSince }.min()
        default: nil
        }
    }

    private func time(of condition: ClusterCondition, on nodes: [NodeState]) -> Timestamp? {
        switch condition {
        case .paused(let pause): pause.since
        case .noNodeIsUp: nodes.map(\.startOfOutage).max()
        case .noServer: state.nodes.values.map(\.started).min()
        case .sharedAddress: nodes.map(\.started).max()
        case .avoided: nodes.first?.failedCopies?.last ?? nodes.first?.failedLeads?.last
        case .diskNearlyFull, .diskStaysFull: nodes.first?.onsets?.nearlyFullDisk
        case .frozen, .thawing, .blind, .proposals, .decisionOverdue: nil
        }
    }

    private func time(of condition: CopyCondition) -> Timestamp? {
        switch condition {
        case .engineGroupAtRisk, .unmanagedServerIsMissing: firstReport(of: \.missingEngineMember)
        case .engineGroupTooSmall: firstReport(of: \.smallEngineGroup)
        case .unplaced: firstReport(of: \.unplacedCopies)
        case .tooFewKeepUp, .behind: firstReport(of: \.laggingCopies)
        case .unproved: firstReport(of: \.unprovedCopies)
        case .leaveWithNode(let node, _):
            state.changes[node]?.began ?? state.nodes[node]?.removal?.since
        case .unavailable(let node, _): state.nodes[node]?.startOfOutage
        case .removedServerIsNeeded(let node): state.newestTombstone(of: node)?.at
        case .lastCopyOnEarlierDisk, .awaitUnstartedServer: nil
        }
    }

    private func firstReport(of condition: KeyPath<NodeOnsets, Timestamp?>) -> Timestamp? {
        state.nodesWithValidInventory.compactMap { $0.onsets?[keyPath: condition] }.min()
    }

    private func time(of condition: NodeCondition, on node: NodeID, in groups: [GroupID])
        -> Timestamp?
    {
        switch condition {
        case .held(let hold): hold.since
        case .permitted(let permit): permit.claim.since
        case .identityConflict: state.nodes[node]?.onsets?.conflict
        case .agentOnOtherDisk, .needsRequestToRejoin: state.nodes[node]?.started
        case .overruled: groups.compactMap { state.groups[$0]?.disputedSince }.min()
        default: nil
        }
    }

    private func time(of condition: GroupCondition, in group: GroupID, on nodes: [NodeID])
        -> Timestamp?
    {
        switch condition {
        case .unhealthyVoters:
            nodes.compactMap { lossOfContact(with: $0, in: group) ?? startOfLag(of: $0, in: group) }
                .min()
        case .tooFewVoters: state.groups[group]?.tooFewVotersSince
        case .noSpareVoter, .evenSize, .dependsOnZone: state.groups[group]?.voterCountSince
        case .noKnownLeader, .unlisted: examined.evidence.groups[group]?.until
        case .unchangeable(let refusal) where refusal.code == .unconfirmed:
            examined.evidence.groups[group]?.until
        default: nil
        }
    }

    private func time(of condition: WorkCondition) -> Timestamp? {
        switch condition {
        case .removalBlocked(let node, _), .removalNeedsSuccessor(let node),
            .removalOfWorkingLeader(let node):
            state.nodes[node]?.removal?.since
        case .removalGivenUp(_, let attempts): attempts.since
        case .stalled(let change, _, _), .oldPhase(let change, _),
            .outcomeUnknown(let change, _, _):
            change.began
        case .awaitsVoters(let seat, _): seat.step.since
        case .stuck(let work): start(of: work.workItem)
        case .leaveBlocked(let node, _): state.nodes[node]?.onsets?.leaving
        }
    }

    private func start(of work: WorkItem) -> Timestamp? {
        switch work {
        case .removal(let node): state.nodes[node]?.removal?.since
        case .change(let node): state.changes[node]?.began
        case .drain(let node): state.nodes[node]?.drained
        case .move(let group): state.groups[group]?.move?.change.began
        case .dispute: work.group.flatMap { state.groups[$0]?.disputedSince }
        case .replicas(let group): state.groups[group]?.tooFewVotersSince
        case .seat, .proposals, .hold, .liveness, .placement, .request: nil
        }
    }

    /// Nil if the member was already behind in the first view that was read.
    private func startOfLag(of node: NodeID, in group: GroupID) -> Timestamp? {
        guard let reports = examined.evidence.groups[group], let firstView = reports.since,
            let start = reports.members[node]?.behindSince, start > firstView
        else { return nil }
        return start
    }

    /// The leader's last contact with a member; nil if it still has contact, or never had any.
    private func lossOfContact(with node: NodeID, in group: GroupID) -> Timestamp? {
        guard let report = examined.evidence.groups[group]?.view,
            let age = report.view.members.first(where: { $0.member.node == node })?.contactAge,
            age > state.lease, age < report.heard.appended - Timestamp.zero
        else { return nil }
        return report.heard.appended - age
    }
}
