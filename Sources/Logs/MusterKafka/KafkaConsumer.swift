import CLibrdkafka
import MusterLog
import MusterRuntime
import MusterValues

/// A client that fetches for one reader, with one queue for all its partitions.
final class KafkaConsumer {
    let client: KafkaClient
    let queue: OpaquePointer
    private let isForInputs: Bool
    /// Nil if the client is this consumer's own.
    private let pool: KafkaClientPool?

    /// What was read since librdkafka was last made to continue.
    private var taken = (records: 0, bytes: 0)

    /// How much librdkafka fetches in advance.
    private static let prefetchedRecords = 30_000
    private static let prefetchedBytes = 16 << 20

    /// - Parameter bell: rung when the empty queue gets a record. It must outlive this consumer.
    init(_ query: KafkaQuery, for purpose: ReaderPurpose, isForInputs: Bool, bell: WakePipe)
        throws(LogError)
    {
        self.isForInputs = isForInputs
        switch purpose {
        case .following:
            pool = nil
            client = try Self.client(query.settings, for: purpose, isForInputs: isForInputs)
        case .history:
            pool = query.pool
            client = try query.pool.lend(isForInputs: isForInputs)
        }
        queue = rd_kafka_queue_new(client.handle)
        var byte: UInt8 = 1
        rd_kafka_queue_io_event_enable(queue, bell.writeEnd, &byte, 1)
    }

    deinit {
        // The client may live longer than the bell.
        rd_kafka_queue_io_event_enable(queue, -1, nil, 0)
        rd_kafka_queue_destroy(queue)
        pool?.takeBack(client, isForInputs: isForInputs)
    }

    /// Only committed inputs count. The records of managers are read even behind an open transaction.
    static func client(_ settings: KafkaSettings, for purpose: ReaderPurpose, isForInputs: Bool)
        throws(LogError) -> KafkaClient
    {
        try KafkaClient(
            RD_KAFKA_CONSUMER, settings,
            [
                ("isolation.level", isForInputs ? "read_committed" : "read_uncommitted"),
                ("auto.offset.reset", "error"), ("check.crcs", "true"),
                ("enable.partition.eof", "true"),
                // While a broker waits for new records, it answers nothing else on that connection.
                ("fetch.wait.max.ms", purpose == .history ? "5" : "50"),
                ("fetch.error.backoff.ms", "100"), ("fetch.queue.backoff.ms", "10"),
                ("queued.min.messages", "\(prefetchedRecords)"),
                ("queued.max.messages.kbytes", "\(prefetchedBytes >> 10)"),
                ("fetch.message.max.bytes", "\(1 << 20)"), ("fetch.max.bytes", "\(32 << 20)"),
                ("receive.message.max.bytes", "100000000"),
            ])
    }

    /// Follows each batch, so that librdkafka fetches on while most of its advance is still unread.
    func noteTaken(_ batch: RecordBatch) {
        taken = (taken.records + batch.count, taken.bytes + batch.bytes)
        guard taken.records > Self.prefetchedRecords / 3 || taken.bytes > Self.prefetchedBytes / 3
        else { return }
        taken = (0, 0)
        continueFetching(batch.partition)
    }

    /// Makes librdkafka continue to fetch a partition.
    ///
    /// librdkafka stops fetching when it has fetched enough in advance. It checks this again
    /// only when the broker's thread has work, or after a second. The smallest possible request
    /// gives that thread work.
    private func continueFetching(_ partition: TopicPartition) {
        let list = rd_kafka_topic_partition_list_new(1)
        let entry = rd_kafka_topic_partition_list_add(
            list, client.name(of: partition.topic), partition.partition)
        entry?.pointee.offset = Int64(RD_KAFKA_OFFSET_END)
        // Only the request matters. Without an answer, fetching continues after a second.
        _ = rd_kafka_offsets_for_times(client.handle, list, 100)
        rd_kafka_topic_partition_list_destroy(list)
    }
}
