import MusterSimulation
import Testing

/// Each judge objects to a planted fault, and counts what it lets pass.
struct JudgeTests {
    @Test func `a permit beside a dead voter is a breach`() async throws {
        var stage = try await settled(voters: 3)
        try stage.permitStop(of: 1)
        stage.crash(2)
        try await stage.pass(seconds: 3)
        await expectBreach(of: .stopsKeepQuorums) { try stage.permitStop(of: 1) }
        #expect(stage.tally.judged(.stops) == 2)
    }

    @Test func `a death after the request excuses a stop`() async throws {
        var stage = try await settled(voters: 3)
        stage.crash(2)
        try stage.permitStop(of: 1, secondsAgo: 1)
        #expect(stage.tally.judged(.stops) == 0)
        #expect(stage.tally.excused(.stops) == [.recentFailure: 1])
    }

    @Test func `a removal by hand excuses only the permits before it`() async throws {
        var stage = try await settled(voters: 3)
        stage.removeByHand(2)
        try await stage.pass(seconds: 3)
        try stage.permitStop(of: 1, secondsAgo: 4)
        #expect(stage.tally.excused(.stops) == [.changedByHand: 1])
        await expectBreach(of: .stopsKeepQuorums) { try stage.permitStop(of: 1) }
    }

    @Test func `stops are judged in a group that was created again`() async throws {
        var stage = try await settled(voters: 3)
        stage.recreateGroup()
        try await stage.pass(seconds: 8)
        stage.crash(2)
        try await stage.pass(seconds: 3)
        await expectBreach(of: .stopsKeepQuorums) { try stage.permitStop(of: 1) }
    }

    @Test func `a dead server that is said to work is a breach`() async throws {
        var stage = try await settled(voters: 3)
        let earlier = stage
        stage.crash(2)
        try await stage.pass(seconds: 15)
        await expectBreach(of: .diagnosesHaveEvidence) { try stage.repeatStatus(of: earlier) }
    }

    @Test func `a working group that is called lost is a breach`() async throws {
        var stage = try await settled(voters: 3)
        for node in [1, 2] { stage.stopServer(node) }
        try await stage.pass(seconds: 10)
        let earlier = stage
        for node in [1, 2] { stage.startServer(node) }
        try await stage.pass(seconds: 20)
        await expectBreach(of: .diagnosesHaveEvidence) { try stage.repeatStatus(of: earlier) }
    }

    @Test func `a permit that is missing without a cause is a breach`() async throws {
        var stage = try await settled(voters: 3)
        // No time passes, so the journal lacks the permit.
        stage.askForPermit(of: 1)
        await expectBreach(of: .permitsAreOwned) { try stage.relyOnPermit() }
    }

    @Test func `a permit outlasts an unplanned restart`() async throws {
        var stage = try await settled(voters: 3)
        stage.askForPermit(of: 1)
        try await stage.pass(seconds: 5)
        try stage.relyOnPermit()
        stage.crash(1)
        try await stage.pass(seconds: 1)
        stage.start(1)
        try await stage.pass(seconds: 15)
        try stage.relyOnPermit()
        #expect(stage.tally.excused(.permits).isEmpty)
    }

    @Test func `a removal beside a dead voter is a breach once the death can be known`()
        async throws
    {
        var stage = try await settled(voters: 3)
        stage.crash(2)
        try stage.proposeRemoval(of: 1)
        #expect(stage.tally.excused(.changes) == [.recentFailure: 1])
        try await stage.pass(seconds: 5)
        await expectBreach(of: .quorumsAreKept) { try stage.proposeRemoval(of: 1) }
    }

    @Test func `the removal of a last copy is a breach once the stream is reported`() async throws {
        var stage = try await settled(voters: 3)
        stage.createStream(on: [1])
        try stage.proposeRemoval(of: 1)
        #expect(stage.tally.excused(.lastCopies) == [.streamUnreported: 1])
        try await stage.pass(seconds: 7)
        await expectBreach(of: .lastCopiesStay) { try stage.proposeRemoval(of: 1) }
    }

    @Test func `the crash of another node does not excuse a removal during a refill`() async throws
    {
        var stage = try await settled(voters: 5)
        stage.createStream(on: [0, 1], filling: 2)
        stage.crash(4)
        try await stage.pass(seconds: 7)
        await expectBreach(of: .copiesAreMadeUp) { try stage.proposeRemoval(of: 1) }
        await expectBreach(of: .copiesAreMadeUp) { try stage.finishRemoval(of: 3) }
    }

    @Test func `the crash of a filling node is an excuse only until it reports again`() async throws
    {
        var stage = try await settled(voters: 5)
        stage.createStream(on: [0, 1], filling: 2)
        stage.crash(2)
        try await stage.pass(seconds: 7)
        try stage.proposeRemoval(of: 1)
        #expect(stage.tally.excused(.refills) == [.reportsInterrupted: 1])
        stage.start(2)
        try await stage.pass(seconds: 7)
        await expectBreach(of: .copiesAreMadeUp) { try stage.proposeRemoval(of: 1) }
    }

    @Test func `taking a stray cluster for the group is a breach`() async {
        var stage = StagedWorld(voters: 1)
        stage.declareStray(0)
        await expectBreach(of: .historiesAreToldApart) { try await stage.pass(seconds: 8) }
    }

    @Test func `a dead voter that remains after the time for its repair is a breach`() async throws
    {
        var stage = try await settled(voters: 3)
        await expectBreach(of: .repairsEnd) { try stage.neglectRepair(of: 2) }
    }

    @Test func `a cluster that does not reach the wanted state is a breach`() async throws {
        var stage = try await settled(voters: 3)
        stage.calmDownWithHangingManagers()
        await #expect(throws: World.Violation.self) { try await stage.pass(seconds: 200) }
        #expect(stage.tally.judged(.convergence) == 1)
    }

    @Test func `a run adds up the cases of its schedules`() async {
        let summary = await Simulation(schedules: 3, isCalm: true).run()
        #expect(summary.coverage.judges.judged(.convergence) == 3)
        #expect(summary.coverage.judges.judged(.beliefs) == summary.decisions)
    }

    private func settled(voters: Int) async throws -> StagedWorld {
        var stage = StagedWorld(voters: voters)
        try await stage.pass(seconds: 10)
        return stage
    }

    private func expectBreach(
        of promise: Promise, at location: SourceLocation = #_sourceLocation,
        by action: () async throws -> Void
    ) async {
        do {
            try await action()
            Issue.record("no judge has objected", sourceLocation: location)
        } catch {
            #expect("\(error)".hasPrefix(promise.rawValue), sourceLocation: location)
        }
    }
}
