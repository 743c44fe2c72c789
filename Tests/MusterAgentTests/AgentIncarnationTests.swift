import MusterAgent
import MusterModel
import MusterWire
import Testing

/// What an agent says and does when a group ends, and another one takes its name.
@Suite struct AgentIncarnationTests {
    private static let group = AgentWorld.group
    private static let first = GroupIncarnation(unchecked: "A")
    private static let second = GroupIncarnation(unchecked: "B")
    private static let version = ConfigurationVersion(term: Term(1), index: LogIndex(1))

    /// The node leads a group of one. All incarnations look the same.
    private static func report(_ incarnation: GroupIncarnation?) -> GroupReport {
        let own = Member(node: AgentWorld.node, store: AgentWorld.store, role: .voter)
        let view = LeaderView(
            confirmed: true, changePermitted: true, pending: false, version: version,
            commit: LogIndex(1), firstIndex: nil,
            members: [MemberView(member: own, match: LogIndex(1), contactAge: .zero)])
        return GroupReport(
            group: group, state: .leader, term: Term(1), leader: AgentWorld.node, applied: nil,
            view: view, incarnation: incarnation)
    }

    private static func observation(_ incarnation: GroupIncarnation?) -> NodeObservation {
        NodeObservation(
            blank: false, list: [NodeGroup(group: group, capabilities: .init(), applied: nil)],
            groups: [report(incarnation)])
    }

    private static func leading(_ incarnation: GroupIncarnation?) -> AgentWorld {
        var world = AgentWorld()
        world.observation = observation(incarnation)
        world.begin()
        world.wait(.seconds(3))
        world.log = []
        return world
    }

    private static func told(in world: AgentWorld) -> [GroupReport] {
        world.facts.flatMap {
            if case .groupObserved(let said) = $0 { said.groups } else { [] as [GroupReport] }
        }
    }

    private static func announcements(in world: AgentWorld) -> Int {
        world.facts.count { if case .nodeUp = $0 { true } else { false } }
    }

    @Test func `another incarnation is a fact, even if nothing else differs`() {
        var world = Self.leading(Self.first)
        world.observation = Self.observation(Self.second)
        world.wait(.seconds(3))
        #expect(Self.told(in: world) == [Self.report(Self.second)])
    }

    @Test func `a group that was gone is reported again, even if it looks the same`() {
        var world = Self.leading(nil)
        world.observation = NodeObservation(blank: false)
        world.wait(.seconds(3))
        world.observation = Self.observation(nil)
        world.wait(.seconds(3))
        #expect(Self.told(in: world) == [Self.report(nil)])
    }

    @Test func `a deletion names the earlier incarnation, and the successor is listed again`() {
        var world = Self.leading(Self.first)
        world.observation = Self.observation(Self.second)
        world.observation.deleted = [Self.group]
        world.wait(.seconds(3))
        let deletion = Fact.groupDeleted(world.identity, group: Self.group, incarnation: Self.first)
        #expect(world.facts.first == deletion)
        #expect(Self.announcements(in: world) == 1)
        #expect(Self.told(in: world) == [Self.report(Self.second)])
    }

    @Test func `a confirmed leader that the cluster does not know says it again, ever less often`()
    {
        var world = Self.leading(nil)
        var record = MemberRecord.zero
        (record.cluster, record.node) = (AgentWorld.cluster, AgentWorld.node)
        (record.store, record.start) = (world.identity.store, world.identity.start)
        world.give(.member(record))
        for _ in 0..<300 { world.wait(.seconds(2)) }
        #expect((4...6).contains(Self.announcements(in: world)))
        #expect((4...7).contains(Self.told(in: world).count))
    }

    /// How often a leader reports its group again within a minute, if the members view is changed so.
    private static func repetitions(_ change: (inout MemberRecord.GroupEntry) -> Void) -> Int {
        var world = leading(second)
        var record = MemberRecord.zero
        (record.cluster, record.node) = (AgentWorld.cluster, AgentWorld.node)
        (record.store, record.start) = (world.identity.store, world.identity.start)
        var entry = MemberRecord.GroupEntry(group: group, role: .voter, leader: true, sync: nil)
        (entry.term, entry.incarnation) = (Term(1), second)
        change(&entry)
        record.groups = [entry]
        world.give(.member(record))
        for _ in 0..<30 { world.wait(.seconds(2)) }
        return told(in: world).count
    }

    @Test func `a leader says it again if the cluster has another term, incarnation or member`() {
        #expect(Self.repetitions { _ in } == 0)
        #expect(Self.repetitions { $0.term = Term(9) } > 0)
        #expect(Self.repetitions { $0.incarnation = Self.first } > 0)
        #expect(Self.repetitions { $0.role = .learner } > 0)
        #expect(Self.repetitions { $0.store = Identifier(high: 77, low: 77) } > 0)
    }

    @Test func `a members view of an earlier manager is no reason to say it again`() {
        #expect(Self.repetitions { ($0.term, $0.incarnation) = (nil, nil) } == 0)
    }

    @Test func `a group that a deletion has taken from the list is listed again, once`() {
        var world = Self.leading(Self.second)
        var record = MemberRecord.zero
        (record.cluster, record.node) = (AgentWorld.cluster, AgentWorld.node)
        (record.store, record.start) = (world.identity.store, world.identity.start)
        record.groups = [.init(group: Self.group, role: .voter, leader: true, sync: nil)]
        record.groups[0].isUnlisted = true
        world.give(.member(record))
        world.wait(.seconds(3))
        // This view was decided before the list reached the log.
        #expect(Self.announcements(in: world) == 0)
        record.at = world.broker
        world.give(.member(record))
        for _ in 0..<30 { world.wait(.seconds(2)) }
        #expect(Self.announcements(in: world) == 1)
    }

    @Test(arguments: [
        Command.Action.removeMember, .syncGroup(source: AgentWorld.node, scope: .full),
    ])
    func `a command for an earlier incarnation is not carried out`(_ action: Command.Action) {
        var world = Self.leading(Self.second)
        var (old, new) = (world.command(1, action), world.command(2, action))
        (old.command.incarnation, new.command.incarnation) = (Self.first, Self.second)
        world.give(.command(old), .command(new))
        world.settle()
        world.wait(.seconds(1))
        #expect(world.failure(old.id)?.code == .preconditionFailed)
        #expect(world.executed.map(\.id) == [new.id])
    }

    @Test func `the check on the leader compares the incarnations, if both are known`() {
        var command = AgentWorld().command(1).command
        command.incarnation = Self.first
        let require = Command.Require(
            leader: AgentWorld.node, term: Term(1), version: Self.version, activeAfterMin: 1)
        let check = Precondition(command: command, require: require)
        #expect(check.refusal(Self.report(Self.first)) == nil)
        #expect(check.refusal(Self.report(nil)) == nil)
        #expect(check.refusal(Self.report(Self.second)) != nil)
    }
}
