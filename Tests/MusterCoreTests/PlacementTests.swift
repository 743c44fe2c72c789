import MusterAllocator
import MusterModel
import MusterState
import MusterTesting
import Testing

/// The placement of replicas, tried on all small clusters and on random large ones.
@Suite struct PlacementTests {
    @Test func `every small cluster ends with the best placement`() {
        var (random, tried) = (SeededGenerator(seed: 1), 0)
        for count in 1...5 {
            let nodes = PlacedCluster.names(count)
            let groups = Self.subsets(of: nodes, upTo: 4)
            for zones in Self.zones(count) {
                for lost in 0..<min(count, 3) {
                    for (index, first) in groups.enumerated() {
                        for second in groups[index...] {
                            var cluster = PlacedCluster(nodes, zones, replicas: 3)
                            for node in nodes.prefix(lost) {
                                cluster.lose(node, isUp: random.happens(perMille: 500))
                            }
                            cluster.groups = [first, second]
                            cluster.settle(&random)
                            #expect(
                                cluster.mistake == nil, "\(first) \(second) of \(nodes), \(zones)")
                            tried += 1
                        }
                    }
                }
            }
        }
        #expect(tried > 30_000)
    }

    @Test func `a group with too many replicas gives up that of a suspect node first`() {
        let nodes = PlacedCluster.names(4)
        for suspect in nodes {
            var hosts = SortedMap<NodeID, Placement.Host>()
            for node in nodes {
                hosts[node] = Placement.Host(
                    store: Identifier(high: 0, low: 1), zone: "", mayKeepReplicas: true,
                    canReceiveReplicas: node != suspect, isUp: true)
            }
            #expect(
                RepairChooser(Placement(hosts: hosts)).repairMove(for: nodes, wantedReplicas: 3)?
                    .source == suspect)
        }
    }

    @Test func `a death moves only what was lost, and a new node gets no more than its share`() {
        var random = SeededGenerator(seed: 7)
        for _ in 0..<12 {
            let zones = [1, 3, 5].randomElement(using: &random) ?? 1
            let count = 6 + Int(random.next() % 20)
            let nodes = PlacedCluster.names(count)
            var cluster = PlacedCluster(
                nodes, nodes.indices.map { "z\($0 % zones)" }, replicas: 3)
            cluster.groups = Array(repeating: [], count: 60 + Int(random.next() % 100))
            cluster.settle(&random)
            #expect(cluster.mistake == nil)

            let dead = nodes[Int(random.next() % UInt64(count))]
            let lost = cluster.count(dead)
            cluster.lose(dead, isUp: false)
            let moved = cluster.settle(&random)
            #expect(cluster.mistake == nil)
            #expect(lost <= moved && moved <= lost + lost / 2 + 2, "\(moved) moves for \(lost)")

            let share = cluster.groups.count * 3 / count
            cluster.add(NodeID(unchecked: "new"), zone: "z0")
            let taken = cluster.settle(&random)
            #expect(cluster.mistake == nil)
            #expect(taken <= share * 2 + 2, "\(taken) moves for a share of \(share)")
        }
    }

    @Test func `a lost replica stays a member while no other node can take its place`() {
        var cluster = PlacedCluster(PlacedCluster.names(3), ["", "", ""], replicas: 3)
        cluster.groups = [PlacedCluster.names(3)]
        cluster.lose(NodeID(unchecked: "n1"), isUp: false)
        var random = SeededGenerator(seed: 1)
        #expect(cluster.settle(&random) == 0)
        cluster.add(NodeID(unchecked: "n4"), zone: "")
        #expect(cluster.settle(&random) == 1)
        #expect(cluster.groups == [["n2", "n3", "n4"].map(NodeID.init(unchecked:))])
    }

    private static func subsets(of nodes: [NodeID], upTo most: Int) -> [[NodeID]] {
        (1..<1 << nodes.count).map { bits in
            nodes.indices.filter { bits >> $0 & 1 == 1 }.map { nodes[$0] }
        }.filter { $0.count <= most }
    }

    /// Every way to distribute the nodes over three zones, apart from their order.
    private static func zones(_ count: Int) -> [[String]] {
        var found: [[String]] = [[]]
        for _ in 0..<count {
            found = found.flatMap { start in
                ["x", "y", "z"].filter { $0 >= start.last ?? "x" }.map { start + [$0] }
            }
        }
        return found
    }
}

/// The wanted replicas of groups, without anything that carries the changes out.
private struct PlacedCluster {
    private let replicas: Int
    private var placement: Placement
    private var hosts = SortedMap<NodeID, Placement.Host>()
    var groups: [[NodeID]] = []
    /// Whether a change was no improvement.
    private var isEndless = false

    static func names(_ count: Int) -> [NodeID] {
        (1...count).map { NodeID(unchecked: $0 < 10 ? "n\($0)" : "o\($0)") }
    }

    init(_ nodes: [NodeID], _ zones: [String], replicas: Int) {
        self.replicas = replicas
        placement = Placement(hosts: hosts)
        for (node, zone) in zip(nodes, zones) { add(node, zone: zone) }
    }

    mutating func add(_ node: NodeID, zone: String) {
        hosts[node] = Placement.Host(
            store: Identifier(high: 0, low: 1), zone: zone, mayKeepReplicas: true,
            canReceiveReplicas: true, isUp: true)
    }

    mutating func lose(_ node: NodeID, isUp: Bool) {
        hosts.update(node) {
            ($0.mayKeepReplicas, $0.canReceiveReplicas, $0.isUp) = (false, false, isUp)
        }
    }

    func count(_ node: NodeID) -> Int { groups.count { $0.contains(node) } }

    /// Repairs the groups in a random order, then balances them.
    ///
    /// - Returns: the number of changes.
    @discardableResult
    mutating func settle(_ random: inout SeededGenerator) -> Int {
        placement = Placement(hosts: hosts)
        for node in groups.joined() { placement.adjustReplicaCount(node, 1) }
        placement.recomputeFairShares()
        var changes = 0
        while true {
            let before = changes
            for index in groups.indices.shuffled(using: &random) {
                if let change = RepairChooser(placement).repairMove(
                    for: groups[index], wantedReplicas: replicas)
                {
                    make(change, index, &changes)
                }
            }
            if isEndless { return changes }
            if changes > before { continue }
            for index in groups.indices.shuffled(using: &random) {
                if let change = BalanceChooser(placement).balancingMove(groups[index], of: replicas)
                {
                    make(change, index, &changes)
                }
            }
            if changes == before { return changes }
        }
    }

    private mutating func make(
        _ change: Placement.ChosenMove, _ index: Int, _ changes: inout Int
    ) {
        let before = cost(of: index)
        groups[index].removeAll { $0 == change.source }
        if let new = change.target { groups[index].append(new) }
        groups[index].sort()
        placement.applyMove(change)
        changes += 1
        if !cost(of: index).lexicographicallyPrecedes(before) { isEndless = true }
    }

    /// What every change lowers: the group's missing replicas, its size, its crowded zones, and the
    /// difference between nodes. So placement always ends.
    private func cost(of index: Int) -> [Int] {
        let group = groups[index]
        let missing = max(0, replicas - group.count { hosts[$0]?.mayKeepReplicas ?? false })
        var loads: [NodeID: Int] = [:]
        for node in groups.joined() { loads[node, default: 0] += 1 }
        return [missing, group.count, squares(group), loads.values.reduce(0) { $0 + $1 * $1 }]
    }

    /// What is wrong with the final placement; nil if nothing is.
    var mistake: String? {
        if isEndless { return "a change was no improvement" }
        let able = hosts.filter { $0.value.mayKeepReplicas }
        for group in groups {
            let here = group.filter { hosts[$0]?.mayKeepReplicas ?? false }
            if here.count != min(replicas, able.count) { return "\(group) has too few" }
            if here.count == replicas && group.count > here.count {
                return "\(group) has too many"
            }
            if here.count == replicas && squares(here) > evenest(able.map(\.value.zone)) {
                return "\(group) crowds a zone"
            }
        }
        guard Set(able.map(\.value.zone)).count == 1, able.count > replicas else {
            return nil
        }
        let counts = able.map { count($0.key) }
        let slack = max(1, groups.joined().count / (able.count * 20))
        return (counts.max() ?? 0) - (counts.min() ?? 0) > slack ? "uneven: \(counts)" : nil
    }

    private func squares(_ group: [NodeID]) -> Int {
        var counts: [String: Int] = [:]
        for node in group { counts[hosts[node]?.zone ?? "", default: 0] += 1 }
        return counts.values.reduce(0) { $0 + $1 * $1 }
    }

    /// The lowest possible sum of squares of replicas in a zone.
    private func evenest(_ zones: [String]) -> Int {
        var (room, used): ([String: Int], [String: Int]) = ([:], [:])
        for zone in zones { room[zone, default: 0] += 1 }
        for _ in 0..<replicas {
            let free = room.keys.sorted().filter { used[$0, default: 0] < room[$0, default: 0] }
            guard let zone = free.min(by: { used[$0, default: 0] < used[$1, default: 0] }) else {
                break
            }
            used[zone, default: 0] += 1
        }
        return used.values.reduce(0) { $0 + $1 * $1 }
    }
}
