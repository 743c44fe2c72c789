import Foundation
import MusterLog
import MusterModel
import MusterSQLite
import MusterTesting
import MusterTools
import Testing

/// The file of the heartbeats may be lost or ignored at any time. That has to look like retention.
@Suite(.timeLimit(.minutes(30)))
struct HeartbeatFileTests {
    private static let heartbeats = TopicPartition(.heartbeats, 0)

    private struct Place {
        let directory: URL
        var main: URL { directory.appending(path: "muster.db") }
        var second: URL { directory.appending(path: "muster.db-heartbeats") }

        func open(boot: String? = "first", options: SQLiteLog.Options = .init()) async throws
            -> SQLiteLog
        {
            var options = options
            options.boot = boot
            let log = try await SQLiteLog.open(path: main.path(), options: options)
            try await log.createTopics(TopicSettings.standard(partitions: 2))
            return log
        }

        func heartbeatsInMainFile() throws -> String {
            try sqlite3(main, "SELECT value FROM records WHERE topic = 'heartbeats'")
        }
    }

    private func withPlace(_ body: (Place) async throws -> Void) async throws {
        try await withTemporaryDirectory { try await body(Place(directory: $0)) }
    }

    @discardableResult
    private func beat(_ text: String, in log: SQLiteLog) async throws -> Appended {
        try await log.append(record(text, in: Self.heartbeats))
    }

    private func kept(in log: SQLiteLog) async throws -> [LogRecord] {
        try await log.readAll(of: Self.heartbeats, from: log.range(of: Self.heartbeats).lowerBound)
    }

    private func texts(_ records: [LogRecord]) -> [String] {
        records.map { String(decoding: $0.value ?? [], as: UTF8.self) }
    }

    @Test func `writers share the file, and a reader that began before it gets every heartbeat`()
        async throws
    {
        try await withPlace { place in
            var logs: [SQLiteLog] = []
            for _ in 0..<4 { logs.append(try await place.open()) }
            let reader = try await logs[0].makeReader()
            reader.assign(Self.heartbeats, from: .zero)
            #expect(try await reader.next(max: 1, waitingUpTo: .zero).isEmpty)
            try await withThrowingDiscardingTaskGroup { tasks in
                for (number, log) in logs.enumerated().dropFirst() {
                    tasks.addTask {
                        for count in 0..<100 { try await beat("\(number) \(count)", in: log) }
                    }
                }
            }
            let records = try await reader.collect(300)
            #expect(records.map(\.position.offset.value) == Array(0..<300))
            #expect(Set(texts(records)).count == 300)
            for log in logs { await log.close() }
            #expect(try place.heartbeatsInMainFile() == "")
        }
    }

    @Test func `a reboot keeps the last heartbeats, and neither offsets nor times go back`()
        async throws
    {
        try await withPlace { place in
            func session(_ boot: String, at seconds: Int64, _ text: String) async throws
                -> [LogRecord]
            {
                var options = SQLiteLog.Options()
                options.clock = { Timestamp(milliseconds: seconds * 1000) }
                let log = try await place.open(boot: boot, options: options)
                try await beat(text, in: log)
                let records = try await kept(in: log)
                await log.close()
                return records
            }
            _ = try await session("first", at: 1000, "old")
            let before = try await session("first", at: 2000, "recent")
            #expect(texts(before) == ["old", "recent"])

            let after = try await session("second", at: 5, "new")
            #expect(texts(after) == ["recent", "new"])
            #expect(after.allSatisfy { $0.appended == before[1].appended })
            #expect(after.allSatisfy { $0.position.offset > before[1].position.offset })
        }
    }

    @Test(arguments: 1...30 as ClosedRange<UInt64>)
    func `a power cut that tears the file loses only its newest heartbeats, or all`(seed: UInt64)
        async throws
    {
        try await withPlace { place in
            let all = (0..<60).map { "\($0) " + String(repeating: "x", count: 700) }
            var versions: [Data] = []
            for part in [all[..<58], all[58...]] {
                let log = try await place.open()
                for text in part { try await beat(text, in: log) }
                _ = try await log.append(record("decision"))
                await log.close()
                versions.append(try Data(contentsOf: place.second))
            }
            var (generator, torn) = (SeededGenerator(seed: seed), versions[1])
            let older = versions[0] + Data(count: torn.count)
            for start in stride(from: 0, to: torn.count, by: Disk.sector)
            where generator.next() % 4 == 0 {
                torn[start..<start + Disk.sector] = older[start..<start + Disk.sector]
            }
            try torn.write(to: place.second)

            let log = try await place.open(boot: "second")
            #expect(all.starts(with: texts(try await kept(in: log))))
            #expect(try await beat("new", in: log).offset.value >= 60)
            #expect(try await log.readAll(of: journal).count == 2)
            await log.close()
            #expect(try sqlite3(place.second, "PRAGMA integrity_check") == "ok\n")
        }
    }

    @Test(arguments: ["", "-wal", "-shm"])
    func `each part of the file may be deleted while the log is in use`(part: String) async throws {
        try await withPlace { place in
            let (one, other) = (try await place.open(), try await place.open())
            try await beat("a", in: one)
            let last = try await beat("b", in: other)
            #expect(texts(try await kept(in: other)) == ["a", "b"])
            try FileManager.default.removeItem(atPath: place.second.path() + part)

            #expect(try await beat("c", in: one).offset > last.offset)
            try await beat("d", in: other)
            for log in [one, other] {
                #expect(texts(try await kept(in: log)) == ["c", "d"])
                await log.close()
            }
        }
    }

    @Test(arguments: [0, 40_000])
    func `damage costs one heartbeat, and no other record`(bytes: Int) async throws {
        try await withPlace { place in
            let log = try await place.open()
            let last = try await beat("a", in: log)
            _ = try sqlite3(place.second, "PRAGMA wal_checkpoint(TRUNCATE)")
            _ = try Tool.text(of: [
                "sh", "-c", "yes | head -c \(bytes) >\"$0\"", place.second.path(),
            ])

            _ = try await log.append(record("decision"))
            let error = await #expect(throws: LogError.self) { try await beat("b", in: log) }
            #expect(error?.description.hasSuffix("try again") == true, "\(error as Any)")
            #expect(try await beat("c", in: log).offset > last.offset)
            #expect(texts(try await kept(in: log)) == ["c"])
            await log.close()
            #expect(try place.heartbeatsInMainFile() == "")
        }
    }

    @Test func `containers with other boot ids, or without one, share the file`() async throws {
        try await withPlace { place in
            var logs: [SQLiteLog] = []
            for boot in ["first", "container", nil] {
                let log = try await place.open(boot: boot)
                try await beat("a", in: log)
                logs.append(log)
            }
            for log in logs {
                #expect(try await kept(in: log).map(\.position.offset.value) == [0, 1, 2])
                await log.close()
            }
        }
    }

    @Test func `everybody follows a writer that uses the main file`() async throws {
        try await withPlace { place in
            let log = try await place.open()
            try await beat("a", in: log)
            _ = try sqlite3(
                place.main,
                "INSERT INTO records SELECT topic, partition, next, 1, NULL, NULL, 'b' FROM cuts WHERE partition = 0"
            )
            try await beat("c", in: log)
            #expect(texts(try await kept(in: log)) == ["b", "c"])
            await log.close()
            #expect(try place.heartbeatsInMainFile() == "b\nc\n")
        }
    }

    @Test(arguments: [false, true])
    func `a file of somebody else with that name stays as it is`(hadOwnFile: Bool) async throws {
        try await withPlace { place in
            if hadOwnFile {
                let earlier = try await place.open()
                try await beat("old", in: earlier)
                await earlier.close()
            }
            try Data("notes".utf8).write(to: place.second)
            let log = try await place.open()
            try await beat("a", in: log)
            await log.close()
            #expect(try Data(contentsOf: place.second) == Data("notes".utf8))
            #expect(try place.heartbeatsInMainFile() == "a\n")
        }
    }

    @Test
    func `a new log ignores the heartbeats of a deleted one, and gives the file its permissions`()
        async throws
    {
        try await withPlace { place in
            let deleted = try await place.open()
            try await beat("a", in: deleted)
            await deleted.close()
            try FileManager.default.removeItem(at: place.main)

            let log = try await place.open()
            chmod(place.main.path(), 0o660)
            try await beat("b", in: log)
            #expect(texts(try await kept(in: log)) == ["b"])
            await log.close()
            let attributes = try FileManager.default.attributesOfItem(atPath: place.second.path())
            #expect(attributes[.posixPermissions] as? Int == 0o660)
        }
    }
}
