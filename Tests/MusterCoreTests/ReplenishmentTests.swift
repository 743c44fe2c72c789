import MusterModel
import MusterState
import Testing

/// Rule 4.13.
struct ReplenishmentTests {
    private var scene = CopyScene()
    private let nodes = (0..<5).map(VotingGroup.name)

    /// A stream that keeps its majority without any one node, and whose fifth copy is being filled.
    private var filling: ProtectedGroups {
        CopyScene.stream("wide", on: Array(nodes[0...3]), behind: [nodes[4]], wanted: 5)
    }

    @Test mutating func `no removal takes a working copy while another is being filled`() {
        scene.report(filling, by: nodes[1])
        #expect(scene.ask(.remove(node: nodes[1])) == nil)
        scene.work()
        #expect(scene.commands.isEmpty)
        #expect(
            scene.state.seats[nodes[1], VotingGroup.group]?.step.blocked?.code == .copiesPending)
        scene.report(CopyScene.stream("wide", on: nodes, wanted: 5), by: nodes[1])
        scene.work()
        #expect(scene.commands.map(\.action) == [.removeMember])
    }

    @Test mutating func `a request that names the group does not wait`() {
        scene.report(filling, by: nodes[1])
        #expect(scene.ask(.remove(node: nodes[1]), risking: "wide") == nil)
        scene.work()
        #expect(scene.commands.map(\.action) == [.removeMember])
    }

    @Test mutating func `a dead node is removed meanwhile`() {
        scene.report(filling, by: nodes[1])
        scene.state.nodes.update(nodes[1]) { $0.liveness = .down }
        scene.evidence = VotingGroup(count: 5, healthy: 0b11101, desired: 5).evidence
        #expect(scene.ask(.remove(node: nodes[1])) == nil)
        scene.work()
        #expect(scene.commands.map(\.action) == [.removeMember])
    }

    @Test mutating func `a report without the wanted number holds nothing up`() {
        var released = filling
        released.wanted = nil
        scene.report(released, by: nodes[1])
        #expect(scene.ask(.remove(node: nodes[1])) == nil)
        scene.work()
        #expect(scene.commands.map(\.action) == [.removeMember])
    }

    @Test mutating func `a removal ends when the copy that it has cost is made up`() {
        removeUntilCopyBegins(on: nodes[3])
        let whole = CopyScene.stream("s", on: [nodes[0], nodes[2], nodes[3]], wanted: 3)
        scene.report(whole, by: nodes[0])
        scene.work()
        #expect(scene.state.changes.isEmpty && scene.failures.isEmpty)
    }

    @Test mutating func `a removal is not done if the node of the new copy goes down`() {
        removeUntilCopyBegins(on: nodes[3])
        scene.goDown(nodes[3])
        scene.work()
        #expect(scene.state.changes.isEmpty && scene.failures == [.copiesMissing])
    }

    @Test mutating func `a removal is not done if the new copy is on a node that was down before`()
    {
        scene.goDown(nodes[3])
        scene.state.at = scene.state.at + .seconds(1)
        removeUntilCopyIsDropped()
        scene.report(
            CopyScene.stream("s", on: staying, behind: [nodes[3]], wanted: 3), by: nodes[0])
        scene.work()
        #expect(scene.state.changes.isEmpty && scene.failures == [.copiesMissing])
    }

    @Test mutating func `a removal is not done if a copy gets no place within two leases`() throws {
        removeUntilCopyIsDropped()
        try pass { $0.lease * 2 }
        #expect(scene.state.changes.isEmpty && scene.failures == [.copiesMissing])
    }

    @Test mutating func `a removal is not done if all agents with a copy fall silent`() {
        removeUntilCopyBegins(on: nodes[3])
        for node in staying + [nodes[3]] { scene.goDown(node) }
        scene.work()
        #expect(scene.state.changes.isEmpty && scene.failures == [.copiesMissing])
    }

    @Test mutating func `a report from before the removal does not make it done`() throws {
        removeFromGroup()
        try pass { $0.lease * 2 }
        #expect(!scene.state.changes.isEmpty)
        try pass { $0.catchUpTimeout }
        #expect(scene.state.changes.isEmpty && scene.failures == [.copiesMissing])
    }

    private var staying: [NodeID] { [nodes[0], nodes[2]] }

    private mutating func pass(_ duration: (Policy) -> Duration) throws {
        scene.state.at = try scene.state.at + duration(#require(scene.state.policy))
        scene.work()
    }

    private mutating func removeFromGroup() {
        let gone = nodes[1]
        scene.report(CopyScene.stream("s", on: staying + [gone], wanted: 3), by: nodes[0])
        scene.state.nodes.update(gone) { $0.liveness = .down }
        scene.evidence = VotingGroup(count: 5, healthy: 0b11101, desired: 5).evidence
        #expect(scene.ask(.remove(node: gone)) == nil)
        scene.work()
        scene.observeRemoval(of: gone)
        scene.work()
        // The engine has not chosen another node yet.
        #expect(!scene.state.isVoter(gone, in: VotingGroup.group) && !scene.state.changes.isEmpty)
    }

    private mutating func removeUntilCopyIsDropped() {
        removeFromGroup()
        scene.report(CopyScene.stream("s", on: staying, wanted: 3), by: nodes[0])
        scene.work()
        #expect(!scene.state.changes.isEmpty)
    }

    private mutating func removeUntilCopyBegins(on target: NodeID) {
        removeUntilCopyIsDropped()
        scene.report(
            CopyScene.stream("s", on: staying, behind: [target], wanted: 3), by: nodes[0])
        scene.work()
        #expect(!scene.state.changes.isEmpty)
    }
}
