import MusterAllocator
import MusterModel
import MusterTesting
import Testing

/// Rule 8.8 on random clusters.
@Suite struct SpacePropertyTests {
    private static let seeds: ClosedRange<UInt64> = 1...25

    @Test(arguments: seeds)
    func `one wrong report moves nothing`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let atRest = SpaceWorld.random(&random)
        let machine = random.pick(atRest.machines.count)
        let right = atRest.space(machine)
        for wrong in [
            DiskSpace(free: 0, total: 0), DiskSpace(free: 0, total: right.total),
            DiskSpace(free: right.total, total: right.total),
            DiskSpace(free: right.free >> 10, total: right.total >> 10),
            DiskSpace(free: right.free << 10, total: right.total << 10),
        ] {
            var world = atRest
            world.run(minutes: 1, wrongReports: [machine: wrong])
            world.run(minutes: 2)
            #expect(world.moves.isEmpty, "\(wrong)")
        }
    }

    @Test(arguments: seeds)
    func `a node whose space is unknown moves almost nothing`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        var world = SpaceWorld.random(&random)
        // The estimate needs a known disk that is as large, and one that is as small.
        let bySize = world.machines.indices.sorted {
            world.machines[$0].total < world.machines[$1].total
        }
        let machine = random.one(of: Array(bySize.dropFirst().dropLast()))
        world.machines[machine].reportsSpace = false
        world.state.nodes.update(VotingGroup.name(machine)) { $0.space = nil }
        world.run(minutes: 2)
        #expect(world.moves.count <= 3)
    }

    @Test(arguments: seeds)
    func `a full disk costs a small multiple of the least bytes that would do`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        var world = SpaceWorld.random(&random)
        let machine = random.pick(world.machines.count)
        world.freeingDelay = .seconds(60 * random.pick(6))
        world.fill(machine, toPercent: 91 + random.pick(5))
        let least = Self.leastSum(
            of: world.movableSizes(on: machine), reaching: world.excess(machine))
        world.run(minutes: 10)
        let left = world.moves.filter { $0.source == machine }.reduce(0) { $0 + $1.size }
        #expect(left <= 2 * least)
        // Other nodes may then even out their numbers of replicas.
        #expect(world.sizeMoved <= 4 * least)
    }

    @Test(arguments: seeds)
    func `a disk stays nearly full only if no move can help, and then has an obstacle`(seed: UInt64)
    {
        var random = SeededGenerator(seed: seed)
        var world = SpaceWorld.random(&random)
        for machine in world.machines.indices {
            world.fill(machine, toPercent: random.one(of: [0, 80, 84, 88, 92, 98]))
        }
        world.state.policy?.placement = .observe
        world.run(minutes: 3)
        for machine in world.machines.indices {
            let isStuck = world.excess(machine) > 0 && world.movableSizes(on: machine).isEmpty
            #expect((world.obstacle(on: machine) != nil) == isStuck)
        }
        world.state.policy?.placement = .act
        world.run(minutes: 2)
        for machine in world.machines.indices where world.excess(machine) > 0 {
            #expect(world.movableSizes(on: machine) == [])
            #expect(world.obstacle(on: machine) != nil)
        }
    }

    @Test(arguments: seeds)
    func `new nodes take about half of the bytes from as many full ones`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let zones = random.one(of: [["", "", ""], ["a", "b", "c"]])
        var world = SpaceWorld(zones.map { .init(zone: $0) })
        for _ in 0..<30 { world.addGroup(size: 1, on: [0, 1, 2]) }
        while world.used(0) < 840 { world.addGroup(size: 10 + random.pick(50), on: [0, 1, 2]) }
        let least = 3 * world.used(0) / 2
        for zone in zones { world.add(.init(zone: zone)) }
        world.run(minutes: 2)
        let percents = world.machines.indices.map(world.percentUsed)
        #expect(percents.allSatisfy { (30...60).contains($0) }, "\(percents)")
        #expect(world.sizeMoved <= least * 5 / 4)
    }

    /// The least sum of some sizes that reaches the goal; the sum of all if none does.
    private static func leastSum(of sizes: [Int], reaching goal: Int) -> Int {
        let sums = sizes.reduce(into: Set([0])) { sums, size in
            sums.formUnion(sums.map { $0 + size })
        }
        return sums.filter { $0 >= goal }.min() ?? sizes.reduce(0, +)
    }
}
