import MusterModel

// Rules 8.7 and 8.8: records which nodes have failed to take a replica or to keep a leadership, so
// that placement avoids them for a while.

extension ClusterState {
    /// A group remembers at most this many nodes that failed to take its replica.
    private static let failedTargetsMax = 64

    /// Records the success or failure of a move in the state of its target node and its group.
    ///
    /// - Parameter refusal: why the move has failed; nil if it has succeeded.
    mutating func recordOutcome(of move: Move, in group: GroupID, _ refusal: Refusal?) {
        if move.why == .leaders {
            return recordOutcome(ofTransfer: move.change, in: group, refusal)
        }
        guard let refusal else { return recordSuccess(of: move, in: group) }
        guard let node = move.newNode, refusal.isCopyFailureCausedBy(node) else { return }
        let isFirstTarget = groups[group]?.repetition?.tried.isEmpty ?? true
        groups.update(group) { state in
            let others = state.repetition?.tried.filter { $0 != node } ?? []
            state.repetition?.tried = others.suffix(Self.failedTargetsMax - 1) + [node]
        }
        // If this group has failed on other targets too, the fault may lie with the group. Then
        // blame only a node that already has failures.
        if isFirstTarget || nodes[node]?.failedCopies != nil {
            recordPlacementFailure(node, \.failedCopies, refusal, began: move.change.began)
        }
    }

    /// Clears the target's failures, and adjusts the free disk space of both nodes without waiting
    /// for their next reports.
    private mutating func recordSuccess(of move: Move, in group: GroupID) {
        let bytes = groups[group]?.bytes ?? 0
        if let node = move.newNode {
            nodes.update(node) { nodeState in
                nodeState.failedCopies = nil
                nodeState.occupySpace(bytes: bytes)
            }
        }
        if let node = nodeThatGainsSpace(from: move) {
            nodes.update(node) { [at] in $0.vacateSpace(bytes: bytes, at: at) }
        }
    }

    // MARK: Leaderships

    /// Starts the node's probation if it has failed to keep leaderships, and has not passed a
    /// probation since. Call this when placement begins to transfer a leadership to the node.
    mutating func beginLeadershipProbation(of node: NodeID) {
        clearLeadershipFailuresAfterProbation(of: node)
        nodes.update(node) { [at] in $0.failedLeads?.trial = at }
    }

    private mutating func recordOutcome(
        ofTransfer change: Change, in group: GroupID, _ refusal: Refusal?
    ) {
        let (node, now) = (change.node, at)
        guard let refusal else {
            groups.update(group) { $0.givenLeadership = GivenLeadership(node: node, since: now) }
            return
        }
        nodes.update(node) { $0.failedLeads?.trial = nil }
        if refusal.code != .superseded {
            recordPlacementFailure(node, \.failedLeads, refusal, began: change.began)
        }
    }

    /// Counts a failure against the previous leader if it got its leadership from placement and
    /// lost it too soon. Call this before the new leader is stored.
    mutating func recordFailureIfLeadershipWasShort(
        newLeader leader: NodeID, in group: GroupID, term: Term
    ) {
        guard let (given, old) = groups.look(group, { ($0.givenLeadership, $0.leader) }), let given,
            given.node == old, leader != old
        else { return }
        groups.update(group) { $0.givenLeadership = nil }
        guard at < given.since + (policy ?? Policy()).leadershipMin else { return }
        recordPlacementFailure(
            given.node, \.failedLeads, .otherLeader(in: group, leader, given.node, term),
            began: given.since)
    }

    private mutating func clearLeadershipFailuresAfterProbation(of node: NodeID) {
        guard nodes[node]?.failedLeads?.trust(at: at, policy ?? Policy()) == .full else { return }
        nodes.update(node) { $0.failedLeads = nil }
    }

    /// Counts a failed move against the node. Moves that ran at the same time count as one failure.
    private mutating func recordPlacementFailure(
        _ node: NodeID, _ kind: WritableKeyPath<NodeState, PlacementFailures?>, _ refusal: Refusal,
        began: Timestamp
    ) {
        let earlier = nodes[node]?[keyPath: kind]
        if let earlier, began <= earlier.last { return }
        let failures = PlacementFailures(refusal, at: at, after: earlier, policy ?? Policy())
        nodes.update(node) { $0[keyPath: kind] = failures }
    }
}

extension Refusal {
    /// Whether this refusal means that `node` failed to receive a replica.
    fileprivate func isCopyFailureCausedBy(_ node: NodeID) -> Bool {
        let codes: [Code] = [
            .commandRejected, .attemptsUsedUp, .catchUpTimeout, .logCompactedDuringSync, .nodeDown,
        ]
        return codes.contains(code) && nodes.first == node
    }
}

extension PlacementFailures {
    /// A copy of this record whose backoff ends at `moment`. It is used when the node restarts,
    /// because the restart may have fixed the fault.
    func withBackoffEnded(at moment: Timestamp) -> PlacementFailures {
        var shortened = self
        shortened.until = min(until, moment)
        return shortened
    }
}
