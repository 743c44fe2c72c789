import MusterModel
import MusterState
import MusterViews
import Testing

/// Every wait has a reason and an end, and `muster status` says what needs a person.
@Suite struct VerdictTests {
    private var runner = ScriptRunner()
    private var state: ClusterState { runner.world.state }

    private mutating func run(_ script: String) throws { _ = try runner.run(script) }

    /// What `muster status` prints as problems.
    private var problems: [String] {
        ClusterProblems(of: state, runner.world.evidence, now: runner.world.now, isAlone: true)
            .problems.filter { $0.weight == .trouble }.map(\.sentence)
    }

    private var lastOutcome: RequestRecord.Outcome? { state.requests.last?.outcome }

    private static func placed(groups: Int) -> String {
        "cluster n1 n2 n3 n4\n" + (1...groups).map { "found g\(100 + $0) n1 n2 n3\n" }.joined()
            + "policy join=open replicas=3 placement=observe\nwait 5s\n"
    }

    @Test mutating func `a drain is answered when the node has no replica`() throws {
        try run(Self.placed(groups: 2) + "request drain n3\nwait 5s")
        #expect(lastOutcome == .accepted)
        try run("wait 1m")
        #expect(lastOutcome == .completed && state.groups(of: NodeID(unchecked: "n3")).isEmpty)
    }

    @Test mutating func `a drain that is released fails`() throws {
        try run(Self.placed(groups: 2) + "request drain n3\nrequest release n3\nwait 1s")
        #expect(
            state.requests.dropLast().last?.outcome
                == .failed(.ended(NodeID(unchecked: "n3"), .drainEnded))
        )
    }

    @Test mutating func `moves that keep failing are one problem, and slow down`() throws {
        try run(
            Self.placed(groups: 5) + "fail addMember rejected always\nrequest drain n3\nwait 5m")
        #expect(problems.count == 1)
        let problem = try #require(problems.first)
        for part in ["from n3 fails again and again", "4 more groups", "`muster release n3`"] {
            #expect(problem.contains(part), "\(problem)")
        }
        try run("wait 30m")
        // Without longer pauses, there would be one attempt each minute.
        #expect(
            (8...12).contains(runner.world.issued.count { $0.command.action.name == "addMember" }))
        try run("mend addMember\nrequest place\nwait 1m")
        #expect(problems == [] && state.groups(of: NodeID(unchecked: "n3")).isEmpty)
    }

    @Test mutating func `a command in doubt asks for views less and less often`() throws {
        try run(
            "cluster n1 n2 n3 groups g1\npolicy join=open\nwait 5s\nholdup n1\nup n4\nwait 40m"
        )
        let looks = runner.world.issued.count { $0.command.action == .observeGroup }
        // At a constant pace, there would be one each minute.
        #expect((3...8).contains(looks), "\(looks)")
    }

    @Test mutating func `one line stands for all groups of a dead node`() throws {
        try run(Self.placed(groups: 12) + "silence n3\nwait 1m")
        #expect(problems.count == 2, "\(problems)")
        #expect(
            problems.contains { $0.contains("the same applies to 11 more groups") }, "\(problems)")
    }

    @Test mutating func `a held node that is stopped is no problem`() throws {
        try run("cluster n1 n2 n3 groups g1\npolicy\nwait 5s\nrequest hold n3\nsilence n3\nwait 2m")
        #expect(problems == [])
        try run("request release n3\nwait 1s")
        #expect(problems.first?.hasPrefix("member n3 is down") == true)
    }

    @Test mutating func `a disk that was replaced is not blamed after a restart`() throws {
        try run(
            "cluster n1 n2 n3 groups g1\npolicy\nwait 5s\nsilence n3\nwait 15s\nwipe n3\nwait 3m")
        #expect(state.tombstones.values.map(\.reason) == [.replaced])
        runner.world.nodes.update(NodeID(unchecked: "n3")) { $0.blank = false }
        try run("restart n3\nwait 1m")
        #expect(state.nodes[NodeID(unchecked: "n3")]?.blank == false && problems == [])
    }

    @Test mutating func `a join that a learner keeps out calls a person, and the advice helps`()
        throws
    {
        try run(
            "cluster n1 n2 n3 groups g1\npolicy join=open learnersMax=1\nwait 5s\n"
                + "up n4 role=replica\nwait 1m\nup n5\nwait 10s")
        #expect(
            problems.count == 1 && problems.first?.contains("`muster remove n4`") == true,
            "\(problems)")
        try run("request remove n4\nwait 2m")
        #expect(problems == [] && state.groups.values.map(\.voters.count) == [4])
    }

    @Test mutating func `a step that waits for evidence becomes overdue`() throws {
        try run(
            "engine addNeedsAllVoters\ncluster n1 n2 n3 groups g1\npolicy join=open catchUpTimeout=2m\n"
                + "wait 5s\nsilence n3\nwait 15s\nup n4\nwait 1m")
        #expect(!problems.contains { $0.contains("is overdue since") })
        try run("wait 90s")
        #expect(
            problems.contains { $0.contains("is overdue since") },
            "\(problems)")
    }

    @Test mutating func `a step that waits for a held voter is not overdue`() throws {
        try run(
            "engine addNeedsAllVoters\ncluster n1 n2 n3 groups g1\npolicy join=open catchUpTimeout=2m\n"
                + "wait 5s\nrequest hold n3\nup n4\nwait 3m")
        #expect(state.changes.count == 1 && problems == [])
    }

    @Test mutating func `a join that keeps failing slows down until a person tries it again`()
        throws
    {
        try run(
            "cluster n1 n2 n3 groups g1\npolicy join=open\nwait 5s\nfail addMember rejected always\nup n4\nwait 110m"
        )
        // Without longer pauses, there would be one attempt every ten minutes.
        #expect(state.nodes[NodeID(unchecked: "n4")]?.repetition?.count == 9)
        #expect(problems.first?.contains("it has begun 9 times") == true, "\(problems)")
        try run("mend addMember\nrequest retry n4\nwait 1m")
        #expect(lastOutcome == .completed && problems == [])
    }

    @Test mutating func `a spare that joins beside a suspect voter does not raise the size`() throws
    {
        try run(
            "cluster n1 n2 n3 n4 n5 groups g1\npolicy join=open removalDelay=1m\nwait 5s\n"
                + "silence n5\nup n6\nwait 3m")
        #expect(state.groups.values.map { [$0.voters.count, Int($0.desired)] } == [[5, 5]])
    }

    @Test mutating func `a dead member leaves before its successor at the same address comes`()
        throws
    {
        try run(
            "engine startsAfterAdd\ncluster n1 n2 n3 groups g1\npolicy join=listed\n"
                + "address n3 host:2380\nrestart n3\nwait 10s\nsilence n3\nwait 1m\n"
                + "up n4 address=host:2380\nwait 3s\nrequest replace n3 n4\nwait 2m")
        let changes = runner.world.issued.map(\.command).filter(\.action.changesMembers)
        #expect(changes.map(\.node.text) == ["n3", "n4", "n4"] && lastOutcome == .completed)
    }

    @Test mutating func `a removed node that gets a new group stays removed`() throws {
        try run(
            "cluster n1 n2 n3 n4\nfound g1 n1 n2 n3\npolicy join=open replicas=3\nwait 5s\n"
                + "request remove n4\nwait 10s\nfound late n1 n2 n4\nwait 3m")
        #expect(state.groups[GroupID(unchecked: "late")]?.voters.map(\.text) == ["n1", "n2", "n3"])
        #expect(state.membership(of: NodeID(unchecked: "n4")) == .removed)
    }

    @Test mutating func `a learner that gets entries and never comes closer is given up`() throws {
        try run(
            "cluster n1 n2 n3 groups g1\npolicy join=open catchUpTimeout=2m\nwait 5s\nup n4\nwait 4s\n"
                + "lag n4 500\nwait 100s")
        #expect(problems == [])
        try run("wait 90s")
        let problem = try #require(problems.first)
        #expect(
            problem.contains("made no progress") && problem.contains("check the server of n4"),
            "\(problem)")
    }

    @Test mutating func `a learner that comes closer is waited for`() throws {
        try run(
            "cluster n1 n2 n3 groups g1\npolicy join=open catchUpTimeout=2m\nwait 5s\nup n4\nwait 4s"
        )
        for lag in stride(from: 500, through: 100, by: -50) { try run("lag n4 \(lag)\nwait 1m") }
        #expect(problems == [] && state.changes.values.map(\.isStalled) == [false])
    }

    @Test mutating func `a command that keeps failing is one problem for all groups`() throws {
        try run(
            "cluster n1 n2 n3 groups g1 g2\npolicy join=open\nwait 5s\nfail addMember notLeader always\n"
                + "up n4\nwait 40s")
        #expect(problems.count == 1, "\(problems)")
        for part in ["has failed", "g2", "`muster cancel n4`"] {
            #expect(problems.first?.contains(part) == true, "\(problems)")
        }
        try run("mend addMember\nwait 3m")
        #expect(problems == [] && state.changes.isEmpty)
    }

    @Test mutating func `a dispute is overdue although other decisions are made`() throws {
        runner.world.capabilities.configurationVersion = .readPoint
        try run(
            "cluster n1 n2 n3 groups g1\npolicy catchUpTimeout=2m\nwait 5s\ndispute g1 n3\nwait 90s"
        )
        #expect(problems == [])
        try run("request pause\nrequest resume\nwait 40s")
        #expect(
            problems.first?.hasSuffix("restart the server of its leader") == true, "\(problems)")
    }

    @Test mutating func `a disk that the leader counts on is not to be emptied`() throws {
        try run("cluster n1 n2 n3 groups g1\npolicy\nwait 5s\nreadon g1")
        var report = try #require(runner.world.report(GroupID(unchecked: "g1")))
        report.groups[0].view?.members[1].member.store = StoreID(high: 7, low: 7)
        runner.world.take(.fact(.groupObserved(report)))
        try run("wait 10s")
        let problem = try #require(problems.first { $0.hasPrefix("member n2 does not count") })
        #expect(problem.contains("keep the data of n2") && !problem.contains("muster replace"))
    }

    @Test mutating func `a disk that another group needs is not to be emptied`() throws {
        try run(
            "cluster n1 n2 n3 groups g1\npolicy replacement=observe\nwait 5s\nsilence n3\nwait 15s\n"
                + "disk n3\nwait 1s\nfound g2 n3\nwait 5s")
        runner.world.nodes.update(NodeID(unchecked: "n3")) { $0.blank = false }
        try run("restart n3\nwait 40s")
        var problem = try #require(problems.first { $0.hasPrefix("member n3 does not count") })
        #expect(
            !problem.contains("muster replace") && problem.contains("--group g2"), "\(problem)")
        try run("hand add n1 g2\nhand add n2 g2\nwait 20s")
        problem = try #require(problems.first { $0.hasPrefix("member n3 does not count") })
        #expect(problem.contains("muster replace n3 --with n3"), "\(problem)")
    }

    @Test mutating func `a stalled removal of a silent node ends when the node returns`() throws {
        try run(
            "cluster n1 n2 n3 n4 n5 groups g1\npolicy removalDelay=1m\nwait 5s\n"
                + "fail removeMember rejected always\nsilence n5\nwait 2m")
        #expect(state.changes.values.map(\.isStalled) == [true])
        try run("return n5\nwait 20s")
        #expect(state.changes.isEmpty && problems == [], "\(problems)")
    }

    @Test mutating func `a node that restarts is tried again without its pause`() throws {
        try run(
            "cluster n1 n2 n3 groups g1\npolicy join=open\nwait 5s\nfail addMember rejected always\nup n4\nwait 110m"
        )
        try run("mend addMember\nrestart n4\nwait 2m")
        #expect(problems == [] && state.groups.values.map(\.voters.count) == [4])
    }

    @Test func `after a burst of writes, a lag that shrinks is progress`() {
        var trend = LagTrend()
        let lags: [UInt64] = [20, 30, 20, 19, 3000, 5000, 4900, 4950, 4800]
        #expect(lags.filter { trend.isProgress($0) } == [20, 19, 4900, 4800])
    }

    @Test
    mutating func `a removal that has begun goes on after its retry, although the node is back`()
        throws
    {
        try run(
            "cluster n1 n2 n3 n4 n5 groups g1 g2\npolicy removalDelay=1m\nwait 5s\n"
                + "fail removeMember rejected g2 always\nsilence n5\nwait 2m")
        #expect(state.groups(of: NodeID(unchecked: "n5")).map(\.text) == ["g2"])
        try run("return n5\nwait 20s\nmend removeMember g2\nwait 11m")
        #expect(state.groups(of: NodeID(unchecked: "n5")).isEmpty)
    }

    @Test mutating func `a drain waits for groups whose members are not reported`() throws {
        try run(Self.placed(groups: 1) + "found late n1 n2 n3\nrequest drain n4")
        #expect(lastOutcome == .accepted)
        try run("wait 5s")
        #expect(lastOutcome == .completed)
    }

    @Test mutating func `a removal waits for them too, and stops no server that one of them needs`()
        throws
    {
        try run(Self.placed(groups: 1) + "found late n2 n3 n4\nrequest remove n4")
        #expect(lastOutcome == .accepted)
        #expect(!runner.world.issued.contains { $0.command.action == .stopMember })
        try run("wait 2m")
        #expect(lastOutcome == .completed)
        #expect(state.groups[GroupID(unchecked: "late")]?.voters.map(\.text) == ["n1", "n2", "n3"])
    }

    @Test
    mutating func `a replica gets a successor if the others begin to leave before it has left`()
        throws
    {
        try run("cluster n1 n2 n3\nfound g1 n1 n2\npolicy join=open replicas=1 placement=observe")
        try run("wait 5s\nfail transferLeadership failed always\nrequest remove n1\nwait 1s")
        try run("request remove n2\nmend transferLeadership\nwait 3m")
        #expect(state.groups.values.map { $0.voters.map(\.text) } == [["n3"]])
        #expect(state.changes.isEmpty && problems == [])
    }

    @Test(arguments: [(499, true), (900, false)])
    mutating func `a node that votes at once gets a copy if its data is nearly out of reach`(
        applied: Int, isCopied: Bool
    ) throws {
        try run("engine external learners0\ncluster n1 n2 n3 groups g1\npolicy join=open")
        try run("truncate 500\nwait 10s\nup n4 applied=\(applied)\nwait 1m")
        #expect(runner.world.issued.contains { $0.command.action.name == "syncGroup" } == isCopied)
        #expect(state.groups.values.map(\.voters.count) == [4])
    }

    @Test mutating func `a node gets no vote if the log has left its data behind while it waited`()
        throws
    {
        try run("engine external learners0\ncluster n1 n2 n3 groups g1\npolicy join=open\nwait 10s")
        try run("request hold n3\nup n4\nwait 1m")
        #expect(state.step(NodeID(unchecked: "n4"), GroupID(unchecked: "g1"))?.name == .learner)
        try run("truncate 1500\nwait 5s\nrequest release n3\nwait 5s")
        #expect(!runner.world.issued.contains { $0.command.action.name == "addMember" })
        #expect(problems.contains { $0.contains("begins at entry") }, "\(problems)")
    }

    @Test mutating func `such a node takes no learner slot either, and joins with a new copy`()
        throws
    {
        try run(
            "engine external\ncluster n1 n2 n3 groups g1\npolicy join=open learnersMax=1\nwait 10s")
        try run("up n4 role=replica\nwait 1m\nup n5\nwait 1m\ntruncate 2000\nwait 5s")
        try run("request remove n4\nwait 10s")
        #expect(!state.isMember(NodeID(unchecked: "n5")))
        #expect(problems.contains { $0.contains("begins at entry") }, "\(problems)")
        try run("request retry n5\nwait 1m")
        #expect(problems == [] && state.groups.values.map(\.voters.count) == [4])
    }

    @Test mutating func `an agent whose name belongs to a dead disk is a problem while it runs`()
        throws
    {
        try run("cluster n1 n2 n3 n4 groups g1\npolicy\nwait 5s\nsilence n4\nwait 10m")
        #expect(problems == [] && state.membership(of: NodeID(unchecked: "n4")) == .removed)
        let disk = Identifier(high: 77, low: 77)
        let other = NodeIdentity(node: NodeID(unchecked: "n4"), store: disk, start: Incarnation(1))
        runner.world.mischief.rivals = [Heartbeat(identity: other, boot: disk, copies: [])]
        try run("wait 10s")
        #expect(problems.count == 1 && problems.first?.contains("\(disk)") == true, "\(problems)")
        runner.world.mischief.rivals = []
        try run("wait 20s")
        #expect(problems == [])
    }

    @Test mutating func `a learner that keeps its slot without catching up is named`() throws {
        try run("cluster n1 n2 n3 groups g1\npolicy join=open learnersMax=1\nwait 5s")
        try run("up n4 role=replica\nwait 1m\nup n5\nwait 10s")
        #expect(problems.map { $0.contains("check the server") } == [false], "\(problems)")
        try run("lag n4 500\nwait 30s")
        #expect(problems.map { $0.contains("check the server of n4") } == [true], "\(problems)")
    }

    @Test mutating func `a forgotten node that turns out to be a member needs a restart`() throws {
        try run("cluster n1 n2 n3 groups g1\npolicy\nwait 5s\nup n4\nsilence n4\nwait 1m")
        try run("request forget n4\nreturn n4\nhand add n4 g1\nwait 10s")
        #expect(problems.contains { $0.hasPrefix("member n4 was forgotten") }, "\(problems)")
        try run("restart n4\nwait 10s")
        #expect(problems == [])
    }

    @Test mutating func `a cluster is not well if only nodes with other data are left`() throws {
        try run("data old\ncluster n1 n2\npolicy\nwait 5s\nanew n2 other\nwait 20s")
        #expect(problems == [])
        try run("silence n1\nwait 15s")
        #expect(problems == [], "n1 is only suspect")
        try run("wait 1m")
        #expect(problems.contains { $0.contains("`muster adopt --identity-of n2`") }, "\(problems)")
        try run("request adopt n2\nwait 5s")
        #expect(lastOutcome == .completed && problems == [])
    }

    @Test mutating func `a person can accept a majority that came back with shorter logs`() throws {
        try run("cluster n1 n2 n3 groups g1\npolicy\nwait 10s\nsilence n2\nsilence n3\nwait 45s")
        try run("regress n2 900\nregress n3 900\nwait 30s")
        let loss = try #require(problems.first)
        #expect(loss.contains("may have lost writes") && loss.contains("--identity-of n2"))
        try run("request adopt n2\nwait 5m")
        #expect(lastOutcome == .completed && problems == [])
        #expect(state.tombstones.values.map(\.node.text) == ["n3"], "the other disk is replaced")
    }

    @Test mutating func `moves whose target is taken away have not failed`() throws {
        try run(Self.placed(groups: 1) + "carry off\nrequest drain n3\nwait 1s")
        for _ in 1...5 {
            #expect(state.moves.count == 1)
            try run("request hold n4\nwait 1s")
            #expect(state.moves.isEmpty)
            try run("request release n4\nwait 1s")
        }
        #expect(state.groups.values.map(\.repetition?.count) == [1] && problems == [])
    }

    @Test mutating func `a transfer to a node that wants to leave ends`() throws {
        try run("cluster n1 n2 n3 n4 groups g1\npolicy\nwait 1m\ncarry off\nrequest transfer g1 n2")
        #expect(lastOutcome == .accepted)
        try run("leave n2\nwait 1s")
        #expect(lastOutcome == .failed(.ended(NodeID(unchecked: "n2"), .nodeLeaves)))
    }
}
