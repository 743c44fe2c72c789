import MusterCore
import MusterModel
import MusterState
import Testing

/// Rule 2.10: a node that is not listed, and was never a member, reports about the cluster.
struct OutsiderTests {
    private typealias Scene = ReportScene

    private var scene = Scene()
    private let outsider = Scene.outsider
    private let voters = Scene.voters
    private let own = GroupID(unchecked: "own")

    /// Its view has two of the voters, so that it could follow from the known one.
    private func claim(term: UInt64 = 1000, commit: UInt64 = 9999) -> GroupReport {
        Scene.view(term: term, version: 9999, commit: commit, of: [voters[0], voters[2], outsider])
    }

    @Test(arguments: [1, 1000] as [UInt64])
    mutating func `its claim to lead changes nothing, however long it lasts`(term: UInt64) {
        let before = scene.known
        scene.report(claim(term: term), by: outsider)
        scene.pass(seconds: 40, Scene.truth.merging([outsider: claim(term: term)]) { $1 })
        #expect(
            scene.known?.leader == voters[0] && scene.known?.configuration == before?.configuration)
        #expect(scene.obstacle == nil && scene.commands == [])
        #expect(scene.state.strayView(outsider, in: Scene.group) != nil)
    }

    @Test mutating func `a later term in a follower's report with a view blocks nothing`() {
        var entry = claim()
        entry.state = .follower
        scene.report(entry, by: outsider)
        #expect(scene.obstacle == nil && scene.known?.term == Term(1))
    }

    @Test(arguments: [false, true])
    mutating func `its view counts only when a member follows it`(isFollowed: Bool) {
        scene.report(claim(), by: outsider)
        let member = Scene.following(isFollowed ? outsider : nil, term: 1000)
        scene.pass(seconds: 12, [outsider: claim(), voters[2]: member])
        #expect((scene.known?.leader == outsider) == isFollowed)
        #expect(scene.state.isMember(outsider) == isFollowed)
    }

    @Test mutating func `its high index makes no restarting member lose entries`() {
        var reports = Scene.truth.merging([outsider: claim(term: 1)]) { $1 }
        reports[voters[2]] = nil
        scene.pass(seconds: 12, reports)
        scene.restart(voters[2], last: 50)
        #expect(scene.state.nodes[voters[2]]?.notes.isEmpty == false)
        #expect(scene.state.nodes[voters[2]]?.regressed == nil)
    }

    @Test mutating func `its contact with a dead member does not put the removal off`() {
        scene.state.policy?.removalDelay = .seconds(20)
        scene.state.policy?.setModes(.act)
        var leader = Scene.view()
        leader.view?.members[2].contactAge = nil
        let reports = [
            voters[0]: leader, voters[1]: Scene.following(voters[0]), outsider: claim(term: 1),
        ]
        scene.pass(seconds: 60, reports)
        #expect(scene.commands.first == "removeMember \(voters[2])")
    }

    @Test mutating func `another incarnation of it does not replace the group`() {
        scene.state.groups.update(Scene.group) {
            $0.incarnation = GroupIncarnation(unchecked: "real")
        }
        var entry = Scene.view(of: [outsider])
        entry.incarnation = GroupIncarnation(unchecked: "other")
        scene.pass(seconds: 12, [outsider: entry])
        scene.report(entry, by: outsider)
        #expect(scene.known?.voters == voters)
        #expect(scene.advice.contains(.adopt(node: outsider)))
    }

    @Test mutating func `a group of its own does not make it a member`() {
        let entry = Scene.view(of: [voters[0], outsider], in: own)
        scene.report(entry, by: outsider)
        scene.pass(seconds: 12, Scene.truth.merging([outsider: entry]) { $1 })
        #expect(scene.state.groups[own] == nil && !scene.state.isMember(outsider))
    }

    @Test mutating func `the deletion of the last group does not hand the cluster to it`() {
        scene.reportDeletion(by: voters[0])
        scene.report(claim(), by: outsider)
        #expect(scene.state.groups.isEmpty)
        scene.report(Scene.view(), by: voters[0])
        #expect(scene.known?.voters == voters)
    }

    @Test mutating func `its group is recorded when a member follows it there`() {
        scene.report(Scene.view(of: [voters[0], outsider], in: own), by: outsider)
        scene.report(Scene.following(outsider, in: own), by: voters[0], isFact: false)
        #expect(scene.state.groups[own]?.voters == [voters[0], outsider])
    }

    @Test mutating func `its group is recorded when the policy lists it`() {
        scene.pass(seconds: 1, [outsider: Scene.view(of: [outsider], in: own)])
        var patch = PolicyPatch()
        patch.listed = [outsider]
        scene.ask(.configure(patch))
        scene.wake()
        #expect(scene.state.groups[own]?.voters == [outsider])
    }

    @Test mutating func `its protected groups keep no member`() {
        var inventory = Inventory()
        inventory.protected = [ProtectedGroups("invented", copies: [voters[2]])]
        scene.state.nodes.update(outsider) { [inventory] in $0.inventory = inventory }
        #expect(scene.ask(.remove(node: voters[2])) == nil)
    }

    @Test mutating func `with the disk of a member it does not join`() {
        let store = VotingGroup.identity(voters[1]).store
        scene.state.nodes.update(outsider) { $0.identity.store = store }
        scene.pass(seconds: 1, Scene.truth.merging([outsider: Scene.following(nil)]) { $1 })
        #expect(
            scene.ask(.add(node: outsider, role: .voter, groups: .all, wipe: nil)) == .unsupported)
    }
}
