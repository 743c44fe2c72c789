package import MusterModel

/// Which nodes should have the replicas of a group.
///
/// It looks at one group and changes at most one replica, so every answer sees all earlier ones, and
/// there is no global plan that could become outdated. Each change lowers the same cost: missing and
/// lost replicas, too many, crowded zones, uneven nodes. So this always ends.
package struct Placement: Sendable {
    /// What placement has to know about a node.
    package struct Host: Hashable, Sendable {
        /// Its present disk.
        package var store: StoreID
        /// Nodes without a zone share the empty one.
        package var zone: String
        /// Whether it keeps the replicas that it has.
        package var keeps: Bool
        /// Whether it can get more replicas now.
        package var takes: Bool
        /// Whether it can still vote.
        package var isUp: Bool
        /// Whether its replicas are given up even if no other node can take them.
        package var isGivenUp = false
        /// Whether its learners are wanted as they are, because the node should not vote.
        package var keepsLearners = false
        /// How many groups want a replica on it.
        package var replicas = 0
        /// How many groups it leads.
        package var leads = 0

        package init(store: StoreID, zone: String, keeps: Bool, takes: Bool, isUp: Bool) {
            self.store = store
            self.zone = zone
            self.keeps = keeps
            self.takes = takes
            self.isUp = isUp
        }
    }

    /// One replica that moves, comes or goes, or a leadership that moves.
    package struct Choice: Hashable, Sendable {
        /// The node that loses the replica; nil: the group gets one more.
        package var old: NodeID?
        /// The node that gets it; nil: the group gets one less.
        package var new: NodeID?
        package var why: Move.Why
    }

    package private(set) var hosts: SortedMap<NodeID, Host>
    /// How far the numbers of replicas of two nodes may differ. A smaller value would move much data
    /// for little.
    private var slack = 1
    /// Whether no two nodes differ by more than that.
    private var isEven = true
    private var hasZones = false

    package init(hosts: SortedMap<NodeID, Host>) {
        self.hosts = hosts
        settle()
    }

    /// Counts a replica that a group wants or no longer wants on a node.
    package mutating func count(_ node: NodeID?, _ gain: Int) {
        if let node { hosts.update(node) { $0.replicas += gain } }
    }

    /// Counts a change that was decided.
    package mutating func count(_ choice: Choice) {
        if choice.why == .leaders, let old = choice.old, let new = choice.new {
            return moveLeader(from: old, to: new)
        }
        count(choice.old, -1)
        count(choice.new, 1)
        settle()
    }

    /// Counts a group that the node leads.
    package mutating func countLeader(_ node: NodeID?) {
        if let node { hosts.update(node) { $0.leads += 1 } }
    }

    /// Counts a leadership that moves.
    package mutating func moveLeader(from old: NodeID, to new: NodeID) {
        hosts.update(old) { $0.leads -= 1 }
        hosts.update(new) { $0.leads += 1 }
    }

    /// Compares the nodes, after their replicas were counted.
    package mutating func settle() {
        var (able, all, least, most) = (0, 0, Int.max, 0)
        let zone = hosts.values.first?.zone
        hasZones = false
        hosts.eachValue { host in
            if host.keeps { able += 1 }
            all += host.replicas
            if host.keeps { most = max(most, host.replicas) }
            if host.takes { least = min(least, host.replicas) }
            if host.zone != zone { hasZones = true }
        }
        slack = max(1, all / max(1, able * 20))
        isEven = most <= least || most - least <= slack
    }

    /// Whether a group may keep its replicas on that node. An unknown node has not been heard yet, and
    /// nothing speaks against it.
    package func keeps(_ node: NodeID) -> Bool { hosts.look(node) { $0.keeps } ?? true }

    /// The same for one member, which also needs its disk.
    func keeps(_ member: Member) -> Bool {
        hosts.look(member.node) { $0.keeps && member.isOn($0.store) } ?? true
    }

    /// Whether a member's disk was lost, and its node can get the replica again on the new one.
    func canReturn(_ member: Member) -> Bool {
        hosts.look(member.node) { $0.takes && !member.isOn($0.store) } ?? false
    }

    /// Whether a learner can become a replica.
    func canVote(_ member: Member) -> Bool {
        hosts.look(member.node) { $0.takes && member.isOn($0.store) } ?? false
    }

    /// Whether a member belongs to the group as it is.
    func isWanted(_ member: Member) -> Bool {
        if member.role == .voter { return keeps(member) }
        return hosts.look(member.node) { $0.keepsLearners && member.isOn($0.store) } ?? true
    }

    // MARK: Repair

    /// The most useful change of a group that lacks a replica, has a lost one or too many; nil if there
    /// is none.
    ///
    /// - Parameters:
    ///   - group: the nodes that have its replicas, in order.
    ///   - replicas: how many it should have.
    ///   - learner: a node that has a part of the data already, and gets the next replica.
    ///   - failed: a node that could not get the group's replica recently.
    ///   - mute: the members that cannot vote.
    package func repair(
        _ group: [NodeID], to replicas: Int, with learner: NodeID? = nil,
        without failed: NodeID? = nil, mute: [NodeID] = []
    ) -> Choice? {
        // Members that cannot vote leave first.
        let lost =
            group.first { !keeps($0) && (hosts[$0]?.isUp == false || mute.contains($0)) }
            ?? group.first { !keeps($0) }
        let kept = group.count { keeps($0) }
        if kept < replicas {
            // A member that can still vote leaves when the group has enough others.
            let isNeeded = group.count < replicas && lost.map { hosts[$0]?.isUp ?? false } ?? false
            let old = isNeeded ? nil : lost
            let rest = group.filter { $0 != old }
            let new = learner ?? newcomer(beside: rest, to: group, without: failed)
            if let new {
                return Choice(old: old, new: new, why: lost == nil ? .missing : .lost)
            }
            // A lost replica stays a member if no node can take its place: its node may return.
            guard let lost, hosts[lost]?.isGivenUp ?? false, group.count > 1 else { return nil }
            return Choice(old: lost, new: nil, why: .lost)
        }
        if let lost { return Choice(old: lost, new: nil, why: .lost) }
        guard group.count > replicas, let worst = fullest(group) else { return nil }
        return Choice(old: worst, new: nil, why: .surplus)
    }

    /// Whether the member can vote: its node is up, with the member's disk.
    func votes(_ member: Member) -> Bool {
        hosts.look(member.node) { $0.isUp && member.isOn($0.store) } ?? false
    }

    /// The emptiest zone of the group first, then the node with the fewest replicas.
    private func newcomer(
        beside rest: [NodeID], to group: [NodeID], without failed: NodeID?
    ) -> NodeID? {
        let zones = rest.map(zone)
        var best: (node: NodeID, crowd: Int, count: Int)?
        for (index, node) in hosts.keys.enumerated() {
            let host = hosts.look(at: index) { $0.takes ? ($0.zone, $0.replicas) : nil }
            guard let (zone, count) = host, !group.contains(node), node != failed else { continue }
            let crowd = zones.count { $0 == zone }
            if let best, (best.crowd, best.count) <= (crowd, count) { continue }
            best = (node, crowd, count)
        }
        return best?.node
    }

    private func fullest(_ group: [NodeID]) -> NodeID? {
        let zones = group.map(zone)
        func rank(_ node: NodeID) -> (Int, Int, Int, NodeID) {
            let zone = zone(of: node)
            let isUp = hosts.look(node) { $0.isUp } ?? false
            return (isUp ? 0 : 1, zones.count { $0 == zone }, count(of: node), node)
        }
        return group.max { rank($0) < rank($1) }
    }

    private func zone(of node: NodeID) -> String { hosts.look(node) { $0.zone } ?? "" }

    private func count(of node: NodeID) -> Int { hosts.look(node) { $0.replicas } ?? 0 }

    // MARK: Balance

    /// A replica that should move because that spreads the zones of the group, or makes the nodes more
    /// even; nil if there is none.
    package func balance(
        _ group: [NodeID], of replicas: Int, without failed: NodeID? = nil
    ) -> Choice? {
        if group.count != replicas || isEven && isSpread(group) { return nil }
        var best: (choice: Choice, spread: Int, even: Int)?
        for node in group {
            let rest = group.filter { $0 != node }
            guard let new = newcomer(beside: rest, to: group, without: failed) else { continue }
            let zones = rest.map(zone)
            let (from, to) = (zone(of: node), zone(of: new))
            let spread = zones.count { $0 == from } - zones.count { $0 == to }
            let even = count(of: node) - count(of: new)
            guard spread > 0 || spread == 0 && even > slack else { continue }
            if let best, (best.spread, best.even) >= (spread, even) { continue }
            let why: Move.Why = spread > 0 ? .zones : .load
            best = (Choice(old: node, new: new, why: why), spread, even)
        }
        return best?.choice
    }

    /// Whether every replica of the group has a zone of its own.
    private func isSpread(_ group: [NodeID]) -> Bool {
        if !hasZones { return true }
        let zones = group.map(zone)
        return zones.indices.allSatisfy { !zones[..<$0].contains(zones[$0]) }
    }

    /// The voter that should lead the group instead; nil if there is none. It leads fewer groups than
    /// the leader, even after it has taken over this one.
    package func leader(of group: [NodeID], insteadOf leader: NodeID) -> NodeID? {
        let now = hosts.look(leader) { $0.leads } ?? 0
        let able = group.filter { node in node != leader && hosts.look(node) { $0.takes } ?? false }
        func leads(_ node: NodeID) -> Int { hosts.look(node) { $0.leads } ?? 0 }
        guard let best = able.min(by: { (leads($0), $0) < (leads($1), $1) }) else { return nil }
        return now - leads(best) > max(1, slack) ? best : nil
    }
}
