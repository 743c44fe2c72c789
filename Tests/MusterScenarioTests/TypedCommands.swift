import Foundation
import MusterCommandLine
import MusterJournal
import MusterLog
import MusterModel
import MusterSQLite
import MusterTableChecks
import MusterTesting
import MusterWire
import muster

/// Types commands like a person, and finds the requests that the program then sends.
struct TypedCommands {
    private let path: String
    private let log: SQLiteLog
    private var known: [String: [Request]] = [:]

    /// Creates a log that has the cluster of the scripts.
    init(in folder: URL) async throws {
        path = folder.path + "/typed.db"
        let clock = ManualClock()
        var options = SQLiteLog.Options()
        options.clock = { clock.now }
        log = try await SQLiteLog.open(path: path, options: options)
        try await log.createTopics(TopicSettings.standard(partitions: ScriptJournal.partitions))
        var runner = ScriptRunner()
        let start = Timestamp(milliseconds: 1_767_600_000_000)
        runner.world.begin(
            ScriptWorld().state.id, in: ScriptJournal(version: "typed", at: start), at: start)
        _ = try runner.run("cluster n1 groups g1\npolicy join=listed\nwait 5s")
        for entry in runner.world.journal?.entries ?? [] {
            clock.set(entry.appended)
            _ = try await log.append(entry.record)
        }
    }

    /// Returns the requests of a printed command; none if it is a query.
    ///
    /// - Throws: an error if the program does not accept the line.
    mutating func requests(of line: String) async throws -> [Request] {
        if let found = known[line] { return found }
        var words = Array(ShellWords.split(line).dropFirst())
        let parsed = try LineParser.parse(words, by: Table.program)
        guard parsed.command?.options.contains(where: { $0.name == "no-wait" }) == true else {
            known[line] = []
            return []
        }
        words.insert("--no-wait", at: parsed.path.count)
        var context = ProcessContext(words: words)
        context.environment = ["MUSTER_LOG": "sqlite:" + path, "USER": "ann"]
        let before = try await sent().count
        _ = try await Table.program.perform(context)
        let found = Array(try await sent().dropFirst(before))
        known[line] = found
        return found
    }

    private func sent() async throws -> [Request] {
        let inputs = InputReader()
        var found: [Request] = []
        for number in try await log.partitions(of: .requests) {
            let place = TopicPartition(.requests, number)
            let range = try await log.range(of: place)
            for offset in range.lowerBound.value..<range.upperBound.value {
                guard let record = try await log.readOne(Position(place, Offset(offset))),
                    case .request(let request) = try inputs.read(record).message.content
                else { continue }
                found.append(request)
            }
        }
        return found
    }
}
