import MusterAgent
import MusterLog
import MusterModel
import MusterTesting
import MusterWire
import Testing

/// A node with many groups says only what has changed, and readers lose nothing by that.
struct RepeatedReportTests {
    private static func name(_ number: Int) -> GroupID { GroupID(unchecked: "g\(1000 + number)") }

    private static func report(_ number: Int) -> GroupReport {
        var report = GroupReport(
            group: name(number), state: .follower, term: Term(1), leader: NodeID(unchecked: "n2"),
            applied: LogIndex(100), view: nil)
        guard number.isMultiple(of: 3) else { return report }
        let members = (1...3).map { place in
            let store = Identifier(high: 0, low: UInt64(place))
            return MemberView(
                member: Member(node: NodeID(unchecked: "n\(place)"), store: store, role: .voter),
                match: LogIndex(100), contactAge: .zero)
        }
        (report.state, report.leader) = (.leader, AgentWorld.node)
        report.view = LeaderView(
            confirmed: true, changePermitted: true, pending: false,
            version: ConfigurationVersion(term: Term(1), index: LogIndex(1)), commit: LogIndex(100),
            firstIndex: LogIndex(1), members: members)
        return report
    }

    /// An agent with 150 groups, after a manager has said that it listens.
    private func world(listener: UInt64? = 1) -> AgentWorld {
        var world = AgentWorld()
        world.observation = NodeObservation(
            blank: false,
            list: (0..<150).map {
                NodeGroup(group: Self.name($0), capabilities: Capabilities(), applied: nil)
            },
            groups: (0..<150).map(Self.report))
        world.begin()
        _ = round(&world)
        tell(listener, &world)
        return world
    }

    private func tell(_ listener: UInt64?, _ world: inout AgentWorld) {
        var record = MemberRecord.zero
        (record.cluster, record.node, record.membership) = (
            AgentWorld.cluster, AgentWorld.node, .member
        )
        (record.store, record.start, record.listener) = (
            AgentWorld.store, world.identity.start, listener
        )
        record.groups = world.observation.groups.map {
            .init(group: $0.group, role: .voter, leader: $0.state == .leader, sync: nil)
        }
        world.give(.member(record))
    }

    /// The messages of the next observation, as a reader gets them from their bytes.
    private func round(_ world: inout AgentWorld) -> (
        facts: [Fact], reports: [GroupsReport], bytes: Int
    ) {
        world.log = []
        world.wait(world.loop.settings.observationInterval)
        var (reports, bytes) = ([GroupsReport](), 0)
        for message in world.log where message.topic == .heartbeats {
            let record = message.outgoing(EventOrigin(id: "1", source: "/test"))
            let read = try? InputReader().read(
                .heartbeats, key: nil, headers: record.headers, value: record.value)
            #expect(read != nil)
            guard case .report(let report)? = read?.message.content else { continue }
            reports.append(report)
            bytes += record.value?.count ?? 0
        }
        return (world.facts, reports, bytes)
    }

    private func disturb(_ entry: inout GroupReport, _ dice: inout SeededGenerator) {
        let values: [UInt64?] = [nil, 0, 7, 100, 101, 1 << 49, 1 << 63, UInt64.max]
        func index() -> LogIndex? { dice.one(of: values).map { LogIndex($0) } }
        let member = dice.pick(3)
        switch dice.pick(60) {
        case 0: entry.applied = index()
        case 1: entry.view?.commit = index() ?? LogIndex(3)
        case 2: entry.view?.members[member].match = index()
        case 3: entry.view?.firstIndex = index()
        case 4: entry.view?.members[member].contactAge = nil
        case 5: entry.view?.confirmed.toggle()
        case 6: entry.view?.changePermitted.toggle()
        case 7: entry.term = entry.term.next
        case 8: entry.view?.version.index = index() ?? LogIndex(3)
        case 9..<30: entry.view?.members[member].contactAge = dice.time(0, 20_000)
        default: entry.applied = entry.applied?.next
        }
    }

    @Test(arguments: 1...5 as ClosedRange<UInt64>)
    func `a reader gets exactly what the agent has observed`(seed: UInt64) {
        var (world, dice, reader) = (world(), SeededGenerator(seed: seed), MarkedReports())
        var repetitions = 0
        for _ in 0..<40 {
            for index in world.observation.groups.indices {
                disturb(&world.observation.groups[index], &dice)
            }
            let said = round(&world)
            var heard = said.reports.flatMap { reader.complete($0, at: world.broker).groups }
            for case .groupObserved(let report) in said.facts { heard += report.groups }
            #expect(heard.sorted { $0.group < $1.group } == world.observation.groups)
            repetitions += said.reports.count { !$0.repeated.isEmpty }
        }
        #expect(repetitions > 35)
    }

    @Test func `groups without news need less than a tenth of the bytes`() {
        var (short, full) = (world(), world(listener: nil))
        let bytes = (0..<60).map { _ in (round(&short).bytes, round(&full).bytes) }
        #expect(bytes.map(\.0).reduce(0, +) * 10 < bytes.map(\.1).reduce(0, +))
    }

    @Test func `a reader that begins late understands all reports after its look back`() {
        var (world, reader) = (world(), MarkedReports())
        for _ in 0..<3 { _ = round(&world) }
        let end = world.broker + RepeatedReport.lookBack
        var counts: [Int] = []
        while world.broker < end {
            counts.append(
                round(&world).reports.flatMap { reader.complete($0, at: world.broker).groups }.count
            )
        }
        #expect(counts.first == 0 && counts.suffix(5).allSatisfy { $0 == 150 })
    }

    @Test(arguments: [2, nil] as [UInt64?])
    func `another manager gets whole reports at once`(listener: UInt64?) {
        var world = world()
        for _ in 0..<3 { _ = round(&world) }
        #expect(round(&world).reports.flatMap(\.groups).isEmpty)
        tell(listener, &world)
        #expect(round(&world).reports.flatMap(\.groups).count == 150)
        #expect(round(&world).reports.flatMap(\.groups).count == (listener == nil ? 150 : 0))
    }

    @Test func `a report that the log has not acknowledged is not repeated`() {
        var world = world()
        world.logError = .unavailable(log: "test", reason: "away")
        _ = round(&world)
        world.logError = nil
        #expect(round(&world).reports.flatMap(\.groups).count == 150)
    }

    @Test(arguments: ["x", "-", "1 ", " 1", "1 2", "--1", "1e3", "-101", "1000000000000000", "é"])
    func `unreadable numbers leave out their own group only`(text: String) {
        var groups: [GroupReport] = []
        RepeatedReport(mark: 1, changes: "5,\(text),").expand(
            [1, 2, 4].map(Self.report), into: &groups)
        #expect(groups.map(\.group) == [1, 4].map(Self.name))
        #expect(groups.map(\.applied) == [LogIndex(105), LogIndex(100)])
    }

    @Test func `a fact has only the group with news`() {
        var world = world()
        world.observation.groups[3].term = Term(2)
        let told: [[GroupReport]] = round(&world).facts.map {
            if case .groupObserved(let report) = $0 { report.groups } else { [] }
        }
        #expect(told == [[world.observation.groups[3]]])
    }

    // MARK: The list of groups

    private func kinds(_ facts: [Fact]) -> [String] {
        facts.compactMap { fact in
            switch fact {
            case .nodeUp(let up): "all \(up.groups.count)"
            case .nodeGroups(_, _, let listed): "+\(listed.groups.count) -\(listed.gone.count)"
            default: nil
            }
        }
    }

    @Test func `a long list changes by its difference`() {
        var world = world()
        let last = world.observation.list.removeLast()
        #expect(kinds(round(&world).facts) == ["+0 -1"])
        world.observation.list.append(last)
        #expect(kinds(round(&world).facts) == ["+1 -0"])
    }

    @Test func `differences are under way together only if they are about other groups`() {
        var world = world()
        for _ in 0..<2 {
            world.observation.list.removeLast()
            world.give(.observed(world.observation))
        }
        world.log = []
        world.settle()
        #expect(kinds(world.facts) == ["+0 -1", "+0 -1"])
        var without = world.observation
        without.list.removeLast()
        world.give(.observed(without))
        world.give(.observed(world.observation))
        world.log = []
        world.settle()
        #expect(kinds(world.facts) == ["+0 -1", "all 148"])
    }

    @Test
    func `the whole list follows if an earlier difference may still arrive, or nobody listens`() {
        var (world, unheard) = (world(), world(listener: nil))
        let last = world.observation.list.removeLast()
        world.logError = .unavailable(log: "test", reason: "away")
        _ = round(&world)
        world.logError = nil
        #expect(kinds(round(&world).facts) == ["+0 -1"])
        world.observation.list.append(last)
        #expect(kinds(round(&world).facts) == ["all 150"])
        unheard.observation.list.removeLast()
        #expect(kinds(round(&unheard).facts) == ["all 149"])
    }
}
