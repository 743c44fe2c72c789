internal import MusterAdmission
package import MusterAllocator
internal import MusterLiveness
package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 7.8: does a proposal still apply?
///
/// A proposal is a change that automation would make if its mode allowed that. It ends as soon as automation
/// would not make that change any more, so a person never approves something outdated.
package struct OpenProposals: AllocatingComponent {
    package let allocator: Allocator

    package init(_ allocator: Allocator) { self.allocator = allocator }

    /// Ends the proposals about a node that do not apply any more.
    package func verdict(onProposalsFor node: NodeID) -> Verdict {
        let ended = cluster.proposals.filter { $0.node == node }.compactMap { entry in
            refusalIfOutdated(entry).map { Event.proposal(.ended(entry.rule, node, $0)) }
        }
        return .settled(unless: ended)
    }

    /// Why the proposal does not apply any more; nil if it does.
    package func refusalIfOutdated(_ entry: Proposal) -> Refusal? {
        let node = entry.node
        guard let known = nodes[node] else { return .unknownNode(node) }
        let isBusy = PendingRemovals(situation).hasChangeThatEndsFirst(node)
        switch entry.rule {
        case .join: return refusalIfNotJoining(known)
        case .placement:
            let proposes = situation.isManaged && policy.placement == .propose
            return proposes && MoveScheduler(allocator).hasMoveToPropose ? nil : .superseded(node)
        case .promotion:
            guard let change = changes[node], change.requests.isEmpty, case .active = change.phase,
                seats.of(.change(node)).contains(where: { $0.step.name == .promote })
            else { return .superseded(node) }
            return nil
        case .replacement where isAboutLostDisk(entry, known):
            // The node replaces itself, unless it is leaving. Then another node replaces it.
            let isInPlace = entry.action == .replace(node: node, with: node)
            let applies =
                known.liveness == .up && !known.stopAnnounced && known.leaving != isInPlace
                && cluster.mustRejoin(known)
            return applies && !isBusy ? nil : Refusal.superseded(node)
        case .removal, .replacement:
            guard let removal = known.removal, known.liveness == .down else {
                return .inContactAgain(node)
            }
            return isBusy ? RequestAdmission(situation).refusalIfBusy(node) : removal.blocked
        }
    }

    /// Whether the proposal replaces a node that is up and has lost its disk.
    private func isAboutLostDisk(_ entry: Proposal, _ known: NodeState) -> Bool {
        entry.action == .replace(node: entry.node, with: entry.node)
            || known.leaving && known.liveness == .up
    }

    private func refusalIfNotJoining(_ known: NodeState) -> Refusal? {
        let (node, admission, joins) = (
            known.identity.node, JoinAdmission(situation), Joins(allocator)
        )
        if let busy = RequestAdmission(situation).refusalIfBusy(node) { return busy }
        if known.liveness != .up || known.stopAnnounced || known.leaving { return .nodeDown(node) }
        if let tombstone = tombstones[known.identity.store],
            tombstone.reason != .silence
                || !tombstone.stopped && !cluster.isMemberOnItsDisk(known.identity)
        {
            return .tombstoned(node, tombstone.reason.rawValue)
        }
        if let refusal = admission.refusalByJoinPolicy(node)
            ?? admission.refusalIfNodeIsUnfit(known)
        {
            return refusal
        }
        return joins.seatsIfNeeded(by: joins.automaticJoin(of: known)) == nil
            ? .alreadyMember(node) : nil
    }
}
