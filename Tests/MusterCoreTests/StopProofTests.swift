import MusterCore
import MusterModel
import Testing

/// Rules 4.10, 4.11 and 7.11: when a permit is granted.
struct StopProofTests {
    private var world = PermitWorld()
    private let names = (0..<5).map(VotingGroup.name)

    private static let five = VotingGroup(count: 5, healthy: 0b11111, desired: 5)

    private func group(
        _ name: String, kind: String, on copies: [Int], behind: [Int] = [],
        in storage: ProtectedGroups.Storage? = .disk
    ) -> ProtectedGroups {
        var group = ProtectedGroups(
            name, copies: copies.map { names[$0] }, behind: behind.map { names[$0] })
        (group.kind, group.storage, group.belongsToEngine) = (kind, storage, name == kind)
        return group
    }

    // MARK: Muster's own groups

    @Test mutating func `a server that still takes part in a deleted group may not stop`() {
        world[0].isRunning = false
        world.state.groups[VotingGroup.group] = nil
        world.state.nodes.updateAll { $0.groups = [] }
        world.state.breaks = [
            HistoryReset(group: VotingGroup.group, at: world.state.at, ended: nil)
        ]
        #expect(world.askToStop(1)?.code == .noLeader)
        #expect(world.askToStop(0) == nil)
    }

    @Test(arguments: VotingGroup.counts)
    mutating func `exactly the spare voters may stop`(_ count: Int) {
        world = PermitWorld(VotingGroup(count: count, healthy: (1 << count) - 1, desired: count))
        let staying = (0..<count).reversed().filter { world.askToStop($0) != nil }
        #expect(staying.count == count / 2 + 1)
    }

    @Test mutating func `a failure from just before the request counts`() {
        world.pass()
        world[2].isRunning = false
        #expect(world.askToStop(1)?.code == .quorumAfter)
    }

    @Test mutating func `a voter counts only if its agent reports after the request`() {
        world.pass()
        world[2].reports = false
        #expect(world.askToStop(1) != nil)
    }

    @Test mutating func `a voter whose permit has just ended has to report again`() {
        #expect(world.askToStop(2) == nil)
        // The request waits for a confirmed view, while the other node still reports.
        world.evidence.groups.update(VotingGroup.group) { $0.view?.view.confirmed = false }
        let id = world.send(.permit(node: names[1], lasting: .seconds(60)), by: "bob")
        world.evidence.groups.update(VotingGroup.group) { $0.view?.view.confirmed = true }
        world.hearAll()
        world[2].isRunning = false
        world.send(world.named(.release(node: names[2])))
        world.decide(.wake(.request(id)))
        #expect(world.outcome(of: id) == nil)
        world.pass()
        #expect(world.permits(of: 1).isEmpty && world.outcome(of: id) != nil)
    }

    @Test mutating func `a voter that lags does not count, although the engine agrees`() {
        world[2].lag = 40
        #expect(world.askToStop(1)?.code == .quorumAfter)
    }

    @Test mutating func `a node that is down need not report`() {
        (world[1].isRunning, world[1].reports) = (false, false)
        world.pass(seconds: 40)
        #expect(world.askToStop(1) == nil)
        #expect(world.grant?.unchecked == "the agent of the node is away")
    }

    @Test(arguments: [0, 1, 2] as [UInt32])
    mutating func `metadata that needs no majority needs the agent`(_ needed: UInt32) {
        var metadata = group("metadata", kind: "metadata", on: [0, 1, 2])
        metadata.needed = needed
        world.report(metadata, by: 1)
        (world[1].isRunning, world[1].reports) = (false, false)
        world.pass(seconds: 40)
        let habits: [[Request.Override]] = [
            [.alreadyDown], [.protected], [.alreadyDown, .protected],
        ]
        for overrides in habits {
            let refusal = world.askToStop(1) { $0.overrides = overrides }
            #expect(refusal?.code == (needed < 2 ? .vetoed : nil))
        }
        #expect(world.askToStop(1) { $0.riskedGroups = ["metadata"] } == nil)
    }

    @Test mutating func `a stopped server that its group will need may stop only at once`() {
        #expect(world.askToStop(2) == nil)
        world[1].isRunning = false
        world.pass()
        #expect(world.askToStop(1)?.override == .alreadyDown)
        #expect(world.askToStop(1) { $0.overrides = [.alreadyDown] } == nil)
        #expect(world.askToStop(0) { $0.overrides = [.alreadyDown] } != nil)
    }

    @Test mutating func `a repetition has its own proof`() {
        #expect(world.askToStop(2) == nil)
        world[1].lag = 40
        #expect(world.askToStop(2) != nil)
    }

    @Test mutating func `nobody stops while another voter is being removed`() {
        world.state.policy = VotingGroup(count: 3, healthy: 7, desired: 3).state.policy
        #expect(world.ask(.remove(node: names[1])) == nil)
        world.decide(.wake(.seats(VotingGroup.group)))
        #expect(world.askToStop(2) != nil)
    }

    @Test(arguments: [false, true])
    mutating func `a learner does not stop while it is promoted`(isCancelled: Bool) {
        let group = VotingGroup(count: 1, healthy: 1, desired: 1, learner: names[1])
        world = PermitWorld(group)
        world.state.policy = group.state.policy
        #expect(world.ask(.promote(node: names[1])) == nil)
        for _ in 0..<2 { world.decide(.wake(.seats(VotingGroup.group))) }
        if isCancelled { #expect(world.ask(.remove(node: names[1])) == nil) }
        #expect([.changeInFlight, .inDoubt].contains(world.askToStop(1)?.code))
    }

    @Test mutating func `a new log allows nothing before it knows the members`() {
        world.state.groups[VotingGroup.group] = nil
        #expect(world.askToStop(1)?.code == .noLeader)
    }

    @Test(arguments: [true, false])
    mutating func `only groups from before the request have to be proved`(_ isOlder: Bool) {
        let new = NodeGroup(
            group: GroupID(unchecked: "new"), capabilities: Capabilities(), applied: nil)
        if isOlder { world.state.nodes.update(names[1]) { $0.groups.append(new) } }
        let id = world.send(.permit(node: names[1], lasting: .seconds(60)))
        if !isOlder { world.state.nodes.update(names[1]) { $0.groups.append(new) } }
        world.pass(seconds: 3)
        #expect(world.outcome(of: id) == (isOlder ? nil : .completed))
    }

    @Test mutating func `a group that its node lists just after the request may be older`() throws {
        let new = NodeGroup(
            group: GroupID(unchecked: "new"), capabilities: Capabilities(), applied: nil)
        let node = try #require(world.state.nodes[names[1]])
        let id = world.send(.permit(node: names[1], lasting: .seconds(60)))
        world.apply([
            .node(
                .groupsChanged(
                    names[1], version: node.groupsVersion + 1, groups: node.groups + [new]))
        ])
        world.pass(seconds: 3)
        #expect(world.outcome(of: id) == nil)
    }

    @Test(arguments: [true, false])
    mutating func `a new group may be on a node whose agent is away`(_ isAway: Bool) {
        world[1].reports = !isAway
        world.pass(seconds: 40)
        let new = NodeGroup(
            group: GroupID(unchecked: "new"), capabilities: Capabilities(), applied: nil)
        world.state.nodes.update(names[2]) { $0.groups.append(new) }
        #expect(world.askToStop(1)?.code == (isAway ? .noLeader : nil))
    }

    @Test mutating func `an engine that reconciles closes changes, but not the gate`() {
        var group = VotingGroup(count: 3, healthy: 7, desired: 3)
        group.capabilities.reconciles = true
        world = PermitWorld(group)
        world.state.policy = group.state.policy
        world.evidence.groups.update(VotingGroup.group) { $0.view?.view.changePermitted = false }
        #expect(world.ask(.remove(node: names[2]))?.isOfReconciliation == true)
        #expect(world.askToStop(1) == nil)
    }

    @Test(arguments: [nil, 1, 3] as [UInt32?])
    mutating func `an only voter pauses if its engine wants no second one`(_ replicas: UInt32?) {
        world = PermitWorld(VotingGroup(count: 1, healthy: 1, desired: 1))
        world.state.groups.update(VotingGroup.group) { $0.ownReplicas = replicas }
        #expect((world.askToStop(0) == nil) == (replicas == 1))
        #expect(world.grant?.harms.map(\.effect) == (replicas == 1 ? [.pause] : nil))
    }

    @Test(arguments: [true, false])
    mutating func `leaderships move only where Muster may act`(_ hasPolicy: Bool) {
        if hasPolicy { world.state.policy = Policy() }
        #expect(world.askToStop(0) == nil)
        #expect(world.state.changes.values.map(\.kind) == (hasPolicy ? [.transfer] : []))
    }

    // MARK: The engine's check

    @Test mutating func `the engine has a veto, and only the name of the group sets it aside`() {
        world[1].check = .answered([Harm(.majority, kind: "stream", names: ["orders"])])
        #expect(world.askToStop(1)?.code == .vetoed)
        #expect(world.askToStop(1) { $0.overrides = [.protected] }?.code == .vetoed)
        #expect(world.askToStop(1) { $0.riskedGroups = ["other"] }?.code == .vetoed)
        #expect(world.askToStop(1) { $0.riskedGroups = ["orders"] } == nil)
    }

    @Test mutating func `nothing overrides a check that has failed`() {
        world[1].check = .refused("it timed out")
        #expect(world.askToStop(1) { $0.riskedGroups = ["*"] }?.code == .vetoed)
    }

    @Test mutating func `without a check, the proof decides alone and says so`() {
        world[1].check = .unavailable("the broker is cut off")
        #expect(world.askToStop(1) == nil)
        #expect(world.grant?.unchecked == "the broker is cut off")
        #expect(world.askToStop(2) != nil)
    }

    // MARK: Protected groups

    @Test mutating func `a durable single copy pauses, and the grant names it`() {
        world.report(group("jobs", kind: "classic queue", on: [1]), by: 1)
        #expect(world.askToStop(1) == nil)
        #expect(world.grant?.harms == [Harm(.pause, kind: "classic queue", names: ["jobs"])])
    }

    @Test(arguments: [nil, .memory] as [ProtectedGroups.Storage?])
    mutating func `any other single copy is a loss`(_ storage: ProtectedGroups.Storage?) {
        world.report(group("cache", kind: "stream", on: [1], in: storage), by: 1)
        #expect(world.askToStop(1)?.code == .protectedCopy)
        #expect(world.askToStop(1) { $0.overrides = [.protected] } == nil)
    }

    @Test mutating func `a stopped server has nothing in memory that it could lose`() {
        world.state.policy = VotingGroup(count: 3, healthy: 7, desired: 3).state.policy
        world.report(group("cache", kind: "stream", on: [1], in: .memory), by: 1)
        world[1].isRunning = false
        world.pass()
        #expect(world.askToStop(1) == nil)
        #expect(world.ask(.remove(node: names[1])) { $0.overrides = [.held] } == nil)
    }

    @Test mutating func `a refusal names everything, and the flag takes no majority`() throws {
        world = PermitWorld(Self.five)
        world.report(
            group("cache", kind: "queue", on: [1], in: .memory),
            group("jobs", kind: "queue", on: [1]),
            group("orders", kind: "stream", on: [1, 2], behind: [3]), by: 1)
        let answer = world.askToStop(1)
        let refusal = try #require(answer)
        for name in ["queue cache", "queue jobs", "stream orders"] {
            #expect(refusal.sentence.contains(name))
        }
        #expect(refusal.override == nil)
        #expect(world.askToStop(1) { $0.overrides = [.protected] }?.code == .protectedQuorum)
        #expect(world.askToStop(1) { $0.riskedGroups = ["stream"] }?.code == .protectedCopy)
        #expect(
            world.askToStop(1) { ($0.overrides, $0.riskedGroups) = ([.protected], ["stream"]) }
                == nil)
    }

    @Test mutating func `a node that may stop does not count for the engine's own groups`() {
        world = PermitWorld(Self.five)
        world.report(group("metadata store", kind: "metadata store", on: [1, 2, 3, 4]), by: 3)
        #expect(world.askToStop(1) == nil)
        #expect(world.askToStop(2, by: "bob")?.code == .protectedQuorum)
    }

    @Test mutating func `the view of a node that is cut off does not count beside the majority's`()
    {
        world.report(group("orders", kind: "stream", on: [1], behind: [0, 2]), by: 1)
        #expect(world.askToStop(1)?.code == .protectedQuorum)
        world.report(group("orders", kind: "stream", on: [0, 2], behind: [1]), by: 2)
        #expect(world.askToStop(2)?.code == .protectedQuorum)
        #expect(world.askToStop(1) == nil)
    }
}
