import Foundation
import MusterLog
import MusterModel
import MusterSQLite
import MusterTesting
import MusterTools
import Testing

/// Kills writing processes at random times, again and again on the same file. Afterwards, the file
/// must contain all acknowledged records.
///
/// To test another kind of process, add a `Victim` and a `check` for it.
@Suite(.timeLimit(.minutes(30)))
struct KillTests {
    private static let isLong = ProcessInfo.processInfo.environment["MUSTER_LONG"] == "1"
    private static let rounds = isLong ? 300 : 15

    @Test func `no acknowledged record is lost when writers are killed`() async throws {
        try await withTemporaryDirectory { directory in
            var generator = SeededGenerator(seed: 20_240_511)
            var scene = KillScene(directory: directory)
            for round in 0..<Self.rounds {
                if round % 25 == 0 { try await scene.startNewFile() }
                let victims = try scene.start(writers: ["anna", "bert"])
                for victim in victims { try await victim.waitForFirstLine() }
                usleep(UInt32(generator.next() % 250_000))
                let order = generator.next() % 2 == 0 ? victims : victims.reversed()
                for victim in order { victim.kill() }
                try await scene.check(victims, round: round)
            }
            try await scene.checkTakeover()
            #expect(scene.acknowledged > Self.rounds, "the writers acknowledged too few records")
        }
    }
}

/// A process that a test kills, and the lines that it has written.
struct Victim {
    let name: String
    private let tool: Tool

    init(_ executable: String, name: String, arguments: [String]) throws {
        self.name = name
        let own = URL(filePath: "/proc/self/exe").resolvingSymlinksInPath()
        tool = try Tool(
            [own.deletingLastPathComponent().appending(path: executable).path()] + arguments)
    }

    /// - Throws: if the process ends by itself, or writes nothing.
    func waitForFirstLine() async throws {
        try await eventually("\(name) writes a line") {
            try #require(tool.isRunning, "\(name) ended by itself: \(tool.err)")
            return !tool.out.isEmpty
        }
    }

    func kill() {
        tool.signal(SIGKILL)
        tool.wait()
    }

    /// The complete lines. An incomplete last line does not count.
    func lines() -> [Substring] {
        tool.out.split(separator: "\n", omittingEmptySubsequences: false).dropLast()
    }
}

/// The file that several rounds use, and its expected content.
private struct KillScene {
    let directory: URL
    private(set) var acknowledged = 0
    private var file: URL
    private var files = 0
    /// The next number of each writer.
    private var next: [String: Int] = [:]
    private var end = Offset.zero

    init(directory: URL) {
        self.directory = directory
        file = directory
    }

    /// Starts a new file. Each round checks a whole file, so the files must stay small.
    mutating func startNewFile() async throws {
        files += 1
        file = directory.appending(path: "muster\(files).db")
        (next, end) = ([:], .zero)
        let log = try await SQLiteLog.open(path: file.path())
        try await log.createTopics(TopicSettings.standard(partitions: 2))
        await log.close()
    }

    func start(writers: [String]) throws -> [Victim] {
        try writers.map { writer in
            try Victim(
                "muster-log-torture", name: writer,
                arguments: [file.path(), writer, "\(next[writer] ?? 0)"])
        }
    }

    /// Opens the file after the kills, and compares its content with the acknowledged records.
    mutating func check(_ victims: [Victim], round: Int) async throws {
        let log = try await SQLiteLog.open(path: file.path())
        let records = try await log.readAll(of: events, from: end)
        let place: Comment = "round \(round), file \(files)"
        #expect(
            records.map(\.position.offset.value)
                == (0..<UInt64(records.count)).map { end.value + $0 }, place)
        var found: [String: [Int: Offset]] = [:]
        for record in records {
            let words = String(decoding: record.value ?? [], as: UTF8.self).split(separator: " ")
            let (writer, number) = (String(words[0]), try #require(Int(words[1])))
            let padding = String(repeating: "x", count: number * 7919 % 3000)
            #expect(record.value == Array("\(writer) \(number) \(padding)".utf8), place)
            #expect(number == next[writer, default: 0], "\(place): \(writer) is out of order")
            next[writer] = number + 1
            found[writer, default: [:]][number] = record.position.offset
        }
        for victim in victims {
            for line in victim.lines() {
                let words = line.split(separator: " ").compactMap { UInt64($0) }
                try #require(words.count == 2, "\(victim.name) wrote \(line)")
                let stored = found[victim.name]?[Int(words[0])]
                #expect(
                    stored == Offset(words[1]), "\(place): \(victim.name) \(line) was acknowledged")
                acknowledged += 1
            }
        }
        end = try await log.range(of: events).upperBound
        _ = try await log.readAll(of: TopicPartition(.members, 0))
        await log.close()
        #expect(try sqlite3(file, "PRAGMA integrity_check") == "ok\n", place)
    }

    /// Checks that the partitions of a killed process are free after its lease.
    func checkTakeover() async throws {
        let victim = try start(writers: ["carl"])[0]
        try await victim.waitForFirstLine()
        let log = try await SQLiteLog.open(path: file.path())
        var owned = log.assignments(group: "torture", member: "dora").makeAsyncIterator()
        var sets = [await owned.next()]
        while sets.last != [1] { sets.append(await owned.next()) }
        victim.kill()
        while sets.last != [0, 1] { sets.append(await owned.next()) }
        await log.close()
    }
}
