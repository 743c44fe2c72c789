import MusterModel
import MusterState
import Testing

/// Rule 7.13: whose a permit is, and when it ends.
struct PermitTests {
    private var world = PermitWorld()
    private let one = VotingGroup.name(1)

    /// Whether the node still has a permit some seconds later.
    private mutating func staysHeld() -> Bool {
        world.pass(seconds: 3)
        return !world.permits(of: 1).isEmpty
    }

    @discardableResult
    private mutating func finish(
        by owner: String = "ann", settling: Int = 0, needsBoot: Bool = false
    )
        -> RequestID
    {
        let action = Request.Action.finish(
            node: one, settling: .seconds(settling), needsBoot: needsBoot)
        return world.send(world.named(action, by: owner), by: owner)
    }

    private mutating func release(by owner: String = "ann") -> Refusal? {
        world.ask(world.named(.release(node: one), by: owner), by: owner)
    }

    /// Whether the permit has a recorded stop some seconds later.
    private mutating func isStopSeen() -> Bool {
        world.pass(seconds: 3)
        return world.permits(of: 1).first?.lastStop != nil
    }

    // MARK: Which stops are seen

    @Test mutating func `an answer that arrives late does not count as a stop`() {
        world[1].isRunning = false
        world.pass()
        #expect(world.askToStop(1) == nil)
        let question = world.state.stopQuestion(for: one)?.asked
        world[1].isRunning = true
        world.pass()
        (world[1].isRunning, world[1].earlierQuestion) = (false, question)
        world.pass()
        (world[1].isRunning, world[1].earlierQuestion) = (true, nil)
        #expect(isStopSeen() == false)
    }

    @Test(arguments: [true, false])
    mutating func `a restart counts, unless it is from before the request`(_ answers: Bool) {
        world[1].answersQuestions = answers
        world.pass()
        world.restart(1)
        #expect(world.askToStop(1) == nil)
        world.state.nodes.update(one) { $0.identity.start = Incarnation(2) }
        #expect(isStopSeen() == false, "only its agent has restarted")
        world.restart(1)
        #expect(isStopSeen() == true)
    }

    @Test(arguments: [true, false])
    mutating func `a stop that began before the grant does not count`(_ answers: Bool) {
        (world[1].answersQuestions, world[1].isRunning) = (answers, false)
        #expect(world.askToStop(1) == nil)
        world[1].isRunning = true
        world.restart(1)
        #expect(isStopSeen() == false)
        world.restart(1)
        #expect(isStopSeen() == true)
    }

    @Test mutating func `without the server's start, a boot counts and the agent's start does not`()
    {
        world[1].serverStart = nil
        #expect(world.askToStop(1) == nil)
        world.state.nodes.update(one) { $0.identity.start = Incarnation(2) }
        #expect(isStopSeen() == false)
        world[1].machine.start = 2
        #expect(isStopSeen() == true)
    }

    // MARK: Stored permits without a name

    @Test(arguments: [true, false])
    mutating func `a stored permit for one restart ends only by its id`(isPartOfHold: Bool) throws {
        let claim = Claim(
            since: world.state.at, until: world.state.at + .seconds(600),
            principal: Principal(unchecked: "ann"), reason: "")
        if isPartOfHold {
            world.apply([
                .node(.held(one, claim)), .node(.stopAllowed(one, serverStart: 1, grant: nil)),
            ])
        } else {
            var permit = Permit(id: RequestID(unchecked: "old"), claim: claim)
            permit.ending = .back
            world.apply([.node(.stopAllowed(one, grant: PermitGrant(permit, run: nil)))])
        }
        world.pass(seconds: 2)
        world.restart(1)
        #expect(isStopSeen() == true)
        #expect(world.ask(.release(node: one))?.code == .unclearClaim)
        #expect(world.askToStop(2)?.code == .quorumAfter)
        let id = try #require(world.permits(of: 1).first).id
        let action = Request.Action.finish(node: one, settling: .zero, needsBoot: false)
        #expect(world.ask(action) { $0.permit = id } == nil)
        #expect(staysHeld() == false)
        #expect(world.state.nodes[one]?.hold == nil)
    }

    // MARK: Its end

    @Test(arguments: [true, false])
    mutating func `it ends when its owner has finished and the node has caught up`(_ answers: Bool)
    {
        world[1].answersQuestions = answers
        #expect(world.askToStop(1) == nil)
        world.restart(1)
        #expect(staysHeld() == true)
        let action = Request.Action.finish(node: one, settling: .zero, needsBoot: false)
        let id = world.permits(of: 1).first?.id
        #expect(world.ask(action, by: "bob") { $0.permit = id }?.code == .wrongPermit)
        world[1].lag = 40
        let request = finish()
        #expect(staysHeld() == true)
        #expect(world.outcome(of: request) == .accepted)
        #expect(world.askToStop(2) != nil)
        world[1].lag = 0
        #expect(staysHeld() == false)
        #expect(world.outcome(of: request) == .completed)
        #expect(world.askToStop(2) == nil)
    }

    @Test mutating func `two jobs of one principal get a name and a permit each`() {
        for _ in 0..<2 { #expect(world.askToStop(1) == nil) }
        let ids = world.permits(of: 1).map(\.id)
        #expect(world.permits(of: 1).compactMap(\.claim.name) == ids)
        finish()
        world.pass(seconds: 3)
        #expect(world.permits(of: 1).map(\.id) == [ids[0]])
    }

    @Test mutating func `a permit can be released before it is granted`() {
        let id = world.send(.permit(node: one, lasting: .seconds(60)))
        #expect(world.ask(.release(node: one)) { $0.permit = id } == nil)
        #expect(staysHeld() == false)
    }

    @Test mutating func `it expires, and the other permits stay`() {
        #expect(world.ask(.permit(node: one, lasting: .seconds(5))) == nil)
        #expect(world.askToStop(1, by: "bob") == nil)
        world.pass(seconds: 5)
        #expect(world.permits(of: 1).map(\.claim.principal.text) == ["bob"])
        world.pass(seconds: 600)
        #expect(world.state.nodes[one]?.hold == nil)
    }

    @Test mutating func `a lost disk ends a finished permit, so that the node is repaired`() {
        #expect(world.askToStop(1) == nil)
        world.state.nodes.update(one) { $0.identity.store = Identifier(high: 7, low: 7) }
        #expect(staysHeld() == true)
        finish()
        #expect(staysHeld() == false)
        #expect(world.state.nodes[one]?.lastPermitEnd?.why == .diskLost)
    }

    @Test mutating func `a restart begins the settling time again`() {
        #expect(world.askToStop(1) == nil)
        finish(settling: 10)
        world.pass(seconds: 8)
        world.restart(1)
        world.pass(seconds: 6)
        #expect(staysHeld() == true)
        #expect(staysHeld() == false)
    }

    @Test mutating func `a scheduled shutdown keeps it`() {
        #expect(world.askToStop(1) == nil)
        world.restart(1)
        world[1].machine.shutsDown = true
        finish()
        #expect(staysHeld() == true)
        world[1].machine.shutsDown = false
        #expect(staysHeld() == false)
    }

    @Test mutating func `its owner can wait for a new boot`() {
        #expect(world.askToStop(1) == nil)
        world.restart(1)
        finish(needsBoot: true)
        #expect(staysHeld() == true)
        world[1].machine.start = 2
        #expect(staysHeld() == false)
    }

    @Test mutating func `a release ends the owner's permit, and fails the request that waits`() {
        #expect(world.askToStop(1) == nil)
        let request = finish(settling: 60)
        #expect(release() == nil)
        #expect(world.permits(of: 1).isEmpty)
        #expect(world.outcome(of: request) == .failed(.permitEnded(one, "request")))
    }

    @Test mutating func `a repeated release leaves the permit of another`() {
        for owner in ["ann", "bob"] { #expect(world.askToStop(1, by: owner) == nil) }
        let own = world.named(.release(node: one))
        #expect(world.ask(own) == nil)
        #expect(world.ask(own)?.code == .unclearClaim)
        #expect(world.permits(of: 1).map(\.claim.principal.text) == ["bob"])
        #expect(world.askToStop(2) != nil)
        let bobs = world.permits(of: 1).first?.id
        #expect(world.ask(.release(node: one)) { $0.permit = bobs } == nil)
        #expect(world.permits(of: 1).isEmpty)
    }

    @Test mutating func `a release leaves the request of another that waits for reports`() {
        let bobs = world.send(.permit(node: one, lasting: .seconds(600)), by: "bob")
        #expect(world.state.waitingRequest(bobs) != nil)
        #expect(world.ask(.release(node: one)) != nil)
        #expect(world.state.waitingRequest(bobs) != nil)
    }

    @Test(arguments: [true, false])
    mutating func `the hold or pause of another ends only by its id`(isHold: Bool) {
        world.state.policy = Policy()
        let (node, length) = (isHold ? one : nil, Duration.seconds(600))
        let end: Request.Action = isHold ? .release(node: one) : .resume
        #expect(
            world.ask(
                isHold ? .hold(node: one, lasting: length) : .pause(lasting: length), by: "bob")
                == nil)
        #expect(world.ask(end)?.code == .unclearClaim)
        let ids = world.state.claims(on: node).map(\.id)
        #expect(ids.count == 1)
        #expect(world.ask(end) { $0.permit = ids.first } == nil)
        #expect(world.state.claims(on: node).isEmpty)
    }

    @Test mutating func `a release after the own hold has expired leaves the permit of another`() {
        world.state.policy = Policy()
        #expect(world.ask(.hold(node: one, lasting: .seconds(2))) == nil)
        world.pass(seconds: 5)
        #expect(world.askToStop(1, by: "bob") == nil)
        #expect(world.ask(.release(node: one))?.code == .unclearClaim)
    }

    @Test mutating func `the repeated end of a drain leaves the permit of another`() {
        #expect(world.askToStop(1, by: "bob") == nil)
        world.state.nodes.update(one) { $0.drained = .zero }
        world.pass()
        #expect(world.ask(.release(node: one)) == nil)
        #expect(world.ask(.release(node: one))?.code == .unclearClaim)
    }

    @Test mutating func `the state keeps only the newest ends`() {
        for _ in 0...EndedHolds.countMax {
            #expect(world.askToStop(1) == nil)
            #expect(release() == nil)
        }
        #expect(world.state.nodes[one]?.endedHolds.all.count == EndedHolds.countMax)
    }

    @Test mutating func `the end of a drain leaves the permit of somebody else`() {
        #expect(world.askToStop(1, by: "bob") == nil)
        world.state.nodes.update(one) { $0.drained = .zero }
        #expect(world.ask(.release(node: one)) == nil)
        #expect(world.state.nodes[one]?.drained == nil)
        #expect(world.permits(of: 1).map(\.claim.principal.text) == ["bob"])
        #expect(world.askToStop(2) != nil)
    }
}
