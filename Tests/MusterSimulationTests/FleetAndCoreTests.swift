import MusterFleet
import MusterModel
import MusterSimulation
import MusterState
import MusterTesting
import Testing

@Suite struct FleetAndCoreTests {
    /// Engines with external copies, with Raft snapshots, and with members that start after their
    /// addition.
    static let engines = [
        Capabilities(seed: .external, learnersMax: 2),
        Capabilities(seed: .raft, learnersMax: 2),
        Capabilities(startsAfterAdd: true, seed: .raft, addNeedsAllVoters: true),
    ]
    private let names = FleetRun.names

    @Test(arguments: engines)
    func `nodes join under load and all of them become voters`(engine: Capabilities) {
        let run = FleetRun(engine)
        run.fleet.speed.writes = 2000
        #expect(run.form(3), "\(run.events.suffix(20))")
        run.fleet.start(names[3])
        #expect(run.run(.seconds(60)) { $0.vote(4) && $0.state.changes.isEmpty })
        #expect(run.state.membership(of: names[3]) == .member)
        #expect(run.violations.isEmpty)
    }

    @Test(arguments: engines)
    func `a dead voter is removed after the delay and not earlier`(engine: Capabilities) {
        let run = FleetRun(engine)
        #expect(run.form(4))
        run.fleet.stop(names[3], announced: false)
        let died = run.fleet.now
        #expect(run.run(.seconds(30)) { !$0.isInside(self.names[3]) })
        #expect(run.fleet.now - died >= .seconds(3))
        #expect(run.run(.seconds(10)) { $0.state.membership(of: self.names[3]) == .removed })
        #expect(run.vote(3))
        #expect(run.violations.isEmpty)
    }

    @Test(arguments: engines)
    func `a leader that an operator removes stays out of the groups, also after a restart`(
        engine: Capabilities
    ) throws {
        let run = FleetRun(engine)
        #expect(run.form(4))
        let leader = try #require(run.fleet.groups[FleetRun.groups[0]]?.leader)
        run.ask(.remove(node: leader))
        #expect(run.run(.seconds(60)) { $0.state.membership(of: leader) == .removed })
        #expect(!run.isInside(leader))
        #expect(run.fleet.nodes[leader]?.servers.allSatisfy { !$0.value.isRunning } == true)
        run.fleet.stop(leader, announced: false)
        run.fleet.start(leader)
        run.run(.seconds(10))
        #expect(!run.isInside(leader))
        #expect(run.violations.isEmpty)
    }

    @Test(arguments: engines)
    func `a node that restarts during its join completes the join`(engine: Capabilities) {
        let run = FleetRun(engine)
        #expect(run.form(3))
        run.fleet.grow(to: 20_000_000)
        run.fleet.start(names[3])
        run.run(.milliseconds(400))
        run.fleet.stop(names[3], announced: false)
        run.run(.milliseconds(400))
        run.fleet.start(names[3])
        #expect(run.run(.seconds(120)) { $0.vote(4) }, "\(run.events.suffix(20))")
        #expect(run.violations.isEmpty)
    }

    @Test(arguments: engines)
    func `a join is completed although the leader restarts several times`(
        engine: Capabilities
    ) {
        let run = FleetRun(engine)
        #expect(run.form(3))
        run.fleet.start(names[3])
        for _ in 0..<6 {
            let leader = run.fleet.groups[FleetRun.groups[0]]?.leader ?? names[0]
            run.fleet.stop(leader, announced: false)
            run.run(.milliseconds(100))
            run.fleet.start(leader)
            run.run(.milliseconds(900))
        }
        #expect(run.run(.seconds(120)) { $0.vote(4) && $0.state.changes.isEmpty })
        #expect(run.violations.isEmpty)
    }

    @Test(arguments: 0..<9 as Range<UInt64>)
    func `random restarts and requests cause no lost entry and no lost majority`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let run = FleetRun(Self.engines[Int(seed % 3)], seed: seed)
        #expect(run.form(3))
        for _ in 0..<400 {
            run.causeRandomEvent(&random)
            run.run(.milliseconds(60))
        }
        for node in names where run.fleet.nodes[node]?.isUp == false { run.start(node) }
        // A node that restarted too often is not promoted for up to half an hour.
        let isCalm = run.run(.seconds(2400)) { $0.isCalm }
        #expect(isCalm, "\(run.state.changes)")
        #expect(run.violations.isEmpty)
    }

    @Test(arguments: 0..<6 as Range<UInt64>)
    func `randomly lost disks cause no lost entry and no lost majority`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let run = FleetRun(Self.engines[Int(seed % 3)], seed: seed)
        #expect(run.form(3))
        for _ in 0..<300 {
            run.causeRandomEvent(&random)
            let node = names[Int(random.next() % 5)]
            if random.happens(perMille: 50), run.fleet.nodes[node]?.isUp == false {
                run.fleet.wipe(node)
            }
            run.run(.milliseconds(60))
        }
        #expect(run.violations.isEmpty)
    }
}
