import CLibrdkafka
import Dispatch
import Glibc
import MusterLog
import MusterRuntime
import MusterValues
import Synchronization

/// Requests to the brokers. Each blocks its thread, so call them on a thread of the backend or with
/// `ask`.
final class KafkaQuery: Sendable {
    let pool: KafkaClientPool
    let client: KafkaClient
    private let queue = DispatchQueue(label: "muster.kafka.query")
    /// Requests about topics have their own queue. They do not wait for requests about a partition,
    /// which may be unavailable.
    private let topicQueue = DispatchQueue(label: "muster.kafka.topics")
    private let isEnding = Mutex(false)
    var options: KafkaOptions { client.options }
    var settings: KafkaSettings { client.settings }
    /// The largest number of partitions of each topic that the brokers have reported.
    private let seen = Mutex<[Topic: Int32]>([:])
    /// The same numbers in their last answer.
    let latestCounts = Mutex<[Topic: Int32]>([:])
    /// The settings that the brokers refused when this process created a topic.
    let omissions = Mutex<[Topic: [(name: String, value: String)]]>([:])

    init(_ settings: KafkaSettings) throws(LogError) {
        pool = KafkaClientPool(settings)
        client = try pool.first(isForInputs: false)
    }

    /// Runs a request on a queue, without blocking the caller's thread.
    ///
    /// - Parameter onTopicQueue: whether to use the queue for requests about topics.
    func ask<Answer: Sendable>(
        onTopicQueue isAboutTopics: Bool = false,
        _ request: @escaping @Sendable () throws(LogError) -> Answer
    ) async throws(LogError) -> Answer {
        try await (isAboutTopics ? topicQueue : queue).answer(request)
    }

    /// The number of partitions of each topic with this prefix that exists and is visible to the
    /// user.
    ///
    /// - Throws: `unavailable` if no broker answers in time.
    func partitionCounts() throws(LogError) -> [Topic: Int32] {
        let counts = try metadata { found in
            Dictionary(uniqueKeysWithValues: ownTopics(found).map { ($0.0, $0.1.partition_cnt) })
        }
        seen.withLock { $0.merge(counts) { max($0, $1) } }
        if latestCounts.withLock({ exchange(&$0, with: counts) }) != counts { pool.dropSpares() }
        return counts
    }

    /// The id of Kafka's cluster; nil if the brokers state none.
    func clusterID() throws(LogError) -> String? {
        let milliseconds = Int32(clamping: options.timeout.milliseconds)
        // The id comes with the metadata. The client allocates a copy, which is freed here.
        return try metadata { _ in
            guard let id = rd_kafka_clusterid(client.handle, milliseconds) else { return nil }
            defer { rd_kafka_mem_free(client.handle, id) }
            return String(cString: id)
        }
    }

    /// Whether this user may not see the topic with this name; nil: any topic.
    func isForbidden(_ name: String? = nil) throws(LogError) -> Bool {
        try metadata { found in
            UnsafeBufferPointer(start: found.topics, count: Int(found.topic_cnt)).contains {
                $0.err == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED
                    && (name == nil || name == String(cString: $0.topic))
            }
        }
    }

    /// Throws `permission` if the user may not see the topic. The brokers report its partitions as
    /// missing.
    private func failIfForbidden(_ topic: Topic) throws(LogError) {
        let name = client.name(of: topic)
        if try isForbidden(name) {
            throw .permission(
                log: options.url, reason: "the topic \(name) may not be seen by this user")
        }
    }

    /// Throws the reason why no topic with this prefix is visible.
    ///
    /// - Throws: `permission` if the user may not see the topics, `missing` if they do not exist.
    func failForMissingTopics() throws(LogError) {
        let start = "\(options.prefix)."
        if try isForbidden() {
            throw .permission(
                log: options.url,
                reason: "the topics that begin with \"\(start)\" may not be seen by this user")
        }
        throw .missing(
            log: options.url,
            reason: "the brokers have no topic of Muster that begins with \"\(start)\"; start a "
                + "manager or run `muster topics create` to create the topics")
    }

    /// Calls `body` with the metadata of the brokers and the eight topics. The metadata is valid
    /// only during the call.
    ///
    /// - Parameter asked: the client that sends the request and stores the answer; nil: the client
    ///   for most requests.
    func metadata<Answer>(
        of asked: KafkaClient? = nil, _ body: (rd_kafka_metadata) -> Answer
    ) throws(LogError) -> Answer {
        let client = asked ?? client
        var found: UnsafePointer<rd_kafka_metadata>?
        try client.ask { rd_kafka_metadata(client.handle, 0, nil, &found, $0) }
        guard let found else { throw client.error(RD_KAFKA_RESP_ERR__TIMED_OUT) }
        defer { rd_kafka_metadata_destroy(found) }
        return body(found.pointee)
    }

    /// The topics of Muster that exist and are visible to the user.
    func ownTopics(_ found: rd_kafka_metadata) -> [(Topic, rd_kafka_metadata_topic_t)] {
        let start = options.prefix + "."
        let topics = UnsafeBufferPointer(start: found.topics, count: Int(found.topic_cnt))
        return topics.compactMap { entry in
            let name = String(cString: entry.topic)
            guard name.hasPrefix(start), entry.partition_cnt > 0,
                entry.err == RD_KAFKA_RESP_ERR_NO_ERROR,
                let topic = Topic(name: String(name.dropFirst(start.count)))
            else { return nil }
            return (topic, entry)
        }
    }

    func readOne(_ position: Position) throws(LogError) -> LogRecord? {
        guard try range(of: position.partition).contains(position.offset) else { return nil }
        return try read(from: position, max: 1, or: "the record at \(position) was not read") {
            .some($0.count > 0 && $0[0].offset == position.offset ? $0.record(at: 0) : nil)
        }
    }

    /// Reads a partition until `answer` returns a result or the time-out ends.
    ///
    /// - Parameter what: the text of the error if the time-out ends.
    private func read<Answer>(
        from position: Position, max: Int, or what: String, _ answer: (RecordBatch) -> Answer?
    ) throws(LogError) -> Answer {
        let consumers = KafkaConsumers(self, bell: WakePipe(), for: .history)
        defer { consumers.close() }
        consumers.assign(position.partition, from: position.offset)
        let deadline = ContinuousClock.now + options.timeout
        while ContinuousClock.now < deadline {
            for batch in try consumers.next(max: max, until: deadline)
            where batch.partition == position.partition {
                if let found = answer(batch) { return found }
            }
        }
        if let fault = settings.connections.likeliestFault {
            throw .brokers(log: options.url, fault)
        }
        throw .unavailable(log: options.url, reason: "\(what) in time")
    }

    /// The offset and time of a record that was appended recently. If the offset is unknown, this
    /// searches for the newest record with the same bytes. Waits for earlier requests, so it must
    /// not be called on the queue of the requests.
    ///
    /// - Parameter offset: the offset if it is known. Then only the time is read.
    func place(of record: NewRecord, at offset: Offset?) throws(LogError) -> Appended {
        let result = queue.sync {
            Result { () throws(LogError) in
                guard let offset else { return try find(record) }
                return try readOne(Position(record.partition, offset))
            }
        }
        guard let found = try result.get() else {
            throw .unavailable(
                log: options.url,
                reason: "the brokers acknowledged a record, but it was not found in the topic "
                    + client.name(of: record.partition.topic))
        }
        return Appended(offset: found.position.offset, appended: found.appended)
    }

    /// Searches for a record backwards from the end, in ranges of increasing length.
    private func find(_ record: NewRecord) throws(LogError) -> LogRecord? {
        let kept = try range(of: record.partition)
        var (end, length): (Offset, UInt64) = (kept.upperBound, 1_000)
        while end > kept.lowerBound, length <= 100_000 {
            let start = max(kept.lowerBound.value, end.value - min(end.value, length))
            if let found = try newest(record, in: Offset(start)..<end) { return found }
            (end, length) = (Offset(start), length * 10)
        }
        return nil
    }

    private func newest(
        _ wanted: NewRecord, in range: Range<Offset>
    ) throws(LogError) -> LogRecord? {
        let partition = wanted.partition
        let what = "\(client.name(of: partition.topic)) was not read to its end"
        var found: LogRecord?
        return try read(from: Position(partition, range.lowerBound), max: 1_000, or: what) {
            for index in $0.indices where $0[index].offset < range.upperBound {
                let record = $0.record(at: index)
                if record.value == wanted.value, record.key == wanted.key,
                    record.headers == wanted.headers
                {
                    found = record
                }
            }
            return $0.next >= range.upperBound ? .some(found) : nil
        }
    }

    /// Ends requests in progress. Called when the log is closed.
    func end() async {
        isEnding.withLock { $0 = true }
        await queue.answer {}
    }

    func range(of partition: TopicPartition) throws(LogError) -> Range<Offset> {
        let low = try offset(of: partition, at: Int64(RD_KAFKA_OFFSET_BEGINNING))
        let high =
            partition.topic.isInput
            ? try committedEnd(of: partition)
            : try offset(of: partition, at: Int64(RD_KAFKA_OFFSET_END))
        let start = Offset(UInt64(max(0, low)))
        return start..<max(start, Offset(UInt64(max(0, high))))
    }

    func offset(of partition: TopicPartition, since moment: Timestamp) throws(LogError) -> Offset? {
        // Negative numbers select the ends of the partition.
        let found = try offset(of: partition, at: max(0, moment.milliseconds))
        return found < 0 ? nil : Offset(UInt64(found))
    }

    /// The end of the readable inputs, which is before the records of an open transaction.
    private func committedEnd(of partition: TopicPartition) throws(LogError) -> Int64 {
        let client = try pool.first(isForInputs: true)
        return try offset(of: partition, at: Int64(RD_KAFKA_OFFSET_END), asking: client)
    }

    func heldBack(
        _ partition: TopicPartition, since moment: Timestamp
    ) throws(LogError) -> Range<Offset>? {
        let written = try offset(of: partition, at: Int64(RD_KAFKA_OFFSET_END))
        let readable = try committedEnd(of: partition)
        guard readable < written else { return nil }
        let held = Offset(UInt64(max(0, readable)))..<Offset(UInt64(written))
        let first = try offset(of: partition, since: moment)
        return first.map { held.lowerBound < $0 } ?? true ? held : nil
    }

    /// The offset that the brokers return for a time, or for one of the ends. (librdkafka's
    /// function that returns both ends does not respect the time-out.)
    private func offset(
        of partition: TopicPartition, at time: Int64, asking asked: KafkaClient? = nil
    ) throws(LogError) -> Int64 {
        let client = asked ?? client
        let list = rd_kafka_topic_partition_list_new(1)
        defer { rd_kafka_topic_partition_list_destroy(list) }
        guard
            let entry = rd_kafka_topic_partition_list_add(
                list, client.name(of: partition.topic), partition.partition)
        else { return -1 }
        try retry(partition, client) { milliseconds in
            entry.pointee.offset = time
            let code = rd_kafka_offsets_for_times(client.handle, list, milliseconds)
            client.poll()
            return code == RD_KAFKA_RESP_ERR_NO_ERROR ? entry.pointee.err : code
        }
        return entry.pointee.offset
    }

    /// Repeats a request while the partition has no leader, or the client knows only the previous
    /// one. Ends with the time-out.
    ///
    /// A request to a dead leader gets no answer, so the first attempt is short. The next ones have
    /// more time, because the leader may be slow.
    private func retry(
        _ partition: TopicPartition, _ asked: KafkaClient,
        _ request: (Int32) -> rd_kafka_resp_err_t
    ) throws(LogError) {
        let began = ContinuousClock.now
        let deadline = began + options.timeout
        var turn = Duration.seconds(1)
        var isLeaderless = false
        while true {
            if isEnding.withLock({ $0 }) { throw .closed(log: options.url) }
            let left = min(turn, deadline - ContinuousClock.now).milliseconds
            let code = request(Int32(clamping: max(1, left)))
            if code == RD_KAFKA_RESP_ERR__TIMED_OUT { turn *= 3 }
            switch code {
            case RD_KAFKA_RESP_ERR_NO_ERROR:
                return
            case RD_KAFKA_RESP_ERR__TIMED_OUT, RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION,
                RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE,
                RD_KAFKA_RESP_ERR_FENCED_LEADER_EPOCH, RD_KAFKA_RESP_ERR_UNKNOWN_LEADER_EPOCH,
                RD_KAFKA_RESP_ERR__TRANSPORT, RD_KAFKA_RESP_ERR_KAFKA_STORAGE_ERROR,
                RD_KAFKA_RESP_ERR__TIMED_OUT_QUEUE, RD_KAFKA_RESP_ERR_OFFSET_NOT_AVAILABLE:
                if ContinuousClock.now < deadline { break }
                if isLeaderless {
                    throw .brokers(
                        log: options.url,
                        BrokerFault(
                            .replicas,
                            "partition \(partition.partition) of \(client.name(of: partition.topic)) has no leader"
                        ))
                }
                throw client.error(code, of: partition)
            default:
                let error = client.error(code, of: partition)
                guard case .topicMissing = error else { throw error }
                // A broker that has just started does not know its partitions yet.
                if ContinuousClock.now - began < retryLimit(for: partition) { break }
                try failIfForbidden(partition.topic)
                throw error
            }
            // This makes the client update its list of leaders. The next request meets the same
            // error, if there is one.
            let place = try? look(asking: asked).places[partition.topic]
            isLeaderless = place?.leaderless.contains(partition.partition) ?? false
            usleep(20_000)
        }
    }

    /// How long to repeat requests for a partition that a broker does not know. If the brokers list
    /// the partition or do not answer, it may exist: the whole time-out. If they listed it earlier,
    /// they may list it again after a restart: 2 seconds.
    private func retryLimit(for partition: TopicPartition) -> Duration {
        let whole = options.timeout
        // The request meets the same error, and has a time limit.
        guard let counts = try? partitionCounts() else { return whole }
        if partition.partition < counts[partition.topic] ?? 0 { return whole }
        let wasThere = seen.withLock { partition.partition < $0[partition.topic] ?? 0 }
        return wasThere ? min(.seconds(2), whole) : .zero
    }
}
