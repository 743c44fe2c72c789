import CLibrdkafka
import Glibc
import MusterLog
import MusterValues

// Changes and describes the topics with the administration requests of Kafka.

extension KafkaQuery {
    func create(_ wanted: [TopicSettings]) throws(LogError) {
        let known = try describe(wanted.map(\.topic))
        try wanted.check(against: known, url: options.url)
        let absent = wanted.filter { settings in !known.contains { $0.topic == settings.topic } }
        let changed = wanted.filter { settings in
            known.contains { $0.topic == settings.topic && $0.cleanup != settings.cleanup }
        }
        if !absent.isEmpty { try create(absent: absent) }
        if !changed.isEmpty { try alter(changed, keepsOwn: true) }
        // Another process may create topics at the same time. Wait until all of them are usable.
        let deadline = ContinuousClock.now + options.timeout * 3
        for settings in wanted {
            for partition in 0..<settings.partitions {
                try waitForLeader(of: TopicPartition(settings.topic, partition), until: deadline)
            }
        }
    }

    /// See `EventLog.takeOver`.
    func takeOver(_ wanted: [TopicSettings]) throws(LogError) {
        let counts = try partitionCounts()
        try grow(wanted.filter { counts[$0.topic] ?? 0 < $0.partitions })
        try alter(wanted, keepsOwn: false)
        let deadline = ContinuousClock.now + options.timeout * 3
        for settings in wanted {
            try waitForLeader(
                of: TopicPartition(settings.topic, settings.partitions - 1), until: deadline)
        }
    }

    /// See `EventLog.deleteRecords`.
    func deleteRecords(before end: Position) throws(LogError) {
        let name = client.name(of: end.partition.topic)
        let list = rd_kafka_topic_partition_list_new(1)
        defer { rd_kafka_topic_partition_list_destroy(list) }
        rd_kafka_topic_partition_list_add(list, name, end.partition.partition).pointee.offset =
            Int64(clamping: end.offset.value)
        var request = rd_kafka_DeleteRecords_new(list)
        defer { rd_kafka_DeleteRecords_destroy(request) }
        var code = RD_KAFKA_RESP_ERR_NO_ERROR
        try run(
            RD_KAFKA_ADMIN_OP_DELETERECORDS,
            { rd_kafka_DeleteRecords(client.handle, &request, 1, $0, $1) },
            { event, _ in
                let answer = rd_kafka_DeleteRecords_result_offsets(
                    rd_kafka_event_DeleteRecords_result(event))
                if let answer, answer.pointee.cnt > 0 { code = answer.pointee.elems.pointee.err }
                return nil
            }
        ) { _ throws(LogError) in }
        try check(code, needing: "Delete", for: name)
    }

    /// Throws the error of an administration request, with the permission that it needs.
    private func check(
        _ code: rd_kafka_resp_err_t, needing right: String, for name: String
    ) throws(LogError) {
        if code == RD_KAFKA_RESP_ERR_NO_ERROR { return }
        guard code == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED else { throw client.error(code) }
        throw .permission(
            log: options.url,
            reason: "this user lacks the permission \(right) for the topic \(name)")
    }

    /// Adds partitions, until the topics have as many as these settings.
    private func grow(_ wanted: [TopicSettings]) throws(LogError) {
        if wanted.isEmpty { return }
        var buffer = [CChar](repeating: 0, count: 256)
        var requests: [OpaquePointer?] = wanted.map { settings in
            rd_kafka_NewPartitions_new(
                client.name(of: settings.topic), Int(settings.partitions), &buffer, buffer.count)
        }
        defer { for request in requests { rd_kafka_NewPartitions_destroy(request) } }
        try run(
            RD_KAFKA_ADMIN_OP_CREATEPARTITIONS,
            { rd_kafka_CreatePartitions(client.handle, &requests, requests.count, $0, $1) },
            {
                rd_kafka_CreatePartitions_result_topics(
                    rd_kafka_event_CreatePartitions_result($0), &$1)
            }
        ) { result throws(LogError) in
            let name = rd_kafka_topic_result_name(result).map { String(cString: $0) } ?? ""
            try check(rd_kafka_topic_result_error(result), needing: "Alter", for: name)
        }
    }

    /// Waits for a new topic. The brokers learn of it with a short delay.
    private func waitForLeader(
        of partition: TopicPartition, until deadline: ContinuousClock.Instant
    ) throws(LogError) {
        while true {
            do throws(LogError) {
                _ = try range(of: partition)
                return
            } catch {
                if ContinuousClock.now >= deadline { throw error }
            }
            _ = try partitionCounts()
            usleep(20_000)
        }
    }

    /// Changes the cleanup of topics. Other settings keep their values if they were set for the
    /// topic, and otherwise get those of a new topic.
    ///
    /// librdkafka before 2.2 has no incremental change. Its request resets every setting that it
    /// does not contain to the broker's default. Therefore the request repeats all settings that
    /// were set for the topic.
    ///
    /// - Parameter keepsOwn: false: all settings become those of a new topic.
    private func alter(_ changed: [TopicSettings], keepsOwn: Bool) throws(LogError) {
        let own = keepsOwn ? try configurations(of: changed.map(\.topic), isOwnOnly: true) : []
        let places = try look().places
        let areReplicated = changed.allSatisfy { places[$0.topic]?.replication ?? 0 >= 3 }
        let inSync = areReplicated ? try usualReplications().first?.inSync : nil
        let cleanup = ["cleanup.policy", "retention.ms"]
        try omittingRefusedSettings(of: changed, inSync: inSync, "changed") {
            left, omitted throws(LogError) in
            var wanted: [Topic: [String: String]] = [:]
            for settings in left {
                let new = configuration(settings, inSync: inSync).filter { !omitted.contains($0.0) }
                let kept = own.first { $0.0 == settings.topic }?.1.filter {
                    !cleanup.contains($0.key)
                }
                wanted[settings.topic] = (kept ?? [:]).merging(new) { kept, _ in kept }
            }
            return try replaceSettings(wanted)
        }
        try waitUntilSeen(changed)
    }

    /// - Returns: the refusals for which other settings may help.
    private func replaceSettings(_ wanted: [Topic: [String: String]]) throws(LogError) -> [Topic:
        Refusal]
    {
        var resources: [OpaquePointer?] = wanted.map { topic, values in
            let resource = rd_kafka_ConfigResource_new(
                RD_KAFKA_RESOURCE_TOPIC, client.name(of: topic))
            for (name, value) in values {
                rd_kafka_ConfigResource_set_config(resource, name, value)
            }
            return resource
        }
        defer { for resource in resources { rd_kafka_ConfigResource_destroy(resource) } }
        var refusals: [Topic: Refusal] = [:]
        try run(
            RD_KAFKA_ADMIN_OP_ALTERCONFIGS,
            { rd_kafka_AlterConfigs(client.handle, &resources, resources.count, $0, $1) },
            { rd_kafka_AlterConfigs_result_resources(rd_kafka_event_AlterConfigs_result($0), &$1) }
        ) { resource throws(LogError) in
            let name = rd_kafka_ConfigResource_name(resource).map { String(cString: $0) } ?? ""
            let text = rd_kafka_ConfigResource_error_string(resource).map { String(cString: $0) }
            let refusal = Refusal(code: rd_kafka_ConfigResource_error(resource), text: text ?? "")
            if refusal.isAboutSettings,
                let topic = wanted.keys.first(where: { client.name(of: $0) == name })
            {
                refusals[topic] = refusal
            } else {
                try check(refusal.code, needing: "AlterConfigs", for: name)
            }
        }
        return refusals
    }

    /// Waits until the brokers report the new settings. They learn of a change with a short delay.
    private func waitUntilSeen(_ wanted: [TopicSettings]) throws(LogError) {
        let deadline = ContinuousClock.now + options.timeout
        while ContinuousClock.now < deadline {
            let found = try describe(wanted.map(\.topic))
            let isSeen = wanted.allSatisfy { settings in
                found.contains {
                    $0.topic == settings.topic && $0.cleanup == settings.cleanup
                        && $0.partitions >= settings.partitions
                }
            }
            if isSeen { return }
            usleep(20_000)
        }
        throw .unavailable(
            log: options.url, reason: "the topics' new settings are not in effect yet")
    }

    /// Those of the topics that exist, in the same order.
    func describe(_ topics: [Topic] = Topic.allCases) throws(LogError) -> [TopicSettings] {
        let partitions = try partitionCounts()
        let found = try configurations(of: topics.filter { partitions[$0] != nil })
        return found.map { topic, values in
            let cleanup: TopicSettings.Cleanup
            if values["cleanup.policy"]?.contains("compact") == true {
                cleanup = .compact
            } else {
                let retention = values["retention.ms"].flatMap { Int64($0) } ?? -1
                cleanup = .delete(retention: retention < 0 ? nil : .milliseconds(retention))
            }
            return TopicSettings(topic, partitions: partitions[topic] ?? 0, cleanup: cleanup)
        }
    }

    /// The settings of these topics on the brokers, in the order of `topics`.
    ///
    /// - Parameter isOwnOnly: whether to leave out the defaults of the brokers.
    /// - Throws: `permission` if the user may not see the settings of one of them.
    func configurations(
        of topics: [Topic], isOwnOnly: Bool = false
    ) throws(LogError) -> [(Topic, [String: String])] {
        let found = try visibleConfigurations(of: topics, isOwnOnly: isOwnOnly)
        if let hidden = topics.first(where: { found[$0] == nil }) {
            throw .permission(
                log: options.url,
                reason: "this user lacks the permission DescribeConfigs for the topic "
                    + client.name(of: hidden))
        }
        return topics.compactMap { topic in found[topic].map { (topic, $0) } }
    }

    /// The settings of those topics whose settings the user may see.
    func visibleConfigurations(
        of topics: [Topic], isOwnOnly: Bool = false
    ) throws(LogError) -> [Topic: [String: String]] {
        var found: [Topic: [String: String]] = [:]
        let names = topics.map(client.name)
        try describe(RD_KAFKA_RESOURCE_TOPIC, names, isOwnOnly) { name, values in
            if let index = names.firstIndex(of: name) { found[topics[index]] = values }
        }
        return found
    }

    /// Asks for the settings of topics or of a broker.
    ///
    /// - Parameter take: called with the name and the settings of each resource, unless the user
    ///   may not see them.
    func describe(
        _ kind: rd_kafka_ResourceType_t, _ names: [String], _ isOwnOnly: Bool = false,
        _ take: (String, [String: String]) -> Void
    ) throws(LogError) {
        if names.isEmpty { return }
        var resources: [OpaquePointer?] = names.map { rd_kafka_ConfigResource_new(kind, $0) }
        defer { for resource in resources { rd_kafka_ConfigResource_destroy(resource) } }
        try run(
            RD_KAFKA_ADMIN_OP_DESCRIBECONFIGS,
            { rd_kafka_DescribeConfigs(client.handle, &resources, resources.count, $0, $1) },
            {
                rd_kafka_DescribeConfigs_result_resources(
                    rd_kafka_event_DescribeConfigs_result($0), &$1)
            }
        ) { resource throws(LogError) in
            let code = rd_kafka_ConfigResource_error(resource)
            if code == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED
                || code == RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED
            {
                return
            }
            guard code == RD_KAFKA_RESP_ERR_NO_ERROR else { throw client.error(code) }
            let name = rd_kafka_ConfigResource_name(resource).map { String(cString: $0) } ?? ""
            take(name, configuration(of: resource, isOwnOnly: isOwnOnly))
        }
    }

    private func configuration(
        of resource: OpaquePointer?, isOwnOnly: Bool
    ) -> [String: String] {
        var count = 0
        let entries = rd_kafka_ConfigResource_configs(resource, &count)
        var values: [String: String] = [:]
        for index in 0..<count {
            guard let name = rd_kafka_ConfigEntry_name(entries?[index]),
                let value = rd_kafka_ConfigEntry_value(entries?[index])
            else { continue }
            let source = rd_kafka_ConfigEntry_source(entries?[index])
            if isOwnOnly, source != RD_KAFKA_CONFIG_SOURCE_DYNAMIC_TOPIC_CONFIG { continue }
            values[String(cString: name)] = String(cString: value)
        }
        return values
    }

    /// Sends an administration request to the brokers and waits for the answer.
    ///
    /// - Parameters:
    ///   - ask: sends the request. Gets the options and the queue for the answer.
    ///   - results: finds the results in the answer, and their number.
    ///   - take: called with each result.
    func run(
        _ operation: rd_kafka_admin_op_t, _ ask: (OpaquePointer?, OpaquePointer?) -> Void,
        _ results: (OpaquePointer, inout Int) -> UnsafeMutablePointer<OpaquePointer?>?,
        _ take: (OpaquePointer?) throws(LogError) -> Void
    ) throws(LogError) {
        let queue = rd_kafka_queue_new(client.handle)
        defer { rd_kafka_queue_destroy(queue) }
        let options = rd_kafka_AdminOptions_new(client.handle, operation)
        defer { rd_kafka_AdminOptions_destroy(options) }
        var buffer = [CChar](repeating: 0, count: 256)
        let limit = Int32(clamping: client.options.timeout.milliseconds)
        rd_kafka_AdminOptions_set_request_timeout(options, limit, &buffer, buffer.count)
        ask(options, queue)
        let event = rd_kafka_queue_poll(queue, limit + 2_000)
        client.poll()
        guard let event else { throw client.error(RD_KAFKA_RESP_ERR__TIMED_OUT) }
        defer { rd_kafka_event_destroy(event) }
        let code = rd_kafka_event_error(event)
        if code != RD_KAFKA_RESP_ERR_NO_ERROR { throw client.error(code) }
        var count = 0
        let found = results(event, &count)
        for index in 0..<count { try take(found?[index]) }
    }
}
