import Foundation
import MusterLog
import MusterModel
import MusterSQLite
import MusterTesting
import Testing

/// What a log at rest writes to its disk, and how much room it keeps.
@Suite(.timeLimit(.minutes(30)))
struct WrittenBytesTests {
    private let heartbeats = TopicPartition(.heartbeats, 0)

    private func writtenBytes(_ layer: FileLayer) -> Int {
        layer.recorded.steps.reduce(0) { sum, step in
            if case .write(_, _, let bytes) = step { sum + bytes.count } else { sum }
        }
    }

    /// The system writes a page that nobody synchronizes about twice a minute, however often it has changed.
    @Test func `heartbeats wait for no disk, and change less than twice their size`() async throws {
        try await withTemporaryDirectory { directory in
            let (log, layer) = try await openWatchedLog(in: directory)
            let heartbeat = record(String(repeating: "x", count: 500), in: heartbeats)
            _ = try await log.append(heartbeat)
            let before = layer.recorded.steps.count
            for _ in 0..<1000 { _ = try await log.append(heartbeat) }

            var pages = Set<[Int]>()
            for step in layer.recorded.steps.dropFirst(before) {
                if case .sync = step { Issue.record("a heartbeat has waited for the disk") }
                if case .write(let file, let offset, _) = step {
                    pages.insert([file.rawValue, offset / 4096])
                }
            }
            #expect((500_000..<1_000_000).contains(pages.count * 4096))
            await log.close()
        }
    }

    @Test func `deleting a large record does not write its pages again`() async throws {
        try await withTemporaryDirectory { directory in
            let (log, layer) = try await openWatchedLog(in: directory)
            let snapshots = TopicPartition(.snapshots, 0)
            for size in [1_000_000, 1] {
                _ = try await log.append(record(String(repeating: "x", count: size), in: snapshots))
            }
            let before = writtenBytes(layer)
            try await log.maintain()
            #expect(try await log.readAll(of: snapshots).count == 1)
            #expect(writtenBytes(layer) - before < 100_000)
            await log.close()
        }
    }

    @Test func `a -wal file that has grown shrinks again`() async throws {
        try await withTemporaryDirectory { directory in
            let path = directory.appending(path: "muster.db").path()
            let log = try await SQLiteLog.open(path: path)
            try await log.createTopics(TopicSettings.standard(partitions: 1))
            func walBytes() throws -> Int {
                try #require(
                    FileManager.default.attributesOfItem(atPath: path + "-wal")[.size] as? Int)
            }
            // While another process has this lock, no page is copied.
            let other = open(path + "-wal", O_RDONLY | O_CLOEXEC)
            try #require(flock(other, LOCK_EX) == 0)
            for _ in 0..<4 {
                _ = try await log.append(record(String(repeating: "x", count: 5_000_000)))
            }
            #expect(try walBytes() > 20_000_000)
            flock(other, LOCK_UN)
            close(other)
            for _ in 0..<2 { _ = try await log.append(record("up", in: events)) }
            #expect(try walBytes() <= 10_000_000)
            #expect(try await log.readAll(of: journal).count == 4)
            await log.close()
        }
    }

    @Test func `the only member of a group writes nothing, and still shares with a newcomer`()
        async throws
    {
        try await withTemporaryDirectory { directory in
            let file = directory.appending(path: "muster.db")
            let log = try await SQLiteLog.open(path: file.path())
            try await log.createTopics(TopicSettings.standard(partitions: 4))
            func expiry() throws -> String {
                try sqlite3(file, "SELECT expires FROM leases WHERE member = 'a'")
            }
            var first = log.assignments(group: "g", member: "a").makeAsyncIterator()
            #expect(await first.next() == [0, 1, 2, 3])
            let written = try expiry()
            try await Task.sleep(for: SQLiteLog.Options().lease * 1.2)
            #expect(try expiry() == written)

            var second = log.assignments(group: "g", member: "b").makeAsyncIterator()
            let taken = try #require(await second.next())
            #expect(taken.count == 2)
            #expect(await first.next() == Set(0..<4).subtracting(taken))
            #expect(try ![written, ""].contains(expiry()))
            await log.close()
        }
    }

    @Test func `a newcomer takes all partitions if a member with an expired lease does not answer`()
        async throws
    {
        try await withTemporaryDirectory { directory in
            let file = directory.appending(path: "muster.db")
            let log = try await SQLiteLog.open(path: file.path())
            try await log.createTopics(TopicSettings.standard(partitions: 4))
            _ = try sqlite3(file, "INSERT INTO leases VALUES ('g', 'dead', '', 1)")
            var shares = log.assignments(group: "g", member: "living").makeAsyncIterator()
            #expect(await shares.next()?.count == 2)
            #expect(await shares.next() == [0, 1, 2, 3])
            try await eventually("the expired row is deleted") {
                try sqlite3(file, "SELECT member FROM leases") == "living\n"
            }
            await log.close()
        }
    }
}
