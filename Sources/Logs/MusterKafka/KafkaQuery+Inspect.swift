import CLibrdkafka
import MusterLog
import MusterValues
import Synchronization

// The check of the topics before a manager starts. A setting is blocking if decisions could be
// lost, be repeated or have wrong times. Settings with smaller disadvantages lead to advice.

extension KafkaQuery {
    /// The topics with their settings, and the findings about them; and whether too few replicas are in sync.
    func inspect() throws(LogError) -> (report: LogReport, shortage: BrokerFault?) {
        let (brokers, places) = try look()
        let known = Topic.allCases.filter { places[$0] != nil }
        var details: [LogReport.Detail] = []
        var findings: [LogReport.Finding] = []
        let configurations = try visibleConfigurations(of: known)
        for topic in known {
            guard let place = places[topic] else { continue }
            let values = configurations[topic]
            details.append(
                LogReport.Detail(
                    topic, name: client.name(of: topic), partitions: place.partitions,
                    replication: place.replication,
                    settings: Self.shown.compactMap { name in
                        values?[name].map { (name, $0) }
                    }))
            findings += Self.findings(topic, values, place)
            findings += values.map { Self.findings(topic, $0) } ?? [Self.hidden(topic)]
            findings += omissions(of: topic, values ?? [:])
        }
        findings += try LogReport.missing(of: details).map { missing throws(LogError) in
            try isForbidden(client.name(of: missing.topic)) ? Self.unseen(missing.topic) : missing
        }
        let order = LogReport.Severity.allCases
        let sorted = order.flatMap { severity in findings.filter { $0.severity == severity } }
        return (
            LogReport(brokers: brokers, topics: details, findings: sorted),
            shortage(places, configurations)
        )
    }

    /// The first topic that accepts no records, because too few of its replicas are in sync.
    func shortage() throws(LogError) -> BrokerFault? {
        let places = try look().places
        return shortage(places, try visibleConfigurations(of: Array(places.keys)))
    }

    private func shortage(_ places: [Topic: Place], _ configurations: [Topic: [String: String]])
        -> BrokerFault?
    {
        for topic in [.journal] + Topic.allCases {
            guard let place = places[topic] else { continue }
            // If the user may not see the setting, it is taken to be that of a new topic.
            let setting = configurations[topic]?["min.insync.replicas"].flatMap { Int($0) }
            let needed = min(place.replication, setting ?? (place.replication < 3 ? 1 : 2))
            guard place.inSync < needed else { continue }
            return BrokerFault(
                .replicas,
                "\(client.name(of: topic)) has \(place.inSync) of \(place.replication), and needs \(needed) (min.insync.replicas)"
            )
        }
        return nil
    }

    private static let shown = [
        "cleanup.policy", "retention.ms", "retention.bytes", "message.timestamp.type",
        "max.message.bytes", "min.insync.replicas", "unclean.leader.election.enable",
        "compression.type", "segment.ms", "segment.bytes", "delete.retention.ms",
    ]

    /// The partitions and replicas of a topic.
    struct Place {
        let partitions: Int32
        /// The number of replicas of the partition that has the fewest.
        let replication: Int
        /// The same for the replicas that are in sync.
        let inSync: Int
        let leaderless: [Int32]
        /// The number of brokers in the cluster.
        let brokers: Int
    }

    func look(asking client: KafkaClient? = nil) throws(LogError) -> (
        brokers: [String], places: [Topic: Place]
    ) {
        try metadata(of: client) { found in
            var places: [Topic: Place] = [:]
            for (topic, entry) in ownTopics(found) {
                let partitions = UnsafeBufferPointer(
                    start: entry.partitions, count: Int(entry.partition_cnt))
                places[topic] = Place(
                    partitions: entry.partition_cnt,
                    replication: Int(partitions.map(\.replica_cnt).min() ?? 0),
                    inSync: Int(partitions.map { $0.leader < 0 ? 0 : $0.isr_cnt }.min() ?? 0),
                    leaderless: partitions.filter { $0.leader < 0 }.map(\.id).sorted(),
                    brokers: Int(found.broker_cnt))
            }
            let brokers = UnsafeBufferPointer(start: found.brokers, count: Int(found.broker_cnt))
                .sorted { $0.id < $1.id }
                .map { "\(String(cString: $0.host)):\($0.port) (\($0.id))" }
            return (brokers, places)
        }
    }

    // MARK: Settings

    /// The brokers do not tell such a user whether the topic exists.
    private static func unseen(_ topic: Topic) -> LogReport.Finding {
        .init(
            topic, .unchecked, found: "a name that this user may not see",
            wanted: "the permission Describe",
            cost: "nothing is known of it; let an administrator run `muster topics check`")
    }

    private static func hidden(_ topic: Topic) -> LogReport.Finding {
        .init(
            topic, .unchecked, found: "settings that this user may not see",
            wanted: "the permission DescribeConfigs",
            cost: "an unsafe setting stays unnoticed; let an administrator run `muster topics "
                + "check`")
    }

    private func omissions(of topic: Topic, _ values: [String: String]) -> [LogReport.Finding] {
        let omitted = omissions.withLock { $0[topic] } ?? []
        return omitted.map { name, value in
            LogReport.Finding(
                topic, .advice,
                found: "the brokers' \(name)=\(values[name] ?? "?"), because they refused it",
                wanted: "\(name)=\(value)",
                cost: "a later change of the brokers' value also changes the topic")
        }
    }

    /// A setting: which values are accepted, the recommended value, and the consequence of other
    /// values.
    private struct Condition: Sendable {
        let name: String
        let isMet: @Sendable (String) -> Bool
        let wanted: String
        let cost: String
        var severity = LogReport.Severity.blocking
    }

    private static func findings(_ topic: Topic, _ values: [String: String])
        -> [LogReport.Finding]
    {
        conditions(of: topic).filter { !$0.isMet(values[$0.name] ?? "") }.map { condition in
            LogReport.Finding(
                topic, condition.severity,
                found: "\(condition.name)=\(values[condition.name] ?? "")",
                wanted: "\(condition.name)=\(condition.wanted)", cost: condition.cost)
        }
    }

    private static func conditions(of topic: Topic) -> [Condition] {
        let all = [
            Condition(
                name: "message.timestamp.type", isMet: { $0 == "LogAppendTime" },
                wanted: "LogAppendTime",
                cost: "times are those of the publishers, and a wrong clock causes early removals"),
            Condition(
                name: unclean, isMet: { $0 != "true" }, wanted: "false",
                cost: "acknowledged records can be lost when a broker fails"),
        ]
        return all + own(topic)
    }

    private static func own(_ topic: Topic) -> [Condition] {
        let room = Condition(
            name: "max.message.bytes", isMet: { Int($0) ?? 0 >= batchBytesMax },
            wanted: "\(batchBytesMax)", cost: "large records cannot be written")
        switch topic {
        case .journal:
            let deleted = "decisions are deleted, and the journal cannot restore the state"
            return [
                Condition(
                    name: "cleanup.policy", isMet: { $0 == "delete" }, wanted: "delete",
                    cost: "decisions are deleted, and every reader stops at the gap"),
                Condition(
                    name: "retention.ms", isMet: { $0 == "-1" }, wanted: "-1", cost: deleted),
                Condition(
                    name: "retention.bytes", isMet: { $0 == "-1" }, wanted: "-1", cost: deleted),
                room,
            ]
        case .events, .requests:
            let lost = "a manager that was stopped for longer has lost inputs and cannot continue"
            let whole = Condition(
                name: "retention.bytes", isMet: { $0 == "-1" }, wanted: "-1", cost: lost,
                severity: .advice)
            return [notCompacted, roomForInputs, kept(hours: 7 * 24, cost: lost), whole]
        case .heartbeats:
            let forgotten = "after a takeover, the removal delay of silent nodes starts again"
            return [notCompacted, roomForInputs, kept(hours: 1, cost: forgotten)]
        case .members, .snapshots:
            let compacted = Condition(
                name: "cleanup.policy", isMet: { $0.contains("compact") }, wanted: "compact",
                cost: "the newest record of a key can be deleted, or old records are never deleted")
            // Existing logs may have this setting and must still open, so it does not block a manager.
            let lasting = Condition(
                name: "cleanup.policy",
                isMet: { !($0.contains("compact") && $0.contains("delete")) },
                wanted: "compact",
                cost: "retention deletes the newest record of a key, until the topic is empty",
                severity: .advice)
            return topic == .snapshots ? [compacted, lasting, room] : [compacted, lasting]
        case .commands:
            return [kept(hours: 24, cost: "an agent that was stopped for longer misses commands")]
        case .quarantine:
            return [
                kept(hours: 7 * 24, cost: "rejected records are deleted before anyone reads them")
            ]
        }
    }

    private static let notCompacted = Condition(
        name: "cleanup.policy", isMet: { $0 == "delete" }, wanted: "delete",
        cost: "inputs can be deleted before a manager considers them")

    private static let roomForInputs = Condition(
        name: "max.message.bytes", isMet: { Int($0) ?? 0 >= 128 << 10 },
        wanted: "\(128 << 10) or more", cost: "some inputs of up to 64 KiB cannot be published",
        severity: .advice)

    private static func kept(hours: Int64, cost: String) -> Condition {
        let least = hours * 60 * 60 * 1_000
        return Condition(
            name: "retention.ms",
            isMet: { text in Int64(text).map { $0 < 0 || $0 >= least } ?? true },
            wanted: "\(least) or more", cost: cost, severity: .advice)
    }

    // MARK: Replicas

    /// - Parameter values: the settings; nil if the user may not see them.
    private static func findings(_ topic: Topic, _ values: [String: String]?, _ place: Place)
        -> [LogReport.Finding]
    {
        var findings: [LogReport.Finding] = []
        func advise(_ found: String, _ wanted: String, _ cost: String) {
            findings.append(.init(topic, .advice, found: found, wanted: wanted, cost: cost))
        }
        let inSync = values.map { Int($0["min.insync.replicas"] ?? "") ?? 1 }
        let matters = topic == .journal || topic == .events || topic == .requests
        if place.replication == 1, place.brokers > 1, matters {
            advise(
                "1 replica", "\(min(3, place.brokers)) replicas",
                "if a broker loses its disk, records are lost")
        } else if place.replication == 2, inSync == 1, matters {
            // With two of two in sync, the failure of one broker would stop all writes.
            advise(
                "2 replicas with min.insync.replicas=1",
                "3 replicas, and only then min.insync.replicas=2",
                "acknowledged records may be on one disk only")
        } else if place.replication > 2, inSync == 1, matters {
            advise(
                "min.insync.replicas=1", "min.insync.replicas=2",
                "acknowledged records may be on one disk only")
        } else if place.replication > 1, let inSync, inSync >= place.replication {
            advise(
                "min.insync.replicas=\(inSync) of \(place.replication) replicas",
                place.replication == 2
                    ? "3 replicas" : "min.insync.replicas=\(place.replication / 2 + 1)",
                "nothing can be written while one broker is down")
        }
        if !place.leaderless.isEmpty {
            let list = place.leaderless.map(String.init).joined(separator: ", ")
            advise(
                "no leader in partition \(list)", "a leader in each",
                "records there can be neither read nor written")
        }
        return findings
    }
}
