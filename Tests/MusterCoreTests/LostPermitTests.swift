import MusterModel
import MusterState
import Testing

/// Rule 7.14: an agent reports a permit that the journal has lost.
struct LostPermitTests {
    private var world = PermitWorld()
    private let one = VotingGroup.name(1)

    /// Grants a permit, and returns what the node's agent notes.
    private mutating func permit() throws -> PermitSpan {
        #expect(world.askToStop(1, until: .finished) == nil)
        return try #require(world.state.nodes[one]?.permitSpan)
    }

    /// Grants a permit, and sets the journal back to the time before it.
    private mutating func lostPermit() throws -> PermitSpan {
        let backup = world
        let span = try permit()
        world = backup
        world.pass(seconds: 10)
        return span
    }

    private mutating func report(_ span: PermitSpan) throws -> [Event] {
        let identity = try #require(world.state.nodes[one]).identity
        var report = GroupsReport(observer: identity, groups: [])
        report.permits = span
        return world.decide(.fact(.groupObserved(report)))
    }

    @Test mutating func `no other voter may stop until somebody releases the node`() throws {
        let span = try lostPermit()
        #expect(try report(span).count == 1)
        #expect(try report(span).isEmpty)
        #expect(world.state.nodes[one]?.permitSpan?.until == span.until)
        #expect(world.permits(of: 1).isEmpty)
        #expect(world.askToStop(2, by: "bob")?.code == .quorumAfter)
        #expect(world.ask(.release(node: one)) == nil)
        #expect(world.askToStop(2, by: "bob") == nil)
    }

    @Test mutating func `a permit that is recorded, or whose end is, changes nothing`() throws {
        let span = try permit()
        #expect(try report(span).isEmpty)
        #expect(world.ask(.release(node: one)) == nil)
        #expect(try report(span).isEmpty)
    }

    @Test mutating func `an expired permit changes nothing`() throws {
        let span = try lostPermit()
        world.state.at = span.until
        #expect(try report(span).isEmpty)
    }

    @Test mutating func `the end of a permit from the backup does not hide a lost one`() throws {
        _ = try permit()
        let span = try lostPermit()
        world.state.restoredAt = world.state.at
        #expect(world.ask(.release(node: one)) == nil)
        #expect(try report(span).count == 1)
    }

    @Test mutating func `a report holds a node no longer than a request can`() throws {
        let now = world.state.at
        _ = try report(PermitSpan(since: now, until: now + Interval.lengthMax * 10))
        #expect(world.state.nodes[one]?.hold?.until == now + Interval.lengthMax)
    }
}
