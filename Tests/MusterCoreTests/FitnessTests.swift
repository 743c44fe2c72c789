import MusterModel
import MusterState
import Testing

/// Rule 1.14: a node joins only if its settings fit.
struct FitnessTests {
    private var world: PermitWorld
    private let spare = NodeID(unchecked: "spare")
    private let member = VotingGroup.name(1)

    init() {
        var voting = VotingGroup(count: 3, healthy: 0b111, desired: 3)
        voting.outsider = spare
        world = PermitWorld(voting)
        world.state.policy = voting.state.policy
        world.state.policy?.joinPolicy = .listed
        world.hearAll()
        world.state.nodes[member]?.settings = [
            EngineSetting("accounts", .names(value: ["a", "b"], contains: ["a"])),
            EngineSetting("quota", .limit(value: 80, atLeast: 8)),
            EngineSetting("release", .release(value: "3.10.8", atLeast: "3.10")),
        ]
    }

    private static let smallQuota = EngineSetting("quota", .limit(value: 7, atLeast: nil))

    private var add: Request.Action { .add(node: spare, role: .voter, groups: .all, wipe: nil) }

    private var hasCommandForSpare: Bool {
        world.events.contains { event in
            if case .command(.issued(let command, _)) = event {
                command.node == spare
            } else {
                false
            }
        }
    }

    private mutating func report(_ setting: EngineSetting) throws {
        let identity = try #require(world.state.nodes[spare]).identity
        var report = GroupsReport(observer: identity, groups: [])
        report.settings = [setting]
        world.decide(.fact(.groupObserved(report)))
    }

    @Test(arguments: [
        (smallQuota, false),
        (EngineSetting("quota", .limit(value: 79, atLeast: nil)), false),
        (EngineSetting("quota", .limit(value: 80, atLeast: nil)), true),
        (EngineSetting("quota", .limit(value: nil, atLeast: 100)), true),
        (EngineSetting("accounts", .names(value: ["b"], contains: [])), false),
        (EngineSetting("accounts", .names(value: ["a"], contains: [])), true),
        (EngineSetting("release", .release(value: "3.9.29", atLeast: nil)), false),
        (EngineSetting("release", .release(value: "v3.10.0-rc.1", atLeast: nil)), true),
    ])
    mutating func `only a known and harmful difference is refused, by its name`(
        setting: EngineSetting, fits: Bool
    ) throws {
        try report(setting)
        for action in [add, .replace(node: VotingGroup.name(2), with: spare)] {
            var copy = world
            let refusal = copy.ask(action)
            #expect(refusal?.code == (fits ? nil : .unfit))
            #expect(refusal?.settings?.map(\.name) == (fits ? nil : [setting.name]))
            #expect(fits || refusal?.sentence.contains(setting.name) == true)
        }
    }

    @Test(
        arguments: [
            (40, nil, 39, "at least 40"), (40, nil, 40, nil), (40, 60, 40, "at least 60"),
            (nil, nil, 79, "at least 80"), (EngineSetting.unlimited, nil, 80, nil),
        ] as [(UInt64?, UInt64?, UInt64, String?)])
    mutating func `a limit has to reach the smallest of the members, and what they demand`(
        second: UInt64?, demand: UInt64?, own: UInt64, complaint: String?
    ) throws {
        world.state.nodes[VotingGroup.name(2)]?.settings = [
            EngineSetting("quota", .limit(value: second, atLeast: demand))
        ]
        try report(EngineSetting("quota", .limit(value: own, atLeast: nil)))
        let refusal = world.ask(add)
        #expect(refusal?.code == (complaint == nil ? nil : .unfit))
        #expect(complaint.map { refusal?.sentence.contains($0) == true } ?? true)
    }

    @Test mutating func `members without a limit admit no newcomer that has one`() throws {
        world.state.nodes[member]?.settings = [
            EngineSetting("quota", .limit(value: EngineSetting.unlimited, atLeast: nil))
        ]
        try report(Self.smallQuota)
        #expect(world.ask(add)?.sentence.contains("the members have no limit") == true)
    }

    @Test(arguments: [("3.10.9", false), ("3.10.8", true)])
    mutating func `the policy can demand a release`(least: String, fits: Bool) throws {
        world.state.policy?.releaseMin = least
        try report(EngineSetting("release", .release(value: "3.10.8", atLeast: nil)))
        #expect(world.ask(add)?.code == (fits ? nil : .unfit))
    }

    @Test mutating func `automation waits until the setting is corrected`() throws {
        world.state.policy?.joinPolicy = .open
        try report(Self.smallQuota)
        world.pass(seconds: 2)
        #expect(world.state.refusalStillInEffect(of: spare)?.code == .unfit && !hasCommandForSpare)
        try report(EngineSetting("quota", .limit(value: 80, atLeast: nil)))
        world.pass(seconds: 2)
        #expect(hasCommandForSpare)
    }

    @Test mutating func `the recorded refusal follows the setting that is wrong now`() throws {
        world.state.policy?.joinPolicy = .open
        try report(Self.smallQuota)
        world.pass(seconds: 2)
        try report(EngineSetting("accounts", .names(value: ["b"], contains: [])))
        world.pass(seconds: 2)
        let missing = EngineSetting("accounts", .names(value: nil, contains: ["a"]))
        #expect(world.state.refusalStillInEffect(of: spare)?.settings == [missing])
    }

    @Test mutating func `a late report stops a join until a request overrides it`() throws {
        world.send(add)
        try report(Self.smallQuota)
        world.pass(seconds: 2)
        #expect(world.state.changes[spare] != nil && !hasCommandForSpare)
        world.send(add) { $0.overrides = [.settings] }
        world.pass(seconds: 2)
        #expect(hasCommandForSpare)
    }

    @Test mutating func `a list that is too long for a message does not seem to lack a name`()
        throws
    {
        let names = (1...2000).map { "\($0)" } + ["a"]
        try report(EngineSetting("accounts", .names(value: names, contains: [])))
        #expect(world.ask(add) == nil)
    }
}
