import MusterBacktest
import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterState
import MusterTesting
import MusterWire
import Testing

/// Back-tests of a recorded history. A node is silent for a while and returns. Later it is silent
/// until it is removed, and returns again.
@Suite struct BacktestTests {
    /// The lease is 100 ms. A removal is due 900 ms after the node is down.
    private static let policy: PolicyPatch = {
        var patch = PolicyPatch()
        patch.heartbeatInterval = .milliseconds(40)
        patch.lease = .milliseconds(100)
        patch.removalDelay = .milliseconds(900)
        patch.votersMin = 2
        patch.observationInterval = .milliseconds(40)
        patch.observationAgeMax = .milliseconds(200)
        return patch
    }()

    private static let request = Request(
        id: RequestID(unchecked: "r"), principal: Principal(unchecked: "ann"), reason: "",
        validFor: .seconds(60), onlyAt: nil, overrides: [], action: .configure(policy))

    /// A recording: the journal and the inputs, with the heartbeats.
    private struct Story {
        var recording: Backtest.Recording
        var inputs: [RecordedInput]
        var end: Timestamp
        let node = NodeID(unchecked: "n3")
    }

    /// - Parameters:
    ///   - blind: whether another node is silent for 300 ms at the same time.
    ///   - hasStores: whether the leader names the stores of the members.
    ///   - isReached: whether only the node's agent is down at first.
    private func story(
        blind: Bool = false, hasStores: Bool = true, isReached: Bool = false
    ) async throws -> Story {
        var world = try JournalWorld(seed: 1, managers: 1, clusters: ["a"])
        world.isCalm = true
        let cluster = world.fleets[0].cluster
        var fleet = SmallFleet(
            log: try world.memoryLog(), cluster: cluster.text, partitions: 2,
            hasStores: hasStores)
        try await world.begin(0)
        try world.tell(0, [.assigned([0, 1])])
        world.say(0, .request(Self.request))
        for content in fleet.announcements { world.say(0, content) }
        try world.rest(0)
        // The first silence ends before the removal is due, the second 400 ms after the removal.
        let silent = [400..<1300, 1800..<3500]
        for moment in stride(from: 0, to: 4000, by: 40) {
            fleet.silent = silent.contains { $0.contains(moment) } ? [fleet.names[2]] : []
            fleet.areReached = isReached && moment < 1300
            if blind, (2000..<2300).contains(moment) { fleet.silent.insert(fleet.names[1]) }
            for content in fleet.evidence { world.say(0, content) }
            try world.rest(0)
            world.now = world.now + .milliseconds(40)
            try world.tell(0, [])
            try world.rest(0)
        }
        return try await record(world, cluster)
    }

    private func record(_ world: JournalWorld, _ cluster: ClusterID) async throws -> Story {
        var decisions: [HistoryEntry] = []
        var loader = ProjectionLoader()
        loader.usesSnapshots = false
        loader.withEvents = true
        loader.onAccepted = { entry, _ in decisions.append(entry) }
        let reader = try await loader.load(world.memoryLog()).reader
        let header = try #require(reader.header)
        let home = Partitioner.partition(of: cluster, count: header.partitions)
        let genesis = try #require(reader.headers[home])
        let messages = InputReader()
        var inputs: [RecordedInput] = []
        for (place, records) in world.records
        where [.events, .requests, .heartbeats].contains(place.topic) {
            for record in records {
                let incoming = try messages.read(record)
                inputs.append(
                    RecordedInput(incoming, at: record.position, appended: record.appended))
            }
        }
        inputs.sort { ($0.appended, $0.position) < ($1.appended, $1.position) }
        return Story(
            recording: Backtest.Recording(
                header: header, state: ClusterState(id: cluster, genesis: genesis),
                from: JournalWorld.dawn, decisions: decisions),
            inputs: inputs, end: world.now)
    }

    private func report(
        _ story: Story, _ patch: PolicyPatch, inputs: [RecordedInput]? = nil,
        wrongWithin: Duration = .milliseconds(800)
    ) throws -> BacktestReport {
        var test = try Backtest(story.recording, patch: patch, starts: SortedMap())
        for input in inputs ?? story.inputs { try test.take(input) }
        try test.finish(at: story.end)
        return test.report(to: story.end, wrongWithin: wrongWithin)
    }

    private func delay(_ milliseconds: Int) -> PolicyPatch {
        var patch = PolicyPatch()
        patch.removalDelay = .milliseconds(milliseconds)
        return patch
    }

    @Test func `a back-test with the recorded policy makes the decisions of the journal`()
        async throws
    {
        let story = try await story()
        let report = try report(story, delay(900))
        let only = try #require(report.removals.first)
        #expect(report.removals.count == 1 && only.verdict == .same)
        #expect(only.journal?.nodes == [story.node])
        #expect(only.journal?.store == only.recorded?.store)
        #expect(only.recorded == only.other)
        #expect(report.firstDifference == nil && report.missing.isEmpty && report.added.isEmpty)
        #expect(only.recordedJudgement == .wrong && only.heardAgain != nil)
        #expect(report.recordedSpares[GroupID(unchecked: "g1")]?.spare == 0)
        #expect(report.freezes.isEmpty && report.promotions.isEmpty)
    }

    @Test func `a longer removal delay prevents the recorded removal`() async throws {
        let story = try await story()
        let report = try report(story, delay(60_000))
        let only = try #require(report.removals.first)
        #expect(report.removals.count == 1 && only.verdict == .onlyRecorded)
        #expect(only.other == nil && only.otherJudgement == nil)
        #expect(report.firstDifference == only.recorded?.began)
    }

    @Test func `a longer lease does not treat the short silence of two nodes as blindness`()
        async throws
    {
        let story = try await story(blind: true)
        var patch = delay(60_000)
        patch.lease = .milliseconds(450)
        let report = try report(story, patch)
        let freeze = try #require(report.freezes.first)
        #expect(report.freezes.count == 1 && freeze.verdict == .onlyRecorded)
        #expect(freeze.journal != nil && freeze.other == nil)
        let began = try #require(freeze.recorded?.began) - JournalWorld.dawn
        #expect(began > .milliseconds(2050) && began < .milliseconds(2300), "\(began)")
        #expect(report.firstDifference.map { $0 <= JournalWorld.dawn + began } == true)
        let same = try self.report(story, delay(900))
        #expect(same.freezes.map(\.verdict) == [.same])
        let group = GroupID(unchecked: "g1")
        #expect(same.recordedSpares[group]?.spare == -1)
        #expect(same.otherSpares[group] == same.recordedSpares[group])
    }

    @Test func `a shorter removal delay wrongly removes a node that returns soon`() async throws {
        let story = try await story()
        let report = try report(story, delay(400))
        try #require(report.removals.map(\.verdict) == [.onlyOther, .earlier])
        let early = report.removals[0]
        #expect(early.otherJudgement == .wrong && early.recordedJudgement == nil)
        let began = try #require(early.other?.began) - JournalWorld.dawn
        #expect(began > .milliseconds(1000) && began < .milliseconds(1250), "\(began)")
        let strict = try self.report(story, delay(400), wrongWithin: .milliseconds(20))
        #expect(strict.removals[0].otherJudgement == .right)
        let long = try self.report(story, delay(400), wrongWithin: .seconds(60))
        #expect(long.removals[0].otherJudgement == .wrong)
        // The node was heard again after its removal, so the judgement is known.
        #expect(long.removals[1].recordedJudgement == .wrong)
    }

    /// The inputs of a recording, reconstructed from its journal alone.
    private func reconstructed(_ recording: Backtest.Recording, _ end: Timestamp) -> [RecordedInput]
    {
        // A manager that takes over first reads what was heard before.
        var world = RecordedWorld(
            recording, since: recording.from - .milliseconds(400), until: end,
            step: .milliseconds(30), kept: SortedMap())
        var inputs: [RecordedInput] = []
        while let input = world.next() { inputs.append(input) }
        return inputs
    }

    /// The recording from a later time on.
    private func rest(of recording: Backtest.Recording, from: Timestamp) -> Backtest.Recording {
        var recording = recording
        for each in recording.decisions where each.decision.at < from {
            recording.state.evolve(each.decision, hash: each.hash)
        }
        recording.decisions.removeAll { $0.decision.at < from }
        recording.from = from
        return recording
    }

    @Test(arguments: [(true, false), (false, false), (true, true)])
    func `a journal without its inputs is sufficient, also from the middle on`(
        hasStores: Bool, isReached: Bool
    ) async throws {
        let story = try await story(hasStores: hasStores, isReached: isReached)
        for delay in [Duration.zero, .milliseconds(1600)] {
            let recording = rest(of: story.recording, from: story.recording.from + delay)
            var test = try Backtest(recording, patch: self.delay(900), starts: SortedMap())
            for input in reconstructed(recording, story.end) { try test.take(input) }
            try test.finish(at: story.end)
            let report = test.report(to: story.end, wrongWithin: .milliseconds(800))
            #expect(report.removals.map(\.verdict) == [.same], "\(delay)")
            #expect(report.recordedSpares[GroupID(unchecked: "g1")]?.spare == 0, "\(delay)")
            #expect(report.missing.isEmpty && report.added.isEmpty, "\(delay)")
        }
    }

    /// A learner joins after ten seconds, has caught up after 20, joins again after 50, and has
    /// caught up again after 70. It must stay caught up for ten seconds before each decision.
    private func recording(of node: NodeID, in group: GroupID) async throws -> Backtest.Recording {
        let story = try await story()
        let start = story.end
        var recording = rest(of: story.recording, from: start)
        let template = try #require(story.recording.decisions.last)
        let identity = NodeIdentity(
            node: node, store: Identifier(high: 1, low: 9), start: Incarnation(1))
        let up = NodeUp(
            identity: identity, boot: identity.store, role: .voter, blank: true, engine: nil,
            address: "", zone: "", groupsVersion: 1, groups: [])
        let members = [NodeID(unchecked: "n1"), node].map { name in
            Member(node: name, store: nil, role: name == node ? .learner : .voter)
        }
        let version = ConfigurationVersion(term: Term(3), index: LogIndex(50))
        let events: [(second: Int, events: [Event])] = [
            (
                10,
                [
                    .node(.started(up, replaced: nil)),
                    .group(
                        .configurationObserved(
                            group, version: version, members: members, pending: false)),
                    .step(.done(node, group, .learner, next: .catchUp)),
                ]
            ), (30, [.step(.done(node, group, .catchUp, next: .promote))]),
            (50, [.step(.done(node, group, .learner, next: .catchUp))]),
            (80, [.step(.done(node, group, .catchUp, next: .promote))]),
        ]
        for each in events {
            var entry = template
            entry.decision.cause = .timer(.liveness)
            entry.decision.at = start + .seconds(each.second)
            entry.decision.events = each.events
            recording.decisions.append(entry)
        }
        return recording
    }

    @Test func `a learner has all entries when the journal says so, each time it joins`()
        async throws
    {
        let (node, group) = (NodeID(unchecked: "n4"), GroupID(unchecked: "g1"))
        let recording = try await recording(of: node, in: group)
        let start = recording.from
        var world = RecordedWorld(
            recording, since: start, until: start + .seconds(90), step: .seconds(1),
            kept: SortedMap())
        var complete: [Int64] = []
        while let input = world.next() {
            guard case .report(let report) = input.message.content,
                let view = report.groups.first?.view,
                let seen = view.members.first(where: { $0.member.node == node })
            else { continue }
            if seen.match ?? .init(0) >= view.commit {
                complete.append((input.appended - start).milliseconds)
            }
        }
        // The leader also reports when the times of the decisions demand it.
        let seconds = [20...49, 70...89].joined().map { Int64($0 * 1000) }
        #expect(complete == ([19_999] + seconds + [69_999]).sorted())
    }

    @Test func `inputs that are reconstructed from the journal give the same results`() async throws
    {
        let story = try await story()
        let inputs = reconstructed(story.recording, story.end)
        #expect(zip(inputs, inputs.dropFirst()).allSatisfy { $0.appended <= $1.appended })
        let same = try report(story, delay(900), inputs: inputs)
        #expect(same.removals.map(\.verdict) == [.same])
        #expect(same.missing.isEmpty && same.added.isEmpty)
        let longer = try report(story, delay(60_000), inputs: inputs)
        #expect(longer.removals.map(\.verdict) == [.onlyRecorded])
        let shorter = try report(story, delay(400), inputs: inputs)
        try #require(shorter.removals.map(\.verdict) == [.onlyOther, .earlier])
        #expect(shorter.removals[0].otherJudgement == .wrong)
    }

    @Test func `a back-test can start in the middle of the recording`() async throws {
        let story = try await story()
        let from = story.recording.from + .milliseconds(2000)
        let recording = rest(of: story.recording, from: from)
        var test = try Backtest(recording, patch: delay(400), starts: recording.state.next)
        for input in story.inputs where input.appended >= from - .milliseconds(400) {
            if !input.message.isInput || input.appended >= from { try test.take(input) }
        }
        try test.finish(at: story.end)
        let report = test.report(to: story.end, wrongWithin: .seconds(1))
        let only = try #require(report.removals.first)
        #expect(report.removals.count == 1 && only.verdict == .earlier)
        // The recorded manager looked at its clock every 40 ms.
        let journal = try #require(only.journal?.began)
        let recorded = try #require(only.recorded?.began)
        #expect(recorded <= journal && journal - recorded < .milliseconds(41))
    }

    @Test func `a request that the journal rejects does not block the rest of the back-test`()
        async throws
    {
        var story = try await story()
        let moment = story.recording.from + .milliseconds(1000)
        let request = Request(
            id: RequestID(unchecked: "late"), principal: Principal(unchecked: "ann"), reason: "",
            validFor: .seconds(60), onlyAt: nil, overrides: [],
            action: .remove(node: NodeID(unchecked: "n2")))
        let place = story.inputs.first { $0.message.content.isRequest }?.position.partition
        let position = Position(try #require(place), Offset(1000))
        let input = RecordedInput(
            InputMessage(story.recording.state.id, .request(request)),
            EventOrigin(id: "late", source: "/test"), at: position, appended: moment)
        let refusal = Refusal(.slotTaken, nodes: [story.node])
        let template = try #require(story.recording.decisions.last)
        var refused = template
        refused.decision.events = [.request(.rejected(request.id, refusal, proofs: []))]
        refused.decision.at = moment
        story.recording.decisions.append(refused)
        let later = story.inputs.firstIndex { $0.appended >= moment }
        story.inputs.insert(input, at: try #require(later))
        let report = try report(story, delay(900))
        #expect(report.removals.map(\.verdict) == [.same])
        #expect(report.missing.isEmpty && report.added.isEmpty && report.firstDifference == nil)
    }

    @Test func `a back-test with an invalid policy is refused`() async throws {
        var story = try await story()
        for each in story.recording.decisions {
            story.recording.state.evolve(each.decision, hash: each.hash)
        }
        #expect(throws: Backtest.Failure.self) {
            _ = try Backtest(story.recording, patch: delay(100), starts: SortedMap())
        }
    }
}

extension InputMessage.Content {
    fileprivate var isRequest: Bool {
        if case .request = self { true } else { false }
    }
}

extension InputMessage {
    /// Whether the message leads to decisions. Heartbeats and reports are only evidence.
    fileprivate var isInput: Bool {
        switch content {
        case .fact, .request: true
        case .heartbeat, .report: false
        }
    }
}
