import Foundation
import MusterKafka
import MusterLog
import MusterModel
import Testing

/// The largest records on brokers that allow 8,388,608 bytes for a record with its overhead, as
/// managed Kafka services do.
@Suite(.timeLimit(.minutes(30)))
struct KafkaLimitTests {
    @Test(.enabled(if: Backend.servers != nil))
    func `the largest record fits into the topics, also if it cannot be compressed`()
        async throws
    {
        let prefix = "t-\(UUID().uuidString.prefix(13))"
        let log = try await KafkaLog.open("kafka://\(Backend.servers ?? "")/\(prefix)")
        try await log.createTopics(TopicSettings.standard(partitions: 1))
        for topic in try await log.inspect().topics {
            let limit = topic.settings.first { $0.name == "max.message.bytes" }
            #expect(limit?.value == "8388608", "\(topic.topic.name)")
        }
        let headers = (0..<200).map { Header(name: Array("ce_header\($0)".utf8), value: [1]) }
        var record = NewRecord(
            TopicPartition(.journal, 0), key: Array("orders".utf8), headers: headers, value: nil)
        // A fixed sequence without repetitions.
        var state: UInt64 = 1
        record.value = (0..<NewRecord.bytesMax - record.bytes).map { _ in
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return UInt8(truncatingIfNeeded: state >> 56)
        }
        let place = try await log.append(record)
        let partition = record.partition
        #expect(try await log.readOne(Position(partition, place.offset))?.value == record.value)
        record.value?.append(0)
        let larger = record
        await #expect(throws: LogError.self) { _ = try await log.append(larger) }
        await log.close()
    }

    @Test func `a log that is not on Kafka keeps the larger records of earlier releases`()
        async throws
    {
        let store = MemoryStore { Timestamp(milliseconds: 1) }
        let log = MemoryLog(store)
        try await log.createTopics(TopicSettings.standard(partitions: 1))
        let value = [UInt8](repeating: 1, count: 8 << 20)
        let partition = TopicPartition(.journal, 0)
        let appended = try await log.append(
            NewRecord(partition, key: nil, headers: [], value: value))
        let found = try await log.readOne(Position(partition, appended.offset))
        #expect(found?.value == value)
        await log.close()
    }
}
