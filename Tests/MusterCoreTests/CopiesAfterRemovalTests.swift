import MusterModel
import MusterState
import Testing

/// Rule 4.13 where Muster places replicas: the engine copies only after the removal is recorded.
struct CopiesAfterRemovalTests {
    private var scene = CopyScene()
    private let staying = (0..<4).map(VotingGroup.name)
    private let gone = VotingGroup.name(4)

    private var isOpen: Bool { scene.state.requests.last?.outcome == .accepted }

    /// Removes a dead node that has a copy of a stream, and no other replica.
    private mutating func remove(besideCopiesOn others: [NodeID]) {
        let gone = gone
        scene.state.policy?.replicas = 4
        scene.state.nodes.update(gone) { ($0.isAdmitted, $0.groups) = (true, []) }
        scene.observeRemoval(of: gone)
        scene.state.nodes.update(gone) { $0.liveness = .down }
        scene.evidence.nodes[gone] = nil
        report(others, behind: [gone], wanted: UInt32(others.count + 1))
        #expect(scene.ask(.remove(node: gone)) == nil)
        scene.work()
        #expect(scene.state.membership(of: gone) == .removed, "\(scene.events)")
    }

    private mutating func report(_ copies: [NodeID], behind: [NodeID] = [], wanted: UInt32 = 3) {
        let stream = CopyScene.stream("s", on: copies, behind: behind, wanted: wanted)
        scene.report(stream, by: staying[0])
    }

    @Test mutating func `the request stays open until the new copy has caught up`() {
        let two = Array(staying[0...1])
        remove(besideCopiesOn: two)
        for behind in [[gone], [], [staying[2]]] {
            report(two, behind: behind)
            scene.work()
            #expect(isOpen)
        }
        report(two + [staying[2]])
        scene.work()
        #expect(scene.state.requests.last?.outcome == .completed)
    }

    @Test mutating func `the request fails if no copy begins`() {
        let two = Array(staying[0...1])
        remove(besideCopiesOn: two)
        report(two)
        scene.state.at = scene.state.at + Policy().catchUpTimeout
        scene.work()
        #expect(scene.failures == [.copiesMissing] && scene.state.changes.isEmpty)
        #expect(scene.state.membership(of: gone) == .removed)
    }

    @Test mutating func `the request fails if the node of the new copy goes down`() {
        let (two, target) = (Array(staying[0...1]), staying[2])
        remove(besideCopiesOn: two)
        report(two, behind: [target])
        scene.goDown(target)
        scene.work()
        #expect(scene.failures == [.copiesMissing] && scene.state.changes.isEmpty)
    }

    @Test mutating func `nothing is awaited if every other server has a copy`() {
        remove(besideCopiesOn: staying)
        #expect(scene.state.requests.last?.outcome == .completed)
    }

    @Test mutating func `a cancellation ends the wait, and the node stays removed`() {
        remove(besideCopiesOn: Array(staying[0...1]))
        #expect(scene.ask(.cancel(node: gone)) == nil)
        scene.work()
        #expect(scene.state.changes.isEmpty && scene.state.membership(of: gone) == .removed)
    }
}
