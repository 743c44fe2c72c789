import MusterModel
import MusterState
import MusterViews
import Testing

/// Rules 1.4 to 1.8: whatever disk a node starts with, it becomes a member again, in its role.
@Suite struct ReturningDisksTests {
    private var runner = ScriptRunner()
    private var state: ClusterState { runner.world.state }
    private var lastOutcome: RequestRecord.Outcome? { state.requests.last?.outcome }

    private let n3 = NodeID(unchecked: "n3")
    private let n4 = NodeID(unchecked: "n4")
    private let group = GroupID(unchecked: "g1")

    private mutating func run(_ script: String) throws { _ = try runner.run(script) }

    private var status: String {
        ClusterProblems(of: state, runner.world.evidence, now: runner.world.now, isAlone: true)
            .problems.map(\.sentence).joined(separator: "\n")
    }

    private func member(_ node: NodeID) -> Member? { state.groups[group]?.member(node) }

    /// The member of n3 is replaced on an empty disk, and then the first disk is back.
    private mutating func missOneBoot() throws {
        try run(
            "cluster n1 n2 n3 groups g1 g2\npolicy\nwait 5s\nsilence n3\nwait 15s\ndisk n3\n"
                + "wait 3m\nsilence n3\nwait 40s\nundisk n3\nwait 10s")
    }

    @Test mutating func `a replaced disk that returns needs the one request of status`() throws {
        try missOneBoot()
        let disks = [member(n3)?.store, state.nodes[n3]?.identity.store].compactMap(\.self)
        try #require(Set(disks).count == 2)
        #expect(status.contains("muster replace n3 --with n3"), "\(status)")
        try run("request replace n3 n3\nwait 3m")
        #expect(lastOutcome == .completed)
        let store = state.nodes[n3]?.identity.store
        for known in state.groups.values {
            #expect(known.member(n3) == Member(node: n3, store: store, role: .voter))
        }
        #expect(disks.allSatisfy { state.tombstones[$0]?.reason == .replaced })
    }

    @Test mutating func `no disk is cleared while the others have no majority`() throws {
        try missOneBoot()
        let store = state.nodes[n3]?.identity.store
        try run("silence n2\nwait 40s\nrequest replace n3 n3\nwait 2m")
        #expect(!status.contains("muster replace n3") && !status.contains("move its data"))
        #expect(state.nodes[n3]?.identity.store == store && state.changes[n3] == nil)
    }

    @Test mutating func `a member is replaced on its own disk only if its server fails`() throws {
        try run("cluster n1 n2 n3 groups g1\npolicy\nwait 5s\nrequest replace n3 n3")
        #expect(lastOutcome == .rejected(.alreadyMember(n3)))
        let before = member(n3)?.store
        try run("server n3 off\ntrouble n3\nwait 20s")
        #expect(status.contains("muster replace n3 --with n3"), "\(status)")
        try run("request replace n3 n3\nwait 3m")
        #expect(member(n3)?.role == .voter && member(n3)?.store != before)
    }

    @Test(arguments: ["replica", "readonly"])
    mutating func `a learner that has lost its disk returns as a learner`(role: String) throws {
        try run(
            "engine learners2\ncluster n1 n2 n3 groups g1\npolicy join=open learnersMax=2\nwait 5s\n"
                + "up n4 role=\(role)\nwait 1m\nsilence n4\nwait 15s\ndisk n4\nwait 3m")
        #expect(
            member(n4) == Member(node: n4, store: state.nodes[n4]?.identity.store, role: .learner))
    }

    @Test mutating func `a learner that was removed for silence returns as a learner`() throws {
        try run(
            "cluster n1 n2 n3 groups g1\npolicy join=listed removalDelay=1m\nwait 5s\nup n4\n"
                + "hand learn n4 g1\nwait 20s\nsilence n4\nwait 3m")
        try #require(member(n4) == nil && state.nodes[n4]?.role == .replica)
        try run("disk n4\nwait 5s\nrestart n4\nwait 5s")
        #expect(status.contains("muster add n4 --role replica"), "\(status)")
        try run("policy join=open\nwait 3m")
        #expect(member(n4)?.role == .learner)
    }

    @Test mutating func `an engine that adds only voters gives a learner no vote`() throws {
        try run(
            "engine learners0\ncluster n1 n2 n3 groups g1\npolicy join=listed\nwait 5s\nup n4\n"
                + "hand learn n4 g1\nwait 20s\nsilence n4\nwait 15s\ndisk n4\nwait 3m")
        #expect(member(n4)?.role == .learner && state.groups[group]?.desired == 3)
        #expect(status.contains("has only voters"), "\(status)")
    }

    @Test mutating func `a removed server that adds itself again is removed again`() throws {
        runner.world.capabilities.votesOnStart = true
        try run(
            "cluster n1 n2 n3 n4 groups g1\npolicy\nwait 5s\nrequest remove n4\nwait 30s\n"
                + "server n4 on\nhand add n4 g1\nwait 1m")
        #expect(member(n4) == nil && state.groups[group]?.desired == 3)
        #expect(runner.world.running[n4] == [])
        #expect(runner.world.output.count { $0.contains("commandIssued removeMember n4") } == 2)
    }
}
