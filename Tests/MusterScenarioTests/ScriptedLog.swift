import Foundation
import MusterCommandLine
import MusterLog
import MusterModel
import MusterSQLite
import MusterTesting
import Synchronization
import Testing
import muster

/// Runs commands on the journals of scripts.
enum ScriptedLog {
    /// The result of a command on the journal of a script.
    static func result(_ words: String..., after script: String) async throws -> ResultValue {
        let folder = FileManager.default.temporaryDirectory.appending(path: "seats-\(UUID())")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }  // a leftover does no harm
        var runner = ScriptRunner()
        let start = Timestamp(milliseconds: 1_767_600_000_000)
        runner.world.begin(
            ScriptWorld().state.id, in: ScriptJournal(version: "seats", at: start), at: start)
        _ = try runner.run(script)
        let clock = ManualClock()
        var options = SQLiteLog.Options()
        options.clock = { clock.now }
        let log = try await SQLiteLog.open(path: folder.path + "/log.db", options: options)
        try await log.createTopics(TopicSettings.standard(partitions: ScriptJournal.partitions))
        for entry in runner.world.journal?.entries ?? [] {
            clock.set(entry.appended)
            _ = try await log.append(entry.record)
        }
        await log.close()
        let results = Mutex<[ResultValue]>([])
        var context = ProcessContext(words: words)
        context.environment = ["MUSTER_LOG": "sqlite:\(folder.path)/log.db", "USER": "ann"]
        context.takeResult = { value in results.withLock { $0.append(value) } }
        _ = try await Table.program.perform(context)
        return try #require(results.withLock { $0.first })
    }
}
