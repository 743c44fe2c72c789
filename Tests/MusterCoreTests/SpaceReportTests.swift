import MusterAllocator
import MusterModel
import MusterReports
import MusterVerdicts
import Testing

/// Rules 8.4 and 8.8: what placement makes of the reports about disks.
@Suite struct SpaceReportTests {
    /// Six nodes in three zones. Each has 30 replicas of 10 GB.
    private var world = SpaceWorld("abcabc".map { .init(zone: "\($0)") })

    init() {
        for index in 0..<60 { world.addGroup(size: 10, on: index < 30 ? [0, 1, 2] : [3, 4, 5]) }
    }

    @Test(arguments: [NodeProblem.Code.diskFull, .noSpace, .serverDown])
    mutating func `an empty node gets replicas unless it lacks space`(code: NodeProblem.Code) {
        world.add(.init(zone: "a", reportsSpace: false))
        world.state.nodes.update(VotingGroup.name(6)) {
            $0.problems = [NodeProblem(untyped: code, "")]
        }
        world.run(minutes: 1)
        #expect(world.moves.isEmpty == (code != .serverDown))
    }

    @Test(arguments: [0, 1])
    func `a large node that keeps reporting zeros keeps its share`(rightReports: Int) {
        var world = SpaceWorld(
            (0..<6).map { .init(zone: "z\($0 % 3)", total: $0 < 3 ? 100 : 1000) })
        for index in 0..<110 { world.addGroup(size: 2, on: index < 10 ? [0, 1, 2] : [3, 4, 5]) }
        world.run(minutes: rightReports)
        world.run(minutes: 4, wrongReports: [5: DiskSpace(free: 0, total: 0)])
        #expect(world.moves.isEmpty)
    }

    @Test mutating func `a disk that has grown gets its share when the report has lasted`() {
        world.run(minutes: 1)
        world.machines[0].total = 2000
        world.run(minutes: 2)
        #expect(world.moves.isEmpty)
        world.run(minutes: 1)
        #expect(world.moves.count { $0.target == 0 } > 8)
    }

    @Test(arguments: [(minutes: 10, moves: 3), (minutes: 60, moves: 6)])
    mutating func `the engine has a quarter of an hour to free space`(minutes: Int, moves: Int) {
        world.freeingDelay = .seconds(60 * minutes)
        world.fill(0, toPercent: 93)
        world.run(minutes: 20)
        #expect(world.moves.count == moves)
    }

    @Test func `a report during a move does not send the replica back`() {
        var world = SpaceWorld(Array(repeating: .init(), count: 3) + [.init(otherData: 740)])
        world.reportsDuringMoves = true
        for _ in 0..<8 { world.addGroup(size: 90, on: [0, 1, 2]) }
        world.run(minutes: 10)
        #expect(world.moves.map(\.target) == [3])
    }

    @Test mutating func `a second wrong report gets its own time for a correction`() {
        let full = [0: DiskSpace(free: 0, total: 1000 << 30)]
        world.run(minutes: 1)
        world.run(minutes: 1, wrongReports: [0: DiskSpace(free: 1000 << 30, total: 1000 << 30)])
        world.run(minutes: 2, wrongReports: full)
        #expect(world.moves.isEmpty)
        world.run(minutes: 1, wrongReports: full)
        #expect(!world.moves.isEmpty)
    }

    @Test func `a size counts in the report that first shows its sender as the leader`() {
        let (node, group) = (VotingGroup.name(0), GroupID(unchecked: "new"))
        var report = GroupsReport(observer: VotingGroup.identity(node), groups: [])
        report.sizes = [ReplicaSize(group: group, bytes: 1 << 30)]
        let reports = NodeReports(Situation(world.state, evidence: Evidence(), at: world.state.at))
        #expect(reports.eventsForChangedSizes(in: report).isEmpty)

        let election = Event.group(.leaderObserved(group, leader: node, term: Term(1)))
        #expect(
            reports.eventsForChangedSizes(in: report, after: [election]) == [
                .group(.sizeObserved(group, 1 << 30))
            ])
    }

    @Test mutating func `new data is not taken for space that was already freed`() {
        for expected in [3, 6] {
            world.fill(0, toPercent: 93)
            world.run(minutes: 2)
            #expect(world.moves.count == expected)
        }
    }

    @Test(arguments: [(0, ReliefChooser.Obstacle.sizesUnknown), (100, .noRoomInZone("c"))])
    func `the only node of a zone cannot be relieved`(size: Int, obstacle: ReliefChooser.Obstacle) {
        var world = SpaceWorld("abca".map { .init(zone: "\($0)") })
        world.addGroup(size: size, on: [0, 1, 2])
        world.fill(2, toPercent: 98)
        world.run(minutes: 1)
        #expect(world.moves.isEmpty && world.obstacle(on: 2) == obstacle)
    }
}
