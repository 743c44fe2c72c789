import MusterFleet
import MusterModel
import MusterSimulation

/// One group of the model with the disks of its servers. Tests advance it step by step.
final class GroupWorld {
    var group: SimulatedGroup
    var disks = SimulatedGroup.Disks()
    var away: Set<NodeID> = []
    var now: Timestamp = .zero
    var speed = SimulatedGroup.Speed()
    /// The known leaders by term.
    private(set) var leaders: [UInt64: NodeID] = [:]
    /// The violations that were found.
    private(set) var violations: [String] = []
    private(set) var changes = 0

    init(voters: Int, seed: Capabilities.Seed = .raft, startsAfterAdd: Bool = false) {
        speed.electionTimeout = .milliseconds(100)
        speed.writes = 100
        speed.catchUp = 10_000
        speed.copyRate = 1_000_000
        group = SimulatedGroup(
            id: GroupID(unchecked: "g"),
            capabilities: Capabilities(startsAfterAdd: startsAfterAdd, seed: seed),
            voters: [(Self.name(0), Self.store(0))], commit: 10, bytes: 1_000_000)
        disks[Self.name(0)] = SimulatedGroup.Disk(store: Self.store(0), last: 10, term: 0)
        run(.milliseconds(100))
        for index in 1..<max(1, voters) {
            _ = put(index, .learner)
            run(.milliseconds(200))
            _ = put(index, .voter)
            run(.milliseconds(200))
        }
    }

    static func name(_ index: Int) -> NodeID { NodeID(unchecked: "n\(index)") }
    static func store(_ index: Int) -> StoreID { Identifier(high: 1, low: UInt64(index)) }

    var running: SimulatedGroup.Disks {
        var result = SimulatedGroup.Disks()
        for (node, disk) in disks where !away.contains(node) { result[node] = disk }
        return result
    }

    var voters: [NodeID] { group.members.compactMap { $0.value.role == .voter ? $0.key : nil } }

    /// Gives the node this role in the group, or removes the node from the group.
    func put(_ index: Int, _ role: MemberRole?) -> Bool {
        let (node, store) = (Self.name(index), Self.store(index))
        if disks[node] == nil {
            disks[node] = SimulatedGroup.Disk(store: store, last: 0, term: 0)
        }
        let seat = role.map { SimulatedGroup.Seat(store: store, role: $0) }
        var running = running
        let isWritten = group.change(node, to: seat, &running)
        keep(running)
        return isWritten
    }

    func run(_ duration: Duration) {
        let end = now + duration
        while now < end { step() }
    }

    func step() {
        let before = group
        now = now + .milliseconds(10)
        var running = running
        group.step(to: now, after: .milliseconds(10), speed, &running)
        keep(running)
        check(before)
    }

    /// Restarts the server immediately.
    func restart(_ index: Int) { group.stepDown(Self.name(index)) }

    /// Clears a disk without any notice. A correct system never does this.
    func lose(_ index: Int) {
        disks[Self.name(index)] = SimulatedGroup.Disk(store: Self.store(index), last: 0, term: 0)
    }

    private func keep(_ running: SimulatedGroup.Disks) {
        for (node, disk) in running { disks[node] = disk }
    }

    private func check(_ before: SimulatedGroup) {
        if let leader = group.leader {
            let known = leaders[group.term]
            if let known, known != leader { violations.append("two leaders in \(group.term)") }
            leaders[group.term] = leader
        }
        if group.term < before.term { violations.append("the term decreased") }
        if group.commit < before.commit { violations.append("the commit index decreased") }
        if group.losses > 0 { violations.append("a committed entry was lost") }
        guard group.members != before.members else { return }
        changes += 1
        let names = Set(group.members.keys).union(before.members.keys)
        let different = names.filter { group.members[$0] != before.members[$0] }
        if different.count > 1 { violations.append("two members changed at once") }
        if group.version <= before.version { violations.append("the version did not increase") }
        let having = voters.filter { (disks[$0]?.last ?? 0) >= group.version.index.value }
        if having.count < voters.count / 2 + 1 {
            violations.append("a configuration was committed without a majority of it")
        }
    }
}
