package import MusterModel
internal import MusterState

/// The nodes of a cluster with their loads. `bestTarget` chooses the node that gets a replica.
///
/// Each chosen move is applied to this value before the next is chosen, so no global plan can
/// become outdated. Every move reduces one of these, in order of priority: missing or lost
/// replicas, surplus replicas, full disks, unstarted servers, crowded zones, uneven load. So
/// rebalancing always terminates.
package struct Placement: Sendable {
    /// The move, addition or removal of one replica, or the transfer of one leadership.
    package struct ChosenMove: Hashable, Sendable {
        /// The node that loses the replica; nil if the group only gains a replica.
        package var source: NodeID?
        /// The node that gets the replica; nil if the group only loses a replica.
        package var target: NodeID?
        package var why: Move.Why
    }

    /// The constraints on the node that gets a group's next replica.
    package struct TargetRequirements: Sendable {
        /// The size of the replica; 0 if it is unknown.
        package var bytes: UInt64
        /// A node that has just failed to take the replica, and must not be chosen.
        package var excludedNode: NodeID?
        /// The nodes that have failed to take this replica, in the order of their failures. A
        /// repair prefers nodes outside this list.
        var previouslyFailedNodes: [NodeID] = []

        package init(bytes: UInt64 = 0, excludedNode: NodeID? = nil) {
            self.bytes = bytes
            self.excludedNode = excludedNode
        }
    }

    /// Loads are counted in thousandths of a replica, because a node's fair share is rarely a whole
    /// number.
    static let loadOfOneReplica = 1000

    package private(set) var hosts: SortedMap<NodeID, Host>
    private let concurrentCopiesPerNodeMax: Int
    /// By how many replicas the loads of two nodes may differ before rebalancing starts. This
    /// avoids copying much data for a small gain.
    private(set) var toleratedImbalance = 1
    /// Whether the loads of the nodes are within the tolerated imbalance.
    private(set) var isBalanced = true
    private(set) var hasSeveralZones = false
    /// Whether any node has reached its limit of concurrent incoming copies.
    private var isAnyNodeAtCopyLimit = false

    package init(hosts: SortedMap<NodeID, Host>, concurrentCopiesPerNodeMax: Int = .max) {
        self.hosts = hosts
        self.concurrentCopiesPerNodeMax = concurrentCopiesPerNodeMax
        recomputeFairShares()
    }

    // MARK: Updating the loads

    /// Adds `gain`, which may be negative, to the node's number of replicas.
    package mutating func adjustReplicaCount(_ node: NodeID?, _ gain: Int) {
        if let node { hosts.update(node) { $0.replicas += gain } }
    }

    /// Accounts for the bytes of a running move on its source and its target.
    mutating func countBytesInTransit(from old: NodeID?, to new: NodeID?, bytes: UInt64) {
        if let old, old != new { hosts.update(old) { $0.countOutgoingReplica(bytes: bytes) } }
        if let new { hosts.update(new) { $0.countIncomingReplica(bytes: bytes) } }
    }

    /// Updates the loads as if the chosen move had been made.
    package mutating func applyMove(_ choice: ChosenMove, bytes: UInt64 = 0) {
        if choice.why == .leaders, let old = choice.source, let new = choice.target {
            return countLeadershipTransfer(from: old, to: new)
        }
        adjustReplicaCount(choice.source, -1)
        adjustReplicaCount(choice.target, 1)
        countBytesInTransit(from: choice.source, to: choice.target, bytes: bytes)
        recomputeFairShares()
    }

    /// Updates the leader counts of both nodes for a leadership transfer.
    mutating func countLeadershipTransfer(from old: NodeID, to new: NodeID) {
        hosts.update(old) { $0.leaderCount -= 1 }
        hosts.update(new) { host in
            host.leaderCount += 1
            if host.trustAsLeader == .readyForProbation { host.trustAsLeader = .onProbation }
        }
    }

    /// Ends the backoff of all nodes with failed moves, so that each may be tried once more.
    mutating func endBackoffs() {
        hosts.updateAll { host in
            if host.trust == .backingOff {
                host.trust = host.incomingReplicas == 0 ? .readyForProbation : .onProbation
            }
            if host.trustAsLeader == .backingOff { host.trustAsLeader = .readyForProbation }
        }
        recomputeFairShares()
    }

    /// Recomputes each node's fair share, and whether the cluster is balanced. Call this after
    /// changing replica counts.
    package mutating func recomputeFairShares() {
        let keeping = hosts.values.filter(\.mayKeepReplicas)
        let all = hosts.values.reduce(0) { $0 + $1.replicas }
        let shares = FairShares(of: all, among: keeping)
        hosts.updateAll { ($0.fairShare, $0.fairShareMax) = shares.share(of: $0) }
        let zone = hosts.values.first?.zone
        hasSeveralZones = hosts.hasValue { $0.zone != zone }
        isAnyNodeAtCopyLimit = hosts.hasValue { [concurrentCopiesPerNodeMax] in
            $0.incomingReplicas >= concurrentCopiesPerNodeMax
        }
        var (least, most) = (Int.max, Int.min)
        hosts.eachValue { host in
            if host.mayKeepReplicas { most = max(most, host.loadToGiveUp) }
            if host.canAcceptReplica(bytes: 0), canReceiveRebalancedReplica(host) {
                least = min(least, host.loadAboveFairShare)
            }
        }
        toleratedImbalance = max(1, all / max(1, keeping.count * 20))
        isBalanced = most <= least || most - least <= toleratedImbalance * Self.loadOfOneReplica
    }

    /// Whether rebalancing may move a replica to this node. The node needs a free copy slot. While
    /// any node is at its copy limit, the node must also be at least one replica below its fair
    /// share.
    func canReceiveRebalancedReplica(_ host: borrowing Host) -> Bool {
        host.incomingReplicas < concurrentCopiesPerNodeMax
            && (!isAnyNodeAtCopyLimit || host.loadAboveFairShare <= -Self.loadOfOneReplica)
    }

    // MARK: Members

    /// Whether replicas may stay on the node. True for a node whose agent has not reported yet.
    package func mayKeepReplicas(_ node: NodeID) -> Bool {
        hosts.look(node) { $0.mayKeepReplicas } ?? true
    }

    /// Whether the member may stay: its node keeps its replicas, and still has the disk of that
    /// member.
    func mayKeepReplicas(_ member: Member) -> Bool {
        hosts.look(member.node) { $0.keepsReplica(member) } ?? true
    }

    /// The voters that repairs take out of the group.
    package func votersToReplace(in group: GroupState) -> [NodeID] {
        let members = group.configuration?.members ?? []
        return members.filter { $0.role == .voter && !shouldStayInGroup($0) }.map(\.node)
    }

    /// Whether the member's disk was lost, and its node is fit to get the replica back on a new
    /// disk.
    func canRestoreReplicaOnNewDisk(_ member: Member) -> Bool {
        hosts.look(member.node) { $0.canReceiveReplicas && !member.isOn($0.store) } ?? false
    }

    /// Whether the learner's node is fit to hold a voting replica.
    func canPromoteLearner(_ member: Member) -> Bool {
        hosts.look(member.node) {
            $0.canReceiveReplicas && member.isOn($0.store) && $0.disk?.isNearlyFull != true
        } ?? false
    }

    /// Whether the member may stay in its group with its current role.
    func shouldStayInGroup(_ member: Member) -> Bool {
        if member.role == .voter { return mayKeepReplicas(member) }
        return hosts.look(member.node) { $0.keepsLearners && member.isOn($0.store) } ?? true
    }

    /// Whether the member can vote: its node is up, with the member's disk.
    func canVote(_ member: Member) -> Bool {
        hosts.look(member.node) { $0.canVote(as: member) } ?? false
    }

    func disk(of node: NodeID) -> Disk? { hosts.look(node) { $0.disk } ?? nil }

    /// How much the move improves the spread over zones: the number of other replicas in the old
    /// zone, minus their number in the new zone.
    func gainInZoneDiversity(
        from old: NodeID, to new: NodeID, remaining remainingReplicas: [NodeID]
    ) -> Int {
        let (zones, from, to) = (remainingReplicas.map(zone), zone(of: old), zone(of: new))
        return zones.count { $0 == from } - zones.count { $0 == to }
    }

    func zone(of node: NodeID) -> String { hosts.look(node) { $0.zone } ?? "" }

    func loadAboveFairShare(of node: NodeID) -> Int {
        hosts.look(node) { $0.loadAboveFairShare } ?? 0
    }

    /// The best node for a new replica; nil if no node can take it. The lowest `rank` wins. Ties go
    /// to the zone with the fewest remaining replicas, then to the node furthest below its fair
    /// share, then to the lowest name.
    ///
    /// - Parameter rank: the caller's preference for a node; nil excludes the node.
    func bestTarget(
        remaining remainingReplicas: [NodeID], current replicaNodes: [NodeID],
        _ requirements: TargetRequirements,
        rank: (NodeID, borrowing Host) -> Int?
    ) -> NodeID? {
        let zones = remainingReplicas.map(zone)
        var best: (node: NodeID, order: (Int, Int, Int))?
        for (index, node) in hosts.keys.enumerated() {
            let order = hosts.look(at: index) { host -> (Int, Int, Int)? in
                guard host.canAcceptReplica(bytes: requirements.bytes), let rank = rank(node, host)
                else { return nil }
                let zone = host.zone
                return (rank, zones.count { $0 == zone }, host.loadAboveFairShare)
            }
            guard let order, !replicaNodes.contains(node), node != requirements.excludedNode else {
                continue
            }
            if let best, best.order <= order { continue }
            best = (node, order)
        }
        return best?.node
    }
}
