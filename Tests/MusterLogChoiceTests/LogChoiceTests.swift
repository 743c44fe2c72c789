import Foundation
import MusterLog
import MusterLogChoice
import MusterModel
import Testing

@Suite(.timeLimit(.minutes(30)))
struct LogChoiceTests {
    @Test func `a SQLite URL or a path opens the file, and reading does not create it`()
        async throws
    {
        let directory = FileManager.default.temporaryDirectory
            .appending(path: "muster-backends-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: directory) }  // best effort
        let url = "sqlite:\(directory.path())/muster.db"

        let error = await #expect(throws: LogError.self) {
            _ = try await LogChoice.open(url, for: .read)
        }
        guard case .missing(url, _) = error else {
            Issue.record("\(String(describing: error))")
            return
        }
        let log = try await LogChoice.open(url, for: .write)
        #expect(log.url == url)
        try await log.createTopics(TopicSettings.standard(partitions: 1))
        let reader = try await LogChoice.open(url, for: .read)
        #expect(try await reader.describeTopics().count == 8)
        let record = NewRecord(TopicPartition(.events, 0), key: nil, value: [1])
        await #expect(throws: LogError.readOnly(log: url)) { _ = try await reader.append(record) }
        await reader.close()
        let plain = try await LogChoice.open("\(directory.path())/muster.db", for: .read)
        #expect(plain.url == url)
        #expect(
            try await plain.describeTopics().count == 8, "a path works without the prefix sqlite:")
        await plain.close()
        await log.close()
    }

    @Test func `memory: opens a new log each time`() async throws {
        let log = try await LogChoice.open("memory:", for: .write)
        try await log.createTopics(TopicSettings.standard(partitions: 1))
        let appended = try await log.append(
            NewRecord(TopicPartition(.events, 0), key: nil, value: [1]))
        #expect(appended.appended > Timestamp(milliseconds: 1_600_000_000_000))
        let other = try await LogChoice.open("memory:", for: .read)
        #expect(try await other.describeTopics().isEmpty)
        await log.close()
        await other.close()
    }

    @Test(arguments: [
        ("", "which kind of log"), ("muster.db", "sqlite:PATH"), ("sqlite:", "sqlite:muster.db"),
        ("sqlite://muster.db", "sqlite:muster.db"), ("sqlite::memory:", "memory:"),
        ("memory:x", "nothing may follow"), ("mysql://db/x", "no kind of log \"mysql\""),
        ("kafka:///muster", "names no broker"), ("kafka://b:9092/a/b", "slash"),
        ("kafka://a:1,b:99999/p", "\"99999\" is not a port"), ("kafka://b:/p", "is not a port"),
        ("sqlite:a\0b", "NUL"),
        ("SQLITE:x.db", "sqlite:PATH"),
    ])
    func `an invalid URL is refused with a hint`(url: String, word: String) async throws {
        let error = await #expect(throws: LogError.self) {
            _ = try await LogChoice.open(url, for: .read)
        }
        guard case .badURL(url, let reason) = error else {
            Issue.record("not a bad URL but \(String(describing: error))")
            return
        }
        // The message also repeats the URL, which may contain the word.
        #expect(reason.contains(word), "\(reason)")
        #expect("\(error.map(String.init(describing:)) ?? "")".contains(reason))
    }
}
