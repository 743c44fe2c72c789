import MusterModel
import MusterState
import Testing

/// Rule 1.12: a node runs on a replaced disk that has added itself again. The member on its other
/// disk is dead, and a stream has copies on both.
struct SecondMemberTests {
    private var scene = CopyScene()
    private let owner = VotingGroup.name(2)
    private let second = VotingGroup.name(3)

    init() {
        var group = VotingGroup(count: 4, healthy: 0b0111, desired: 3)
        group.capabilities.votesOnStart = true
        (scene.state, scene.evidence) = (group.state, group.evidence)
        var inventory = Inventory()
        inventory.ids = [second, owner].map {
            .init($0.text, store: VotingGroup.identity($0).store)
        }
        inventory.isListed = true
        scene.state.nodes[second] = nil
        scene.state.nodes.update(owner) { $0.inventory = inventory }
        scene.state.tombstones[VotingGroup.identity(owner).store] = Tombstone(
            node: owner, reason: .replaced, at: .zero, stopped: false)
        scene.state.policy?.replacement = .act
        let leader = VotingGroup.name(0)
        scene.report(CopyScene.stream("orders", on: [leader, owner], behind: [second]), by: leader)
    }

    private var removed: [NodeID] {
        scene.commands.filter { $0.action == .removeMember }.map(\.node)
    }

    @Test mutating func `the dead member leaves first, and then the node is replaced in place`() {
        scene.work()
        #expect(removed == [second])
        scene.observeRemoval(of: second)
        scene.work()
        #expect(scene.state.changes[owner]?.rejoinsAfterClearingDisk == true)
        #expect(scene.state.groups[VotingGroup.group]?.desired == 3)
    }

    @Test mutating func `a requested removal of the node lets the dead member go first`() {
        #expect(scene.ask(.remove(node: owner)) == nil)
        scene.work()
        #expect(removed == [second])
    }

    @Test mutating func `a reported last copy keeps the dead member`() {
        let leader = VotingGroup.name(0)
        scene.report(
            CopyScene.stream("young", on: [], behind: [leader, owner, second]), by: leader)
        scene.work()
        #expect(removed.isEmpty)
    }

    @Test mutating func `a last copy that the engine names is given up for the node`() {
        scene.work()
        scene.veto(losing: "single")
        scene.work()
        #expect(removed.isEmpty)
        #expect(scene.ask(.replace(node: owner, with: owner), risking: "single") == nil)
        scene.work()
        #expect(removed == [second])
        #expect(scene.commands.last?.risks.groups == ["single"])
    }
}
