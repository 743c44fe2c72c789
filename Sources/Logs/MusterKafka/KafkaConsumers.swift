import CLibrdkafka
import MusterLog
import MusterRuntime
import MusterValues
import Synchronization

/// The consumers of one reader: one for inputs, which returns only committed records, and one for
/// the records of managers, committed or not. Used by one thread at a time.
final class KafkaConsumers: @unchecked Sendable {
    private let bell: WakePipe
    private var query: KafkaQuery
    private let purpose: ReaderPurpose
    /// The key is whether the consumer reads input topics.
    private var consumers: [Bool: KafkaConsumer] = [:]
    private var parts: [TopicPartition: Part] = [:]
    /// Whether the consumer of the input topics is read first. This alternates.
    private var isInputFirst = false

    /// An assigned partition.
    private struct Part {
        var position: Offset
        /// Whether the consumer fetches the partition.
        var isFetched = false
        /// How many times in a row the next batch could not be decoded.
        var badBatches = 0
        var issue: KafkaIssue?
        /// An error that was not reported yet. It is reported once after each assignment.
        var failure: LogError?
    }

    private static let drainMax = 4096

    init(_ query: KafkaQuery, bell: WakePipe, for purpose: ReaderPurpose) {
        self.bell = bell
        self.query = query
        self.purpose = purpose
    }

    /// Continues with the clients of renewed settings, at the same positions.
    func move(to renewed: KafkaQuery) {
        if renewed === query { return }
        let fetched = parts.filter(\.value.isFetched).keys
        for partition in fetched { stop(partition) }
        consumers = [:]
        query = renewed
        for partition in fetched { start(partition) }
    }

    // MARK: Positions

    func assign(_ partition: TopicPartition, from offset: Offset) {
        unassign(partition)
        parts[partition] = Part(position: offset)
        start(partition)
    }

    func unassign(_ partition: TopicPartition) {
        stop(partition)
        parts[partition] = nil
    }

    func close() {
        for partition in parts.keys { unassign(partition) }
        consumers = [:]
    }

    deinit { close() }

    /// Fetches a partition from its position. If it is already fetched, fetching restarts.
    private func start(_ partition: TopicPartition) {
        stop(partition)
        guard let offset = parts[partition]?.position else { return }
        do throws(LogError) {
            try check(partition)
            let consumer = try consumer(for: partition.topic)
            guard let topic = consumer.client.handle(of: partition.topic) else {
                throw .topicMissing(log: query.options.url, partition)
            }
            let code = rd_kafka_consume_start_queue(
                topic, partition.partition, Int64(clamping: offset.value), consumer.queue)
            if code != 0 { throw consumer.client.error(rd_kafka_last_error(), of: partition) }
            parts[partition]?.isFetched = true
        } catch {
            noteFailure(error, partition)
        }
    }

    private func stop(_ partition: TopicPartition) {
        guard parts[partition]?.isFetched ?? false,
            let client = consumers[partition.topic.isInput]?.client
        else { return }
        rd_kafka_consume_stop(client.handle(of: partition.topic), partition.partition)
        parts[partition]?.isFetched = false
    }

    private func noteFailure(_ error: LogError, _ partition: TopicPartition) {
        guard case .topicMissing = error else {
            parts[partition]?.failure = error
            return
        }
        var issue = issue(.absent, of: partition)
        if !issue.isReported, issue.isOld {
            issue.isReported = true
            parts[partition]?.failure = error
        }
        issue.again = .now + (issue.isReported ? .seconds(1) : .milliseconds(100))
        parts[partition]?.issue = issue
    }

    /// The current issue of the partition if it is of this kind, otherwise a new one.
    private func issue(_ kind: KafkaIssue.Kind, of partition: TopicPartition) -> KafkaIssue {
        if let known = parts[partition]?.issue, known.kind == kind { return known }
        return KafkaIssue(kind: kind)
    }

    private func retryIssues() {
        for (partition, part) in parts {
            guard let issue = part.issue, let again = issue.again, again <= .now else { continue }
            parts[partition]?.issue?.again = nil
            switch issue.kind {
            case .absent: start(partition)
            case .outOfRange: checkRange(issue, of: Position(partition, part.position))
            }
        }
    }

    /// Handles a position that was reported as out of range. If the partition contains the
    /// position, reading restarts there. If the position is beyond the end, this waits some seconds
    /// for the end to reach it. Otherwise the reader gets an error with the available range.
    private func checkRange(_ issue: KafkaIssue, of position: Position) {
        let partition = position.partition
        do throws(LogError) {
            let kept = try query.range(of: partition)
            if kept.lowerBound <= position.offset && position.offset <= kept.upperBound {
                start(partition)
            } else if kept.upperBound < position.offset && !issue.isOld {
                parts[partition]?.issue?.again = .now + .milliseconds(100)
            } else {
                parts[partition]?.issue = nil
                parts[partition]?.failure = .offsetOutOfRange(position, kept: kept)
            }
        } catch {
            if error.isTransient {
                parts[partition]?.issue?.again = .now + .seconds(1)
            } else {
                parts[partition]?.issue = nil
                noteFailure(error, partition)
            }
        }
    }

    /// librdkafka reports no error if an existing topic does not have the partition.
    private func check(_ partition: TopicPartition) throws(LogError) {
        var known = query.latestCounts.withLock { $0 }
        if partition.partition < known[partition.topic] ?? 0 { return }
        do throws(LogError) {
            known = try query.partitionCounts()
        } catch {
            // The number of partitions is unknown. Reading begins when a broker is available.
            if error.isTransient { return }
            throw error
        }
        guard partition.partition < known[partition.topic] ?? 0 else {
            throw .topicMissing(log: query.options.url, partition)
        }
    }

    private func consumer(for topic: Topic) throws(LogError) -> KafkaConsumer {
        if let known = consumers[topic.isInput] { return known }
        let new = try KafkaConsumer(query, for: purpose, isForInputs: topic.isInput, bell: bell)
        consumers[topic.isInput] = new
        return new
    }

    // MARK: Reading

    /// Returns the available records, at most `max`. If there are none, this waits for a ring, for
    /// the deadline, or until a partition must be checked again, and returns nothing.
    ///
    /// - Throws: the error of a partition, if no records are available.
    func next(
        max: Int, until deadline: ContinuousClock.Instant
    ) throws(LogError) -> [RecordBatch] {
        let batches = try drain(max: max)
        if batches.isEmpty {
            let wake = parts.values.lazy.compactMap(\.issue?.again).min() ?? deadline
            bell.wait(atMost: min(wake, deadline) - .now)
        }
        return batches
    }

    private func drain(max: Int) throws(LogError) -> [RecordBatch] {
        var batches: [RecordBatch] = []
        var left = max
        retryIssues()
        isInputFirst.toggle()
        for isInput in [isInputFirst, !isInputFirst] {
            guard let consumer = consumers[isInput] else { continue }
            consumer.client.poll()
            while left > 0 {
                let count = drain(consumer, max: min(left, Self.drainMax), into: &batches)
                if count == 0 { break }
                left -= count
            }
        }
        if !batches.isEmpty { return batches }
        for (partition, part) in parts {
            guard let failure = part.failure else { continue }
            parts[partition]?.failure = nil
            throw failure
        }
        return []
    }

    /// - Returns: the number of messages, including those without a record.
    private func drain(_ consumer: KafkaConsumer, max: Int, into batches: inout [RecordBatch])
        -> Int
    {
        typealias Message = UnsafeMutablePointer<rd_kafka_message_t>
        return withUnsafeTemporaryAllocation(of: Message?.self, capacity: max) { found in
            let count = rd_kafka_consume_batch_queue(consumer.queue, 0, found.baseAddress, max)
            if count <= 0 { return 0 }
            let messages = KafkaMessages((0..<count).compactMap { found[$0] }, consumer.client)
            var start = 0
            while start < messages.pointers.count {
                let first = messages.pointers[start].pointee
                guard let topic = consumer.client.topic(at: first.rkt) else {
                    start += 1
                    continue
                }
                let partition = TopicPartition(topic, first.partition)
                if first.err != RD_KAFKA_RESP_ERR_NO_ERROR {
                    note(first, partition, consumer.client, into: &batches)
                    start += 1
                    continue
                }
                var end = start + 1
                while end < messages.pointers.count,
                    messages.pointers[end].pointee.rkt == first.rkt,
                    messages.pointers[end].pointee.partition == first.partition,
                    messages.pointers[end].pointee.err == RD_KAFKA_RESP_ERR_NO_ERROR
                {
                    end += 1
                }
                if let batch = batch(messages, start..<end, of: partition, consumer) {
                    batches.append(batch)
                }
                start = end
            }
            return count
        }
    }

    private func batch(
        _ messages: KafkaMessages, _ range: Range<Int>, of partition: TopicPartition,
        _ consumer: KafkaConsumer
    ) -> RecordBatch? {
        guard var part = parts[partition], part.isFetched else { return nil }
        var views: [RecordView] = []
        views.reserveCapacity(range.count)
        var bytes = 0
        var next = part.position
        for index in range {
            let message = messages.pointers[index]
            let offset = Offset(UInt64(message.pointee.offset))
            // librdkafka may return records before the position, because it fetches whole batches.
            if offset < next { continue }
            next = Offset(offset.value + 1)
            let value = message.pointee.payload.map {
                UnsafeRawBufferPointer(start: $0, count: message.pointee.len)
            }
            let key = message.pointee.key.map {
                UnsafeRawBufferPointer(start: $0, count: message.pointee.key_len)
            }
            bytes += message.pointee.len + message.pointee.key_len
            var type = RD_KAFKA_TIMESTAMP_NOT_AVAILABLE
            let time = rd_kafka_message_timestamp(message, &type)
            views.append(
                RecordView(
                    offset: offset, appended: Timestamp(milliseconds: time), key: key, value: value,
                    headerBytes: UnsafeRawBufferPointer(
                        start: message, count: MemoryLayout<rd_kafka_message_t>.size)))
        }
        if views.isEmpty { return nil }
        let batch = RecordBatch(
            partition: partition, start: part.position, next: next, views: views, bytes: bytes,
            owner: messages, walkHeaders: { messages.walkHeaders(of: $0, $1) })
        part.position = next
        part.issue = nil
        part.badBatches = 0
        consumer.noteTaken(batch)
        parts[partition] = part
        return batch
    }

    /// librdkafka fetches a batch again if it cannot decode it. A retry repairs transfer errors. If
    /// the error persists, it is reported once, and reading ends there.
    private func noteBadBatch(
        _ message: rd_kafka_message_t, _ partition: TopicPartition, _ client: KafkaClient
    ) {
        parts[partition]?.badBatches += 1
        guard parts[partition]?.badBatches == Self.badBatchesMax else { return }
        let detail = message.payload.map {
            String(cString: $0.assumingMemoryBound(to: CChar.self))
        }
        let place = "\(client.name(of: partition.topic)), partition \(partition.partition)"
        let reason = detail ?? KafkaClient.name(of: message.err)
        parts[partition]?.failure = .damaged(
            log: query.options.url,
            reason: "\(place), offset \(message.offset) cannot be read: \(reason)")
        stop(partition)
    }

    private static let badBatchesMax = 3

    /// Handles a message that contains an event or an error of a partition instead of a record.
    private func note(
        _ message: rd_kafka_message_t, _ partition: TopicPartition, _ client: KafkaClient,
        into batches: inout [RecordBatch]
    ) {
        guard let part = parts[partition], part.isFetched else { return }
        switch message.err {
        case RD_KAFKA_RESP_ERR__PARTITION_EOF:
            // After the last record there may be transaction markers and aborted records.
            let end = Offset(UInt64(max(0, message.offset)))
            parts[partition]?.issue = nil
            guard end > part.position else { return }
            parts[partition]?.position = end
            batches.append(
                RecordBatch(
                    partition: partition, start: part.position, next: end, views: [], bytes: 0,
                    owner: client, walkHeaders: { _, _ in }))
        case RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET, RD_KAFKA_RESP_ERR_OFFSET_OUT_OF_RANGE:
            var issue = issue(.outOfRange, of: partition)
            issue.again = .now + (part.issue == nil ? .zero : .milliseconds(100))
            parts[partition]?.issue = issue
        case RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART, RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION,
            RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC, RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED:
            noteFailure(client.error(message.err, of: partition), partition)
        case RD_KAFKA_RESP_ERR__BAD_COMPRESSION, RD_KAFKA_RESP_ERR__BAD_MSG,
            RD_KAFKA_RESP_ERR_INVALID_MSG:
            noteBadBatch(message, partition, client)
        default:
            // librdkafka continues by itself when the broker is available again.
            break
        }
    }
}
