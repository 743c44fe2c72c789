import MusterLog
import MusterLogChoice
import MusterModel

/// Appends numbers to a topic of Kafka.
final class KafkaWriter: DemoWriter {
    private let log: any EventLog
    let writes = DemoWrites()

    private static let partition = TopicPartition(.events, 0)

    /// - Parameter url: a log of its own, on the same Kafka as that of the demonstration.
    init(_ url: String) async throws {
        log = try await LogChoice.open(url, for: .write)
        try await log.createTopics([
            TopicSettings(.events, partitions: 1, cleanup: .delete(retention: nil))
        ])
    }

    func run() async {
        var number = 0
        while !Task.isCancelled {
            number += 1
            do throws(LogError) {
                _ = try await log.append(
                    NewRecord(Self.partition, key: nil, value: Array("\(number)".utf8)))
                writes.add(number)
            } catch {
                // The outcome is unknown, so the number may be there or not.
            }
            // A cancellation ends the wait, and the condition of the loop sees it.
            try? await Task.sleep(for: .milliseconds(20))
        }
    }

    func check() async throws -> (count: Int, missing: [String]) {
        // Writes during the search are checked next time.
        let numbers = writes.numbers
        var found: Set<Int> = []
        _ = try await log.eachRecord(of: Self.partition) { batch, index in
            let text = batch[index].value.map { String(decoding: $0, as: UTF8.self) }
            if let number = text.flatMap({ Int($0) }) { found.insert(number) }
        }
        return (numbers.count, numbers.subtracting(found).sorted().map { "\($0)" })
    }
}
