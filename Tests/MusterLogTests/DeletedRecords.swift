import CLibrdkafka
import MusterModel
import Testing

/// Deletes the oldest records of a partition on a real Kafka. Its own retention runs only every few
/// minutes.
enum DeletedRecords {
    static func delete(
        _ topic: String, _ partition: Int32, before offset: Offset, on servers: String
    ) throws {
        var words = [CChar](repeating: 0, count: 256)
        let conf = try #require(rd_kafka_conf_new())
        try #require(
            rd_kafka_conf_set(conf, "bootstrap.servers", servers, &words, words.count)
                == RD_KAFKA_CONF_OK)
        let client = try #require(rd_kafka_new(RD_KAFKA_PRODUCER, conf, &words, words.count))
        defer { rd_kafka_destroy(client) }
        let list = try #require(rd_kafka_topic_partition_list_new(1))
        defer { rd_kafka_topic_partition_list_destroy(list) }
        rd_kafka_topic_partition_list_add(list, topic, partition).pointee.offset =
            Int64(offset.value)
        var wanted = rd_kafka_DeleteRecords_new(list)
        defer { rd_kafka_DeleteRecords_destroy(wanted) }
        let queue = try #require(rd_kafka_queue_new(client))
        defer { rd_kafka_queue_destroy(queue) }
        rd_kafka_DeleteRecords(client, &wanted, 1, nil, queue)
        let event = try #require(rd_kafka_queue_poll(queue, 30_000))
        defer { rd_kafka_event_destroy(event) }
        let result = try #require(rd_kafka_event_DeleteRecords_result(event))
        let offsets = try #require(rd_kafka_DeleteRecords_result_offsets(result))
        try #require(rd_kafka_event_error(event) == RD_KAFKA_RESP_ERR_NO_ERROR)
        try #require(offsets.pointee.elems.pointee.err == RD_KAFKA_RESP_ERR_NO_ERROR)
    }
}
