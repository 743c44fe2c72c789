internal import MusterCore
internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// When did a symptom begin, if the search that found it does not say?
///
/// Only recorded times count. A condition that grows gradually, such as lag or a filling disk, has none.
struct Onset {
    let examined: ExaminedCluster

    private var state: ClusterState { examined.state }

    func time(of symptom: Symptom) -> Timestamp? {
        let nodes = symptom.nodes.compactMap { state.nodes[$0] }
        return switch symptom.condition {
        case .node(let node, let condition): time(of: condition, on: node, in: symptom.groups)
        case .group(let group, let condition): time(of: condition, in: group, on: symptom.nodes)
        case .work(let condition): time(of: condition)
        case .cluster(.paused(let pause)): pause.since
        case .cluster(.noNodeIsUp): nodes.map(\.livenessSince).max()
        case .cluster(.noServer): state.nodes.values.map(\.started).min()
        case .cluster(.sharedAddress): nodes.map(\.started).max()
        case .cluster(.avoided): nodes.first?.failedCopies?.last
        case .cluster, .copies, .inferred, .foundInLog: nil
        }
    }

    private func time(of condition: NodeCondition, on node: NodeID, in groups: [GroupID])
        -> Timestamp?
    {
        switch condition {
        case .held(let hold): hold.since
        case .permitted(let permit): permit.interval.since
        case .agentOnOtherDisk, .needsRequestToRejoin: state.nodes[node]?.started
        case .overruled: groups.compactMap { state.groups[$0]?.disputedSince }.min()
        default: nil
        }
    }

    private func time(of condition: GroupCondition, in group: GroupID, on nodes: [NodeID])
        -> Timestamp?
    {
        switch condition {
        case .unhealthyVoters: nodes.compactMap { lossOfContact(with: $0, in: group) }.min()
        case .noKnownLeader, .unlisted: examined.evidence.groups[group]?.until
        case .unchangeable(let refusal) where refusal.code == .unconfirmed:
            examined.evidence.groups[group]?.until
        default: nil
        }
    }

    private func time(of condition: WorkCondition) -> Timestamp? {
        switch condition {
        case .removalBlocked(let node, _), .removalNeedsSuccessor(let node):
            state.nodes[node]?.removal?.since
        case .stalled(let change, _, _), .oldPhase(let change, _),
            .outcomeUnknown(let change, _, _):
            change.began
        case .stuck(let work): start(of: work.workItem)
        case .leaveBlocked: nil
        }
    }

    private func start(of work: WorkItem) -> Timestamp? {
        switch work {
        case .removal(let node): state.nodes[node]?.removal?.since
        case .change(let node): state.changes[node]?.began
        case .drain(let node): state.nodes[node]?.drained
        case .move(let group): state.groups[group]?.move?.change.began
        case .dispute: work.group.flatMap { state.groups[$0]?.disputedSince }
        case .seat, .proposals, .hold, .replicas, .liveness, .placement, .request: nil
        }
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
