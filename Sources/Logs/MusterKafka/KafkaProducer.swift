import CLibrdkafka
import Dispatch
import Glibc
import MusterFormat
import MusterLog
import MusterRuntime
import MusterValues
import Synchronization

/// Appends records: an idempotent producer that waits for all in-sync replicas, and the thread that
/// handles its delivery reports.
///
/// The producer is created before the first append. A log that is only read has none, because its
/// user may lack the permission to write. A producer with a fatal error is replaced by a new one.
/// Its appends in flight then fail, but their records may be in the log or arrive later. Only
/// reading the log shows this.
final class KafkaProducer: Sendable {
    /// Which records a producer gets.
    enum Purpose {
        case freeAppends
        /// See `AppendOrder`. librdkafka would give up an old record after its time-out or a refusal, and go on with
        /// younger ones. Here no record times out, and a refusal is a fatal error.
        case runs

        var properties: [(String, String)] {
            switch self {
            case .freeAppends: []
            case .runs: [("enable.gapless.guarantee", "true"), ("message.timeout.ms", "0")]
            }
        }
    }

    private let purpose: Purpose
    private let known: Set<Topic>
    private let access: KafkaAccess
    private var query: KafkaQuery { access.query }
    private let options: KafkaOptions
    private let state = Mutex(State())
    private let replaced: @Sendable () -> Void
    private let ended = Latch()
    /// Completes the submissions that are not accepted, in their order.
    private let refusals = DispatchQueue(label: "muster.kafka.refusals")

    private struct State {
        var live: KafkaClient?
        var isStarted = false
        /// Submissions that librdkafka has not accepted yet, in order. Its queue was full, or there
        /// was no producer.
        var waiting: [Submission] = []
        /// Whether new submissions are rejected.
        var isClosed = false
        var refusal: LogError?
        var runs = AppendRuns()
        /// Whether the thread has to drop the records that are not written yet.
        var isAbandoning = false
        /// The topics in which the time of a record is the producer's time.
        var topicsWithPublisherTimes: Set<Topic> = []
        /// What the brokers said about their replicas after the last time-out. Many appends fail at once.
        var shortage: (fault: BrokerFault?, at: ContinuousClock.Instant)?
    }

    /// The object that the `opaque` of a message points to. Owner: librdkafka, until the delivery
    /// report.
    private final class Pending {
        let submission: Submission
        let client: KafkaClient
        let producer: KafkaProducer

        init(_ submission: Submission, _ client: KafkaClient, _ producer: KafkaProducer) {
            self.submission = submission
            self.client = client
            self.producer = producer
        }
    }

    /// - Parameters:
    ///   - known: the existing topics. Their handles are created early, so that the first append to
    ///     each has no delay.
    ///   - replaced: called after a producer was replaced.
    init(
        _ access: KafkaAccess, for purpose: Purpose, known: Set<Topic>,
        replaced: @escaping @Sendable () -> Void
    ) {
        self.purpose = purpose
        self.access = access
        options = access.query.options
        self.known = known
        self.replaced = replaced
    }

    /// Creates the producer early, so that the first append does not wait for it.
    func start() {
        let isFirst = state.withLock { state in
            if state.isStarted || state.isClosed { return false }
            state.isStarted = true
            return true
        }
        if isFirst { BlockingThread.start { [self] in run() } }
    }

    /// The permanent error that prevents writing, if it is known: invalid properties or missing
    /// permissions.
    var refusal: LogError? { state.withLock { $0.refusal } }

    func submit(_ submission: Submission) {
        let bytes = submission.record.bytes
        state.withLock { state in
            if state.isClosed {
                fail(submission, state.refusal ?? .closed(log: options.url), &state)
            } else if bytes > NewRecord.bytesMax {
                fail(
                    submission,
                    .tooLarge(log: options.url, bytes: bytes, limit: NewRecord.bytesMax), &state)
            } else if !state.waiting.isEmpty || !produce(submission, &state) {
                state.waiting.append(submission)
            }
        }
        start()
    }

    /// Fails the appends that wait for the brokers, by replacing the producer.
    func abandonAppends() { state.withLock { $0.isAbandoning = true } }

    /// Lets librdkafka learn of added partitions now. It would refuse records for them for minutes.
    func refreshPartitions() throws(LogError) {
        guard let live = state.withLock({ $0.live }) else { return }
        try query.metadata(of: live) { _ in }
    }

    /// Completes a submission that is not written, on another thread: a completion never runs
    /// inside `submit`.
    private func fail(_ submission: Submission, _ error: LogError, _ state: inout State) {
        state.runs.noteFailure(of: submission.record, error)
        refusals.async { self.complete(submission, .failure(error)) }
    }

    private func complete(_ submission: Submission, _ result: Result<Appended, LogError>) {
        var fault: BrokerFault?
        if case .failure(let error) = result {
            fault = error.fault
            state.withLock { $0.runs.noteFailure(of: submission.record, error) }
        }
        access.note(
            fault,
            in: fault?.cause == .recordSize
                ? .appendingLargeRecord : .appending(submission.record.partition))
        submission.completion(result)
    }

    /// librdkafka repeats an append that lacks replicas, and then reports only a time-out.
    private func shortageOfReplicas() -> LogError? {
        if state.withLock({ $0.shortage.map { .now - $0.at > .seconds(10) } ?? true }) {
            // Without an answer, the failures of the connections explain the time-out.
            let fault = try? query.shortage()
            state.withLock { $0.shortage = (fault, .now) }
        }
        return state.withLock { $0.shortage?.fault }.map { .brokers(log: options.url, $0) }
    }

    /// Completes the accepted submissions and ends the thread. Waits at most for the time-out.
    func close() async {
        let isStarted = state.withLock { state in
            state.isClosed = true
            return state.isStarted
        }
        if isStarted { await ended.wait() }
    }

    // MARK: Producing

    /// - Returns: false if librdkafka cannot accept the record yet.
    private func produce(_ submission: Submission, _ state: inout State) -> Bool {
        let record = submission.record
        guard let live = state.live, let topic = live.handle(of: record.partition.topic)
        else { return false }
        if let refusal = state.runs.refusal(of: record) {
            fail(submission, refusal, &state)
            return true
        }
        let headers = Self.headers(record.packedHeaders)
        // Owner: librdkafka, until its delivery report for the message. If it does not accept the
        // message, this function remains the owner.
        let pending = Unmanaged.passRetained(Pending(submission, live, self))
        let code = Self.withBytes(record.key) { key, keySize in
            Self.withBytes(record.value) { value, valueSize in
                muster_produce(
                    live.handle, topic, record.partition.partition, key, keySize, value,
                    valueSize, headers, pending.toOpaque())
            }
        }
        if code == RD_KAFKA_RESP_ERR_NO_ERROR { return true }
        pending.release()
        if let headers { rd_kafka_headers_destroy(headers) }
        if code == RD_KAFKA_RESP_ERR__QUEUE_FULL || code == RD_KAFKA_RESP_ERR__FATAL {
            return false
        }
        fail(submission, Self.error(code, of: submission, live), &state)
        return true
    }

    /// librdkafka's list of headers; nil if there are none. Owner: the caller, until librdkafka
    /// accepts a message with the list.
    private static func headers(_ headers: PackedHeaders) -> OpaquePointer? {
        if headers.count == 0 { return nil }
        let list = rd_kafka_headers_new(headers.count)
        headers.each { name, value in
            // librdkafka reads a length of 0 as "up to the first NUL".
            withUnsafeBytes(of: UInt8(0)) { nul in
                let (text, content) = (
                    name.isEmpty ? nul : name, value?.isEmpty == true ? nul : value
                )
                _ = rd_kafka_header_add(
                    list, text.baseAddress?.assumingMemoryBound(to: CChar.self), name.count,
                    content?.baseAddress, value?.count ?? 0)
            }
        }
        return list
    }

    /// Calls `body` with a pointer to the bytes and their number. nil becomes a null pointer, and
    /// an empty array a pointer to a NUL.
    private static func withBytes<Answer>(
        _ bytes: [UInt8]?, _ body: (UnsafeRawPointer?, Int) -> Answer
    ) -> Answer {
        guard let bytes else { return body(nil, 0) }
        if bytes.isEmpty {
            return withUnsafeBytes(of: UInt8(0)) { body($0.baseAddress, 0) }
        }
        return bytes.withUnsafeBytes { body($0.baseAddress, $0.count) }
    }

    private static func error(
        _ code: rd_kafka_resp_err_t, of submission: Submission, _ client: KafkaClient
    ) -> LogError {
        let record = submission.record
        if code == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE {
            return .tooLarge(log: client.options.url, bytes: record.bytes, limit: nil)
        }
        if code == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED {
            return .permission(
                log: client.options.url,
                reason:
                    "this user lacks the permission Write for the topic \(client.name(of: record.partition.topic))"
            )
        }
        // librdkafka drops its queue at a fatal error, which is then the real cause.
        if code == RD_KAFKA_RESP_ERR__PURGE_QUEUE, let failure = failure(of: client) {
            return failure
        }
        return client.error(code, of: record.partition)
    }

    /// The delivery report of a message. Called on the thread that polls.
    static let delivered:
        @convention(c) (
            OpaquePointer?, UnsafePointer<rd_kafka_message_t>?, UnsafeMutableRawPointer?
        ) -> Void = { _, message, _ in
            guard let message, let opaque = message.pointee._private else { return }
            let pending = Unmanaged<Pending>.fromOpaque(opaque).takeRetainedValue()
            let (producer, submission, code) = (
                pending.producer, pending.submission, message.pointee.err
            )
            if code == RD_KAFKA_RESP_ERR_NO_ERROR {
                return producer.complete(submission, producer.place(of: submission, message))
            }
            let shortage =
                code == RD_KAFKA_RESP_ERR__MSG_TIMED_OUT ? producer.shortageOfReplicas() : nil
            producer.complete(
                submission,
                .failure(shortage ?? KafkaProducer.error(code, of: submission, pending.client)))
        }

    /// The offset and the append time of a delivered record.
    ///
    /// The report has no offset if the brokers already had the record from an earlier attempt. It
    /// has no broker time if the topic keeps the publishers' times. In these cases the record is
    /// read from the log. Later reports wait for this, so appends complete in order.
    private func place(
        of submission: Submission, _ message: UnsafePointer<rd_kafka_message_t>
    ) -> Result<Appended, LogError> {
        var type = RD_KAFKA_TIMESTAMP_NOT_AVAILABLE
        let time = Timestamp(milliseconds: rd_kafka_message_timestamp(message, &type))
        let offset = message.pointee.offset < 0 ? nil : Offset(UInt64(message.pointee.offset))
        let topic = submission.record.partition.topic
        if let offset,
            type == RD_KAFKA_TIMESTAMP_LOG_APPEND_TIME
                || state.withLock({ $0.topicsWithPublisherTimes.contains(topic) })
        {
            return .success(Appended(offset: offset, appended: time))
        }
        do throws(LogError) {
            let place = try query.place(of: submission.record, at: offset)
            if offset != nil, place.appended == time {
                state.withLock { _ = $0.topicsWithPublisherTimes.insert(topic) }
            }
            return .success(place)
        } catch {
            return .failure(error)
        }
    }

    // MARK: The thread

    private func run() {
        var failures = 0
        while let live = make() {
            let made = ContinuousClock.now
            guard let failure = serve(live) else {
                if access.isCurrent(live) { break }
                // The new producer begins only after this one, so that the records keep their order.
                if !retireProducer(within: Self.handOverMax) { replaced() }
                continue
            }
            if case .permission = failure { state.withLock { $0.refusal = failure } }
            retireProducer()
            failWaiting(with: failure)
            if state.withLock({ $0.isClosed }) { break }
            replaced()
            // Waits before the next attempt if the producer failed immediately.
            failures = ContinuousClock.now - made < .seconds(1) ? failures + 1 : 0
            pause(Self.pauses[min(failures, Self.pauses.count - 1)])
        }
        end()
    }

    /// How long a producer with outdated settings may deliver its records.
    private static let handOverMax = Duration.seconds(3)

    private static let pauses: [Duration] = [
        .zero, .zero, .milliseconds(100), .milliseconds(500), .seconds(2), .seconds(5),
    ]

    private func pause(_ length: Duration) {
        let end = ContinuousClock.now + length
        while ContinuousClock.now < end, !state.withLock({ $0.isClosed }) { usleep(20_000) }
    }

    private func make() -> KafkaClient? {
        do throws(LogError) {
            // Limits the records of a batch, without its own header.
            let limit = KafkaQuery.batchBytesMax - 1024
            let live = try KafkaClient(
                RD_KAFKA_PRODUCER, query.settings,
                [
                    ("enable.idempotence", "true"), ("acks", "all"), ("linger.ms", "0"),
                    ("message.max.bytes", "\(limit)"), ("message.timeout.ms", "30000"),
                    ("queue.buffering.max.messages", "500000"),
                    ("queue.buffering.max.kbytes", "262144"), ("compression.type", "lz4"),
                    ("topic.metadata.propagation.max.ms", "5000"),
                ], fixed: purpose.properties)
            for topic in known { live.handle(of: topic) }
            state.withLock { $0.live = live }
            return live
        } catch {
            state.withLock { $0.refusal = error }
            failWaiting(with: error)
            return nil
        }
    }

    /// The error that makes a producer unusable; nil while it is usable.
    private static func failure(of live: KafkaClient) -> LogError? {
        var buffer = [CChar](repeating: 0, count: 512)
        let code = rd_kafka_fatal_error(live.handle, &buffer, buffer.count)
        if code == RD_KAFKA_RESP_ERR_NO_ERROR { return nil }
        if case .permission = live.error(code) {
            return .permission(
                log: live.options.url, reason: "this user may write to none of its topics")
        }
        return .unavailable(
            log: live.options.url, reason: "its producer was replaced: \(KafkaClient.text(buffer))")
    }

    /// Runs the producer until the log is closed or its settings are renewed. Returns an error if
    /// the producer became unusable.
    private func serve(_ live: KafkaClient) -> LogError? {
        var closingSince: ContinuousClock.Instant?
        while true {
            rd_kafka_poll(live.handle, 20)
            if let failure = Self.failure(of: live) { return failure }
            if state.withLock({ exchange(&$0.isAbandoning, with: false) }) {
                return .unavailable(log: options.url, reason: "this manager has lost its group")
            }
            if !access.isCurrent(live) { return nil }
            let isClosing = state.withLock { state in
                let taken = state.waiting.firstIndex { !produce($0, &state) }
                state.waiting.removeFirst(taken ?? state.waiting.count)
                return state.isClosed && state.waiting.isEmpty
            }
            if !isClosing { continue }
            let since = closingSince ?? .now
            closingSince = since
            if rd_kafka_outq_len(live.handle) == 0 || .now - since > options.timeout {
                return nil
            }
        }
    }

    private func failWaiting(with failure: LogError) {
        let waiting = state.withLock { state in
            defer { state.waiting = [] }
            return state.waiting
        }
        for submission in waiting { complete(submission, .failure(failure)) }
    }

    /// Drops the producer, and completes every submission that it has accepted.
    ///
    /// The producer is taken away first: librdkafka checks for a fatal error before it queues a record,
    /// so a concurrent `submit` could queue one after the purge. Nobody would ever complete that record.
    ///
    /// - Returns: whether all its records were answered within the time.
    @discardableResult
    private func retireProducer(within time: Duration = .zero) -> Bool {
        guard let live = state.withLock({ $0.live.take() }) else { return true }
        if rd_kafka_flush(live.handle, Int32(time.milliseconds)) == RD_KAFKA_RESP_ERR_NO_ERROR {
            return true
        }
        // A purge misses the records that librdkafka is just moving between its queues.
        while rd_kafka_outq_len(live.handle) > 0 {
            rd_kafka_purge(live.handle, RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT)
            rd_kafka_poll(live.handle, 20)
        }
        return false
    }

    private func end() {
        retireProducer()
        state.withLock { $0.isClosed = true }
        failWaiting(with: .closed(log: options.url))
        ended.open()
    }
}
