import Foundation
import MusterAPI
import MusterCommandLine
import MusterLog
import MusterModel
import MusterRuntime
import MusterSQLite
import MusterTableChecks
import MusterTesting
import MusterTools
import MusterWire
import Synchronization
import Testing
import muster

/// A scripted cluster whose decisions and heartbeats are in a SQLite log, so that `muster status` can read them.
final class LogScene {
    /// A finding in the JSON output.
    struct Finding: Decodable {
        struct Action: Decodable { let sentence: String }

        let code: String
        let severity: String
        let cause: String
        let since: String?
        let mayBeOlder: Bool
        let actions: [Action]

        var text: String { ([cause] + actions.map(\.sentence)).joined(separator: "; ") }
    }

    private struct Status: Decodable { let findings: [Finding] }

    private(set) var cluster = IncidentScene()
    /// What the manager reports about itself while it is not away.
    var manager: ManagerRecord
    var isDiskFull = false
    var faults: [BrokerFault] = []
    let log: SQLiteLog
    private let path: String
    private let clock = ManualClock()
    private var written = (entries: 0, messages: 0)

    init(path: String) async throws {
        self.path = path
        var options = SQLiteLog.Options()
        options.clock = { [clock] in clock.now }
        log = try await SQLiteLog.open(path: path, options: options)
        try await log.createTopics(TopicSettings.standard(partitions: ScriptJournal.partitions))
        let start = Timestamp(milliseconds: 1_767_600_000_000)
        manager = ManagerRecord(
            manager: Identifier(high: 0, low: 1), version: "script", host: "m1", group: "managers",
            started: start,
            interval: .seconds(5), partitions: Array(0..<ScriptJournal.partitions))
        cluster.runner.world.begin(
            ClusterID(unchecked: "orders"), in: ScriptJournal(version: "script", at: start),
            at: start)
    }

    /// Plays the steps, and appends what the manager and the agents have written meanwhile.
    func play(_ steps: [IncidentStep]) async throws {
        try cluster.play(steps)
        let world = cluster.world
        let decided = world.journal?.entries ?? []
        var entries = Array(decided.dropFirst(written.entries))
        entries += world.messages.indices.dropFirst(written.messages).compactMap(heartbeatEntry)
        if !world.mischief.isAway {
            entries.append(.init(record: NewRecord(manager.outgoing(), 0), appended: world.now))
        }
        written = (decided.count, world.messages.count)
        for entry in entries.sorted(by: { $0.appended < $1.appended }) {
            clock.set(entry.appended)
            _ = try await log.append(entry.record)
        }
    }

    /// Changes the file behind the back of the log.
    func sql(_ statements: String, inFileEnding suffix: String = "") throws {
        _ = try Tool.text(of: ["sqlite3", "-cmd", ".timeout 60000", path + suffix, statements])
    }

    /// Runs a command at the time of the script, and returns its output.
    @discardableResult
    func run(_ words: [String]) async throws -> String {
        let output = Mutex("")
        var context = ProcessContext(words: words)
        context.environment = ["MUSTER_LOG": "sqlite:" + path, "USER": "ann"]
        context.now = { [now = cluster.world.now] in now.milliseconds }
        context.writeOutput = { text in output.withLock { $0 += text } }
        _ = try await Table.program.perform(context)
        return output.withLock { $0 }
    }

    func findings() async throws -> [Finding] {
        let words = ["status", "-o", "json"]
        let output =
            isDiskFull || !faults.isEmpty ? try await runInTrouble(words) : try await run(words)
        return try JSONDecoder().decode(Status.self, from: Data(output.utf8)).findings
    }

    /// Only a server can give a command a log that is already open.
    private func runInTrouble(_ words: [String]) async throws -> String {
        let shared = SharedLog(
            TroubledLog(log, isDiskFull: isDiskFull, faults: faults), logger: .silent)
        let reading = Task { await shared.run() }
        defer { reading.cancel() }
        while (try? await shared.projection()) == nil {
            try await Task.sleep(for: .milliseconds(10))
        }
        return try await SharedLog.$current.withValue(shared) { try await run(words) }
    }

    /// Nil for a fact, which the journal of the script writes.
    private func heartbeatEntry(_ index: Int) -> ScriptJournal.Entry? {
        let (heard, message) = cluster.world.messages[index]
        let content: InputMessage.Content
        switch message {
        case .heartbeat(let heartbeat): content = .heartbeat(heartbeat)
        case .report(let report): content = .report(report)
        case .fact, .up: return nil
        }
        let id = cluster.world.state.id
        let record = InputMessage(id, content).outgoing(
            EventOrigin(id: "m\(index)", source: "/script"))
        let home = Partitioner.partition(of: id, count: UInt32(ScriptJournal.partitions))
        return .init(record: NewRecord(record, home), appended: heard.appended)
    }
}
