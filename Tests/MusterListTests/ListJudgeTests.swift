import MusterListSimulation
import MusterLog
import MusterModel
import MusterTesting
import Testing

/// Each judge finds a fault that is planted in the history of a correct run.
@Suite struct ListJudgeTests {
    /// A list with data and without heartbeats, which ends with several members.
    private static let sample = Task {
        for seed in UInt64(1)...100 {
            let world = ListWorld(seed: seed)
            world.only = []
            try await world.run()
            let found = world.histories.first {
                $0.plan.hasData && !$0.plan.sendsHeartbeats && $0.published.members.count > 2
                    && $0.nodes.values.allSatisfy { $0.ownContent == nil }
            }
            if let found { return found }
        }
        throw ListScript.Mistake(description: "no seed has such a list")
    }

    private var history: ClusterHistory

    init() async throws { history = try await Self.sample.value }

    private var brokenPromise: ListBreach.Promise? {
        do {
            try history.judge()
            return nil
        } catch {
            return error.promise
        }
    }

    private var lastMember: String { history.published.members.last?.node ?? "" }

    /// Announces a removal on both topics, at the end of the history.
    private mutating func plantRemoval(of node: String) throws {
        var command = try #require(history.published.announcements.last)
        var record = try #require(history.published.nodes[node])
        let version = history.published.version + 1
        (command.id, command.action, command.node) = ("planted \(version)", "removeMember", node)
        (command.version, command.appended) = (version, history.end)
        (record.seq, record.version, record.memberSince) = (.max, version, nil)
        record.appended = history.end
        history.published.commands.append(command)
        history.published.nodeRecords.append(record)
        history[node].isRunning = false
    }

    @Test mutating func `a missing version is found`() {
        history.published.commands.removeAll { $0.version == 2 }
        #expect(brokenPromise == .versions)
    }

    @Test mutating func `a version with two meanings is found`() throws {
        var command = try #require(history.published.announcements.first)
        (command.id, command.node) = ("planted", "another")
        history.published.commands.append(command)
        #expect(brokenPromise == .versions)
    }

    @Test mutating func `a member without a record is found`() {
        let node = history.published.members.first?.node
        history.published.nodeRecords.removeAll { $0.node == node }
        #expect(brokenPromise == .agreement)
    }

    @Test mutating func `an old record that contradicts the commands is found`() {
        history.published.nodeRecords[0].memberSince = 99
        #expect(brokenPromise == .agreement)
    }

    @Test mutating func `a member without a finished copy is found`() {
        history[lastMember].finishedCopies = []
        #expect(brokenPromise == .dataFirst)
    }

    @Test mutating func `a source without the data is found`() throws {
        var copy = try #require(history.published.commands.first { $0.action == "syncGroup" })
        (copy.id, copy.source) = ("planted", lastMember)
        history.published.commands.append(copy)
        #expect(brokenPromise == .dataFirst)
    }

    @Test mutating func `a copy over own data is found`() throws {
        var copy = try #require(history.published.commands.first { $0.action == "syncGroup" })
        (copy.id, copy.node) = ("planted", "owner")
        history.published.commands.append(copy)
        history["owner"].contents = [(.zero, 99)]
        #expect(brokenPromise == nil)
        history["owner"].ownContent = 99
        #expect(brokenPromise == .dataFirst)
    }

    @Test mutating func `the removal of the last copy is found`() throws {
        for node in history.published.members.map(\.node) {
            #expect(brokenPromise == nil)
            history[node].signals.append((history.end, .leaving))
            try plantRemoval(of: node)
        }
        #expect(brokenPromise == .lastCopy)
    }

    @Test mutating func `the removal of a member that is up is found`() throws {
        try plantRemoval(of: lastMember)
        #expect(brokenPromise == .removal)
    }

    @Test mutating func `a removal before the end of the delay is found`() throws {
        let node = lastMember
        try plantRemoval(of: node)
        history[node].signals = [(history.end - .seconds(300), .down)]
        #expect(brokenPromise == nil)
        history[node].signals = [(history.end - .seconds(14), .down)]
        #expect(brokenPromise == .removal)
    }

    @Test mutating func `a dead member that stays is found`() {
        history[lastMember].isRunning = false
        #expect(brokenPromise == .convergence)
    }

    @Test mutating func `a node that never joins is found`() {
        history["forgotten"].isRunning = true
        #expect(brokenPromise == .convergence)
    }

    @Test func `an input that differs from its decision is found`() async throws {
        let world = ListWorld(seed: 1)
        world.only = []
        try await world.run()
        var log = world.stage.log
        let partition = try #require(log.partitions(of: .events).first { log.end(of: $0) > .zero })
        let data = String(decoding: log.records[partition]?[0].value ?? [], as: UTF8.self)
        log.records[partition]?[0].value = Array(data.replacing(":7000", with: ":7001").utf8)
        let breach = await #expect(throws: ListBreach.self) { try await JournalJudge.judge(log) }
        #expect(breach?.promise == .journal)
    }
}
