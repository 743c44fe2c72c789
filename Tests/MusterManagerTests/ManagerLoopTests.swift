import MusterCore
import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterState
import MusterTesting
import MusterWire
import Testing

/// Single rules of the protocol. In each test, nothing else happens.
@Suite struct ManagerLoopTests {
    private static let events = TopicPartition(.events, 0)

    private func world(
        window: Int = 4, queue: Int = 20_000, clusters: [String]? = nil
    ) async throws -> JournalWorld {
        try await .calm(window: window, queue: queue, clusters: clusters)
    }

    @Test func `one lost append costs each decision after it one more append`() async throws {
        var world = try await world(window: 64)
        for start in 1...65 { world.start(0, start) }
        try world.read(0, world.home(0), upTo: 100)
        #expect(world.managers[0]?.outgoing.count == 64)
        guard let (token, _) = world.managers[0]?.outgoing.removeFirst() else { return }
        let error = LogError.unavailable(log: "w", reason: "lost")
        world.managers[0]?.answers.append(.appendFailed(token: token, error))
        try world.rest(0)
        #expect(world.audit.acceptedCount == 65)
        #expect(world.audit.journaled == 63 + 65)
        try await world.examine(0)
    }

    @Test func `a late batch of an earlier read skips no input`() async throws {
        var world = try await world()
        let home = world.home(0)
        let first = world.end(of: home)
        for start in 1...2 { world.start(0, start) }
        let late = (world.records[home] ?? []).dropFirst(Int(first.value) + 1)
        try world.tell(0, [.records(.copying(Array(late), of: home, start: first.next))])
        #expect(world.managers[0]?.loop.counts.considered == 0)
        try world.rest(0)
        #expect(world.managers[0]?.loop.counts.considered == 2)
    }

    @Test func `late batches do not exceed the limit of waiting inputs`() async throws {
        var world = try await world(window: 1, queue: 4)
        let home = world.home(0)
        let next = Offset(world.end(of: home).value + 10)
        for start in 1...20 { world.start(0, start) }
        try world.read(0, home, upTo: 10)
        let waiting = try #require(world.managers[0]?.loop.counts.queued)
        #expect(waiting > 4 && world.managers[0]?.reads[home] == nil)
        let late = (world.records[home] ?? []).dropFirst(Int(next.value))
        try world.tell(0, [.records(.copying(Array(late), of: home, start: next))])
        #expect(world.managers[0]?.loop.counts.queued == waiting)
        try world.rest(0)
        #expect(world.managers[0]?.loop.counts.considered == 20)
    }

    @Test func `a decision after a reset contains the positions of an earlier checkpoint`()
        async throws
    {
        var world = try await world()
        world.say(0, .fact(.nodeStopping(WorldFleet.identity(0, 1))))
        try world.rest(0)
        world.now = world.now + .milliseconds(300)
        try world.tell(0, [])
        try world.rest(0)
        let home = world.home(0)
        #expect(try world.checkpoint(home.partition)?.positions[home] == world.end(of: home))
        world.say(0, .request(WorldFleet.configuration("r")))
        try world.read(0, TopicPartition(.requests, home.partition), upTo: 1)
        try world.tell(0, [.producerReplaced])
        world.managers[0]?.outgoing = []
        try world.rest(0)
        let state = world.managers[0]?.loop.reader.state(of: world.fleets[0].cluster)
        #expect(state?.head.sequence == SequenceNumber(1))
        #expect(state?.next[home] == world.end(of: home))
    }

    @Test(arguments: [
        #"{"format":"99","what":"ever"}}"#,
        #"{"format":"1","at":"1700000000000","cause":{"timer":{"subject":"liveness"}},"#
            + #""manager":{"id":"000000000000000000000000000000ff","version":"9"},"#
            + #""events":[{"type":"nodeDreamt","node":"n1"}]}}"#,
    ])
    func `a cluster with a decision of a newer version stops and keeps its inputs`(
        decision: String
    ) async throws {
        var world = try await world()
        let (old, other) = (world.fleets[0].cluster, world.fleets[2].cluster)
        try #require(world.home(0) == world.home(2))
        world.start(0, 1)
        try world.rest(0)
        let state = try #require(world.managers[0]?.loop.reader.state(of: old))
        let prefix = JournalEnvelope(extending: state.head, of: old).prefix
        world.audit.unfollowed = [old]
        let place = TopicPartition(.journal, world.home(0).partition)
        let value = prefix + Array(decision.utf8)
        _ = world.append(NewRecord(place, key: nil, value: value))
        try world.rest(0)
        let held = world.end(of: world.home(0))
        for start in 2...4 {
            world.start(0, start)
            world.start(2, start)
        }
        world.now = world.now + .milliseconds(300)
        try world.rest(0)
        world.now = world.now + .milliseconds(300)
        try world.tell(0, [])
        try world.rest(0)
        #expect(world.managers[0]?.loop.reader.state(of: old)?.head == state.head)
        #expect(world.audit.count(of: other) == 3)
        #expect(try world.checkpoint(place.partition)?.positions[world.home(0)] == held)
    }

    @Test func `reading of inputs pauses while too many inputs wait`() async throws {
        var world = try await world(window: 1, queue: 10)
        for start in 1...50 { world.start(0, start) }
        let home = world.home(0)
        try world.read(0, home, upTo: 30)
        #expect(world.managers[0]?.reads[home] == nil)
        try world.rest(0)
        #expect(world.audit.acceptedCount == 50)
        #expect(world.managers[0]?.reads[home] == world.end(of: home))
    }

    @Test func `a manager that stops leaves waiting inputs to the next manager`() async throws {
        var world = try await world()
        for start in 1...20 { world.start(0, start) }
        try world.read(0, world.home(0), upTo: 20)
        try world.tell(0, [.stop])
        for start in 21...40 { world.start(0, start) }
        try world.rest(0)
        #expect(world.managers[0]?.hasEnded == true)
        // The four decisions that were in flight, as the window allows.
        #expect(world.audit.acceptedCount == 4)
        let checkpoint = try world.checkpoint(world.home(0).partition)
        #expect(checkpoint?.positions[world.home(0)] == Offset(4))
        try await world.begin(1)
        try world.tell(1, [.assigned([0, 1])])
        try world.rest(1)
        #expect(world.audit.acceptedCount == 40)
        try await world.examine(1)
    }

    @Test func `timers are evaluated only after the backlog of heartbeats is read`() async throws {
        var world = try await world()
        world.say(0, .request(WorldFleet.configuration("r")))
        world.start(0, 1)
        try world.rest(0)
        let before = world.audit.count(of: world.fleets[0].cluster)
        world.managers[0] = nil
        for _ in 0..<40 {
            world.now = world.now + .milliseconds(100)
            world.say(0, .heartbeat(WorldFleet.heartbeat(0, 1)))
        }
        try await world.takeOver()
        let heartbeats = TopicPartition(.heartbeats, world.home(0).partition)
        for place in [world.home(0), TopicPartition(.requests, heartbeats.partition)] {
            try world.read(1, place, upTo: 100)
        }
        for _ in 0..<40 {
            try world.read(1, heartbeats, upTo: 1)
            try world.tell(1, [])
        }
        try world.rest(1)
        #expect(world.audit.count(of: world.fleets[0].cluster) == before)
        world.now = world.now + .milliseconds(300)
        try world.tell(1, [])
        try world.rest(1)
        #expect(world.audit.count(of: world.fleets[0].cluster) == before + 1)
    }

    @Test func `a request that expired without a manager is refused by the next manager`()
        async throws
    {
        var world = try await world()
        world.start(0, 1)
        try world.rest(0)
        world.managers[0] = nil
        world.say(0, .request(WorldFleet.configuration("r")))
        for _ in 0..<8 {
            world.now = world.now + .seconds(10)
            world.say(0, .heartbeat(WorldFleet.heartbeat(0, 1)))
        }
        try await world.takeOver()
        // The request is read before the heartbeats that show its age.
        try world.read(1, TopicPartition(.requests, world.home(0).partition), upTo: 1)
        try world.rest(1)
        let state = try #require(world.managers[1]?.loop.reader.state(of: world.fleets[0].cluster))
        #expect(state.policy == nil)
        guard case .rejected(let refusal) = state.requests.first?.outcome else {
            Issue.record("the request was not refused: \(state.requests)")
            return
        }
        #expect(refusal.code == .expired)
    }

    @Test func `a new manager notices that all nodes are silent, also after an announcement`()
        async throws
    {
        var world = try await world()
        world.say(0, .request(WorldFleet.configuration("r")))
        for node in 0..<3 { world.start(0, 1, node: node) }
        world.say(0, .heartbeat(WorldFleet.heartbeat(0, 1)))
        try world.rest(0)
        let lastHeartbeat = world.now
        world.now = world.now + .milliseconds(50)
        world.start(0, 1, node: 3)
        try world.rest(0)
        world.now = world.now + .milliseconds(50)
        world.say(0, .request(WorldFleet.configuration("r2", voters: 2)))
        try world.rest(0)
        func state(_ manager: Int) throws -> ClusterState {
            try #require(world.managers[manager]?.loop.reader.state(of: world.fleets[0].cluster))
        }
        try #require(try state(0).heard > lastHeartbeat)
        world.managers[0] = nil
        world.now = world.now + .seconds(10)
        try await world.begin(1)
        try world.tell(1, [.assigned([0, 1])])
        for _ in 0..<20 {
            try world.rest(1)
            world.now = world.now + .milliseconds(60)
            try world.tell(1, [])
        }
        #expect(try state(1).nodes.count == 4)
        #expect(try state(1).nodes.values.allSatisfy { $0.liveness == .down })
    }

    @Test
    func `without a summary, a new manager reads from before the start of the oldest deadline`()
        async throws
    {
        var world = try await world()
        let voters = (0..<4).map { WorldFleet.identity($0, 1) }
        world.say(0, .request(WorldFleet.configuration("r")))
        for node in 0..<4 { world.start(0, 1, node: node) }
        for _ in 0..<20 {
            world.now = world.now + .milliseconds(60)
            for node in 0..<3 { world.say(0, .heartbeat(WorldFleet.heartbeat(node, 1))) }
            world.say(0, .fact(.groupObserved(WorldFleet.report(voters, silent: 3))))
            try world.tell(0, [])
            try world.rest(0)
        }
        let state = world.managers[0]?.loop.reader.state(of: world.fleets[0].cluster)
        let removal = try #require(state?.nodes[voters[3].node]?.removal)
        let lease = try #require(state?.policy?.lease)
        world.records[TopicPartition(.snapshots, world.home(0).partition)] = []
        try await world.begin(1)
        try world.tell(1, [.assigned([0, 1])])
        let since = world.managers[1]?.since[world.home(0).partition]
        #expect(try #require(since) <= removal.since - lease * Policy.downLeases)
    }

    @Test func `no timer fires while the log's clock is behind, but inputs are decided`()
        async throws
    {
        var world = try await world()
        let voters = (0..<4).map { WorldFleet.identity($0, 1) }
        func beat(rounds: Int, silent: Int? = nil) throws {
            for _ in 0..<rounds {
                world.now = world.now + .milliseconds(60)
                for node in 0..<4 where node != silent {
                    world.say(0, .heartbeat(WorldFleet.heartbeat(node, 1)))
                }
                world.say(0, .fact(.groupObserved(WorldFleet.report(voters, silent: silent))))
                try world.tell(0, [])
                try world.rest(0)
            }
        }
        func state() throws -> ClusterState {
            try #require(world.managers[0]?.loop.reader.state(of: world.fleets[0].cluster))
        }
        world.say(0, .request(WorldFleet.configuration("r")))
        for node in 0..<4 { world.start(0, 1, node: node) }
        try beat(rounds: 10)
        // The lease is 200 ms. The clock goes back by a minute, and one node is silent for 30
        // leases.
        world.say(0, .fact(.nodeStopping(WorldFleet.identity(0, 1))))
        try world.rest(0)
        let before = try state()
        world.clockOffset = .seconds(-60)
        try beat(rounds: 100, silent: 3)
        #expect(try state().head == before.head)
        // Inputs are still decided, and the time of the state does not go back.
        world.say(0, .fact(.nodeStopping(WorldFleet.identity(1, 1))))
        try world.rest(0)
        #expect(try state().head.sequence == before.head.sequence.next)
        #expect(try state().at == before.at)
        world.clockOffset = .zero
        try beat(rounds: 6, silent: 3)
        #expect(try state().nodes[voters[3].node]?.liveness == .suspect)
        #expect(try voters[..<3].allSatisfy { try state().nodes[$0.node]?.liveness == .up })
    }

    @Test func `a command that its author did not publish is published by the next manager`()
        async throws
    {
        var world = try await world()
        let voters = (0..<3).map { WorldFleet.identity($0, 1) }
        world.say(0, .request(WorldFleet.configuration("r")))
        for node in 0..<3 { world.start(0, 1, node: node) }
        for _ in 0..<2 { world.say(0, .fact(.groupObserved(WorldFleet.report(voters)))) }
        world.start(0, 1, node: 3)
        try world.rest(0)
        let commands = TopicPartition(.commands, world.home(0).partition)
        let published = (world.records[commands] ?? []).map(\.value)
        try #require(!published.isEmpty, "there is no command")
        // The author dies before it publishes the commands.
        world.managers[0] = nil
        world.records[commands] = []
        try await world.begin(1)
        try world.tell(1, [.assigned([0, 1])])
        try world.rest(1)
        #expect((world.records[commands] ?? []).map(\.value) == published)
    }

    @Test func `an input in a partition that was given away is still decided with its cluster`()
        async throws
    {
        var world = try await world()
        let home = world.home(0)
        let other = TopicPartition(.events, 1 - home.partition)
        try await world.begin(1)
        try world.tell(1, [.assigned([0, 1])])
        try world.rest(1)
        // The other manager decides that the node is up. This manager has not read that decision,
        // so the stop of the node leads to no decision.
        world.start(0, 1)
        try world.rest(1)
        world.say(0, .fact(.nodeStopping(WorldFleet.identity(0, 1))), in: other)
        try world.read(0, other, upTo: 1)
        try world.tell(0, [.assigned([home.partition])])
        try world.read(0, TopicPartition(.journal, home.partition), upTo: 100)
        world.say(0, .request(WorldFleet.configuration("r")))
        try world.rest(0)
        #expect(world.audit.count(of: world.fleets[0].cluster) == 3)
        try world.rest(1)
        #expect(world.audit.count(of: world.fleets[0].cluster) == 3)
        try await world.examine(1)
    }

    @Test func `a request whose decision is too large is refused`() async throws {
        var world = try await world()
        world.start(0, 1)
        try world.rest(0)
        let cluster = world.fleets[0].cluster
        world.managers[0] = nil
        // The remark about the omitted decision is an error, which all other tests refuse.
        world.audit.unfollowed = [cluster]
        world.recordBytesMax = 1200
        try await world.begin(0)
        try world.tell(0, [.assigned([0, 1])])
        try world.rest(0)
        world.say(0, .request(WorldFleet.configuration("r")))
        try world.rest(0)
        let state = try #require(world.managers[0]?.loop.reader.state(of: cluster))
        #expect(state.policy == nil)
        guard case .rejected(let refusal) = state.requests.last?.outcome else {
            Issue.record("the request has no answer: \(state.requests)")
            return
        }
        #expect(refusal.sentence.contains("at most 1200 can be written"))
    }

    @Test func `a timer decision that is too large is reported once`() async throws {
        var world = try await world()
        for start in 1...2 { world.start(0, start) }
        world.say(0, .request(WorldFleet.configuration("r")))
        try world.rest(0)
        let (home, cluster) = (world.home(0), world.fleets[0].cluster)
        world.managers[0] = nil
        world.audit.unfollowed = [cluster]
        world.recordBytesMax = 300
        try await world.begin(0)
        try world.tell(0, [.assigned([0, 1])])
        // The node becomes silent, but no decision about that fits into a record.
        for _ in 0..<20 {
            world.now = world.now + .seconds(1)
            try world.tell(0, [])
            try world.rest(0)
        }
        let found = world.records[TopicPartition(.quarantine, home.partition)] ?? []
        #expect(found.count == 1)
        let text = String(decoding: found.first?.value ?? [], as: UTF8.self)
        #expect(text.contains("a decision about the liveness of the nodes"))
        #expect(text.contains("at most 300 can be written"))
    }

    @Test func `a command with an unknown outcome causes fewer and fewer records`() async throws {
        var world = try await world()
        let voters = (0..<4).map { WorldFleet.identity($0, 1) }
        var patch = PolicyPatch()
        (patch.heartbeatInterval, patch.lease) = (.seconds(1), .seconds(3))
        (patch.changeLimit, patch.backoffMax) = (.seconds(2), .seconds(1))
        world.say(0, .request(WorldFleet.request("r", .configure(patch))))
        for node in 0..<4 { world.start(0, 1, node: node) }
        for _ in 0..<2 { world.say(0, .fact(.groupObserved(WorldFleet.report(voters)))) }
        try world.rest(0)
        world.say(0, .request(WorldFleet.request("out", .remove(node: voters[3].node))))
        try world.rest(0)
        let cluster = world.fleets[0].cluster
        func state() -> ClusterState? { world.managers[0]?.loop.reader.state(of: cluster) }
        try #require(state()?.outstandingCommands.isEmpty == false, "there is no command")
        // The leader sends no more reports.
        for _ in 0..<300 {
            world.now = world.now + .seconds(1)
            for node in 0..<4 { world.say(0, .heartbeat(WorldFleet.heartbeat(node, 1))) }
            try world.rest(0)
        }
        let requestCount = (world.audit.chains[cluster]?.decisions ?? []).flatMap(\.events).count {
            if case .command(.observationAsked) = $0 { true } else { false }
        }
        // One request per second would be 297. The interval doubles after each request.
        #expect((4...9).contains(requestCount))
        #expect(state()?.outstandingCommands.isEmpty == false)
    }

    // MARK: Checks of the log

    @Test func `a recreated topic of inputs halts the loop with an instruction`() async throws {
        var world = try await world()
        for start in 1...3 { world.start(0, start) }
        try world.rest(0)
        world.managers[0] = nil
        world.records[world.home(0)] = []
        try await world.begin(1)
        let error = #expect(throws: JournalWorld.Violation.self) {
            try world.tell(1, [.assigned([0, 1])])
            try world.rest(1)
        }
        #expect(error?.sentence.hasPrefix("halts: ") == true)
        #expect(error?.sentence.contains("created again or has lost records") == true)
        let name = "muster rebase --lost events/\(world.home(0).partition):0"
        #expect(error?.sentence.contains(name) == true)
    }

    @Test func `all partitions with lost inputs are named at once`() async throws {
        let clusters = ["a", "b", "c", "d", "e", "f", "g", "h"]
        var world = try await world(clusters: clusters)
        let homes = clusters.indices.map { world.home($0) }
        let other = try #require(homes.firstIndex { $0 != homes[0] })
        for start in 1...3 {
            world.start(0, start)
            world.start(other, start)
        }
        try world.rest(0)
        world.managers[0] = nil
        for home in homes { world.records[home] = [] }
        try await world.begin(1)
        let error = #expect(throws: JournalWorld.Violation.self) {
            try world.tell(1, [.assigned([0, 1])])
            try world.rest(1)
        }
        #expect(error?.sentence.contains("--lost events/0:0,events/1:0") == true)
    }

    // MARK: Views

    @Test func `the view of a node that was forgotten without a manager is deleted`() async throws {
        var world = try await world()
        world.start(0, 1)
        try world.rest(0)
        let (home, cluster) = (world.home(0), world.fleets[0].cluster)
        let state = try #require(world.managers[0]?.loop.reader.state(of: cluster))
        let node = try #require(state.nodes.keys.first)
        let views = TopicPartition(.members, home.partition)
        let key = MemberKey.bytes(cluster, node)
        func view() -> LogRecord? { world.records[views]?.last { $0.key == key } }
        #expect(view()?.value != nil)
        // The decision is accepted, but its author dies before it publishes the new view.
        world.managers[0] = nil
        world.audit.unfollowed = [cluster]
        let decision = Decision(
            at: state.at, cause: .timer(.liveness), considered: [], evidence: nil, principal: nil,
            correlation: "",
            manager: ManagerIdentity(id: Identifier(high: 9, low: 9), version: "t"),
            events: [.node(.forgotten(node))])
        let record = JournalRecord(JournalEnvelope(extending: state.head, of: cluster), decision)
        let journal = TopicPartition(.journal, home.partition)
        _ = world.append(NewRecord(journal, key: nil, value: record.bytes))
        try await world.begin(1)
        try world.tell(1, [.assigned([0, 1])])
        try world.rest(1)
        let last = try #require(view())
        #expect(last.value == nil)
    }

    @Test func `several decisions publish fewer views of a node, and the newest view last`()
        async throws
    {
        var world = try await world()
        world.start(0, 1)
        try world.rest(0)
        let (home, cluster) = (world.home(0), world.fleets[0].cluster)
        let node = try #require(
            world.managers[0]?.loop.reader.state(of: cluster)?.nodes.keys.first)
        let views = TopicPartition(.members, home.partition)
        let key = MemberKey.bytes(cluster, node)
        func published() -> [LogRecord] { world.records[views]?.filter { $0.key == key } ?? [] }
        let before = published().count
        let journaled = world.records[TopicPartition(.journal, home.partition)]?.count ?? 0
        for start in 2...6 { world.start(0, start) }
        try world.rest(0)
        let decided =
            (world.records[TopicPartition(.journal, home.partition)]?.count ?? 0) - journaled
        #expect(decided >= 5)
        #expect(published().count - before < decided)
        let last = try #require(published().last?.value)
        let view = try JSONReader().read(last, .input, MemberRecord.init(reading:))
        #expect(view.start == Incarnation(6))
        #expect(view.sequence == world.managers[0]?.loop.reader.state(of: cluster)?.head.sequence)
    }

    @Test func `the view of a node in many groups is not published after each change`()
        async throws
    {
        var world = try await world()
        let voters = (0..<3).map { WorldFleet.identity($0, 1) }
        for node in 0..<3 { world.start(0, 1, node: node) }
        /// The leader's report about a range of the 300 groups.
        func report(_ groups: Range<Int>, term: UInt64) -> InputMessage.Content {
            var report = WorldFleet.report(voters, term: term)
            let one = report.groups[0]
            report.groups = groups.map {
                var group = one
                group.group = GroupID(unchecked: "g\(1000 + $0)")
                return group
            }
            return .fact(.groupObserved(report))
        }
        for start in stride(from: 0, to: 300, by: 50) {
            world.say(0, report(start..<(start + 50), term: 1))
        }
        try world.rest(0)
        let (home, cluster) = (world.home(0), world.fleets[0].cluster)
        let key = MemberKey.bytes(cluster, voters[1].node)
        func published() -> [LogRecord] {
            world.records[TopicPartition(.members, home.partition)]?.filter { $0.key == key } ?? []
        }
        let before = published().count
        for change in 0..<100 {
            world.now = world.now + .milliseconds(1)
            world.say(0, report(change..<(change + 1), term: 2))
            try world.rest(0)
        }
        #expect(published().count - before <= 1)
        world.now = world.now + .seconds(1)
        try world.tell(0, [])
        try world.rest(0)
        let last = try #require(published().last?.value)
        let view = try JSONReader().read(last, .input, MemberRecord.init(reading:))
        #expect(view.groups.count == 300)
        #expect(view.sequence == world.managers[0]?.loop.reader.state(of: cluster)?.head.sequence)
    }

    @Test func `the loop restarts when it reads that lost inputs were given up`() async throws {
        var world = try await world()
        for start in 1...3 { world.start(0, start) }
        try world.rest(0)
        let home = world.home(0)
        let cluster = world.fleets[0].cluster
        let state = try #require(world.managers[0]?.loop.reader.state(of: cluster))
        #expect(state.next[home] == Offset(3))
        // The topic was recreated, and an operator records that its inputs are lost.
        var after = state
        let given = Decision(
            at: state.at,
            cause: .manager(.inputsLost(home, from: Offset(3), next: .zero, reason: "made anew")),
            considered: [], evidence: nil, principal: nil, correlation: "",
            manager: ManagerIdentity(id: Identifier(high: 9, low: 9), version: "t"), events: [])
        let record = JournalRecord(JournalEnvelope(extending: state.head, of: cluster), given)
        after.evolve(given, hash: SHA256.hash(of: record.bytes))
        #expect(after.next[home] == .zero)
        // A gap never causes considered inputs to be considered again.
        var behind = state
        for next in [Offset(2), Offset(9)] {
            let gap = ManagerCause.inputsLost(home, from: .zero, next: next, reason: "")
            var decision = given
            decision.cause = .manager(gap)
            behind.evolve(decision, hash: SHA256.hash(of: record.bytes))
        }
        #expect(behind.next[home] == Offset(9))
        // The loop of a manager with the old positions ends when it reads this record.
        let outgoing = record.outgoing(
            value: record.bytes, hash: SHA256.hash(of: record.bytes))
        _ = world.log.append(NewRecord(outgoing, home.partition), at: world.now)
        let error = #expect(throws: JournalWorld.Violation.self) { try world.rest(0) }
        #expect(error?.sentence.hasPrefix("restarts: ") == true)
        #expect(error?.sentence.contains("given up by request") == true)
    }

    @Test func `inputs that were deleted before they were considered halt the loop`()
        async throws
    {
        var world = try await world()
        world.start(0, 1)
        let home = world.home(0)
        let beginning = Offset(1)..<Offset(1)
        try await world.begin(1)
        try world.tell(1, [.assigned([0, 1])])
        let error = #expect(throws: JournalWorld.Violation.self) {
            try world.tell(
                1, [.outOfRange(Position(home, .zero), kept: beginning)])
            try world.rest(1)
            try world.tell(1, [.outOfRange(Position(home, Offset(1)), kept: Offset(5)..<Offset(6))])
        }
        #expect(error?.sentence.hasPrefix("halts: ") == true)
        #expect(error?.sentence.contains("inputs from 1 on were deleted") == true)
        #expect(error?.sentence.contains("muster rebase --lost events/\(home.partition):5") == true)
    }

    @Test func `a journal that lost its last records restarts the loop`() async throws {
        var world = try await world()
        world.start(0, 1)
        try world.rest(0)
        let journal = TopicPartition(.journal, world.home(0).partition)
        world.records[journal]?.removeLast()
        world.now = world.now + .milliseconds(300)
        let error = #expect(throws: JournalWorld.Violation.self) {
            try world.tell(0, [])
            try world.rest(0)
        }
        #expect(error?.sentence.hasPrefix("restarts: ") == true)
        #expect(error?.sentence.contains("lost its tail") == true)
    }

    @Test func `the manager checks the last record that it has read, even if it is void`()
        async throws
    {
        var world = try await world()
        world.start(0, 1)
        try world.rest(0)
        let journal = TopicPartition(.journal, world.home(0).partition)
        _ = world.append(NewRecord(journal, key: nil, value: Array("void".utf8)))
        try world.rest(0)
        world.records[journal]?.removeLast()
        _ = world.append(NewRecord(journal, key: nil, value: Array("other".utf8)))
        world.now = world.now + .milliseconds(300)
        let error = #expect(throws: JournalWorld.Violation.self) {
            try world.tell(0, [])
            try world.rest(0)
        }
        #expect(error?.sentence.contains("a check finds another record") == true)
    }
}
