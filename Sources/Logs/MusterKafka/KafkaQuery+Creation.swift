import CLibrdkafka
import MusterLog
import MusterValues
import Synchronization

// Creates topics. Some Kafka services refuse settings of new topics that other brokers need. Their
// answer decides, not the name of the service: a setting that they refuse is left out.

extension KafkaQuery {
    /// The settings of the topic on the brokers.
    ///
    /// - Parameter inSync: `min.insync.replicas`, if the user has chosen no replication.
    func configuration(_ settings: TopicSettings, inSync: Int32?) -> [(String, String)] {
        var result = [
            ("message.timestamp.type", "LogAppendTime"),
            ("max.message.bytes", "\(Self.batchBytesMax)"), (Self.unclean, "false"),
        ]
        // A majority, so that acknowledged records survive the loss of any one broker.
        if let inSync = settings.replication.map({ $0 / 2 + 1 }) ?? inSync {
            result.append(("min.insync.replicas", "\(inSync)"))
        }
        switch settings.cleanup {
        case .compact:
            result += [
                ("cleanup.policy", "compact"), ("segment.ms", "600000"),
                ("min.cleanable.dirty.ratio", "0.2"),
            ]
        case .delete(let retention):
            let time = retention.map { "\($0.milliseconds)" } ?? "-1"
            result += [
                ("cleanup.policy", "delete"), ("retention.ms", time), ("retention.bytes", "-1"),
            ]
            // The brokers delete whole segments. With their default, a segment has a gigabyte.
            if let retention, retention < .seconds(24 * 60 * 60) {
                result += [
                    ("segment.ms", "\((retention / 6).milliseconds)"),
                    ("segment.bytes", "\(64 << 20)"),
                ]
            }
        }
        return result
    }

    /// The maximum size of a batch of records. Kafka services allow no larger one.
    static let batchBytesMax = 8 << 20

    static let unclean = "unclean.leader.election.enable"

    /// The settings that a topic can do without. `inspect` reports an unsafe value of the brokers.
    private static let dispensable: Set = [
        unclean, "min.insync.replicas", "retention.bytes", "segment.ms", "segment.bytes",
        "min.cleanable.dirty.ratio",
    ]

    /// An answer that rejects a topic.
    struct Refusal {
        let code: rd_kafka_resp_err_t
        let text: String

        /// Whether other settings may help.
        var isAboutSettings: Bool {
            [
                RD_KAFKA_RESP_ERR_INVALID_CONFIG, RD_KAFKA_RESP_ERR_POLICY_VIOLATION,
                RD_KAFKA_RESP_ERR_INVALID_REQUEST,
            ].contains(code)
        }
    }

    func create(absent: [TopicSettings]) throws(LogError) {
        var choices = try absent.contains { $0.replication == nil } ? usualReplications() : []
        try omittingRefusedSettings(of: absent, inSync: choices.first?.inSync, "created") {
            left, omitted throws(LogError) in
            while true {
                let refusals = try request(left, choices.first, without: omitted)
                let lacksBrokers = refusals.values.contains {
                    $0.code == RD_KAFKA_RESP_ERR_INVALID_REPLICATION_FACTOR
                }
                guard lacksBrokers, choices.count > 1 else { return refusals }
                choices.removeFirst()
            }
        }
    }

    /// Repeats a request without the settings that the brokers refuse, as far as a topic can do without them.
    ///
    /// - Parameter request: gets the remaining topics and the names of the settings to leave out.
    func omittingRefusedSettings(
        of topics: [TopicSettings], inSync: Int32?, _ verb: String,
        _ request: ([TopicSettings], Set<String>) throws(LogError) -> [Topic: Refusal]
    ) throws(LogError) {
        var (left, omitted) = (topics, Set<String>())
        while true {
            let refusals = try request(left, omitted)
            left.removeAll { refusals[$0.topic] == nil }
            if left.isEmpty { return }
            let candidates = Self.dispensable.subtracting(omitted)
            for refusal in refusals.values where !refusal.isAboutSettings || candidates.isEmpty {
                throw error(refusal, verb)
            }
            let named = candidates.filter { name in
                refusals.values.contains { $0.text.contains(name) }
            }
            omitted.formUnion(named.isEmpty ? candidates : named)
            let omissions = left.map { settings in
                (
                    settings.topic,
                    configuration(settings, inSync: inSync).filter { omitted.contains($0.0) }
                )
            }
            self.omissions.withLock { $0.merge(omissions) { $1 } }
        }
    }

    /// The replicas of topics for which nobody has chosen a number.
    struct Replication {
        let replicas: Int32
        /// Nil with fewer than three replicas: the brokers' default applies.
        let inSync: Int32?
    }

    /// What to ask for, the best first: three replicas with two in sync, and then one on each of fewer brokers.
    /// Higher defaults of the brokers win, if the user may see them.
    ///
    /// The metadata lacks the brokers that are down, but the controller gives them replicas too. So only its refusal
    /// shows that a cluster is smaller. A request without a number would get the default of the controller, not
    /// that of the brokers.
    func usualReplications() throws(LogError) -> [Replication] {
        let brokers = try metadata { found in
            UnsafeBufferPointer(start: found.brokers, count: Int(found.broker_cnt)).map(\.id)
        }
        var defaults: [String: Int32] = [:]
        try describe(RD_KAFKA_RESOURCE_BROKER, brokers.sorted().prefix(1).map(String.init)) {
            _, values in
            defaults = values.compactMapValues { Int32($0) }
        }
        let least = max(Int32(min(3, brokers.count)), defaults["default.replication.factor"] ?? 1)
        return (least...max(3, least)).reversed().map { replicas in
            Replication(
                replicas: replicas,
                inSync: replicas < 3 ? nil : max(2, defaults["min.insync.replicas"] ?? 1))
        }
    }

    /// Requests the topics.
    ///
    /// - Parameter omitted: the names of settings to leave out.
    /// - Returns: the refusals. All other topics exist now.
    private func request(
        _ absent: [TopicSettings], _ usual: Replication?, without omitted: Set<String>
    ) throws(LogError) -> [Topic: Refusal] {
        var buffer = [CChar](repeating: 0, count: 512)
        var topics: [OpaquePointer?] = []
        defer { for topic in topics { rd_kafka_NewTopic_destroy(topic) } }
        for settings in absent {
            let topic = rd_kafka_NewTopic_new(
                client.name(of: settings.topic), settings.partitions,
                settings.replication ?? usual?.replicas ?? -1, &buffer, buffer.count)
            guard let topic else {
                throw .unavailable(log: options.url, reason: KafkaClient.text(buffer))
            }
            topics.append(topic)
            for (name, value) in configuration(settings, inSync: usual?.inSync)
            where !omitted.contains(name) {
                rd_kafka_NewTopic_set_config(topic, name, value)
            }
        }
        var refusals: [Topic: Refusal] = [:]
        try run(
            RD_KAFKA_ADMIN_OP_CREATETOPICS,
            { rd_kafka_CreateTopics(client.handle, &topics, topics.count, $0, $1) },
            { rd_kafka_CreateTopics_result_topics(rd_kafka_event_CreateTopics_result($0), &$1) }
        ) { result throws(LogError) in
            let code = rd_kafka_topic_result_error(result)
            // Another manager or an earlier attempt may have created the topic.
            if code == RD_KAFKA_RESP_ERR_NO_ERROR || code == RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS
            {
                return
            }
            let text = rd_kafka_topic_result_error_string(result).map { String(cString: $0) }
            let refusal = Refusal(code: code, text: text ?? KafkaClient.name(of: code))
            let name = rd_kafka_topic_result_name(result).map { String(cString: $0) }
            guard let refused = absent.first(where: { client.name(of: $0.topic) == name }) else {
                throw error(refusal, "created")
            }
            refusals[refused.topic] = refusal
        }
        return refusals
    }

    private func error(_ refusal: Refusal, _ verb: String) -> LogError {
        let text = refusal.text
        let plain = text.hasSuffix(".") ? String(text.dropLast()) : text
        let reason = "the topics could not be \(verb): \(plain)"
        if case .permission(let log, _) = client.error(refusal.code) {
            return .permission(log: log, reason: reason)
        }
        switch refusal.code {
        case RD_KAFKA_RESP_ERR_INVALID_REPLICATION_FACTOR:
            return .refused(log: options.url, reason: reason + "; choose it with --replication")
        case RD_KAFKA_RESP_ERR_INVALID_PARTITIONS, RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION:
            // A topic exception means an invalid name, or a name that differs from that of another
            // topic only in `.` and `_`.
            return .refused(log: options.url, reason: reason)
        default:
            return refusal.isAboutSettings
                ? .refused(log: options.url, reason: reason)
                : .unavailable(log: options.url, reason: reason)
        }
    }
}
