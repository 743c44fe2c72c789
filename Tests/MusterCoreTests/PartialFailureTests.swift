import MusterCore
import MusterModel
import Testing

/// Rule 4.1: which permits may rely on the vote of a partly failed server.
struct PartialFailureTests {
    private var world = PermitWorld()
    private let names = (0..<3).map(VotingGroup.name)

    private mutating func fail(_ nodes: Int..., keepsVoting: Bool = true) {
        var problem = NodeProblem(untyped: .serverSilent, "it serves no clients")
        problem.keepsVoting = keepsVoting
        for node in nodes { world.state.nodes[names[node]]?.problems.append(problem) }
    }

    @Test mutating func `two such servers restart one after the other`() {
        fail(1, 2)
        #expect(world.askToStop(1) == nil)
        #expect(world.askToStop(2)?.code == .quorumAfter)
    }

    @Test mutating func `a healthy server may not rely on one`() {
        fail(2)
        #expect(world.askToStop(1)?.code == .quorumAfter)
    }

    @Test mutating func `a further failure ends the vote`() {
        fail(1, 2)
        fail(2, keepsVoting: false)
        #expect(world.askToStop(1)?.code == .quorumAfter)
    }

    @Test mutating func `its member has to keep up like any other`() {
        fail(1, 2)
        world[2].lag = 40
        #expect(world.askToStop(1)?.code == .quorumAfter)
    }

    @Test(arguments: [true, false])
    mutating func `its other copies count only while a working server sees them`(isSeen: Bool) {
        world.report(ProtectedGroups("events", copies: names), by: 0)
        fail(1, 2)
        if !isSeen { fail(0) }
        #expect((world.askToStop(1) == nil) == isSeen)
    }
}
