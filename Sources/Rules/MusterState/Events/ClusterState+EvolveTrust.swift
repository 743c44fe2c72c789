import MusterModel

// Rules 8.7 and 8.8: what the outcomes of moves say about their nodes.

extension ClusterState {
    /// How many failed targets a group remembers.
    private static let triedMax = 64

    /// - Parameter refusal: why the move has ended; nil: it has succeeded.
    mutating func learn(from move: Move, in group: GroupID, _ refusal: Refusal?) {
        if move.why == .leaders { return learn(fromTransfer: move.change, in: group, refusal) }
        guard let refusal else { return noteSuccess(of: move, in: group) }
        guard let node = move.newNode, refusal.blames(node) else { return }
        let isFirstTarget = groups[group]?.repetition?.tried.isEmpty ?? true
        groups.update(group) { state in
            let others = state.repetition?.tried.filter { $0 != node } ?? []
            state.repetition?.tried = others.suffix(Self.triedMax - 1) + [node]
        }
        // A group that has failed elsewhere may be the cause itself. It must not discredit all nodes.
        if isFirstTarget || nodes[node]?.failedCopies != nil {
            distrust(node, \.failedCopies, refusal, began: move.change.began)
        }
    }

    /// The replica takes its space before the next report says so.
    private mutating func noteSuccess(of move: Move, in group: GroupID) {
        let bytes = groups[group]?.bytes ?? 0
        if let node = move.newNode {
            nodes.update(node) { known in
                known.failedCopies = nil
                if let free = known.space?.free {
                    known.space?.free = free.saturating(minus: bytes)
                }
            }
        }
        if let node = nodeRelieved(by: move), let space = nodes[node]?.space {
            nodes.update(node) {
                $0.space?.free = min(space.total, space.free.saturating(plus: bytes))
            }
        }
    }

    // MARK: Leaderships

    /// Placement gives the node a leadership. That is its trial, if it has to pass one.
    mutating func beginTrial(of node: NodeID) {
        forgetPassedTrial(of: node)
        nodes.update(node) { [at] in $0.failedLeads?.trial = at }
    }

    private mutating func learn(fromTransfer change: Change, in group: GroupID, _ refusal: Refusal?)
    {
        let (node, now) = (change.node, at)
        guard let refusal else {
            groups.update(group) { $0.givenLeadership = GivenLeadership(node: node, since: now) }
            return
        }
        nodes.update(node) { $0.failedLeads?.trial = nil }
        if refusal.code != .superseded {
            distrust(node, \.failedLeads, refusal, began: change.began)
        }
    }

    /// Call this before the group gets its new leader.
    mutating func noteElection(of leader: NodeID, in group: GroupID, term: Term) {
        guard let (given, old) = groups.look(group, { ($0.givenLeadership, $0.leader) }), let given,
            given.node == old, leader != old
        else { return }
        groups.update(group) { $0.givenLeadership = nil }
        guard at < given.since + (policy ?? Policy()).leadershipMin else { return }
        distrust(
            given.node, \.failedLeads, .otherLeader(in: group, leader, given.node, term),
            began: given.since)
    }

    private mutating func forgetPassedTrial(of node: NodeID) {
        guard nodes[node]?.failedLeads?.trust(at: at, policy ?? Policy()) == .full else { return }
        nodes.update(node) { $0.failedLeads = nil }
    }

    /// Counts a failure, unless another one has counted since its attempt began.
    private mutating func distrust(
        _ node: NodeID, _ kind: WritableKeyPath<NodeState, Distrust?>, _ refusal: Refusal,
        began: Timestamp
    ) {
        let earlier = nodes[node]?[keyPath: kind]
        if let earlier, began <= earlier.last { return }
        let distrust = Distrust(refusal, at: at, after: earlier, policy ?? Policy())
        nodes.update(node) { $0[keyPath: kind] = distrust }
    }
}

extension Refusal {
    /// Whether it says that the node could not take a replica.
    fileprivate func blames(_ node: NodeID) -> Bool {
        let codes: [Code] = [
            .commandRejected, .attemptsUsedUp, .catchUpTimeout, .logCompactedDuringSync, .nodeDown,
        ]
        return codes.contains(code) && nodes.first == node
    }
}

extension Distrust {
    /// The same for a node that has started again. It may do better, so its trial can begin at once.
    func afterStart(at moment: Timestamp) -> Distrust {
        var rest = self
        rest.until = min(until, moment)
        return rest
    }
}
