import MusterModel
import Testing

/// Rule 7.12, in a group whose leader has just been elected.
struct WaitingRequestTests {
    private var world = PermitWorld()
    private let removal = Request.Action.remove(node: VotingGroup.name(2))

    init() {
        world.state.policy = VotingGroup(count: 3, healthy: 7, desired: 3).state.policy
        world.evidence.groups.update(VotingGroup.group) { $0.view?.commitBefore = nil }
    }

    @Test mutating func `a request waits for the next view, and is then carried out once`() {
        let id = world.send(removal)
        #expect(world.outcome(of: id) == nil)
        world.send(removal) { $0.id = id }
        #expect(world.state.waiting.count == 1)
        world.pass()
        #expect(world.outcome(of: id) == .accepted)
        #expect(world.state.changes.values.map(\.requests) == [[id]])
    }

    @Test mutating func `the evidence can also refuse it`() {
        world[1].isRunning = false
        #expect(world.ask(removal)?.code == .quorumAfter)
    }

    @Test mutating func `at the end of its validity, it is refused with what it lacks`() {
        world[0].reports = false
        #expect(world.ask(removal) { $0.validFor = .seconds(2) }?.code == .newTerm)
    }

    @Test mutating func `a manager that comes too late does not carry it out`() {
        let id = world.send(removal)
        world.state.at = world.state.at + .seconds(20)
        world.pass()
        guard case .rejected(let refusal) = world.outcome(of: id) else {
            Issue.record("it was not refused")
            return
        }
        #expect(refusal.code == .expired && world.state.changes.isEmpty)
    }

    @Test mutating func `it does not wait for a group whose majority is stopped`() {
        for voter in 0..<2 { world[voter].isRunning = false }
        world.pass(seconds: 8)
        let id = world.send(removal)
        #expect(world.outcome(of: id) != nil)
    }

    @Test mutating func `cancel and release take a waiting request back`() {
        let one = VotingGroup.name(1)
        world.send(removal)
        let name = world.send(.permit(node: one, lasting: .seconds(60)))
        #expect(world.ask(.cancel(node: VotingGroup.name(2))) == nil)
        #expect(world.ask(.named(name, .release(node: one))) == nil)
        world.pass(seconds: 3)
        #expect(world.state.changes.isEmpty && world.permits(of: 1).isEmpty)
    }

    @Test mutating func `only so many requests wait`() {
        let ids = (0...WaitingRequest.countMax).map { _ in world.send(removal) }
        #expect(ids.filter { world.outcome(of: $0) != nil } == ids.suffix(1))
    }
}
