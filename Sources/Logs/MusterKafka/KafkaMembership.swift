import CLibrdkafka
import MusterLog
import MusterRuntime
import MusterValues

/// A member of a consumer group of managers. Its consumer reads no records. It only learns which
/// journal partitions are assigned to the member. Its thread polls until the member leaves, and
/// then informs the group at once.
final class KafkaMembership: Sendable {
    private let stream: AsyncStream<Set<Int32>>.Continuation
    private let lost: @Sendable () -> Void
    private let leaving = Latch()
    /// Opened when the group has accepted the member, with or without partitions.
    private let taken = Latch()
    private let ended = Latch()

    /// - Parameters:
    ///   - stream: gets the assigned partitions after each change.
    ///   - lost: called when the member's session has ended without its consent.
    init(_ stream: AsyncStream<Set<Int32>>.Continuation, lost: @escaping @Sendable () -> Void) {
        self.stream = stream
        self.lost = lost
    }

    /// - Parameters:
    ///   - producer: the producer of the same log. A member that cannot write is useless, so its
    ///     errors are reported, too.
    ///   - refused: called with the error after each attempt that the brokers reject.
    func start(
        _ access: KafkaAccess, group: String, beside producer: KafkaProducer,
        refused: @escaping @Sendable (LogError) -> Void
    ) {
        stream.onTermination = { [leaving] _ in leaving.open() }
        let name = Self.name(of: group, access.query.options)
        BlockingThread.start { [self] in
            defer { ended.open() }
            do throws(LogError) {
                // With renewed settings the member joins again. It keeps its partitions meanwhile.
                while !leaving.isOpen {
                    let client = try subscribe(access.query.settings, group: name)
                    var last = ContinuousClock.now
                    while !leaving.isOpen, access.isCurrent(client) {
                        (producer.refusal ?? waiting(for: name, since: &last, client.settings)).map(
                            refused)
                        guard let message = rd_kafka_consumer_poll(client.handle, 50) else {
                            continue
                        }
                        Self.refusal(message.pointee.err, of: name, client.settings).map(refused)
                        rd_kafka_message_destroy(message)
                    }
                    _ = withExtendedLifetime(client) { rd_kafka_consumer_close(client.handle) }
                }
            } catch {
                stream.finish()
                refused(error)
            }
        }
    }

    private static func name(of group: String, _ options: KafkaOptions) -> String {
        "\(options.prefix).\(group)"
    }

    /// See `EventLog.checkRight`. Joining would take partitions from the managers. So this commits an offset of a
    /// partition that does not exist: that needs the same permission, and changes nothing.
    static func checkRight(to group: String, _ settings: KafkaSettings) throws(LogError) -> String {
        let name = name(of: group, settings.options)
        let client = try KafkaClient(RD_KAFKA_CONSUMER, settings, properties(settings, group: name))
        let offsets = rd_kafka_topic_partition_list_new(1)
        defer { rd_kafka_topic_partition_list_destroy(offsets) }
        rd_kafka_topic_partition_list_add(offsets, client.name(of: .journal), .max).pointee.offset =
            0
        // A user who may not even see the group gets no answer to the commit, but an error in this queue.
        let queue = rd_kafka_queue_get_consumer(client.handle)
        defer { withExtendedLifetime(client) { rd_kafka_queue_destroy(queue) } }
        rd_kafka_commit_queue(client.handle, offsets, queue, nil, nil)
        guard let event = rd_kafka_queue_poll(queue, Int32(settings.options.timeout.milliseconds))
        else { throw client.error(RD_KAFKA_RESP_ERR__TIMED_OUT) }
        defer { rd_kafka_event_destroy(event) }
        switch rd_kafka_event_error(event) {
        case RD_KAFKA_RESP_ERR_NO_ERROR, RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART,
            RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED:
            // The brokers check the group first.
            return name
        case let code: throw refusal(code, of: name, settings) ?? client.error(code)
        }
    }

    private func subscribe(
        _ settings: KafkaSettings, group name: String
    ) throws(LogError) -> KafkaClient {
        let client = try KafkaClient(
            RD_KAFKA_CONSUMER, settings, Self.properties(settings, group: name),
            onRebalance: { [self] client, isAssigned, partitions in
                guard isAssigned, let partitions else {
                    // The old owner keeps working until the new one has taken over. Correctness
                    // does not depend on ownership.
                    if rd_kafka_assignment_lost(client) != 0 { lost() }
                    rd_kafka_assign(client, nil)
                    return
                }
                var own: Set<Int32> = []
                for index in 0..<Int(partitions.pointee.cnt) {
                    own.insert(partitions.pointee.elems[index].partition)
                    partitions.pointee.elems[index].offset = Int64(RD_KAFKA_OFFSET_END)
                }
                rd_kafka_assign(client, partitions)
                rd_kafka_pause_partitions(client, partitions)
                taken.open()
                stream.yield(own)
            })
        rd_kafka_poll_set_consumer(client.handle)
        let list = rd_kafka_topic_partition_list_new(1)
        rd_kafka_topic_partition_list_add(list, client.name(of: .journal), -1)
        let code = rd_kafka_subscribe(client.handle, list)
        rd_kafka_topic_partition_list_destroy(list)
        if code != RD_KAFKA_RESP_ERR_NO_ERROR { throw client.error(code) }
        return client
    }

    /// An error to report from time to time while the group has not accepted the member. librdkafka
    /// searches for a coordinator forever and reports nothing.
    private func waiting(
        for name: String, since last: inout ContinuousClock.Instant, _ settings: KafkaSettings
    ) -> LogError? {
        if taken.isOpen || .now - last < settings.options.timeout + settings.sessionTimeout {
            return nil
        }
        last = .now
        return .unavailable(
            log: settings.options.url,
            reason: "this manager could not join the consumer group \(name) yet; check that the "
                + "brokers can create the topic __consumer_offsets "
                + "(offsets.topic.replication.factor)")
    }

    private static func properties(_ settings: KafkaSettings, group: String) -> [(String, String)] {
        let session = settings.sessionTimeout.milliseconds
        let heartbeat = max(2, min(200, session / 5))
        // librdkafka 2.4 and later also support a protocol in which the brokers set the times.
        return [
            ("group.protocol", "classic"),
            ("group.id", group), ("enable.auto.commit", "false"),
            ("partition.assignment.strategy", "range"), ("auto.offset.reset", "error"),
            ("session.timeout.ms", "\(session)"), ("heartbeat.interval.ms", "\(heartbeat)"),
            // librdkafka's thread checks only when it wakes whether a heartbeat is due. Without
            // other work it wakes once a second. This timer wakes it more often.
            ("statistics.interval.ms", "\(heartbeat / 2)"),
            ("max.poll.interval.ms", "\(max(session, 300_000))"),
        ]
    }

    /// The error if the brokers will never accept the member with its current settings; nil for
    /// temporary errors.
    private static func refusal(
        _ code: rd_kafka_resp_err_t, of name: String, _ settings: KafkaSettings
    ) -> LogError? {
        let reason: String
        switch code {
        case RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED:
            return .permission(
                log: settings.options.url,
                reason: "the consumer group \(name) may not be read by this user")
        case RD_KAFKA_RESP_ERR_INVALID_SESSION_TIMEOUT:
            reason =
                "session.timeout.ms=\(settings.sessionTimeout.milliseconds) is outside the range "
                + "that the brokers allow: see their properties group.min.session.timeout.ms and "
                + "group.max.session.timeout.ms"
        case RD_KAFKA_RESP_ERR_INCONSISTENT_GROUP_PROTOCOL:
            reason =
                "the consumer group \(name) is in use by other programs, which assign partitions "
                + "differently; choose another name with --manager-group"
        default:
            return nil
        }
        return .refused(log: settings.options.url, reason: reason)
    }

    var hasEnded: Bool { ended.isOpen }

    /// Leaves the group, and returns when the group was informed.
    func end() async {
        leaving.open()
        stream.finish()
        await ended.wait()
    }
}
