import MusterModel
import MusterState
import Testing

/// Rules 7.13 and 7.15. Everybody works as root, through sudo.
struct ClaimTests {
    private var world = PermitWorld()
    private let one = VotingGroup.name(1)

    private var permit: Request.Action { .permit(node: one, lasting: .seconds(600)) }
    private var finish: Request.Action { .finish(node: one, settling: .zero, needsBoot: false) }
    private var release: Request.Action { .release(node: one) }

    private mutating func ask(
        _ action: Request.Action, _ name: String?, by user: String = "ann",
        id: RequestID? = nil
    ) -> Refusal.Code? {
        world.ask(name.map { .named(RequestID(unchecked: $0), action) } ?? action, by: "root") {
            request in
            var sender = Request.Sender(account: "root", machine: "m", isAuthenticated: false)
            sender.sudoUser = Principal(unchecked: user)
            (request.sender, request.permit) = (sender, id)
        }?.code
    }

    private mutating func mayAnotherNodeStop() -> Bool {
        world.pass(seconds: 5)
        return world.askToStop(2, by: "carl") == nil
    }

    @Test mutating func `the release of one admin leaves the permit of another`() {
        let (anns, bobs) = ("kernel", "settings")
        #expect(ask(permit, anns) == nil)
        #expect(ask(permit, bobs, by: "bob") == nil)
        #expect(ask(release, bobs, by: "bob") == nil)
        #expect(ask(release, bobs, by: "bob") != nil)
        #expect(mayAnotherNodeStop() == false)
        #expect(ask(finish, anns) == nil)
        #expect(mayAnotherNodeStop() == true)
    }

    @Test(arguments: ["ann", "bob"])
    mutating func `a request without a name ends no permit, also with the same login`(
        by user: String
    ) {
        #expect(ask(permit, nil) == nil)
        #expect(ask(release, nil, by: user) == .unclearClaim)
        #expect(ask(finish, nil, by: user) == .unclearClaim)
        #expect(mayAnotherNodeStop() == false)
    }

    @Test mutating func `only its name or its id ends a claim`() {
        #expect(ask(permit, "kernel") == nil)
        world.restart(1)
        #expect(ask(release, nil) == .unclearClaim)
        #expect(ask(finish, nil) == .unclearClaim)
        #expect(ask(release, "other") == .unclearClaim)
        for action in [permit, finish, release] {
            #expect(ask(action, "kernel", by: "bob") == .nameTaken)
        }
        #expect(mayAnotherNodeStop() == false)
        #expect(ask(release, nil, by: "bob", id: world.permits(of: 1).first?.id) == nil)
        #expect(mayAnotherNodeStop() == true)
    }

    @Test(arguments: [true, false], [true, false])
    mutating func `a short hold or pause leaves the long one of another`(
        hasNames: Bool, isPause: Bool
    ) {
        world.state.policy = Policy()
        world.pass(seconds: 2)
        let (anns, bobs) = hasNames ? ("disk", "script") as (String?, String?) : (nil, nil)
        let begin = { [one] (time: Duration) -> Request.Action in
            isPause ? .pause(lasting: time) : .hold(node: one, lasting: time)
        }
        let (end, node) = isPause ? (Request.Action.resume, NodeID?.none) : (release, one)
        #expect(ask(begin(.seconds(8 * 3600)), anns) == nil)
        let long = world.state.claims(on: node)
        #expect(ask(begin(.seconds(5)), bobs, by: "bob") == nil)
        world.pass(seconds: 7)
        #expect(world.state.claims(on: node) == long)
        #expect(ask(begin(.seconds(5)), bobs, by: "bob") == nil)
        #expect(ask(end, bobs, by: "bob") == nil)
        #expect(world.state.claims(on: node) == long)
        #expect(ask(end, anns) == nil)
        #expect(world.state.claims(on: node).isEmpty)
    }

    @Test mutating func `a playbook that runs again renews its permit, and takes its finish back`()
    {
        #expect(ask(permit, "deploy") == nil)
        let ends = world.permits(of: 1).map(\.claim.until)
        #expect(ask(.finish(node: one, settling: .seconds(4), needsBoot: false), "deploy") == nil)
        #expect(
            ask(.permit(node: one, lasting: .seconds(1)), "deploy") == nil)
        #expect(mayAnotherNodeStop() == false)
        #expect(world.permits(of: 1).map(\.claim.until) == ends)
        #expect(ask(finish, "deploy") == nil)
        #expect(mayAnotherNodeStop() == true)
    }

    @Test mutating func `a renewal needs a fresh proof, and its refusal leaves the permit`() {
        #expect(ask(permit, "deploy") == nil)
        let before = world.permits(of: 1)
        world[2].isRunning = false
        #expect(ask(permit, "deploy") == .quorumAfter)
        #expect(world.permits(of: 1) == before)
    }

    @Test(arguments: [1, 2])
    mutating func `a late grant is taken back, unless it has renewed a permit`(grants: Int) {
        for _ in 0..<grants { #expect(ask(permit, "deploy") == nil) }
        #expect(ask(release, "deploy", id: world.permits(of: 1).first?.id) == nil)
        #expect(world.permits(of: 1).count == grants - 1)
    }

    @Test mutating func `a permit that the journal has lost returns with its name and owner`()
        throws
    {
        let backup = world.state
        #expect(ask(permit, "kernel") == nil)
        var report = GroupsReport(observer: try #require(backup.nodes[one]).identity, groups: [])
        report.permits = world.permits(of: 1).map { KnownPermit($0, of: one) }
        world.state = backup
        world.decide(.fact(.groupObserved(report)))
        #expect(ask(release, nil) == .unclearClaim)
        #expect(ask(release, "kernel") == nil)
    }
}
