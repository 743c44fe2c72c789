import MusterCore
import MusterModel
import MusterState
import Testing

/// Rule 2.11: one member reports something that is not true.
struct LyingMemberTests {
    private typealias Scene = ReportScene

    private var scene = Scene()
    private let leader = Scene.voters[0]
    private let liar = Scene.voters[1]
    private let victim = Scene.voters[2]

    init() { scene.state.policy?.setModes(.act) }

    private func truth(but node: NodeID, says entry: GroupReport?) -> [NodeID: GroupReport] {
        var reports = Scene.truth
        reports[node] = entry
        return reports
    }

    private var isTrue: Bool {
        scene.known?.leader == leader && scene.known?.term == Term(1)
            && scene.known?.voters == Scene.voters
    }

    @Test(arguments: [false, true])
    mutating func `a majority prevails over a follower that says it leads`(goesOn: Bool) {
        let lie = Scene.view(term: 1000, version: 99, of: [leader, liar])
        scene.report(lie, by: liar)
        scene.pass(seconds: 3, goesOn ? truth(but: liar, says: lie) : Scene.truth)
        #expect(scene.known?.voters == Scene.voters && scene.obstacle != nil)
        scene.pass(seconds: 20, goesOn ? truth(but: liar, says: lie) : Scene.truth)
        #expect(isTrue && scene.commands == [])
        #expect(scene.state.nodes[liar]?.overruledIn.isEmpty == !goesOn)
        scene.pass(seconds: 3)
        #expect(scene.state.nodes[liar]?.overruledIn == [] && scene.obstacle == nil)
    }

    @Test mutating func `one heartbeat with a later term blocks the group only for a while`() {
        scene.report(Scene.following(nil, term: 1000), by: liar, isFact: false)
        scene.pass(seconds: 5)
        #expect(scene.obstacle == .noLeader)
        scene.pass(seconds: 12)
        #expect(scene.obstacle == nil && scene.state.nodes[liar]?.overruledIn == [])
    }

    @Test mutating func `an overruled node counts again when it is really elected`() {
        let claim = Scene.view(term: 7)
        scene.pass(seconds: 15, truth(but: liar, says: claim))
        #expect(scene.state.nodes[liar]?.overruledIn == [Scene.group])
        let follower = Scene.following(liar, term: 7)
        scene.pass(seconds: 3, [leader: follower, liar: claim, victim: follower])
        #expect(scene.state.nodes[liar]?.overruledIn == [] && scene.obstacle == nil)
    }

    @Test mutating func `a change by a new leader is recorded as soon as the members follow it`() {
        scene.report(Scene.view(term: 2, version: 9, of: [liar, victim]), by: liar)
        #expect(scene.known?.voters == Scene.voters)
        scene.report(Scene.following(liar, term: 2), by: victim, isFact: false)
        #expect(scene.known?.voters == [liar, victim])
    }

    @Test mutating func `nobody is removed by a claim while the others have no leader`() {
        let lie = Scene.view(term: 2, version: 9, of: [leader, liar])
        let searching = [leader: Scene.following(nil), victim: Scene.following(nil)]
        scene.pass(seconds: 2, searching)
        scene.report(lie, by: liar)
        scene.pass(seconds: 30, searching.merging([liar: lie]) { $1 })
        #expect(scene.known?.voters == Scene.voters && scene.commands == [])
    }

    @Test(arguments: [false, true])
    mutating func `a follower's word ends a group only if the others stop reporting it`(
        isTrue: Bool
    ) {
        scene.reportDeletion(by: liar)
        #expect(scene.known != nil)
        scene.pass(seconds: 11, isTrue ? [:] : Scene.truth)
        scene.wake()
        #expect((scene.known == nil) == isTrue)
    }

    @Test mutating func `the report of the leader alone outweighs a follower's deletion`() {
        var named = Scene.view()
        named.leader = leader
        scene.pass(seconds: 15, [leader: named, liar: Scene.following(nil)])
        scene.reportDeletion(by: liar)
        #expect(scene.known != nil)
    }

    @Test mutating func `a leader's heartbeats take back a member that a fact has invented`() {
        let invented = Scene.voters + [NodeID(unchecked: "y")]
        scene.report(Scene.view(version: 2, of: invented), by: leader)
        #expect(scene.known?.voters == invented)
        scene.pass(seconds: 15, truth(but: leader, says: Scene.view(version: 3)))
        #expect(isTrue && scene.commands == [])
    }

    @Test mutating func `an overruled leader counts again in its next term`() {
        scene.report(Scene.view(term: 1000), by: leader)
        scene.pass(seconds: 11)
        scene.state.nodes.update(leader) { $0.overruledIn = [Scene.group] }
        let follower = Scene.following(leader, term: 2)
        scene.pass(seconds: 15, [leader: Scene.view(term: 2), liar: follower, victim: follower])
        #expect(scene.state.nodes[leader]?.overruledIn == [])
    }

    @Test mutating func `one view overrules a node once, also if the node is right again at once`()
    {
        let lie = Scene.following(leader, term: 1000)
        scene.pass(seconds: 15, truth(but: liar, says: lie))
        for _ in 0..<15 {
            scene.pass(seconds: 1)
            scene.report(lie, by: liar, isFact: false)
        }
        scene.pass(seconds: 15)
        #expect(isTrue && scene.obstacle == nil && scene.events.count < 60)
    }

    @Test mutating func `a new reader does not believe a claim that was overruled`() {
        let said = scene.state.at
        let lie = Scene.following(nil, term: 1000)
        scene.report(lie, by: liar, isFact: false)
        scene.pass(seconds: 20)
        var evidence = Evidence()
        let report = GroupsReport(observer: VotingGroup.identity(liar), groups: [lie])
        let place = Position(TopicPartition(.heartbeats, 0), Offset(1))
        let heard = Evidence.Heard(position: place, appended: said)
        scene.state.ingest(report, heard, said: said, isFact: false, into: &evidence)
        #expect(evidence.groups[Scene.group]?.termMax == Term(0))
    }

    @Test mutating func `another incarnation from a follower does not replace the group`() {
        scene.state.groups.update(Scene.group) {
            $0.incarnation = GroupIncarnation(unchecked: "real")
        }
        var lie = Scene.view(of: [liar])
        lie.incarnation = GroupIncarnation(unchecked: "other")
        scene.report(lie, by: liar)
        scene.pass(seconds: 15, truth(but: liar, says: lie))
        #expect(isTrue && scene.state.nodes[liar]?.overruledIn == [Scene.group])
    }

    @Test
    mutating func `a member that the leader leaves out is stopped only when it follows no more`() {
        let without = Scene.view(version: 9, of: [leader, liar])
        scene.report(without, by: leader)
        var reports = truth(but: leader, says: without)
        scene.pass(seconds: 40, reports)
        #expect(scene.commands == [])
        reports[victim] = Scene.following(nil)
        scene.pass(seconds: 1, reports)
        #expect(scene.commands == ["stopMember \(victim)"])
    }

    @Test mutating func `while Muster only observes, it is not stopped at all`() {
        scene.state.policy?.setModes(.observe)
        let without = Scene.view(version: 9, of: [leader, liar])
        scene.report(without, by: leader)
        scene.pass(
            seconds: 40,
            [leader: without, liar: Scene.following(leader), victim: Scene.following(nil)])
        #expect(scene.state.membership(of: victim) == .removed && scene.commands == [])
    }

    @Test mutating func `a leader that is still followed cannot claim a forced recovery`() {
        let alone = Scene.view(term: 2, version: 9, of: [leader])
        scene.report(alone, by: leader)
        scene.pass(seconds: 40, truth(but: leader, says: alone))
        #expect(scene.known?.voters == Scene.voters && scene.commands == [])
    }

    @Test mutating func `the true view of a leader replaces its own lie with a high version`() {
        scene.report(Scene.view(version: 9999, of: [leader, liar]), by: leader)
        #expect(scene.known?.voters == [leader, liar])
        scene.pass(seconds: 20)
        #expect(isTrue && scene.commands == [] && scene.obstacle == nil)
        #expect(scene.state.tombstones.isEmpty && scene.state.nodes[victim]?.refused == nil)
    }

    @Test
    mutating func `a member that the leader leaves out is not stopped while a majority lacks`() {
        var without = Scene.view(version: 9, of: [leader, liar])
        scene.report(without, by: leader)
        without.view?.members[1].contactAge = .seconds(60)
        let searching = Scene.following(nil)
        scene.pass(seconds: 40, [leader: without, liar: searching, victim: searching])
        #expect(scene.state.membership(of: victim) == .removed && scene.commands == [])
    }

    @Test
    mutating func `a leader's high index gets no disk cleared, and a request ends the suspicion`() {
        var reports = truth(but: victim, says: nil)
        reports[leader] = Scene.view(commit: 9999)
        scene.pass(seconds: 12, reports)
        scene.restart(victim, last: 50)
        scene.pass(seconds: 40)
        #expect(scene.state.nodes[victim]?.regressed != nil && scene.commands == [])
        #expect(scene.advice.contains(.adopt(node: victim)))
        #expect(scene.advice.contains(.replace(node: victim, with: victim)))
        #expect(
            scene.ask(.adopt(node: victim)) == nil && scene.state.nodes[victim]?.regressed == nil)
    }

    @Test mutating func `a log that is shorter than its own node has said is replaced`() {
        scene.pass(seconds: 12, truth(but: victim, says: nil))
        scene.restart(victim, last: 40)
        scene.pass(seconds: 3)
        #expect(scene.commands.first == "removeMember \(victim)")
    }

    @Test mutating func `a leader that names another disk gets no data cleared`() {
        scene.state.nodes.update(victim) { ($0.blank, $0.groups[0].applied) = (true, LogIndex(50)) }
        var lie = Scene.view(version: 9)
        lie.view?.members[2].member.store = Identifier(high: 9, low: 9)
        scene.report(lie, by: leader)
        scene.pass(seconds: 40, truth(but: leader, says: lie))
        #expect(scene.commands == [] && scene.state.changes.isEmpty)
        scene.pass(seconds: 15)
        #expect(scene.known?.member(victim)?.store == VotingGroup.identity(victim).store)
    }
}
