import MusterModel
import MusterState
import Testing

/// Rule 7.14: an agent reports a permit that the journal has lost.
struct LostPermitTests {
    private var world = PermitWorld()
    private let one = VotingGroup.name(1)

    /// Grants a permit, and returns what the agents note.
    private mutating func permit(of owner: String = "ann") throws -> KnownPermit {
        #expect(world.askToStop(1, by: owner) == nil)
        return KnownPermit(try #require(world.permits(of: 1).last), of: one)
    }

    /// Grants a permit, and sets the journal back to the time before it.
    private mutating func lostPermit() throws -> KnownPermit {
        let backup = (world.state, world.evidence)
        let known = try permit()
        (world.state, world.evidence) = backup
        world.pass(seconds: 10)
        return known
    }

    private mutating func report(_ known: KnownPermit..., by voter: Int = 1) throws -> [Event] {
        let identity = try #require(world.state.nodes[VotingGroup.name(voter)]).identity
        var report = GroupsReport(observer: identity, groups: [])
        report.permits = known
        return world.decide(.fact(.groupObserved(report)))
    }

    @Test mutating func `no other voter may stop until the owner has finished`() throws {
        let known = try lostPermit()
        #expect(try report(known, known).count == 1)
        #expect(try report(known).isEmpty)
        #expect(world.askToStop(2, by: "bob")?.code == .quorumAfter)
        #expect(
            world.ask(world.named(.finish(node: one, settling: .zero, needsBoot: false))) == nil)
        world.pass(seconds: 5)
        #expect(try report(known).isEmpty)
        #expect(world.askToStop(2, by: "bob") == nil)
    }

    @Test mutating func `it outlasts the release of another owner`() throws {
        _ = try permit(of: "bob")
        let known = try lostPermit()
        _ = try report(known)
        #expect(world.ask(world.named(.release(node: one), by: "bob"), by: "bob") == nil)
        #expect(world.permits(of: 1).map(\.id) == [known.id])
    }

    @Test mutating func `a permit that is recorded, or whose end is, changes nothing`() throws {
        let known = try permit()
        #expect(try report(known).isEmpty)
        world.pass()
        world.state.restoredAt = world.state.at
        #expect(world.ask(world.named(.release(node: one))) == nil)
        #expect(try report(known).isEmpty)
    }

    @Test mutating func `a lost extension is recorded`() throws {
        var known = try permit()
        known.until = known.until + .seconds(60)
        _ = try report(known)
        #expect(world.permits(of: 1).map(\.claim.until) == [known.until])
    }

    @Test mutating func `the end of a permit from the backup does not hide a lost one`() throws {
        _ = try permit()
        let known = try lostPermit()
        #expect(world.ask(world.named(.release(node: one))) == nil)
        #expect(try report(known).count == 1)
    }

    @Test mutating func `a released permit does not return after a second restore`() throws {
        _ = try report(try lostPermit())
        let recovered = KnownPermit(try #require(world.permits(of: 1).first), of: one)
        world.pass()
        let restore = world.state.at
        world.state.restoredAt = restore
        world.state.nodes.update(one) { $0.started = restore }
        #expect(world.ask(world.named(.release(node: one))) == nil)
        #expect(try report(recovered).isEmpty)
    }

    @Test mutating func `a release before it is reported leaves the permit of another`() throws {
        let bobs = try permit(of: "bob")
        let lost = try lostPermit()
        world.state.restoredAt = world.state.at
        #expect(world.ask(.named(lost.id, .release(node: one)))?.code == .unclearClaim)
        #expect(world.permits(of: 1).map(\.id) == [bobs.id])
    }

    @Test mutating func `only its owner or its id ends it, because other ends may be lost too`()
        throws
    {
        _ = try report(try lostPermit())
        #expect(world.ask(world.named(.release(node: one)), by: "bob")?.code == .nameTaken)
        #expect(world.ask(world.named(.release(node: one))) == nil)
        #expect(world.permits(of: 1).isEmpty)
    }

    @Test mutating func `another member speaks for the node, but a stranger does not`() throws {
        let known = try lostPermit()
        var stranger = try #require(world.state.nodes[one])
        stranger.identity.node = VotingGroup.name(9)
        world.state.nodes[stranger.identity.node] = stranger
        _ = try report(known, by: 9)
        #expect(world.permits(of: 1).isEmpty)
        _ = try report(known, by: 2)
        #expect(world.permits(of: 1).map(\.id) == [known.id])
    }

    @Test mutating func `a lost extension counts after the expiry that the backup has`() throws {
        var known = try permit()
        world.apply([.node(.released(one, why: .expired, permit: known.id))])
        known.until = known.until + .seconds(60)
        _ = try report(known)
        #expect(world.permits(of: 1).map(\.claim.until) == [known.until])
    }

    @Test mutating func `a request that waits in the backup gets no second permit`() throws {
        world[1].reports = false
        let id = world.send(.permit(node: one, lasting: .seconds(600)))
        let backup = (world.state, world.evidence)
        world[1].reports = true
        world.pass(seconds: 2)
        let known = KnownPermit(try #require(world.permits(of: 1).last), of: one)
        (world.state, world.evidence) = backup
        _ = try report(known)
        world.pass(seconds: 5)
        #expect(world.outcome(of: id) == .completed)
        #expect(world.permits(of: 1).map(\.id) == [id])
    }

    @Test(arguments: [Duration.zero, Claim.lengthMax * 2])
    mutating func `a permit that has expired or is too long changes nothing`(left: Duration) throws
    {
        var known = try lostPermit()
        known.until = world.state.at + left
        #expect(try report(known).isEmpty)
    }
}
