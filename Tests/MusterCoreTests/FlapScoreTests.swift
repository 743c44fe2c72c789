import MusterModel
import MusterState
import Testing

/// Rule 3.8: the flap score is an integer. It halves at fixed intervals and decreases linearly
/// between them.
@Suite struct FlapScoreTests {
    private static let start = Timestamp(milliseconds: 1_000_000)

    private func minutes(_ count: Int) -> Timestamp { Self.start + .seconds(count * 60) }

    /// A node that went down the given number of times at the same moment.
    private func node(downs: Int) -> ClusterState {
        var state = ClusterState(id: ClusterID(unchecked: "c"), genesis: .zero)
        let identity = NodeIdentity(
            node: NodeID(unchecked: "n"), store: Identifier(high: 1, low: 1), start: Incarnation(1))
        let up = NodeUp(
            identity: identity, boot: Identifier(high: 2, low: 1), role: .voter, blank: false,
            engine: nil, address: "", zone: "", groupsVersion: 1, groups: [])
        var events: [Event] = [.node(.started(up, replaced: nil))]
        for _ in 0..<downs {
            events += [
                .node(.down(identity.node, lastHeard: Self.start)), .node(.returned(identity.node)),
            ]
        }
        let decision = Decision(
            at: Self.start, cause: .timer(.liveness), considered: [], evidence: nil,
            principal: nil, correlation: "",
            manager: ManagerIdentity(id: Identifier(high: 0, low: 0), version: "t"),
            events: events)
        state.evolve(decision, hash: .zero)
        return state
    }

    private func score(_ state: ClusterState, _ moment: Timestamp) -> Int64 {
        state.nodes[NodeID(unchecked: "n")]?.flaps.points(at: moment) ?? -1
    }

    @Test func `the score halves every ten minutes and decreases linearly in between`() {
        let state = node(downs: 1)
        let wanted: [(Int, Int64)] = [
            (0, 1000), (1, 950), (5, 750), (10, 500), (15, 375), (20, 250), (30, 125), (1000, 0),
        ]
        for (minute, points) in wanted { #expect(score(state, minutes(minute)) == points) }
    }

    @Test func `the score never increases over time`() {
        let flaps = FlapScore(points: 7999, since: Self.start, isFlapping: true)
        var last = flaps.points
        for second in 0..<12_000 {
            let points = flaps.points(at: Self.start + .seconds(second))
            #expect(points <= last && points >= 0)
            last = points
        }
    }

    @Test func `a node is damped after three failures until its score is below 1000`() {
        let name = NodeID(unchecked: "n")
        #expect(!node(downs: 2).isFlapping(name, at: Self.start))
        let three = node(downs: 3)
        #expect(three.isFlapping(name, at: Self.start))
        #expect(three.isFlapping(name, at: minutes(15)), "damping ends at a lower score")
        #expect(!three.isFlapping(name, at: minutes(17)))
        let many = node(downs: 50)
        #expect(score(many, Self.start) == 8000)
        #expect(many.isFlapping(name, at: minutes(30)))
        #expect(!many.isFlapping(name, at: minutes(30) + .seconds(2)))
    }

    @Test func `damping begins at a score of 2500 and ends below 1000`() {
        var flaps = FlapScore()
        flaps.add(2499, at: Self.start)
        #expect(!flaps.isFlapping(at: Self.start))
        flaps.add(1, at: Self.start)
        #expect(flaps.isFlapping(at: Self.start))
        flaps.points = 1000
        #expect(flaps.isFlapping(at: Self.start))
        flaps.points = 999
        #expect(!flaps.isFlapping(at: Self.start))
    }

    @Test func `the end of damping is predicted to the millisecond`() {
        for points in stride(from: Int64(2500), through: 8000, by: 137) {
            let flaps = FlapScore(points: points, since: Self.start, isFlapping: true)
            guard let calm = flaps.endOfFlapping(after: Self.start) else {
                Issue.record("a score of \(points) is not damped")
                continue
            }
            #expect(flaps.isFlapping(at: calm - .milliseconds(1)) && !flaps.isFlapping(at: calm))
        }
    }
}
