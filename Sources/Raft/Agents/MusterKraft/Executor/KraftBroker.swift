internal import MusterAgent
internal import MusterModel

/// The broker of a server that is also a controller: its partitions, and what they need of it.
struct KraftBroker {
    var address: KafkaAddress
    var client: KraftClient
    var disk: KraftDisk

    /// Adds the partitions. While the broker does not answer, its last report stays valid.
    func addPartitions(to seen: inout NodeObservation) async {
        do throws(KafkaProblem) {
            let partitions = try await partitions()
            seen.protected = partitions.map(\.protected)
            if let text = Self.unreadSettings(of: partitions) {
                seen.problems.append(
                    NodeProblem(.other, kind: "topicSettingsUnread", text, advice: Self.permission))
            }
        } catch {
            seen.problems.append(
                NodeProblem(
                    .other, kind: "partitionsUnknown", Self.unknown(error), advice: Self.option))
        }
    }

    /// Whether each partition keeps `min.insync.replicas` during a restart of the broker.
    ///
    /// Kafka lists a killed broker as in sync until its session has expired. The leader of the
    /// controllers knows sooner, because every broker reads its log all the time.
    func checkRestart(in quorum: KraftQuorum) async -> EngineCheck {
        let running = Set((quorum.voters + quorum.observers).filter(quorum.isRecent).map(\.seat.id))
        do throws(KafkaProblem) {
            if let topic = try await hiddenTopics().min() {
                return .refused("the agent may not describe the topic \(topic); \(Self.permission)")
            }
            let partitions = try await partitions()
            if let text = Self.unreadSettings(of: partitions) {
                return .refused("\(text); \(Self.permission)")
            }
            let harms = partitions.compactMap { $0.harm(ofRestarting: disk.id, running: running) }
            return .answered(harms)
        } catch {
            return .refused("\(Self.unknown(error)); \(Self.option)")
        }
    }

    private func partitions() async throws(KafkaProblem) -> [KafkaPartition] {
        try await client.ask(address) { [disk] connection throws(KafkaProblem) in
            try connection.partitions(on: disk.id, of: disk.cluster)
        }
    }

    private func hiddenTopics() async throws(KafkaProblem) -> Set<String> {
        try await client.ask(address) { [disk] connection throws(KafkaProblem) in
            try connection.hiddenTopics(of: disk.cluster)
        }
    }

    private static func unreadSettings(of partitions: [KafkaPartition]) -> String? {
        partitions.filter { $0.settings == nil }.map(\.topic).min().map {
            "the agent may not read min.insync.replicas of the topic \($0)"
        }
    }

    private static func unknown(_ error: KafkaProblem) -> String {
        "the partitions of the broker are not known: \(error)"
    }

    private static let option = "check --kafka-broker"
    private static let permission =
        "allow its user the operations Describe and DescribeConfigs on all topics (kafka-acls.sh --topic '*')"
}
