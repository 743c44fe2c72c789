import MusterAllocator
import MusterCore
import MusterModel
import Testing

/// Rule 4.12.
struct LastCopyTests {
    private var scene = CopyScene()
    private let one = VotingGroup.name(1)
    private let two = VotingGroup.name(2)
    private let three = VotingGroup.name(3)

    init() { scene.state.policy?.replacement = .act }

    private mutating func startEmptyWithLastCopy() {
        scene.report(CopyScene.stream("audit", on: [one]), by: one)
        scene.reboot(one)
        scene.work()
    }

    @Test mutating func `a node that starts empty is replaced if others have its copies`() {
        scene.report(CopyScene.stream("orders", on: [one, two, three]), by: one, two, three)
        scene.reboot(one)
        scene.work()
        #expect(scene.commands.map(\.action) == [.removeMember])
    }

    @Test mutating func `nothing is done with a node whose earlier disk has a last copy`() throws {
        startEmptyWithLastCopy()
        #expect(scene.commands.isEmpty && scene.state.changes.isEmpty)
        #expect(
            try #require(scene.state.refusalIfLastCopiesAreMissing(on: one)).sentence.contains(
                "stream audit"))
        for action in [Request.Action.remove(node: one), .replace(node: one, with: one)] {
            #expect(scene.ask(action)?.code == .protectedCopy)
            #expect(scene.ask(action, risking: "another")?.code == .protectedCopy)
            #expect(scene.ask(action, .protected) == .protectedCopy)
        }
    }

    @Test mutating func `the blanket override lets no agent give up copies on an earlier disk`() {
        scene.reboot(one)
        #expect(scene.ask(.replace(node: one, with: one), .protected) == nil)
        scene.work()
        scene.observeRemoval(of: one)
        scene.work()
        #expect(scene.commands.map(\.action.name) == ["removeMember", "startMember"])
        #expect(scene.commands.filter { !$0.risks.isEmpty }.isEmpty)
    }

    @Test mutating func `a last copy that only the engine's veto names is missing too`() throws {
        scene.reboot(one)
        scene.work()
        scene.veto(losing: "new")
        scene.work()
        #expect(scene.commands.isEmpty)
        #expect(
            try #require(scene.state.refusalIfLastCopiesAreMissing(on: one)).sentence.contains(
                "stream new"))
        #expect(scene.ask(.replace(node: one, with: one), risking: "new") == nil)
        scene.work()
        #expect(scene.givenUp == ["new"] && scene.commands.map(\.risks.groups) == [["new"]])
    }

    @Test mutating func `the advice for a refused removal names the copies that it gives up`()
        throws
    {
        scene.report(CopyScene.stream("audit", on: [one]), by: one)
        let answer: Refusal? = scene.ask(.remove(node: one))
        let refusal = try #require(answer)
        let advice = scene.state.advice(
            on: refusal,
            refusedRequest: Advice(.remove(node: one), overrides: [.belowFloor], to: ""),
            evidence: scene.evidence, at: scene.state.at)
        #expect(advice.map(\.riskedGroups) == [["audit"]])
        #expect(advice.map(\.overrides) == [[.belowFloor]])
    }

    @Test mutating func `a second empty start does not make Muster forget the first disk`() {
        startEmptyWithLastCopy()
        scene.reboot(one)
        scene.work()
        #expect(scene.commands.isEmpty && scene.state.refusalIfLastCopiesAreMissing(on: one) != nil)
    }

    @Test mutating func `a disk that returns is protected again at once`() {
        startEmptyWithLastCopy()
        scene.reboot(one, on: VotingGroup.identity(one).store)
        scene.work()
        #expect(scene.commands.isEmpty && scene.state.refusalIfLastCopiesAreMissing(on: one) == nil)
        #expect(scene.ask(.remove(node: one))?.code == .protectedCopy)
    }

    @Test mutating func `the advised request gives the copy up, and the journal names it`() throws {
        startEmptyWithLastCopy()
        let open = scene.state.problemAdvice(evidence: scene.evidence, at: scene.state.at)
        let advice = try #require(open.first { $0.subject == .lastCopies(one) }).advice
        #expect(advice.riskedGroups == ["audit"])
        #expect(scene.ask(advice.action, risking: "audit") == nil)
        scene.work()
        #expect(scene.commands.map(\.action) == [.removeMember])
        #expect(
            scene.givenUp == ["audit"] && scene.state.refusalIfLastCopiesAreMissing(on: one) == nil)
    }

    @Test mutating func `a loss that was accepted for one disk does not cover the next removal`()
        throws
    {
        startEmptyWithLastCopy()
        #expect(scene.ask(.replace(node: one, with: one), risking: "stream") == nil)
        scene.work()
        #expect(scene.commands.map(\.risks.groups) == [["stream"]])
        #expect(scene.state.nodes[one]?.lastCopies?.risks.groups == ["stream"])

        try scene.completeReplacement(of: one)
        scene.work()
        #expect(scene.ask(.remove(node: one), .belowFloor) == nil)
        scene.work()
        #expect(scene.commands.map(\.action) == [.removeMember, .removeMember])
        #expect(scene.commands.last?.risks.isEmpty == true)
    }

    @Test mutating func `a placed cluster gives such a node nothing until a person agrees`() {
        scene.state.policy?.replicas = 5
        startEmptyWithLastCopy()
        #expect(scene.state.placement(at: scene.state.at).hosts[one]?.canReceiveReplicas == false)
        #expect(scene.ask(.replace(node: one, with: one))?.code == .protectedCopy)
        #expect(scene.ask(.replace(node: one, with: one), risking: "stream") == nil)
        #expect(scene.givenUp == ["audit"])
        #expect(scene.state.placement(at: scene.state.at).hosts[one]?.canReceiveReplicas == true)
    }

    @Test mutating func `of two holders that both start empty, the second keeps the last copy`() {
        scene.report(CopyScene.stream("pair", on: [one, two]), by: one, two)
        scene.reboot(one)
        scene.reboot(two)
        #expect(scene.state.refusalIfLastCopiesAreMissing(on: two) != nil)
    }

    @Test mutating func `a copy is missing only until another holder is back`() {
        scene.report(CopyScene.stream("pair", on: [one, two]), by: one, two)
        scene.state.nodes.update(two) { $0.stopAnnounced = true }
        scene.reboot(one)
        #expect(scene.state.refusalIfLastCopiesAreMissing(on: one) != nil)
        scene.reboot(two, on: VotingGroup.identity(two).store)
        scene.work()
        #expect(scene.state.refusalIfLastCopiesAreMissing(on: one) == nil)
    }

    @Test mutating func `unfinished copies that call themselves complete later do not count`() {
        scene.report(CopyScene.stream("big", on: [one], behind: [two, three]), by: one, two, three)
        scene.reboot(one)
        scene.report(CopyScene.stream("big", on: [two, three], behind: [one]), by: two, three)
        scene.work()
        #expect(scene.commands.isEmpty && scene.state.refusalIfLastCopiesAreMissing(on: one) != nil)
    }

    @Test mutating func `a group that is first reported after the empty start is missing too`() {
        scene.reboot(one)
        scene.report(CopyScene.stream("big", on: [], behind: [one, two, three]), by: two, three)
        scene.work()
        #expect(scene.commands.isEmpty && scene.state.refusalIfLastCopiesAreMissing(on: one) != nil)
        var agreed = scene
        #expect(agreed.ask(.replace(node: one, with: one), risking: "big") == nil)
        agreed.work()
        #expect(agreed.givenUp == ["big"] && agreed.commands.map(\.action) == [.removeMember])
        scene.report(CopyScene.stream("big", on: [two, three], behind: [one]), by: two, three)
        scene.work()
        #expect(scene.givenUp.isEmpty && scene.commands.map(\.action) == [.removeMember])
    }

    @Test(arguments: [true, false])
    mutating func `a newcomer that was given up stays while it has a last copy`(isComplete: Bool) {
        let new = VotingGroup.name(5)
        let group = VotingGroup(count: 5, healthy: 0b11111, desired: 5, learner: new)
        (scene.state, scene.evidence) = (group.state, group.evidence)
        var step = Step(name: .takeBack, since: scene.state.at)
        step.added = true
        scene.state.seats[new, VotingGroup.group] = Seat(
            Change.NodeOnDisk(node: new, store: VotingGroup.identity(new).store),
            in: VotingGroup.group, .givenUp, owner: nil, step: step)
        let (holder, behind) = isComplete ? (new, one) : (one, new)
        scene.report(CopyScene.stream("audit", on: [holder], behind: [behind]), by: one, new)
        scene.work()
        #expect(scene.commands.map(\.action) == (isComplete ? [] : [.removeMember]))
        guard isComplete else { return }
        #expect(scene.ask(.remove(node: new), risking: "audit") == nil)
        scene.work()
        #expect(scene.commands.map(\.action) == [.removeMember])
    }

    @Test mutating func `a copy in memory went with the restart`() {
        var cache = CopyScene.stream("cache", on: [one])
        cache.storage = .memory
        scene.report(cache, by: one)
        scene.reboot(one)
        #expect(scene.state.refusalIfLastCopiesAreMissing(on: one) == nil)
    }

    @Test
    mutating func `a request can give up copies on a removed node that only its engine knows`() {
        scene.report(CopyScene.stream("orders", on: [one, two, three]), by: one)
        scene.state.groups.update(VotingGroup.group) { $0.configuration?.members.remove(at: 1) }
        scene.state.tombstones[VotingGroup.identity(one).store] = Tombstone(
            node: one, reason: .silence, at: .zero, stopped: true)
        #expect(scene.ask(.remove(node: one))?.code == .notMember)
        #expect(scene.ask(.remove(node: one), risking: "late") == nil)
        #expect(scene.state.nodes[one]?.lastCopies?.risks.groups == ["late"])
    }

    @Test mutating func `the removal of a running node records its last copies once`() {
        scene.report(
            CopyScene.stream("audit", on: [one]),
            CopyScene.stream("orders", on: [one, two, three]),
            by: one)
        #expect(scene.ask(.remove(node: one), risking: "audit") == nil)
        #expect(scene.givenUp.isEmpty)
        scene.work()
        #expect(scene.givenUp == ["audit"])
    }
}
