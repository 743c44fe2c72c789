import Foundation
import MusterLog
import MusterModel
import MusterSQLite
import MusterTesting
import Synchronization
import Testing

/// Guarantees of the SQLite backend in addition to the contract of all backends.
@Suite(.timeLimit(.minutes(30)))
struct SQLiteLogTests {
    @Test func `the sqlite3 tool exports a partition and queries values and headers`() async throws
    {
        try await withTemporaryDirectory { directory in
            let file = directory.appending(path: "muster.db")
            let log = try await SQLiteLog.open(path: file.path())
            try await log.createTopics(TopicSettings.standard(partitions: 1))
            let type = Header(name: Array("ce_type".utf8), value: Array("muster.Started.v1".utf8))
            _ = try await log.append(
                NewRecord(
                    journal, key: Array("orders".utf8), headers: [type],
                    value: Array("{\"a\":1}".utf8)))
            _ = try await log.append(record("{\"a\":2}"))
            _ = try await log.append(NewRecord(events, key: [0xFF], value: [0x7B, 0]))
            _ = try await log.append(NewRecord(events, key: nil, value: nil))

            let export =
                "SELECT value FROM records "
                + "WHERE topic = 'journal' AND partition = 0 ORDER BY offset"
            #expect(try sqlite3(file, export) == "{\"a\":1}\n{\"a\":2}\n")
            let types = "SELECT typeof(key), typeof(value) FROM records ORDER BY topic, offset"
            #expect(try sqlite3(file, types) == "blob|blob\nnull|null\ntext|text\ntext|text\n")
            let inside =
                "SELECT key, headers ->> 'ce_type', value ->> 'a' FROM records "
                + "WHERE json_valid(value) AND headers IS NOT NULL"
            #expect(try sqlite3(file, inside) == "orders|muster.Started.v1|1\n")
            #expect(
                try sqlite3(file, "SELECT name FROM topics WHERE retention IS NULL")
                    == "journal\nmembers\nsnapshots\n")
            await log.close()
            #expect(
                try FileManager.default.contentsOfDirectory(atPath: directory.path())
                    == ["muster.db"])
        }
    }

    @Test func `records are found by the start of their keys, unless there are too many`()
        async throws
    {
        try await withTemporaryDirectory { directory in
            let log = try await SQLiteLog.open(path: directory.appending(path: "muster.db").path())
            try await log.createTopics(TopicSettings.standard(partitions: 1))
            let members = TopicPartition(.members, 0)
            for key in ["web/ü", "web2/a", "web/a", "we/a", "web0", "web/ü"] {
                _ = try await log.append(NewRecord(members, key: Array(key.utf8), value: [0x31]))
            }
            let found = try await log.records(of: members, keyPrefix: "web/", max: 3)
            #expect(found?.map(\.position.offset.value) == [0, 2, 5])
            #expect(try await log.records(of: members, keyPrefix: "web/", max: 2) == nil)
            await log.close()
        }
    }

    @Test func `another kind of file and a newer log are refused and not changed`() async throws {
        try await withTemporaryDirectory { directory in
            let text = directory.appending(path: "notes.txt")
            try Data("Not a database at all, but a file somebody cares for.\n".utf8).write(to: text)
            let short = directory.appending(path: "short.db")
            try Data("SQLite format 3\0".utf8).write(to: short)
            let foreign = directory.appending(path: "foreign.db")
            _ = try sqlite3(
                foreign, "PRAGMA journal_mode = WAL; CREATE TABLE t(a); INSERT INTO t VALUES (1)")
            let newer = directory.appending(path: "newer.db")
            await (try await SQLiteLog.open(path: newer.path())).close()
            _ = try sqlite3(newer, "PRAGMA user_version = 2")
            for file in [text, short, foreign, newer] {
                let before = try Data(contentsOf: file)
                for isReadOnly in [false, true] {
                    var options = SQLiteLog.Options()
                    options.isReadOnly = isReadOnly
                    let url = "sqlite:\(file.path())"
                    let error = await #expect(throws: LogError.self) {
                        _ = try await SQLiteLog.open(path: file.path(), options: options)
                    }
                    switch error {
                    case .notALog(url, _): #expect(file != newer)
                    case .incompatible(url, found: 2, supported: 1): #expect(file == newer)
                    default: Issue.record("\(file.lastPathComponent): \(String(describing: error))")
                    }
                }
                #expect(try Data(contentsOf: file) == before)
            }
            let names = try FileManager.default.contentsOfDirectory(atPath: directory.path())
            #expect(names.sorted() == ["foreign.db", "newer.db", "notes.txt", "short.db"])
        }
    }

    @Test func `an invalid number of partitions is reported as damage`() async throws {
        try await withTemporaryDirectory { directory in
            let file = directory.appending(path: "muster.db")
            let log = try await SQLiteLog.open(path: file.path())
            try await log.createTopics(TopicSettings.standard(partitions: 1))
            await log.close()
            for count in ["-1", "0", "9999999999"] {
                _ = try sqlite3(file, "UPDATE topics SET partitions = \(count)")
                let error = await #expect(throws: LogError.self) {
                    let log = try await SQLiteLog.open(path: file.path())
                    _ = try await log.partitions(of: .heartbeats)
                }
                guard case .damaged(_, let reason) = error else {
                    Issue.record("\(count): \(String(describing: error))")
                    continue
                }
                #expect(reason.contains("\(count) partitions"))
            }
        }
    }

    @Test func `reading a missing log fails and creates no files`() async throws {
        try await withTemporaryDirectory { directory in
            var options = SQLiteLog.Options()
            options.isReadOnly = true
            for path in ["absent.db", "no/such/place.db"] {
                let file = directory.appending(path: path)
                let error = await #expect(throws: LogError.self) {
                    _ = try await SQLiteLog.open(path: file.path(), options: options)
                }
                guard case .missing = error else {
                    Issue.record("\(path): \(String(describing: error))")
                    continue
                }
            }
            for options in [options, SQLiteLog.Options()] {
                await #expect(
                    throws: LogError.notALog(
                        log: "sqlite:\(directory.path())", reason: "it is a directory")
                ) {
                    _ = try await SQLiteLog.open(path: directory.path(), options: options)
                }
            }
            let left = try FileManager.default.contentsOfDirectory(atPath: directory.path())
            #expect(left.isEmpty)
        }
    }

    @Test func `a log is readable without a writer, and new records are read as well`() async throws
    {
        try await withTemporaryDirectory { directory in
            let path = directory.appending(path: "muster.db").path()
            var log = try await SQLiteLog.open(path: path)
            try await log.createTopics(TopicSettings.standard(partitions: 1))
            _ = try await log.append(record("one"))
            await log.close()
            var options = SQLiteLog.Options()
            options.isReadOnly = true
            let reading = try await SQLiteLog.open(path: path, options: options)
            #expect(try await reading.readAll(of: journal).count == 1)
            await #expect(throws: LogError.readOnly(log: "sqlite:\(path)")) {
                try await reading.createTopics(TopicSettings.standard(partitions: 1))
            }
            let reader = try await reading.makeReader()
            reader.assign(journal, from: Offset(1))
            log = try await SQLiteLog.open(path: path)
            async let next = reader.next(max: 1, waitingUpTo: .patience)
            _ = try await log.append(record("two"))
            let found = try await next
            #expect(found.first?.next == Offset(2))
            await log.close()
            await reading.close()
        }
    }

    @Test func `a reader gets each record that another handle appends`() async throws {
        try await withTemporaryDirectory { directory in
            let path = directory.appending(path: "muster.db").path()
            let (writing, reading) = (
                try await SQLiteLog.open(path: path), try await SQLiteLog.open(path: path)
            )
            try await writing.createTopics(TopicSettings.standard(partitions: 1))
            let reader = try await reading.makeReader()
            reader.assign(journal, from: .zero)
            for number in 0..<41 {
                async let found = reader.next(max: 1, waitingUpTo: .patience)
                _ = try await writing.append(record("\(number)"))
                let batches = try await found
                #expect(batches.count == 1)
                #expect(batches.first?.record(at: 0).value == Array("\(number)".utf8))
            }
            await reading.close()
            await writing.close()
        }
    }

    @Test func `several handles can open a new file at the same time`() async throws {
        try await withTemporaryDirectory { directory in
            let path = directory.appending(path: "muster.db").path()
            try await withThrowingTaskGroup(of: Void.self) { group in
                for name in 0..<8 {
                    group.addTask {
                        let log = try await SQLiteLog.open(path: path)
                        try await log.createTopics(TopicSettings.standard(partitions: 1))
                        for number in 0..<5 {
                            _ = try await log.append(record("\(name) \(number)"))
                        }
                        await log.close()
                    }
                }
                try await group.waitForAll()
            }
            let log = try await SQLiteLog.open(path: path)
            #expect(try await log.readAll(of: journal).count == 40)
            await log.close()
        }
    }

    @Test func `an append to a log whose file was deleted is reported as damage`() async throws {
        try await withTemporaryDirectory { directory in
            let path = directory.appending(path: "muster.db").path()
            let log = try await SQLiteLog.open(path: path)
            try await log.createTopics(TopicSettings.standard(partitions: 1))
            _ = try await log.append(record("one"))
            try FileManager.default.removeItem(atPath: path)
            let error = await #expect(throws: LogError.self) {
                _ = try await log.append(record("two"))
            }
            guard case .damaged = error else {
                Issue.record("\(String(describing: error))")
                return
            }
            await log.close()
        }
    }

    @Test func `closing commits the appends that wait behind a running transaction`() async throws {
        try await withTemporaryDirectory { directory in
            let commits = Mutex(0)
            let goOn = DispatchSemaphore(value: 0)
            var options = SQLiteLog.Options()
            options.onCommit = { _ in
                let isFirst = commits.withLock { count in
                    count += 1
                    return count == 1
                }
                if isFirst { goOn.wait() }
            }
            let path = directory.appending(path: "muster.db").path()
            let log = try await SQLiteLog.open(path: path, options: options)
            try await log.createTopics(TopicSettings.standard(partitions: 1))
            log.submit(record("running")) { _ in }
            try await eventually("the transaction runs") { commits.withLock { $0 > 0 } }
            let isStored = Mutex(false)
            let isRefused = Mutex(false)
            log.submit(record("waiting")) { result in
                if case .success = result { isStored.withLock { $0 = true } }
            }
            async let closed: Void = log.close()
            // After a failure, too, the close must be able to end.
            defer { goOn.signal() }
            try await eventually("the log refuses new appends") {
                log.submit(record("late")) { result in
                    if case .failure(.closed) = result { isRefused.withLock { $0 = true } }
                }
                return isRefused.withLock { $0 }
            }
            goOn.signal()
            await closed
            #expect(isStored.withLock { $0 })
        }
    }

    @Test func `the error for a damaged page mentions the backup`() async throws {
        try await withTemporaryDirectory { directory in
            let path = directory.appending(path: "muster.db").path()
            var log = try await SQLiteLog.open(path: path)
            try await log.createTopics(TopicSettings.standard(partitions: 1))
            for number in 0..<300 {
                log.submit(record("\(number)" + String(repeating: "x", count: 900))) { _ in }
            }
            _ = try await log.append(record("last"))
            await log.close()
            let file = try FileHandle(forUpdating: URL(filePath: path))
            let size = try file.seekToEnd()
            try file.seek(toOffset: size - 3 * 8_192)
            try file.write(contentsOf: Data(repeating: 0x5A, count: 8_192))
            try file.close()
            log = try await SQLiteLog.open(path: path)
            let error = await #expect(throws: LogError.self) {
                _ = try await log.readAll(of: journal)
            }
            guard case .damaged = error else {
                Issue.record("\(String(describing: error))")
                return
            }
            #expect("\(error.map(String.init(describing:)) ?? "")".contains("backup"))
            await log.close()
        }
    }
}
