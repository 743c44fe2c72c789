import MusterListSimulation
import MusterLog
import MusterModel
import MusterTesting
import Testing

/// Each judge finds faults that are planted in the history of a correct run.
@Suite struct ListJudgeTests {
    /// A list with data and heartbeats, whose events name their process. It ends with several members.
    private static let sample = Task {
        func isFit(_ plan: ClusterPlan) -> Bool {
            plan.hasData && plan.isWatched("n2") && plan.dialect.naming == .process
                && plan.dialect.statesBlank && plan.dialect.statesAddress
        }
        for seed in UInt64(1)...1000 {
            let world = ListWorld(seed: seed)
            guard world.histories.contains(where: { isFit($0.plan) }) else { continue }
            world.only = []
            try await world.run()
            let found = world.histories.first {
                isFit($0.plan) && $0.published.members.count > 2 && $0.overwrites.isEmpty
            }
            if let found { return found }
        }
        throw ListScript.Mistake(description: "no seed has such a list")
    }

    private var history: ClusterHistory
    /// The newest member, and its process.
    private let name: String
    private let number: Int

    init() async throws {
        history = try await Self.sample.value
        let name = try #require(history.published.members.last?.node)
        self.name = name
        number = try #require(history.processes.firstIndex { $0.name == name })
    }

    private var breach: ListBreach? {
        do {
            try history.judge()
            return nil
        } catch {
            return error
        }
    }

    private func expect(
        _ promise: ListBreach.Promise, _ words: String, at place: SourceLocation = #_sourceLocation
    ) {
        let found = breach
        #expect(found?.promise == promise, sourceLocation: place)
        #expect(found?.text.contains(words) == true, "\(found as Any)", sourceLocation: place)
    }

    // MARK: Planting

    private var lastRest: Int { history.rests.count - 1 }

    /// Adds a process that has announced itself just before the last rest.
    private mutating func plantProcess(named name: String) -> ProcessHistory {
        var process = history.processes[number]
        let time = history.rests[lastRest].at - .milliseconds(1)
        (process.number, process.name, process.ended) = (history.processes.count, name, nil)
        (process.started, process.signals, process.heartbeats) = (time, [(time, .up)], [])
        history.processes.append(process)
        return process
    }

    /// Lets a process have died so long before the end, without a word.
    private mutating func plantDeath(of number: Int, before duration: Duration) {
        let time = history.end - duration
        history.processes[number].ended = time
        history.processes[number].heartbeats.removeAll { $0 > time }
    }

    /// Lets ten more minutes pass, in which each running process is heard.
    private mutating func passTime() {
        var rest = history.rests[lastRest]
        history.end = history.end + .seconds(600)
        rest.at = history.end - .milliseconds(1)
        history.rests.append(rest)
        for number in history.processes.indices {
            history.processes[number].heartbeats.append(rest.at)
        }
    }

    /// Announces a removal on both topics, at the end of the history.
    private mutating func plantRemoval(of node: String) throws {
        var command = try #require(history.published.announcements.last)
        var record = try #require(history.published.nodes[node])
        let (version, time) = (history.published.version + 1, history.end + .milliseconds(1))
        (command.id, command.action, command.node) = ("planted \(version)", "removeMember", node)
        (command.version, command.appended) = (version, time)
        (record.seq, record.version, record.memberSince) = (.max, version, nil)
        record.appended = time
        history.published.commands.append(command)
        history.published.nodeRecords.append(record)
    }

    private mutating func plantLeave(of node: String) throws {
        let number = try #require(history.processes.firstIndex { $0.name == node })
        history.processes[number].signals.append((history.end, .leaving))
        history.processes[number].isLeaving = true
        try plantRemoval(of: node)
    }

    private func plantedCopy() throws -> PublishedCommand {
        var copy = try #require(history.published.commands.first { $0.action == "syncGroup" })
        copy.id = "planted"
        return copy
    }

    // MARK: Who is who

    @Test mutating func `a name that a heard process loses is found`() {
        let twin = plantProcess(named: name)
        history.rests[lastRest].nodes[name]?.holder.process = twin.id
        expect(.identity, "which is heard")
    }

    @Test mutating func `a twin that nobody names is found`() {
        _ = plantProcess(named: name)
        expect(.identity, "does not name its rival")
    }

    @Test mutating func `a process that is up after its nodeDown is found`() {
        let time = history.rests[lastRest].at - .milliseconds(1)
        history.processes[number].signals.append((time, .down))
        expect(.identity, "up after its nodeDown")
    }

    @Test mutating func `a leave that the process has not asked for is found`() {
        history.rests[lastRest].nodes[name]?.notReady = "leaving"
        expect(.identity, "counts as leaving")
    }

    @Test mutating func `a ready member whose address another node has is found`() {
        plantDeath(of: number, before: .seconds(1))
        _ = plantProcess(named: "newcomer")
        expect(.identity, "newcomer has its place")
    }

    @Test mutating func `a copy from a wrong address is found`() throws {
        var copy = try plantedCopy()
        copy.address = "elsewhere:7000"
        history.published.commands.append(copy)
        expect(.identity, "not at that address")
    }

    // MARK: Silence

    @Test mutating func `a suspicion during an outage of the log is found`() throws {
        var record = try #require(history.published.nodes[name])
        plantDeath(of: number, before: .seconds(20))
        (record.seq, record.liveness, record.appended) = (.max, "suspect", history.end)
        history.published.nodeRecords.append(record)
        expect(.silence, "is dead, and a member")
        history.outages = [(history.end - .seconds(25))...(history.end - .seconds(1))]
        expect(.silence, "is suspect, and was not silent")
    }

    @Test mutating func `the removal of a member that is heard is found`() throws {
        try plantRemoval(of: name)
        expect(.silence, "up and heard")
    }

    @Test mutating func `a removal whose delay an outage has interrupted is found`() throws {
        passTime()
        plantDeath(of: number, before: .seconds(500))
        try plantRemoval(of: name)
        expect(.silence, "is dead, and a member")
        history.outages = [(history.end - .seconds(490))...(history.end - .seconds(10))]
        expect(.silence, "was not down for")
    }

    @Test mutating func `a removal while most members are silent is found`() throws {
        passTime()
        for process in history.processes where process.name != history.published.members[0].node {
            plantDeath(of: process.number, before: .seconds(500))
            history.rests[lastRest].nodes[process.name]?.liveness = "down"
            history.rests[lastRest].nodes[process.name]?.notReady = "silent"
        }
        try plantRemoval(of: name)
        expect(.silence, "most members are missing")
    }

    // MARK: Data

    @Test mutating func `a member without a finished copy is found`() {
        history.processes[number].finishedCopies = []
        expect(.data, "no finished copy")
    }

    @Test mutating func `a source without the data is found`() throws {
        var copy = try plantedCopy()
        (copy.source, copy.address) = (name, history.processes[number].address)
        history.published.commands.append(copy)
        expect(.data, "the source lacks the data")
    }

    @Test mutating func `a copy over data that no person has given up is found`() throws {
        var copy = try plantedCopy()
        (copy.node, copy.appended) = (name, history.end)
        history.overwrites.append((history.processes[number].disk, copy))
        expect(.data, "nobody has given up")
    }

    @Test mutating func `the removal of the last copy is found`() throws {
        for node in history.published.members.map(\.node) {
            #expect(breach?.promise != .data)
            try plantLeave(of: node)
        }
        expect(.data, "no other member is up")
    }

    @Test mutating func `the removal of the only member with a write is found`() throws {
        let disk = history.processes[number].disk
        var content = try #require(history.disks[disk].states.last?.content)
        content.writes.insert(history.writeTimes.count)
        history.writeTimes.append(history.end)
        try plantLeave(of: name)
        #expect(breach?.promise != .data)
        history.disks[disk].states.append((history.end, content))
        expect(.data, "no other member has the write")
    }

    // MARK: What services read

    @Test mutating func `a version that appears before an earlier one is found`() throws {
        let third = try #require(history.published.commands.first { $0.version == 3 })
        history.published.commands.insert(third, at: 1)
        expect(.versions, "version 3 comes before 2")
    }

    @Test mutating func `a version with two meanings is found`() throws {
        var command = try #require(history.published.announcements.first)
        (command.id, command.node) = ("planted", "another")
        history.published.commands.append(command)
        expect(.versions, "version 1 is both")
    }

    @Test mutating func `a member without a record is found`() {
        let node = history.published.members.first?.node
        history.published.nodeRecords.removeAll { $0.node == node }
        expect(.versions, "members has")
    }

    @Test mutating func `an old record that contradicts the commands is found`() {
        history.published.nodeRecords[0].memberSince = 99
        expect(.versions, "at version")
    }

    @Test mutating func `a record that follows a newer one is found`() throws {
        var record = try #require(history.published.nodeRecords.first { $0.node == name })
        record.appended = history.end
        history.published.nodeRecords.append(record)
        expect(.versions, "goes back")
    }

    // MARK: Other promises

    @Test mutating func `a node that never joins is found`() {
        _ = plantProcess(named: "forgotten")
        expect(.convergence, "is no member")
    }

    @Test func `an input that differs from its decision is found`() async throws {
        let world = ListWorld(seed: 1)
        world.only = []
        try await world.run()
        var log = world.stage.log
        let partition = try #require(log.partitions(of: .events).first { log.end(of: $0) > .zero })
        let data = String(decoding: log.records[partition]?[0].value ?? [], as: UTF8.self)
        log.records[partition]?[0].value = Array(
            data.replacing("\"node\":\"n", with: "\"node\":\"m").utf8)
        let breach = await #expect(throws: ListBreach.self) { try await JournalJudge.judge(log) }
        #expect(breach?.promise == .journal)
    }
}
