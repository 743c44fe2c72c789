internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Rule 4.3: how many voters have to remain in a group when one leaves?
///
/// The answer is the minimum size of the group, less the places that are about to be filled. Without
/// that reduction, a group of three with a dead voter could never replace it on an engine that adds no
/// member while one is dead.
struct MinimumVoters: RuleComponent {
    private let group: ObservedGroup

    init(_ group: ObservedGroup) { self.group = group }

    var situation: Situation { group.situation }

    /// The number of voters that must remain after this change.
    func count(for change: Proof.Change, of node: NodeID, after: Quorum) -> Int {
        let minimum = cluster.minimumVoters(of: group.id)
        if change.gain >= 0 { return minimum }
        // If this is a replacement, its step has checked that the successor is ready.
        let successor = seats[node, group.id]?.instead
        // The minimum of a placed group grows with its voters. The vote of a successor must not raise it.
        if cluster.isPlaced, successor != node, group.isVoter(successor),
            seats[node, group.id]?.owner == .change(node)
        {
            return min(minimum, after.voters)
        }
        let successorVotes = successor != node && group.isVoter(successor)
        let ownSuccessors = change == .replaceVoter && !successorVotes ? 1 : 0
        let coming = group.wantedSeats.filter {
            $0.instead != node && $0.node != node && isOnItsWayToVote($0)
        }
        let ready =
            ownSuccessors
            + coming.count {
                group.view(of: $0.node) != nil && group.refusalIfNotCaughtUp($0.node) == nil
            }
        var placesToBeFilled = ready > 0 && after.canGrow ? 1 : 0
        // A dead voter makes the group no stronger. It stays only while others can come in beside it.
        if group.isDead(node) {
            let mayGo =
                ready > 0 || group.capabilities().addNeedsAllVoters
                || successor.map { nodes.shareAddress($0, node) } ?? false
            placesToBeFilled = mayGo ? ownSuccessors + coming.count : 0
        }
        return max(0, minimum - min(placesToBeFilled, max(ownSuccessors, minimum - after.voters)))
    }

    /// The refusal if too few voters would remain in the end, because others are leaving too. Such a
    /// change could never finish.
    func refusalIfOthersLeaveToo(after proof: Proof) -> Refusal? {
        guard proof.change == .removeVoter || proof.change == .demote else { return nil }
        // A successor that does not vote yet may have lowered the minimum, but it fills only one place.
        let isLowered = proof.floor < cluster.minimumVoters(of: group.id)
        let going = group.wantedSeats.filter { seat in
            seat.node != proof.node && seat.isExit && cluster.isOpen(seat)
                && group.isVoter(seat.node)
                && seat.instead.map { $0 != seat.node && (isLowered || group.isVoter($0)) } ?? true
        }
        guard Int(proof.votersAfter) - going.count < Int(proof.floor) else { return nil }
        return going.first.map { .slotTaken($0.node) }
    }

    /// Whether the node of the seat will get a vote that is not needed to replace a failed voter.
    private func isOnItsWayToVote(_ seat: Seat) -> Bool {
        guard seat.want == .voter, cluster.isOpen(seat), let known = nodes[seat.node],
            known.liveness == .up, known.identity.store == seat.store,
            cluster.refusalIfIdentityIsInvalid(known) == nil, !group.isVoter(seat.node)
        else { return false }
        return seat.instead.map { !group.isVoter($0) || group.healthyVoters.contains($0) } ?? true
    }
}
