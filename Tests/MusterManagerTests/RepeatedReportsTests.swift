import MusterLog
import MusterManager
import MusterModel
import MusterWire
import Testing

/// A manager lets nodes with many groups repeat their reports.
@Suite struct RepeatedReportsTests {
    private static let identity = WorldFleet.identity(0, 1)

    private func report(groups count: Int) -> GroupsReport {
        let member = Member(node: Self.identity.node, store: Self.identity.store, role: .voter)
        let view = LeaderView(
            confirmed: true, changePermitted: true, pending: false,
            version: ConfigurationVersion(term: Term(1), index: LogIndex(1)), commit: LogIndex(100),
            firstIndex: nil,
            members: [MemberView(member: member, match: LogIndex(100), contactAge: .zero)])
        let groups = (0..<count).map {
            GroupReport(
                group: GroupID(unchecked: "g\(100 + $0)"), state: .leader, term: Term(1),
                leader: member.node, applied: nil, view: view)
        }
        return GroupsReport(observer: Self.identity, groups: groups)
    }

    private func world(groups count: Int) async throws -> JournalWorld {
        var world = try await JournalWorld.calm()
        world.start(0, 1)
        world.say(0, .fact(.groupObserved(report(groups: count))))
        try world.rest(0)
        return world
    }

    private func listener(_ world: JournalWorld) throws -> UInt64? {
        let last = try #require(
            world.records[TopicPartition(.members, world.home(0).partition)]?.last)
        return try MemberRecord(
            headers: last.headers, value: last.value, reader: CloudEventReader()
        ).listener
    }

    @Test func `only a node with many groups has a listener, and each takeover gives it another`()
        async throws
    {
        #expect(try await listener(world(groups: 31)) == nil)
        var world = try await world(groups: 32)
        let first = try #require(try listener(world))
        for partitions in [[], [0, 1]] as [Set<Int32>] {
            try world.tell(0, [.assigned(partitions)])
            try world.rest(0)
        }
        #expect(try #require(try listener(world)) != first)
    }

    @Test func `a repetition is evidence about the groups of the report with its mark`()
        async throws
    {
        var world = try await world(groups: 32)
        var (whole, again) = (report(groups: 32), report(groups: 0))
        whole.mark = 7
        again.repeated = [.init(mark: 6, changes: "1,1,1"), .init(mark: 7, changes: "x,5")]
        for each in [whole, again] { world.say(0, .report(each)) }
        try world.rest(0)
        let evidence = try #require(world.managers[0]?.loop.evidence(of: world.fleets[0].cluster))
        #expect(
            evidence.groups.values.prefix(3).map { $0.view?.view.commit.value } == [100, 105, 100])
    }
}
