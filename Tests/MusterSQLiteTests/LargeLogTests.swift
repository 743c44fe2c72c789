import MusterLog
import MusterModel
import MusterSQLite
import Testing

/// The cost of an append or a compaction does not depend on the size of other data. The tests count
/// the reads from files.
@Suite(.timeLimit(.minutes(30)))
struct LargeLogTests {
    private let members = TopicPartition(.members, 0)

    /// Runs the body with a log whose reads are counted.
    private func withLog(_ body: (SQLiteLog, FileLayer) async throws -> Void) async throws {
        try await withTemporaryDirectory { directory in
            let (log, layer) = try await openWatchedLog(in: directory)
            try await body(log, layer)
            await log.close()
        }
    }

    private func append(_ count: Int, of bytes: Int, to log: SQLiteLog) async throws {
        let value = [UInt8](repeating: 0x78, count: bytes)
        for key in 0..<count {
            log.submit(NewRecord(members, key: Array("n\(key)".utf8), value: value)) { _ in }
        }
        _ = try await log.append(NewRecord(members, key: Array("n7".utf8), value: value))
    }

    @Test func `compaction finds the earlier records of a key without reading all others`()
        async throws
    {
        try await withLog { log, layer in
            let count = 1500
            // Each record needs more than half a page, and all records together exceed the cache of
            // SQLite.
            try await append(count, of: 5000, to: log)
            let before = layer.readCount
            try await log.maintain()
            #expect(layer.readCount - before < 20 * count)
            #expect(try await log.readAll(of: members).count == count)
        }
    }

    @Test func `appends do not read large records of other partitions`() async throws {
        try await withLog { log, layer in
            for _ in 0..<12 {
                let large = [UInt8](repeating: 0x78, count: 900_000)
                let place = TopicPartition(.snapshots, 0)
                _ = try await log.append(NewRecord(place, key: Array("c".utf8), value: large))
            }
            let before = layer.readCount
            try await append(500, of: 200, to: log)
            #expect(layer.readCount - before < 2000)
        }
    }
}
