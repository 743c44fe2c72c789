import MusterAgent
import MusterJournal
import MusterModel
import MusterWire
import Testing

/// Which problems of its node an agent publishes, and when.
struct AgentProblemTests {
    private static let full = NodeProblem(untyped: .diskFull, "5 MB are free")
    private static let silent = NodeProblem(untyped: .serverSilent, "no answer")

    private static func told(_ world: AgentWorld) -> [[NodeProblem]] {
        world.facts.compactMap {
            if case .groupObserved(let report) = $0 { report.problems } else { nil }
        }
    }

    /// Passes the view that a manager publishes after it has recorded the last report.
    private static func publishView(to world: inout AgentWorld, _ number: UInt64) {
        var state = ClusterState(id: AgentWorld.cluster, genesis: .zero)
        state.head.sequence = SequenceNumber(number)
        let up = NodeUp(
            identity: world.identity, boot: world.loop.boot, role: .voter, blank: false,
            engine: nil, address: "", zone: "", groupsVersion: 1, groups: [])
        state.nodes[AgentWorld.node] = NodeState(up, at: .zero)
        state.nodes.update(AgentWorld.node) { $0.problems = told(world).last ?? [] }
        guard let record = MemberRecord(state, AgentWorld.node) else { return }
        world.give(.member(record))
        world.settle()
    }

    private static func wait(_ world: inout AgentWorld, seconds: Int) {
        for _ in 0..<seconds { world.wait(.seconds(1)) }
    }

    @Test func `a lasting problem is published once, and again when it is over`() {
        var world = AgentWorld()
        world.begin()
        world.observation.problems = [Self.full]
        Self.wait(&world, seconds: 4)
        #expect(Self.told(world).isEmpty)
        Self.wait(&world, seconds: 6)
        #expect(Self.told(world) == [[Self.full]])
        Self.publishView(to: &world, 1)
        // A changed number is no news.
        world.observation.problems = [NodeProblem(untyped: .diskFull, "4 MB are free")]
        Self.wait(&world, seconds: 90)
        #expect(Self.told(world).count == 1)
        world.observation.problems = []
        Self.wait(&world, seconds: 10)
        #expect(Self.told(world).last == [] && Self.told(world).count == 2)
    }

    @Test func `a repair begins only after the journal has recorded it, and one at a time`() {
        let repair = NodeProblem(.other, kind: "removedBrokerLeaves", about: ["n2"], "n2 leaves")
        var world = AgentWorld()
        world.begin()
        Self.wait(&world, seconds: 10)
        world.observation.repairs = [repair]
        Self.wait(&world, seconds: 3)
        #expect(Self.told(world) == [[repair]] && world.repairs.isEmpty)

        Self.publishView(to: &world, 1)
        Self.wait(&world, seconds: 5)
        #expect(world.repairs == [[repair]])

        world.observation.repairs = []
        world.give(.repairEnded)
        Self.wait(&world, seconds: 3)
        #expect(Self.told(world) == [[repair], []] && world.repairs.count == 1)
    }

    @Test func `what prevents a start is announced, replaced without a gap, and ends at once`() {
        let first = NodeProblem(untyped: .hookMissing, "no startMember").preventingStart
        let second = NodeProblem(untyped: .addressWrong, "another machine").preventingStart
        var world = AgentWorld()
        world.observation.problems = [first, Self.full]
        world.begin()
        let announced = world.facts.compactMap { if case .nodeUp(let up) = $0 { up } else { nil } }
        #expect(announced.map(\.problems) == [[first]])
        world.observation.problems = [first]
        Self.wait(&world, seconds: 10)
        Self.publishView(to: &world, 1)
        world.observation.problems = [second]
        Self.wait(&world, seconds: 3)
        #expect(Self.told(world) == [[first], [second]])
        Self.publishView(to: &world, 2)
        world.observation.problems = []
        Self.wait(&world, seconds: 3)
        #expect(Self.told(world) == [[first], [second], []])
    }

    @Test func `a short restart of a server is not published`() {
        var world = AgentWorld()
        world.begin()
        Self.wait(&world, seconds: 10)
        world.observation.problems = [Self.silent]
        Self.wait(&world, seconds: 3)
        world.observation.problems = []
        Self.wait(&world, seconds: 20)
        #expect(Self.told(world).isEmpty)
    }

    @Test func `a list that no manager has recorded is published again`() {
        var world = AgentWorld()
        world.begin()
        world.observation.problems = [Self.full]
        Self.wait(&world, seconds: 100)
        #expect(Self.told(world) == [[Self.full], [Self.full]])
    }

    @Test func `a restarted agent ends the problems that it does not see any more`() {
        var world = AgentWorld()
        world.begin()
        world.observation.problems = [Self.full]
        Self.wait(&world, seconds: 10)
        Self.publishView(to: &world, 1)
        world.observation.problems = []
        world.restart()
        world.begin()
        Self.publishView(to: &world, 2)
        Self.wait(&world, seconds: 10)
        #expect(Self.told(world) == [[Self.full], []])
    }

    @Test func `new words for a problem are published only if they last`() {
        func problem(_ advice: String) -> NodeProblem {
            NodeProblem(.alarm, kind: "split", "it is cut off", advice: advice)
        }
        var world = AgentWorld()
        world.begin()
        world.observation.problems = [problem("wait")]
        Self.wait(&world, seconds: 10)
        Self.publishView(to: &world, 1)
        for count in 1...20 {
            world.observation.problems = [problem(String(repeating: "x", count: count))]
            Self.wait(&world, seconds: 1)
        }
        world.observation.problems = [problem("restart it")]
        Self.wait(&world, seconds: 10)
        #expect(Self.told(world) == [[problem("wait")], [problem("restart it")]])
    }

    @Test func `a reason whose words always change is published before the announcement`() {
        var world = AgentWorld()
        for count in 1...8 {
            let text = "observe fails in /tmp/" + String(repeating: "x", count: count)
            world.give(.notObserved(NodeProblem(.unobserved, kind: "observationFailed", text)))
            world.now += .seconds(1)
        }
        world.settle(steps: 200)
        #expect(Self.told(world).first?.map(\.code) == [.unobserved])
        guard case .groupObserved? = world.facts.first else {
            return #expect(Bool(false), "\(world.facts)")
        }
    }

    @Test func `a node that cannot be observed says why before its announcement`() {
        var world = AgentWorld()
        for _ in 0..<8 {
            world.give(.notObserved(Self.silent))
            world.now += .seconds(1)
        }
        world.settle(steps: 200)
        #expect(Self.told(world).first == [Self.silent])
        guard case .groupObserved? = world.facts.first else {
            return #expect(Bool(false), "\(world.facts)")
        }
    }
}
