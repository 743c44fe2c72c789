import Foundation
import MusterLog
import MusterModel
import MusterSQLite
import MusterTesting
import MusterTools
import Testing

/// Runs a test with a new directory, and removes the directory afterwards.
func withTemporaryDirectory(_ body: (URL) async throws -> Void) async throws {
    let directory = FileManager.default.temporaryDirectory
        .appending(path: "muster-sqlite-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: directory) }  // a remaining file is harmless
    try await body(directory)
}

/// Opens a log with a file layer that counts reads and can simulate errors.
func openWatchedLog(in directory: URL) async throws -> (SQLiteLog, FileLayer) {
    let layer = try #require(FileLayer())
    var options = SQLiteLog.Options()
    options.fileLayer = layer.name
    let path = directory.appending(path: "muster.db").path()
    let log = try await SQLiteLog.open(path: path, options: options)
    try await log.createTopics(TopicSettings.standard(partitions: 1))
    return (log, layer)
}

/// The output of the tool `sqlite3` for SQL statements. Operators use the same tool.
///
/// - Throws: if the tool fails, for example because the file is damaged.
func sqlite3(_ file: URL, _ text: String) throws -> String {
    try Tool.text(of: ["sqlite3", "-batch", file.path(), text])
}

let journal = TopicPartition(.journal, 0)
let events = TopicPartition(.events, 0)

func record(_ value: String, in partition: TopicPartition = journal) -> NewRecord {
    NewRecord(partition, key: Array("k".utf8), value: Array(value.utf8))
}

extension LogReader {
    /// Reads this number of records, or fewer if no more arrive.
    func collect(_ count: Int) async throws -> [LogRecord] {
        var records: [LogRecord] = []
        while records.count < count {
            let batches = try await next(max: 10_000, waitingUpTo: .patience)
            if batches.isEmpty { break }
            for batch in batches { records += batch.indices.map { batch.record(at: $0) } }
        }
        return records
    }
}

extension EventLog {
    /// Reads all kept records of a partition.
    func readAll(of partition: TopicPartition, from offset: Offset = .zero)
        async throws -> [LogRecord]
    {
        let end = try await range(of: partition).upperBound
        let reader = try await makeReader()
        reader.assign(partition, from: offset)
        var records: [LogRecord] = []
        while (records.last?.position.offset.next ?? offset) < end {
            let batches = try await reader.next(max: 10_000, waitingUpTo: .zero)
            if batches.isEmpty { break }
            for batch in batches { records += batch.indices.map { batch.record(at: $0) } }
        }
        await reader.close()
        return records
    }
}
