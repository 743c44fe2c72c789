import CLibrdkafka
import Dispatch
import Glibc
import MusterLog
import MusterRuntime
import MusterValues
import Synchronization

/// A handle of librdkafka.
///
/// Owner of the handle: this object. The handle is destroyed with the last reference to this
/// object. Thread: librdkafka may be called from any thread. The users of a client must synchronize
/// calls that are not thread-safe (batch reading, assignment).
final class KafkaClient: @unchecked Sendable {
    let handle: OpaquePointer
    var settings: KafkaSettings { listener.settings }
    var options: KafkaOptions { settings.options }
    private let listener: Listener
    /// The addresses of librdkafka's topic handles, which any thread may use. As long as a topic
    /// handle exists, librdkafka requests the metadata of the topic repeatedly. Therefore topics
    /// that the user may not see must have no handle.
    private let topics = Mutex<[Topic: UInt]>([:])

    /// Called with the handle, whether partitions are assigned (otherwise revoked), and the
    /// partitions.
    typealias Rebalance =
        @Sendable (OpaquePointer, Bool, UnsafeMutablePointer<rd_kafka_topic_partition_list_t>?)
        -> Void

    /// What librdkafka's callbacks use. The `opaque` of the handle points to it.
    private final class Listener: Sendable {
        let settings: KafkaSettings
        let onRebalance: Rebalance?

        init(_ settings: KafkaSettings, onRebalance: Rebalance?) {
            self.settings = settings
            self.onRebalance = onRebalance
        }

        static func at(_ opaque: UnsafeMutableRawPointer?) -> Listener? {
            opaque.map { Unmanaged.fromOpaque($0).takeUnretainedValue() }
        }
    }

    /// - Parameters:
    ///   - own: the properties that this client needs. They override the defaults, and the
    ///     user's properties override them.
    ///   - fixed: properties that override those of the user.
    ///   - onRebalance: called while a member of a group polls.
    /// - Throws: `badProperty` if librdkafka rejects a property.
    init(
        _ type: rd_kafka_type_t, _ settings: KafkaSettings, _ own: [(String, String)],
        fixed: [(String, String)] = [], onRebalance: Rebalance? = nil
    ) throws(LogError) {
        listener = Listener(settings, onRebalance: onRebalance)
        guard let conf = rd_kafka_conf_new() else {
            throw .unavailable(
                log: settings.options.url, reason: "not enough memory for a Kafka client")
        }
        let known = (Self.defaults(settings.options) + own).filter { KafkaLibrary.knows($0.0) }
        var buffer = [CChar](repeating: 0, count: 512)
        let ofUser = settings.properties.map { ($0.name, $0.value) }
        for (name, value) in known + ofUser + fixed
        where rd_kafka_conf_set(conf, name, value, &buffer, buffer.count) != RD_KAFKA_CONF_OK {
            rd_kafka_conf_destroy(conf)
            let isLacking = name.hasPrefix("sasl.oauthbearer.") && !KafkaLibrary.hasTokens
            throw .badProperty(
                name,
                reason: isLacking
                    ? KafkaLibrary.lackOfTokens : settings.withoutSecrets(Self.text(buffer)))
        }
        // Owner: this object, which lives longer than the handle.
        rd_kafka_conf_set_opaque(conf, Unmanaged.passUnretained(listener).toOpaque())
        // Called on librdkafka's own threads, so it also works for a client that nobody polls.
        rd_kafka_conf_set_log_cb(conf) { client, level, facility, text in
            guard let client, let facility, let text else { return }
            Listener.at(rd_kafka_opaque(client))?.settings.hear(
                String(cString: text), facility: String(cString: facility), level: level)
        }
        rd_kafka_conf_set_error_cb(conf) { _, code, text, opaque in
            // The log has the failures of connections, but not those of a request for a token.
            guard code == RD_KAFKA_RESP_ERR__AUTHENTICATION.rawValue, let text,
                let settings = Listener.at(opaque)?.settings
            else { return }
            settings.connections.noteIfAboutToken(settings.withoutSecrets(String(cString: text)))
        }
        rd_kafka_conf_set_throttle_cb(conf) { _, _, broker, milliseconds, opaque in
            Listener.at(opaque)?.settings.connections.noteThrottle(
                of: .milliseconds(milliseconds), by: broker)
        }
        if type == RD_KAFKA_PRODUCER { rd_kafka_conf_set_dr_msg_cb(conf, KafkaProducer.delivered) }
        if onRebalance != nil {
            rd_kafka_conf_set_rebalance_cb(conf) { client, code, partitions, opaque in
                guard let listener = Listener.at(opaque), let client else { return }
                let isAssigned = code == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS
                listener.onRebalance?(client, isAssigned, partitions)
            }
        }
        handle = try Self.handle(type, conf)
    }

    /// Creates the handle from its properties, and frees them after an error.
    private static func handle(
        _ type: rd_kafka_type_t, _ conf: OpaquePointer
    ) throws(LogError) -> OpaquePointer {
        var buffer = [CChar](repeating: 0, count: 512)
        do throws(LogError) {
            let usesTokens = try KafkaTokens.areUsed(by: conf)
            // Otherwise tokens would be requested only while this process polls the client.
            if usesTokens { rd_kafka_conf_enable_sasl_queue(conf, 1) }
            guard let handle = rd_kafka_new(type, conf, &buffer, buffer.count) else {
                // The path of a copy in memory means nothing to the user.
                throw LogError.badProperty(
                    nil,
                    reason: text(buffer).replacing(#/ /proc/self/fd/\d+:/#, with: "").replacing(
                        "mac verify failure", with: "the password is wrong"))
            }
            if usesTokens {
                rd_kafka_error_destroy(rd_kafka_sasl_background_callbacks_enable(handle))
            }
            return handle
        } catch {
            rd_kafka_conf_destroy(conf)
            throw error
        }
    }

    /// If a topic was deleted while it was in use, librdkafka 2.0.2 may wait forever for its own
    /// threads. Therefore this waits only a few seconds for the end of the client.
    deinit {
        for topic in topics.withLock({ $0.values }) {
            rd_kafka_topic_destroy(OpaquePointer(bitPattern: topic))
        }
        // Only this object has the handle.
        nonisolated(unsafe) let handle = handle
        let ended = DispatchSemaphore(value: 0)
        BlockingThread.start { [listener] in
            rd_kafka_destroy(handle)
            withExtendedLifetime(listener) {}
            ended.signal()
        }
        _ = ended.wait(timeout: .now() + .seconds(3))
    }

    private static func defaults(_ options: KafkaOptions) -> [(String, String)] {
        [
            ("bootstrap.servers", options.servers), ("client.id", "muster"),
            ("socket.nagle.disable", "true"), ("reconnect.backoff.max.ms", "1000"),
            ("topic.metadata.refresh.fast.interval.ms", "100"), ("enable.metrics.push", "false"),
            // The cause of a failed connection must be known before a request gives up.
            ("socket.connection.setup.timeout.ms", "8000"), ("log.thread.name", "false"),
            ("allow.auto.create.topics", "false"),
        ]
    }

    /// The text that librdkafka wrote to a buffer, without a line feed at the end.
    static func text(_ buffer: [CChar]) -> String {
        let text = buffer.withUnsafeBytes { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
        return text.hasSuffix("\n") ? String(text.dropLast()) : text
    }

    static func name(of code: rd_kafka_resp_err_t) -> String {
        rd_kafka_err2str(code).map { String(cString: $0) } ?? "error \(code.rawValue)"
    }

    func name(of topic: Topic) -> String { "\(options.prefix).\(topic.name)" }

    /// Returns the handle of a topic, and creates it if necessary. Early creation avoids a delay at
    /// the first use of the topic.
    @discardableResult
    func handle(of topic: Topic) -> OpaquePointer? {
        let address = topics.withLock { topics in
            if let known = topics[topic] { return known }
            let new = UInt(bitPattern: rd_kafka_topic_new(handle, name(of: topic), nil))
            if new != 0 { topics[topic] = new }
            return new
        }
        return OpaquePointer(bitPattern: address)
    }

    /// The topic of a message's topic handle.
    func topic(at handle: OpaquePointer?) -> Topic? {
        let address = UInt(bitPattern: handle)
        return topics.withLock { topics in topics.first { $0.value == address }?.key }
    }

    /// Runs callbacks. For clients that no other code polls.
    func poll() { rd_kafka_poll(handle, 0) }

    /// The `LogError` for an error code of librdkafka.
    func error(_ code: rd_kafka_resp_err_t, of partition: TopicPartition? = nil) -> LogError {
        let url = options.url
        let place = partition ?? TopicPartition(.journal, 0)
        switch code {
        case RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART, RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION,
            RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC:
            return .topicMissing(log: url, place)
        case RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED where partition != nil:
            return .permission(
                log: url,
                reason: "this user lacks a permission for the topic "
                    + name(of: place.topic))
        case RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED,
            RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED,
            RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED:
            return .permission(log: url, reason: Self.name(of: code))
        case RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS,
            RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS_AFTER_APPEND:
            return .brokers(
                log: url,
                BrokerFault(.replicas, "the topic \(name(of: place.topic)) accepts no records"))
        case RD_KAFKA_RESP_ERR__TRANSPORT, RD_KAFKA_RESP_ERR__TIMED_OUT,
            RD_KAFKA_RESP_ERR__TIMED_OUT_QUEUE,
            RD_KAFKA_RESP_ERR__MSG_TIMED_OUT, RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN,
            RD_KAFKA_RESP_ERR__AUTHENTICATION, RD_KAFKA_RESP_ERR__RESOLVE, RD_KAFKA_RESP_ERR__SSL:
            return settings.connections.likeliestFault.map { .brokers(log: url, $0) }
                ?? .unavailable(log: url, reason: "no answer within \(options.timeout)")
        default:
            return .unavailable(log: url, reason: Self.name(of: code))
        }
    }

    // MARK: Waiting for an answer

    /// Repeats a request until it succeeds or the time-out ends. A refused first login and errors
    /// that are not about the connection end it at once.
    ///
    /// - Parameter request: gets the number of milliseconds that it may take.
    func ask(_ request: (Int32) -> rd_kafka_resp_err_t) throws(LogError) {
        let start = ContinuousClock.now
        // Each attempt has more time than the previous one, because a broker may be slow.
        var turn: Int32 = 250
        while true {
            let left = (options.timeout - (ContinuousClock.now - start)).milliseconds
            let code = request(min(turn, Int32(clamping: max(left, 1))))
            turn *= 2
            poll()
            if code == RD_KAFKA_RESP_ERR_NO_ERROR { return settings.connections.noteAnswer() }
            let isLate =
                code == RD_KAFKA_RESP_ERR__TIMED_OUT || code == RD_KAFKA_RESP_ERR__TRANSPORT
            if let fault = settings.connections.likeliestFault, fault.isFinal {
                throw .brokers(log: options.url, fault)
            }
            let took = ContinuousClock.now - start
            if !isLate || took >= options.timeout { throw error(code) }
        }
    }
}
