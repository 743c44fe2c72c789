internal import MusterLog
internal import MusterModel

/// Gives a log the topics that a restore needs.
///
/// Publishers go on during a restore. So the brokers may have created an input topic for them, with
/// settings that no manager accepts.
struct TopicPreparation {
    let log: any EventLog
    let wanted: [TopicSettings]

    /// - Parameter known: the topics that exist.
    /// - Throws: `topicUnsafe` if another topic has such settings, and errors of the log.
    func run(_ known: [Topic: Int32]) async throws {
        let missing = wanted.filter { known[$0.topic] == nil }
        if !missing.isEmpty { try await create(missing) }
        let unusable = try await blocking().map(\.topic)
        // They keep their replicas, so they must not demand more of them.
        let foreign = wanted.filter { $0.topic.isInput && unusable.contains($0.topic) }
            .map { TopicSettings($0.topic, partitions: $0.partitions, cleanup: $0.cleanup) }
        if !foreign.isEmpty { try await log.takeOver(foreign) }
        if !unusable.isEmpty, let finding = try await blocking().first {
            throw LogError.topicUnsafe(log: log.url, finding)
        }
    }

    /// A publisher may be faster. The other topics are created nevertheless.
    private func create(_ missing: [TopicSettings]) async throws {
        do {
            try await log.createTopics(missing)
        } catch {
            let known = try await log.partitionCounts()
            guard missing.contains(where: { $0.topic.isInput && known[$0.topic] != nil }) else {
                throw error
            }
            let rest = missing.filter { known[$0.topic] == nil }
            if !rest.isEmpty { try await log.createTopics(rest) }
        }
    }

    private func blocking() async throws -> [LogReport.Finding] {
        try await log.checkedTopics().findings.filter { $0.severity == .blocking }
    }
}
