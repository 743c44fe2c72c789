import MusterAgent
import MusterModel
import MusterWire
import Testing

/// Rule 1.3: the cluster knows a later start of the agent's disk before the agent has announced itself.
@Suite struct LaterStartTests {
    private var world = AgentWorld()
    private var sequence: UInt64 = 5

    private mutating func read(start: UInt64, _ liveness: NodeState.Liveness) throws {
        sequence += 1
        var record = try world.member(
            "n1", store: AgentWorld.store, start: start, sequence: sequence)
        (record.liveness, record.livenessSince, record.at) = (liveness, world.broker, world.broker)
        world.give(.member(record))
        world.settle()
    }

    /// - Parameter silence: after how many seconds the cluster suspects the other start. The lease is 10 s.
    @Test(arguments: [(silence: 8, wasSetBack: true), (60, false)])
    mutating func `an agent goes on only if that start had ended before it began`(
        silence: Int, wasSetBack: Bool
    ) throws {
        try read(start: 7, .up)
        world.wait(.seconds(silence))
        try read(start: 7, .suspect)
        world.wait(.seconds(20))
        #expect(world.halted == nil && world.log.isEmpty)
        try read(start: 7, .down)
        world.wait(.seconds(2))
        #expect(world.halted?.contains(wasSetBack ? "was set back" : "a newer process") == true)
        #expect(world.loop.startToExceed == (wasSetBack ? Incarnation(7) : nil))
    }

    @Test mutating func `earlier records of the node do not count`() throws {
        try read(start: 5, .up)
        try read(start: 6, .down)
        try read(start: 7, .up)
        world.wait(.seconds(30))
        #expect(world.halted == nil && world.log.isEmpty)
    }

    @Test mutating func `an agent that is taken for one that stops begins another start`() throws {
        world.wait(.seconds(2))
        var record = try world.member("n1", store: AgentWorld.store, start: 3, sequence: 9)
        record.start = world.loop.identity.start
        record.isStopping = true
        record.question = StopQuestion(asked: world.broker, needsCheck: false)
        world.give(.member(record))
        world.wait(.seconds(100))
        #expect(world.halted == nil)
        record.question = nil
        world.give(.member(record))
        world.wait(.seconds(80))
        #expect(world.halted == nil)
        world.wait(.seconds(20))
        #expect(world.halted?.contains("nobody has stopped it") == true)
    }

    @Test mutating func `a service with a lease does not wait`() throws {
        world = AgentWorld { $0.waitsForLaterStart = false }
        try read(start: 7, .up)
        world.wait(.seconds(2))
        #expect(world.halted?.contains("a newer process of n1 is up") == true)
    }
}
