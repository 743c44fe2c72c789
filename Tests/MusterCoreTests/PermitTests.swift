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
        world.send(
            .finish(node: one, settling: .seconds(settling), needsBoot: needsBoot), by: owner)
    }

    // MARK: Until back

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
        #expect(staysHeld())
    }

    @Test(arguments: [true, false])
    mutating func `it ends when the server has restarted and caught up`(_ answers: Bool) {
        world[1].answersQuestions = answers
        #expect(world.askToStop(1) == nil)
        world.state.nodes.update(one) { $0.identity.start = Incarnation(2) }
        #expect(staysHeld() == true, "only its agent has restarted")
        world.restart(1)
        world[1].lag = 40
        #expect(staysHeld() == true)
        #expect(world.askToStop(2) != nil)
        world[1].lag = 0
        #expect(staysHeld() == false)
        #expect(world.ask(.release(node: one)) == nil)
        #expect(world.askToStop(2) == nil)
    }

    @Test(arguments: [true, false])
    mutating func `a restart from before the request does not use it up`(_ answers: Bool) {
        world[1].answersQuestions = answers
        world.pass()
        world.restart(1)
        #expect(world.askToStop(1) == nil)
        #expect(staysHeld() == true)
    }

    @Test(arguments: [true, false])
    mutating func `nor does a stop that began before the grant`(_ answers: Bool) {
        (world[1].answersQuestions, world[1].isRunning) = (answers, false)
        #expect(world.askToStop(1) == nil)
        world[1].isRunning = true
        world.restart(1)
        #expect(staysHeld() == true)
        world.restart(1)
        #expect(staysHeld() == false)
    }

    @Test mutating func `without the server's start, a boot counts and the agent's start does not`()
    {
        world[1].serverStart = nil
        #expect(world.askToStop(1) == nil)
        world.state.nodes.update(one) { $0.identity.start = Incarnation(2) }
        #expect(staysHeld() == true)
        world[1].machine.start = 2
        #expect(staysHeld() == false)
    }

    @Test mutating func `two owners have two stops, and one owner who asks twice has one`() {
        var shell = Request.Sender(account: "ops", machine: "m1", isAuthenticated: false)
        shell.session = 1
        for owner in ["ann", "ann", "bob"] {
            #expect(world.askToStop(1, by: owner) { $0.sender = shell } == nil)
        }
        #expect(world.permits(of: 1).map(\.claim.principal.text) == ["ann", "bob"])
        world.restart(1)
        #expect(staysHeld() == true)
        #expect(world.askToStop(2, by: "carl") != nil)
        world.restart(1)
        #expect(staysHeld() == false)
    }

    @Test mutating func `two shells of one user are two owners`() {
        for session: UInt32 in [1, 1, 2] {
            var sender = Request.Sender(account: "root", machine: "m1", isAuthenticated: false)
            sender.session = session
            #expect(world.askToStop(1, by: "root") { $0.sender = sender } == nil)
        }
        #expect(world.permits(of: 1).map(\.sender?.session) == [1, 2])
    }

    @Test mutating func `two clients with one credential are two owners`() {
        let server = Request.Sender(account: "muster", machine: "m1", isAuthenticated: true)
        for _ in 0..<2 { #expect(world.askToStop(1, by: "robot") { $0.sender = server } == nil) }
        world.restart(1)
        #expect(staysHeld() == true)
    }

    @Test mutating func `a permit can be released before it is granted`() {
        let id = world.send(.holdUntilBack(node: one, lasting: .seconds(60)))
        #expect(world.ask(.release(node: one)) { $0.permit = id } == nil)
        #expect(staysHeld() == false)
    }

    @Test mutating func `the stop of an owner who has left does not use up the other's permit`() {
        for owner in ["ann", "bob"] { #expect(world.askToStop(1, by: owner) == nil) }
        world.restart(1)
        world.pass()
        let bobs = world.permits(of: 1)[1].id
        #expect(world.ask(.release(node: one), by: "bob") { $0.permit = bobs } == nil)
        #expect(staysHeld() == true)
        world.restart(1)
        #expect(staysHeld() == false)
    }

    @Test mutating func `the restarts of somebody's longer work use up no other permit`() {
        #expect(world.askToStop(1, until: .finished) == nil)
        #expect(world.askToStop(1, by: "bob") == nil)
        world.restart(1)
        finish()
        #expect(staysHeld() == true)
        #expect(world.permits(of: 1).map(\.claim.principal.text) == ["bob"])
    }

    @Test mutating func `it expires, and the other permits stay`() {
        #expect(world.ask(.holdUntilBack(node: one, lasting: .seconds(5))) == nil)
        #expect(world.askToStop(1, by: "bob") == nil)
        world.pass(seconds: 5)
        #expect(world.permits(of: 1).map(\.claim.principal.text) == ["bob"])
        world.pass(seconds: 600)
        #expect(world.state.nodes[one]?.hold == nil)
    }

    @Test mutating func `a stop at the very end of one permit does not use up the other`() {
        #expect(world.askToStop(1, by: "bob") == nil)
        #expect(world.ask(.holdUntilBack(node: one, lasting: .seconds(5))) == nil)
        world.pass(seconds: 4)
        world.restart(1)
        #expect(staysHeld() == true)
        world.restart(1)
        #expect(staysHeld() == false)
    }

    @Test mutating func `a lost disk ends it, so that the node is repaired`() {
        #expect(world.askToStop(1) == nil)
        world.state.nodes.update(one) { $0.identity.store = Identifier(high: 7, low: 7) }
        #expect(staysHeld() == false)
        #expect(world.state.nodes[one]?.lastPermitEnd?.why == .diskLost)
    }

    @Test(arguments: [true, false])
    mutating func `a permit in the old form ends in the same way`(_ wasAway: Bool) {
        let interval = Claim(
            since: world.state.at, until: world.state.at + .seconds(600),
            principal: Principal(unchecked: "ann"), reason: "")
        world.apply([
            .node(.held(one, interval)), .node(.stopAllowed(one, serverStart: 1, grant: nil)),
        ])
        if wasAway { world.apply([.node(.wentAway(one))]) }
        #expect(staysHeld() == !wasAway)
        world.restart(1)
        #expect(staysHeld() == false)
        #expect(world.state.nodes[one]?.hold == nil)
    }

    // MARK: Until finished

    @Test mutating func `only its owner's word ends it, whatever the server does`() {
        #expect(world.askToStop(1, until: .finished) == nil)
        world.restart(1)
        #expect(staysHeld() == true)
        #expect(
            world.ask(.finish(node: one, settling: .zero, needsBoot: false), by: "bob")?.code
                == .wrongPermit)
        let request = finish()
        #expect(world.outcome(of: request) == .accepted, "the node is seen healthy after the word")
        #expect(staysHeld() == false)
        #expect(world.outcome(of: request) == .completed)
    }

    @Test mutating func `two jobs of one principal have a permit each`() {
        for _ in 0..<2 { #expect(world.askToStop(1, until: .finished) == nil) }
        let action = Request.Action.finish(node: one, settling: .zero, needsBoot: false)
        #expect(world.ask(action)?.code == .wrongPermit)
        let ids = world.permits(of: 1).map(\.id)
        #expect(world.ask(action) { $0.permit = ids[1] } == nil)
        world.pass(seconds: 3)
        #expect(world.permits(of: 1).map(\.id) == [ids[0]])
    }

    @Test mutating func `a restart begins the settling time again`() {
        #expect(world.askToStop(1, until: .finished) == nil)
        finish(settling: 10)
        world.pass(seconds: 8)
        world.restart(1)
        world.pass(seconds: 6)
        #expect(staysHeld() == true)
        #expect(staysHeld() == false)
    }

    @Test(arguments: Permit.Ending.allCases)
    mutating func `a scheduled shutdown keeps it`(_ ending: Permit.Ending) {
        #expect(world.askToStop(1, until: ending) == nil)
        world.restart(1)
        world[1].machine.shutsDown = true
        if ending == .finished { finish() }
        #expect(staysHeld() == true)
        world[1].machine.shutsDown = false
        #expect(staysHeld() == false)
    }

    @Test mutating func `its owner can wait for a new boot`() {
        #expect(world.askToStop(1, until: .finished) == nil)
        world.restart(1)
        finish(needsBoot: true)
        #expect(staysHeld() == true)
        world[1].machine.start = 2
        #expect(staysHeld() == false)
    }

    @Test mutating func `a release ends the owner's permit, and fails the request that waits`() {
        #expect(world.askToStop(1, until: .finished) == nil)
        let request = finish(settling: 60)
        #expect(world.ask(.release(node: one)) == nil)
        #expect(world.permits(of: 1).isEmpty)
        #expect(world.outcome(of: request) == .failed(.permitEnded(one, "request")))
    }

    @Test mutating func `a release by one owner leaves the permit of another`() {
        #expect(world.askToStop(1) == nil)
        #expect(world.askToStop(1, by: "bob") == nil)
        #expect(world.ask(.release(node: one)) == nil)
        #expect(world.permits(of: 1).map(\.claim.principal.text) == ["bob"])
        #expect(world.askToStop(2) != nil)
    }

    @Test mutating func `a repeated release leaves the permit of another`() {
        for owner in ["ann", "bob"] { #expect(world.askToStop(1, by: owner) == nil) }
        world.pass()
        #expect(world.ask(.release(node: one)) == nil)
        #expect(world.ask(.release(node: one))?.code == .wrongPermit)
        #expect(world.permits(of: 1).count == 1)
        let bobs = world.permits(of: 1).first?.id
        #expect(world.ask(.release(node: one)) { $0.permit = bobs } == nil)
        #expect(world.permits(of: 1).isEmpty)
    }

    @Test mutating func `a release after the own permit has ended leaves that of another`() {
        #expect(world.askToStop(1) == nil)
        world.restart(1)
        #expect(staysHeld() == false)
        #expect(world.askToStop(1, by: "bob") == nil)
        #expect(world.ask(.release(node: one))?.code == .wrongPermit)
        #expect(world.ask(.release(node: one), by: "carl")?.code == .wrongPermit)
        #expect(world.permits(of: 1).count == 1)
    }

    @Test mutating func `a release leaves the request of another that waits for reports`() {
        let bobs = world.send(.holdUntilBack(node: one, lasting: .seconds(600)), by: "bob")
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
        #expect(world.ask(.release(node: one))?.code == .wrongPermit)
    }

    @Test mutating func `the repeated end of a drain leaves the permit of another`() {
        #expect(world.askToStop(1, by: "bob") == nil)
        world.state.nodes.update(one) { $0.drained = .zero }
        world.pass()
        #expect(world.ask(.release(node: one)) == nil)
        #expect(world.ask(.release(node: one))?.code == .wrongPermit)
    }

    @Test mutating func `many later permits do not hide the end of the own one`() {
        for owner in ["ann"] + Array(repeating: "bob", count: EndedHolds.countMax) {
            #expect(world.askToStop(1, by: owner) == nil)
            #expect(world.ask(.release(node: one), by: owner) == nil)
        }
        #expect(world.state.nodes[one]?.endedHolds.all.count == EndedHolds.countMax)
        #expect(world.askToStop(1, by: "bob") == nil)
        #expect(world.ask(.release(node: one))?.code == .wrongPermit)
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
