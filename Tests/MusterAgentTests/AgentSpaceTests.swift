import MusterAgent
import MusterModel
import MusterWire
import Testing

/// What an agent reports about space, and when.
struct AgentSpaceTests {
    private func told(_ world: AgentWorld) -> [GroupsReport] {
        world.facts.compactMap {
            if case .groupObserved(let report) = $0, report.groups.isEmpty { report } else { nil }
        }
    }

    private func wait(_ world: inout AgentWorld, observations: Int) {
        for _ in 0..<observations { world.wait(world.loop.settings.observationInterval) }
    }

    @Test func `an agent whose engine tells no space reports none`() {
        var world = AgentWorld()
        world.begin()
        wait(&world, observations: 40)
        #expect(told(world).isEmpty)
    }

    @Test func `the bytes of a snapshot are in the heartbeats`() {
        var world = AgentWorld()
        let copy = CopyProgress(group: GroupID(unchecked: "g1"), bytes: 7, bytesTotal: nil)
        world.observation.copies = [copy]
        world.begin()
        wait(&world, observations: 3)
        let told = world.log.compactMap {
            if case .heartbeat(let beat) = $0.content { beat.copies } else { nil }
        }
        #expect(told.last == [copy])
    }

    @Test func `the space and the sizes of the groups that the node leads are reported regularly`()
    {
        var world = AgentWorld()
        world.begin()
        let names = (100..<400).map { GroupID(unchecked: "g\($0)") }
        world.observation.groups = names.enumerated().map { index, name in
            GroupReport(
                group: name, state: index < 250 ? .leader : .follower, term: Term(1), leader: nil,
                applied: nil, view: nil)
        }
        world.observation.sizes = names.map { ReplicaSize(group: $0, bytes: 1 << 30) }
        world.observation.space = DiskSpace(free: 5, total: 10)
        wait(&world, observations: 20)
        #expect(told(world).map(\.sizes.count) == [100, 100, 50])
        #expect(told(world).flatMap(\.sizes).map(\.group) == Array(names.prefix(250)))
        world.observation.space = DiskSpace(free: 4, total: 10)
        wait(&world, observations: 20)
        #expect(told(world).compactMap(\.space?.free) == [5, 4])
    }
}
