import MusterAllocator
import MusterModel
import MusterReports
import MusterState
import MusterTesting
import MusterVerdicts
import MusterWire
import Testing

/// Disks and replicas around the real reports, allocator and fold. Every move succeeds at once, and
/// agents report once a minute. Sizes are in gigabytes.
struct SpaceWorld {
    struct Machine {
        var zone = ""
        var total = 1000
        /// What is on the disk besides replicas.
        var otherData = 0
        var reportsSpace = true
    }

    var state = ClusterState(id: ClusterID(unchecked: "c"), genesis: .zero)
    var machines: [Machine] = []
    /// How long the engine keeps the data of a replica that has left.
    var freeingDelay = Duration.zero
    /// Whether both nodes report the effect of a move before that move ends, as during a long copy.
    var reportsDuringMoves = false
    var moves: [(source: Int, target: Int, size: Int)] = []
    private(set) var groups: [(size: Int, machines: [Int])] = []
    private var leftovers: [(machine: Int, size: Int, until: Timestamp)] = []

    init(_ machines: [Machine]) {
        var policy = Policy()
        (policy.replicas, policy.placement) = (3, .act)
        (state.policy, state.at) = (policy, VotingGroup.now)
        for machine in machines { add(machine) }
    }

    /// A cluster at rest with disks of several sizes, many small replicas and a few large ones.
    static func random(_ random: inout SeededGenerator) -> SpaceWorld {
        let (count, zones) = (4 + random.pick(5), random.one(of: [1, 3, 4]))
        var world = SpaceWorld(
            (0..<count).map {
                Machine(zone: "z\($0 % zones)", total: random.one(of: [2000, 2000, 3000, 8000]))
            })
        for _ in 0..<15 + random.pick(20) {
            let size = 1 + random.pick(random.happens(perMille: 150) ? 200 : 20)
            world.addGroup(size: size, on: Array((0..<count).shuffled(using: &random).prefix(3)))
        }
        world.run(minutes: 2)
        world.moves = []
        return world
    }

    mutating func add(_ machine: Machine) {
        let up = NodeUp(
            identity: Self.identity(machines.count), boot: Identifier(high: 2, low: 2),
            role: .voter, blank: true, engine: nil, address: "", zone: machine.zone,
            groupsVersion: 1, groups: [])
        var node = NodeState(up, at: .zero)
        node.isAdmitted = true
        state.nodes[up.identity.node] = node
        machines.append(machine)
    }

    mutating func addGroup(size: Int, on machines: [Int]) {
        groups.append((size, machines))
        storeGroup(groups.count - 1)
    }

    /// Adds other data to the disk, until it is so full.
    mutating func fill(_ machine: Int, toPercent percent: Int) {
        let wanted = machines[machine].total * percent / 100
        machines[machine].otherData += max(0, wanted - used(machine))
    }

    /// - Parameter wrongReports: what some machines report instead of their space.
    mutating func run(minutes: Int, wrongReports: [Int: DiskSpace] = [:]) {
        for _ in 0..<minutes {
            state.at = state.at + .seconds(60)
            for machine in machines.indices {
                report(wrongReports[machine] ?? space(machine), of: machine)
            }
            settle()
        }
    }

    private mutating func report(_ space: DiskSpace, of machine: Int) {
        guard machines[machine].reportsSpace else { return }
        var report = GroupsReport(observer: Self.identity(machine), groups: [])
        report.space = space
        for event in NodeReports(situation).eventsForChangedSizes(in: report) {
            state.apply(event, id: .zero)
        }
    }

    // MARK: Questions

    var sizeMoved: Int { moves.reduce(0) { $0 + $1.size } }

    func used(_ machine: Int) -> Int {
        let replicas = groups.filter { $0.machines.contains(machine) }.map(\.size)
        let kept = leftovers.filter { $0.machine == machine && state.at < $0.until }.map(\.size)
        return (replicas + kept).reduce(machines[machine].otherData, +)
    }

    func percentUsed(_ machine: Int) -> Int { used(machine) * 100 / machines[machine].total }

    /// By how much the disk is beyond the mark of a nearly full disk.
    func excess(_ machine: Int) -> Int { max(0, used(machine) - machines[machine].total * 9 / 10) }

    func space(_ machine: Int) -> DiskSpace {
        let total = machines[machine].total
        return DiskSpace(
            free: UInt64(max(0, total - used(machine))) << 30, total: UInt64(total) << 30)
    }

    /// The sizes of the replicas that could leave, found without the allocator.
    func movableSizes(on source: Int) -> [Int] {
        groups.filter { size, members in
            func neighbours(of machine: Int) -> Int {
                members.count { $0 != source && machines[$0].zone == machines[machine].zone }
            }
            return members.contains(source)
                && machines.indices.contains { target in
                    !members.contains(target) && neighbours(of: target) <= neighbours(of: source)
                        && used(target) + size < machines[target].total * 85 / 100
                }
        }.map(\.size)
    }

    func obstacle(on machine: Int) -> ReliefChooser.Obstacle? {
        ReliefChooser(Allocator(situation).placement)
            .obstacle(toRelieving: VotingGroup.name(machine), in: state)
    }

    // MARK: Moves

    private var situation: Situation { Situation(state, evidence: Evidence(), at: state.at) }

    private static func identity(_ machine: Int) -> NodeIdentity {
        VotingGroup.identity(VotingGroup.name(machine))
    }

    private mutating func settle() {
        for _ in 0..<200 {
            var events: [Event] = []
            MoveScheduler(Allocator(situation)).evaluate { _, verdict in
                events = verdict.events
                return false
            }
            if events.isEmpty { return }
            for case .move(.started(let group, let move, _)) in events { carryOut(move, in: group) }
        }
        Issue.record("the moves do not end")
    }

    private mutating func carryOut(_ move: Move, in group: GroupID) {
        guard let index = state.groups.place(holding: group),
            let source = move.oldNode.flatMap(state.nodes.place(holding:)),
            let target = move.newNode.flatMap(state.nodes.place(holding:))
        else {
            Issue.record("\(group) changes its size")
            return
        }
        state.apply(.move(.started(group, move, proofs: [])), id: .zero)
        groups[index].machines.replace([source], with: [target])
        leftovers.append((source, groups[index].size, state.at + freeingDelay))
        if reportsDuringMoves {
            for machine in [source, target] { report(space(machine), of: machine) }
        }
        state.apply(.move(.ended(group, nil)), id: .zero)
        storeGroup(index)
        moves.append((source, target, groups[index].size))
        #expect(percentUsed(target) <= 85, "a move has filled its target")
    }

    private mutating func storeGroup(_ index: Int) {
        let members = groups[index].machines.sorted().map(Self.identity).map {
            Member(node: $0.node, store: $0.store, role: .voter)
        }
        var group = GroupState()
        (group.desired, group.bytes) = (3, UInt64(groups[index].size) << 30)
        group.configuration = GroupState.Configuration(
            version: ConfigurationVersion(term: Term(1), index: LogIndex(1)), members: members,
            pending: false)
        state.groups[GroupID(unchecked: "g\(1000 + index)")] = group
    }
}
