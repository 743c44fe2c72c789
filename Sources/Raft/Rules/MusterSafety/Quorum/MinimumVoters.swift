internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Rule 4.3: how many voters have to remain in a group when one leaves?
///
/// The answer is the group's minimum size, reduced for new voters that are about to join.
///
/// For example, a group of three has a dead voter, and its engine adds no member while a voter is
/// dead. The group may shrink to two if a successor is waiting. Otherwise the dead voter could
/// never be replaced.
struct MinimumVoters: RuleComponent {
    private let group: ObservedGroup

    init(_ group: ObservedGroup) { self.group = group }

    var situation: Situation { group.situation }

    /// The number of voters that must remain after this change.
    func votersThatMustRemain(for change: Proof.Change, of node: NodeID, after: VoterCounts) -> Int
    {
        let minimum = cluster.minimumVoters(of: group.id)
        if change.gain >= 0 { return minimum }
        // In a replacement, the planner has already checked that the successor is ready.
        let successor = seats[node, group.id]?.instead
        // With replica placement, the minimum grows with the number of voters, so the promotion of
        // the successor may have raised the minimum. Cap the minimum at the number of remaining
        // voters, so that the old member can still leave.
        if cluster.isPlaced, successor != node,
            group.isVoter(successor),
            seats[node, group.id]?.owner == .change(node)
        {
            return min(minimum, after.voters)
        }
        let successorVotes = successor != node && group.isVoter(successor)
        let ownSuccessors = change == .replaceVoter && !successorVotes ? 1 : 0
        let incomingVoters = group.wantedSeats.filter {
            $0.instead != node && $0.node != node && willBecomeAdditionalVoter($0)
        }
        let readySuccessors =
            ownSuccessors
            + incomingVoters.count {
                group.view(of: $0.node) != nil && group.refusalIfNotCaughtUp($0.node) == nil
            }
        var expectedNewVoters = readySuccessors > 0 && after.canSafelyAddVoter ? 1 : 0
        // A dead voter adds no fault tolerance. It may leave early if a successor is ready, or if
        // its presence prevents the successor from joining.
        if group.isDead(node) {
            let mayLeaveEarly =
                readySuccessors > 0 || group.capabilities().addNeedsAllVoters
                || successor.map { nodes.shareAddress($0, node) } ?? false
            expectedNewVoters = mayLeaveEarly ? ownSuccessors + incomingVoters.count : 0
        }
        return max(0, minimum - min(expectedNewVoters, max(ownSuccessors, minimum - after.voters)))
    }

    /// The refusal if this removal or demotion, together with those in progress, would take the
    /// group below its minimum size. The changes could then never all finish.
    func refusalIfConcurrentRemovalsLeaveTooFew(after proof: Proof) -> Refusal? {
        guard proof.change == .removeVoter || proof.change == .demote else { return nil }
        // If the minimum was lowered because a successor is about to vote, the member that it
        // replaces must count as leaving. Otherwise one successor would allow two voters to leave.
        let isLowered = proof.floor < cluster.minimumVoters(of: group.id)
        let leavingVoters = group.wantedSeats.filter { seat in
            seat.node != proof.node && seat.isExit && cluster.isInProgress(seat)
                && group.isVoter(seat.node)
                && seat.instead.map { $0 != seat.node && (isLowered || group.isVoter($0)) } ?? true
        }
        guard Int(proof.votersAfter) - leavingVoters.count < Int(proof.floor) else { return nil }
        return leavingVoters.first.map { .slotTaken($0.node) }
    }

    /// Whether the seat's node is about to become a voter, other than as the successor of an
    /// unhealthy voter.
    private func willBecomeAdditionalVoter(_ seat: Seat) -> Bool {
        guard seat.want == .voter, cluster.isInProgress(seat), let nodeState = nodes[seat.node],
            nodeState.agent.isHeard, nodeState.identity.store == seat.store,
            cluster.refusalIfIdentityIsInvalid(nodeState) == nil, !group.isVoter(seat.node)
        else { return false }
        return seat.instead.map { !group.isVoter($0) || group.healthyVoters.contains($0) } ?? true
    }
}
