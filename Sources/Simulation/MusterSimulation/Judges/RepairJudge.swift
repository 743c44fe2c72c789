internal import MusterFleet
internal import MusterModel
internal import MusterState

/// Do the replicas of a dead node get new nodes in time, and with few copies?
struct RepairJudge {
    let deadNode: NodeID
    let replicasWanted: Int
    /// The number of half-broken nodes on which a copy fails.
    let spoilingNodes: Int
    /// How many replicas the dead node had when its removal began; nil before that.
    private(set) var movesNeeded: Int?
    private(set) var movesBegun = 0
    private(set) var movesSucceeded = 0

    mutating func note(_ event: Event, before: ClusterState) {
        switch event {
        case .change(.started(let change, _))
        where change.node == deadNode && change.kind == .remove:
            movesNeeded = movesNeeded ?? before.groups.count { $0.value.voters.contains(deadNode) }
        case .move(.started(_, let move, _)) where move.newNode != nil:
            if move.why == .lost || move.why == .missing { movesBegun += 1 }
        case .move(.ended(let group, nil)):
            guard let move = before.groups[group]?.move, move.newNode != nil else { return }
            if move.why == .lost || move.why == .missing { movesSucceeded += 1 }
        default: return
        }
    }

    /// The broken promise if a replica was copied twice, or tried twice on one half-broken node.
    var tooManyMoves: Breach? {
        guard let movesNeeded,
            movesSucceeded > movesNeeded || movesBegun > movesNeeded * (1 + spoilingNodes)
        else { return nil }
        return Breach(
            .repairsAreFew,
            "\(movesBegun) moves began and \(movesSucceeded) succeeded, for \(movesNeeded) replicas"
        )
    }

    /// The broken promise if the repair had to be done now; nil if it is done.
    func unfinishedRepair(of groups: SortedMap<GroupID, SimulatedGroup>) -> Breach? {
        for (group, model) in groups {
            let voters = model.members.filter { $0.value.role == .voter }.map(\.key)
            if voters.contains(deadNode) || voters.count < replicasWanted {
                return Breach(
                    .repairsEnd, "\(group) has the voters \(voters), and \(deadNode) is dead")
            }
        }
        return nil
    }
}
