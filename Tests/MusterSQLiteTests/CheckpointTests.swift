import Foundation
import MusterLog
import MusterModel
import MusterSQLite
import MusterTesting
import Testing

/// Checkpoints, which copy the `-wal` file into the main file, and leases of an earlier boot.
@Suite(.timeLimit(.minutes(30)))
struct CheckpointTests {
    @Test func `a checkpoint runs only while no other process runs one`() async throws {
        try await withTemporaryDirectory { directory in
            let layer = try #require(FileLayer())
            var options = SQLiteLog.Options()
            options.fileLayer = layer.name
            options.checkpointPages = 4
            options.lease = .milliseconds(30)
            let path = directory.appending(path: "muster.db").path()
            let log = try await SQLiteLog.open(path: path, options: options)
            try await log.createTopics(TopicSettings.standard(partitions: 1))
            _ = try await log.append(record("first"))
            func writes() -> Int {
                layer.recorded.steps.count { step in
                    if case .write(.main, _, _) = step { true } else { false }
                }
            }
            // The lock that another process holds during a checkpoint.
            let other = open(path + "-wal", O_RDONLY | O_CLOEXEC)
            try #require(flock(other, LOCK_EX) == 0)
            let before = writes()
            // Meanwhile, other connections write their leases several times.
            let members = ["m", "n"].map { log.assignments(group: "g", member: $0) }
            defer { withExtendedLifetime(members) {} }
            for number in 0..<50 {
                _ = try await log.append(record(String(repeating: "\(number)", count: 2_000)))
                try await Task.sleep(for: .milliseconds(2))
            }
            #expect(writes() == before)
            close(other)
            _ = try await log.append(record("last"))
            try await eventually("the checkpoint runs") { writes() > before }
            #expect(try await log.readAll(of: journal).count == 52)
            await log.close()
        }
    }

    @Test func `a lease with an impossible duration is from another boot and is ignored`()
        async throws
    {
        try await withTemporaryDirectory { directory in
            let database = directory.appending(path: "muster.db")
            let log = try await SQLiteLog.open(path: database.path())
            try await log.createTopics(TopicSettings.standard(partitions: 8))
            // If the boot ID is hidden, all boots have the same one.
            let file = "/proc/sys/kernel/random/boot_id"
            let boot = (try? String(contentsOfFile: file, encoding: .utf8))?.prefix(36) ?? ""
            _ = try sqlite3(
                database, "INSERT INTO leases VALUES ('g', 'dead', '\(boot)', 900000000000)")
            var shares = log.assignments(group: "g", member: "living").makeAsyncIterator()
            #expect(await shares.next() == Set(0..<8))
            await log.close()
        }
    }
}
