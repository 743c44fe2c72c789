package import MusterModel
internal import MusterState

/// Which nodes should have the replicas of a group.
///
/// It looks at one group and changes at most one replica, so every answer sees all earlier ones, and
/// there is no global plan that could become outdated. Each change lowers the same cost: missing and
/// lost replicas, too many, full disks, crowded zones, uneven nodes. So this always ends.
package struct Placement: Sendable {
    /// One replica that moves, comes or goes, or a leadership that moves.
    package struct Choice: Hashable, Sendable {
        /// The node that loses the replica; nil: the group gets one more.
        package var old: NodeID?
        /// The node that gets it; nil: the group gets one less.
        package var new: NodeID?
        package var why: Move.Why
    }

    /// What a group asks of the node that gets its next replica.
    package struct Demand: Sendable {
        /// The size of the replica; 0 if it is unknown.
        package var bytes: UInt64
        /// A node that could not get it recently, and is left out.
        package var failed: NodeID?
        /// The nodes that have failed to take this replica, in the order of their failures. A repair prefers nodes
        /// outside this list.
        var tried: [NodeID] = []

        package init(bytes: UInt64 = 0, failed: NodeID? = nil) {
            self.bytes = bytes
            self.failed = failed
        }
    }

    /// The load of one replica. A node's share of all replicas is rarely a whole number.
    static let loadOfOneReplica = 1000

    package private(set) var hosts: SortedMap<NodeID, Host>
    private let copiesPerNode: Int
    /// How far the numbers of replicas of two nodes may differ. A smaller value would move much data
    /// for little.
    private(set) var slack = 1
    /// Whether no move would make two nodes more even.
    private(set) var isEven = true
    private(set) var hasZones = false
    /// Whether a node gets as many copies as it may at a time.
    private var isOneBusy = false

    package init(hosts: SortedMap<NodeID, Host>, copiesPerNode: Int = .max) {
        self.hosts = hosts
        self.copiesPerNode = copiesPerNode
        recomputeShares()
    }

    // MARK: Counting

    /// Counts a replica that a group wants or no longer wants on a node.
    package mutating func count(_ node: NodeID?, _ gain: Int) {
        if let node { hosts.update(node) { $0.replicas += gain } }
    }

    /// Counts the data of a move, until that ends.
    mutating func countData(from old: NodeID?, to new: NodeID?, bytes: UInt64) {
        if let old, old != new { hosts.update(old) { $0.countOutgoing(bytes: bytes) } }
        if let new { hosts.update(new) { $0.countIncomingReplica(bytes: bytes) } }
    }

    /// Counts a change that was decided.
    package mutating func count(_ choice: Choice, bytes: UInt64 = 0) {
        if choice.why == .leaders, let old = choice.old, let new = choice.new {
            return moveLeader(from: old, to: new)
        }
        count(choice.old, -1)
        count(choice.new, 1)
        countData(from: choice.old, to: choice.new, bytes: bytes)
        recomputeShares()
    }

    /// Counts a leadership that moves.
    mutating func moveLeader(from old: NodeID, to new: NodeID) {
        hosts.update(old) { $0.leads -= 1 }
        hosts.update(new) { host in
            host.leads += 1
            if host.trustToLead == .trial { host.trustToLead = .onTrial }
        }
    }

    /// Ends the pauses of distrusted nodes, because a person asks for moves. Each gets its trial.
    mutating func endPauses() {
        hosts.updateAll { host in
            if host.trust == .paused { host.trust = host.coming == 0 ? .trial : .onTrial }
            if host.trustToLead == .paused { host.trustToLead = .trial }
        }
        recomputeShares()
    }

    /// Computes the share of each node and whether the nodes are even, after their replicas were counted.
    package mutating func recomputeShares() {
        let keeping = hosts.values.filter(\.keeps)
        let all = hosts.values.reduce(0) { $0 + $1.replicas }
        share(all, among: keeping)
        let zone = hosts.values.first?.zone
        hasZones = hosts.hasValue { $0.zone != zone }
        isOneBusy = hosts.hasValue { [copiesPerNode] in $0.coming >= copiesPerNode }
        var (least, most) = (Int.max, Int.min)
        hosts.eachValue { host in
            if host.keeps { most = max(most, host.excess) }
            if host.accepts(bytes: 0), isOpenForBalance(host) { least = min(least, host.excess) }
        }
        slack = max(1, all / max(1, keeping.count * 20))
        isEven = most <= least || most - least <= slack * Self.loadOfOneReplica
    }

    /// Rule 8.8: if all nodes report their space, their shares follow the sizes of their disks.
    private mutating func share(_ all: Int, among keeping: [Host]) {
        let totals = keeping.compactMap(\.disk?.space.total)
        // Sizes count in sixteenths of the smallest disk, so small differences and absurd values
        // change little.
        let unit = totals.count == keeping.count ? totals.min().map { max(1, $0 / 16) } : nil
        func weight(_ host: Host) -> Int {
            guard let unit, let total = host.disk?.space.total else { return 16 }
            return Int(min(total / unit, 256))
        }
        let weights = max(1, keeping.reduce(0) { $0 + weight($1) })
        hosts.updateAll { $0.share = all * Self.loadOfOneReplica * weight($0) / weights }
    }

    /// Whether balance may give the host a replica. The host needs a free place for a copy. If any node is at its
    /// limit of copies, the host must also be a whole replica below its share.
    func isOpenForBalance(_ host: borrowing Host) -> Bool {
        host.coming < copiesPerNode && (!isOneBusy || host.excess <= -Self.loadOfOneReplica)
    }

    // MARK: Members

    /// Whether a group may keep its replicas on that node. An unknown node has not been heard yet, and
    /// nothing speaks against it.
    package func keeps(_ node: NodeID) -> Bool { hosts.look(node) { $0.keeps } ?? true }

    /// Whether the member may stay: its node keeps its replicas, and still has the disk of that member.
    func keeps(_ member: Member) -> Bool {
        hosts.look(member.node) { $0.keepsReplica(member) } ?? true
    }

    /// Whether a member's disk was lost, and its node can get the replica again on the new one.
    func canReturn(_ member: Member) -> Bool {
        hosts.look(member.node) { $0.takes && !member.isOn($0.store) } ?? false
    }

    /// Whether a learner can become a replica.
    func canBecomeReplica(_ member: Member) -> Bool {
        hosts.look(member.node) {
            $0.takes && member.isOn($0.store) && $0.disk?.isNearlyFull != true
        } ?? false
    }

    /// Whether a member belongs to the group as it is.
    func isWanted(_ member: Member) -> Bool {
        if member.role == .voter { return keeps(member) }
        return hosts.look(member.node) { $0.keepsLearners && member.isOn($0.store) } ?? true
    }

    /// Whether the member can vote: its node is up, with the member's disk.
    func votes(_ member: Member) -> Bool {
        hosts.look(member.node) { $0.votes(as: member) } ?? false
    }

    func zone(of node: NodeID) -> String { hosts.look(node) { $0.zone } ?? "" }

    func excess(of node: NodeID) -> Int { hosts.look(node) { $0.excess } ?? 0 }

    /// The best node for a replica; nil if none can take it. The lowest rank wins. Among equal ranks, the zone with
    /// the fewest remaining replicas wins, and then the node with the lowest `excess`.
    ///
    /// - Parameter rank: returns nil to leave the node out.
    func newcomer(
        beside rest: [NodeID], to replicaNodes: [NodeID], _ demand: Demand,
        rank: (NodeID, borrowing Host) -> Int?
    ) -> NodeID? {
        let zones = rest.map(zone)
        var best: (node: NodeID, order: (Int, Int, Int))?
        for (index, node) in hosts.keys.enumerated() {
            let order = hosts.look(at: index) { host -> (Int, Int, Int)? in
                guard host.accepts(bytes: demand.bytes), let rank = rank(node, host) else {
                    return nil
                }
                let zone = host.zone
                return (rank, zones.count { $0 == zone }, host.excess)
            }
            guard let order, !replicaNodes.contains(node), node != demand.failed else { continue }
            if let best, best.order <= order { continue }
            best = (node, order)
        }
        return best?.node
    }
}
