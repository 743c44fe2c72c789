internal import MusterAdmission
package import MusterAllocator
internal import MusterLiveness
package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 7.8: does a proposal still apply?
///
/// A proposal is a change that automation would make if its mode allowed that. It ends as soon as
/// automation would not make that change any more, so an operator never approves something
/// outdated.
///
/// For example, Muster proposes to remove the silent n4. If n4 sends a heartbeat before an operator
/// approves, the proposal is withdrawn.
package struct OpenProposals: ComponentWithAllocator {
    package let allocator: Allocator

    package init(_ allocator: Allocator) { self.allocator = allocator }

    /// Ends the proposals about a node that do not apply any more.
    package func verdict(onProposalsFor node: NodeID) -> Verdict {
        let ended = cluster.proposals.filter { $0.node == node }.compactMap { proposal in
            refusalIfOutdated(proposal).map { Event.proposal(.ended(proposal.rule, node, $0)) }
        }
        return .actOrSettle(with: ended)
    }

    /// Why the proposal does not apply any more; nil if it does.
    package func refusalIfOutdated(_ proposal: Proposal) -> Refusal? {
        let node = proposal.node
        guard let nodeState = nodes[node] else { return .unknownNode(node) }
        let isBusy = PendingRemovals(situation).hasChangeBlockingRemoval(node)
        switch proposal.rule {
        case .join: return refusalIfJoinNoLongerApplies(nodeState)
        case .placement:
            let proposes = situation.hasPolicy && policy.placement == .propose
            return proposes && MoveScheduler(allocator).hasMoveToPropose
                ? nil : .ended(node, .noMoveToPropose)
        case .promotion:
            guard let change = changes[node], change.requests.isEmpty, case .active = change.phase,
                seats.of(.change(node)).contains(where: { $0.step.name == .promote })
            else { return .ended(node, .noPromotionToPropose) }
            return nil
        case .replacement where isAboutLostDisk(proposal, nodeState):
            // A node that has lost its disk is replaced in place, unless it is leaving the cluster.
            // In that case the successor must be a different node.
            let isInPlace = proposal.action == .replace(node: node, with: node)
            let applies =
                nodeState.agent == .works
                && nodeState.leaving != isInPlace
                && cluster.disk(of: nodeState).needsRejoin
            return applies && !isBusy ? nil : .ended(node, .noReplacementToPropose)
        case .removal, .replacement:
            guard let removal = nodeState.removal, nodeState.agent == .down else {
                return .inContactAgain(node)
            }
            return isBusy ? RequestAdmission(situation).refusalIfBusy(node) : removal.blocked
        }
    }

    /// Whether the proposal replaces a node because of lost data, not because of silence. Such a
    /// proposal either replaces the node in place, or is about a leaving node that is up.
    private func isAboutLostDisk(_ proposal: Proposal, _ nodeState: NodeState) -> Bool {
        proposal.action == .replace(node: proposal.node, with: proposal.node)
            || nodeState.leaving && nodeState.agent.isHeard
    }

    private func refusalIfJoinNoLongerApplies(_ nodeState: NodeState) -> Refusal? {
        let (node, admission, joins) = (
            nodeState.identity.node, JoinAdmission(situation), Joins(allocator)
        )
        if let busy = RequestAdmission(situation).refusalIfBusy(node) { return busy }
        if nodeState.agent != .works || nodeState.leaving {
            return .nodeDown(node)
        }
        if let tombstone = tombstones[nodeState.identity.store],
            tombstone.reason != .silence
                || !tombstone.stopped && !cluster.isMemberWithCurrentDisk(nodeState.identity)
        {
            return .tombstoned(node, tombstone.reason.rawValue)
        }
        if let refusal = admission.refusalByJoinPolicy(node)
            ?? admission.refusalIfNodeIsUnfit(nodeState)
        {
            return refusal
        }
        return joins.seatsIfNeeded(by: joins.automaticJoin(of: nodeState)) == nil
            ? .alreadyMember(node) : nil
    }
}
