import CLibrdkafka
import Foundation
import MusterKafka
import MusterLog
import MusterModel
import Testing

/// Changes of topic settings.
@Suite(.timeLimit(.minutes(30)), .enabled(if: Backend.servers != nil))
struct KafkaSettingsTests {
    @Test func `a change of the retention keeps the other settings of a topic`() async throws {
        let prefix = "t-\(UUID().uuidString.prefix(13))"
        let log = try await KafkaLog.open("kafka://\(Backend.servers ?? "")/\(prefix)")
        let topics = TopicSettings.standard(partitions: 1)
        try await log.createTopics(topics)
        try put("\(prefix).commands", "segment.bytes", "20971520")
        // It takes a moment until all brokers have the change.
        while try await settings(log)["segment.bytes"] != "20971520" { await Task.yield() }
        var changed = topics
        for index in changed.indices where changed[index].topic == .commands {
            changed[index].cleanup = .delete(retention: .seconds(86_400))
        }
        try await log.createTopics(changed)
        let values = try await settings(log)
        #expect(values["segment.bytes"] == "20971520")
        #expect(values["retention.ms"] == "86400000")
        #expect(values["message.timestamp.type"] == "LogAppendTime")
        await log.close()
    }

    /// The settings of the topic `commands` on the brokers.
    private func settings(_ log: KafkaLog) async throws -> [String: String] {
        let found = try await log.inspect().topics.first { $0.topic == .commands }?.settings ?? []
        return Dictionary(uniqueKeysWithValues: found.map { ($0.name, $0.value) })
    }

    /// Changes a setting of a topic, like an administrator.
    private func put(_ topic: String, _ name: String, _ value: String) throws {
        var words = [CChar](repeating: 0, count: 256)
        let conf = try #require(rd_kafka_conf_new())
        _ = rd_kafka_conf_set(
            conf, "bootstrap.servers", Backend.servers ?? "", &words, words.count)
        let client = try #require(rd_kafka_new(RD_KAFKA_PRODUCER, conf, &words, words.count))
        defer { rd_kafka_destroy(client) }
        var resource = rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, topic)
        defer { rd_kafka_ConfigResource_destroy(resource) }
        let settings = [(name, value), ("message.timestamp.type", "LogAppendTime")]
        for (name, value) in settings { rd_kafka_ConfigResource_set_config(resource, name, value) }
        let queue = try #require(rd_kafka_queue_new(client))
        defer { rd_kafka_queue_destroy(queue) }
        rd_kafka_AlterConfigs(client, &resource, 1, nil, queue)
        let event = try #require(rd_kafka_queue_poll(queue, 30_000))
        defer { rd_kafka_event_destroy(event) }
        try #require(rd_kafka_event_error(event) == RD_KAFKA_RESP_ERR_NO_ERROR)
    }
}
