import MusterListSimulation
import MusterLog
import MusterModel
import MusterTesting
import MusterWire
import Testing

/// Each manager reads only its own partitions, and gets the inputs in wrong partitions from their owners.
struct SharedWorkTests {
    private let stage = ListStage(ListStage.Options())
    private let home = Partitioner.partition(of: ClusterID(unchecked: "web"), count: 2)
    private var other: Int32 { 1 - home }

    init() async throws {
        for number in 1...3 { try await stage.startManager(number) }
        stage.assign([home], to: 1)
        stage.assign([other], to: 2)
        stage.assign([], to: 3)
        try stage.wait(.seconds(4))
        try join("n1")
    }

    private func publish(_ name: String, _ node: String, misplaced: Bool = false) throws {
        let event = ListInput(
            event: name, of: node, in: "web", id: "\(name)-\(node)-\(stage.now.milliseconds)",
            name == "nodeUp" ? ["keepsData": .flag(false)] : [:])
        try stage.append(event, toOtherPartition: misplaced)
    }

    private func join(_ node: String, misplaced: Bool = false) throws {
        try publish("nodeUp", node, misplaced: misplaced)
        try stage.wait(.milliseconds(100))
    }

    private var versions: [UInt64] { stage.published("web").distinctCommands.compactMap(\.version) }

    private func records(_ topic: Topic, _ partition: Int32) -> [LogRecord] {
        stage.log.records[TopicPartition(topic, partition)] ?? []
    }

    /// Where the newest checkpoint of the other partition continues its events.
    private func resumedOffset() throws -> Offset? {
        let last = records(.snapshots, other).last { $0.key == Checkpoint.key(of: other) }
        let checkpoint = try Checkpoint(#require(last?.value), reader: JSONReader())
        return checkpoint.positions[TopicPartition(.events, other)]
    }

    @Test(arguments: [Topic.journal, .events, .requests, .heartbeats])
    func `each manager reads only its own partitions`(topic: Topic) {
        #expect([1, 2].map { stage.partitions(of: topic, readBy: $0) } == [[home], [other]])
    }

    @Test func `a manager without partitions follows the whole journal`() {
        #expect(stage.partitions(of: .journal, readBy: 3) == [0, 1])
    }

    @Test func `a takeover continues from the decisions of the last owner`() throws {
        stage.crashManager(1)
        stage.assign([0, 1], to: 2)
        try join("n2")
        try stage.wait(.seconds(3))
        #expect(stage.partitions(of: .journal, readBy: 2) == [0, 1])
        #expect(versions == [1, 2])
    }

    @Test func `a misplaced event is forwarded, and its decision names the original`() throws {
        let appended = stage.now
        try join("n2", misplaced: true)
        #expect(versions == [1, 2])
        #expect(stage.partitions(of: .events, readBy: 1) == [home])
        #expect(stage.partitions(of: .journal, readBy: 2) == [other])
        let decision = String(decoding: records(.journal, home).last?.value ?? [], as: UTF8.self)
        #expect(decision.contains(#""topic":"events","partition":\#(other),"offset":"0""#))
        #expect(decision.contains(#""appended":"\#(appended.milliseconds)""#))
    }

    @Test(arguments: [AppendFate.lost, .repeated, .late, .unacknowledged])
    func `an event takes effect once, whatever happens to its copy`(fate: AppendFate) throws {
        stage.fate = { $0 == .heartbeats ? fate : .written }
        try join("n2", misplaced: true)
        stage.fate = { _ in .written }
        try stage.wait(.seconds(6))
        #expect(versions == [1, 2])
    }

    @Test func `a manager reads a partition itself when its owner has stopped`() throws {
        stage.crashManager(2)
        try join("n2", misplaced: true)
        try stage.wait(.seconds(6))
        #expect(versions == [1, 2])
        #expect(stage.partitions(of: .events, readBy: 1) == [0, 1])
    }

    @Test func `misplaced heartbeats keep a node up`() throws {
        for _ in 0..<20 {
            try publish("heartbeat", "n1", misplaced: true)
            try stage.wait(.seconds(3))
        }
        #expect(stage.published("web").nodeRecords.allSatisfy { $0.liveness == "up" })
        #expect(stage.partitions(of: .heartbeats, readBy: 1) == [home])
        try stage.wait(.seconds(9))
        #expect(stage.published("web").nodeRecords.last?.liveness == "suspect")
    }

    @Test(arguments: [true, false])
    func `no delay ends before a cancel in a wrong partition is forwarded`(cancels: Bool) throws {
        try join("n2")
        try publish("nodeDown", "n2")
        try stage.wait(.milliseconds(299_900))
        stage.pauseManager(2, for: .seconds(2))
        if cancels {
            let cancel = ListInput(request: "cancel", in: "web", id: "c", ["node": .text("n2")])
            try stage.append(cancel, toOtherPartition: true)
        }
        try stage.wait(.seconds(10))
        #expect(versions == (cancels ? [1, 2] : [1, 2, 3]))
    }

    @Test func `no checkpoint passes a misplaced event before its cluster has had it`() async throws
    {
        stage.crashManager(1)
        try join("n2", misplaced: true)
        try stage.wait(.seconds(20))
        #expect(try resumedOffset() == .zero)
        stage.assign([home], to: 3)
        try stage.wait(.seconds(12))
        #expect(versions == [1, 2])
        #expect(try resumedOffset() == Offset(1))
    }

    @Test(arguments: [true, false])
    func `only an answer with the secret counts`(knowsSecret: Bool) throws {
        let original = ListInput(event: "nodeUp", of: "n2", in: "web", id: "forged").record(
            in: other)
        var stretches = [Topic.events, .requests, .heartbeats].map {
            ForwardedRecords.Stretch(at: Position(TopicPartition($0, other), .zero))
        }
        stretches[0].next = Offset(1)
        stretches[0].copies = [
            ForwardedRecords.Copy(
                offset: .zero, appended: stage.now, key: nil, headers: original.headers,
                value: original.value)
        ]
        // The stage gives the first manager the number 1, and this is its first subscription.
        let secret = Identifier(high: knowsSecret ? 1 : 99, low: 1)
        let answer = ForwardedRecords(secret: secret, stretches: stretches).outgoing(name: "x")
        try stage.append(NewRecord(answer, home))
        try stage.wait(.seconds(1))
        #expect(versions == (knowsSecret ? [1, 2] : [1]))
    }
}
