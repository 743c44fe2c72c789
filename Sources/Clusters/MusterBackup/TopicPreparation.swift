internal import MusterLog
internal import MusterModel

/// Gives a log the topics that a restore needs.
///
/// Publishers and readers go on during a restore. So the brokers may have created topics for them, with
/// settings that no manager accepts. The records in such a topic have the times of their publishers'
/// clocks, and may be in the wrong partition.
struct TopicPreparation {
    let log: any EventLog
    let wanted: [TopicSettings]

    /// Creates the topics that are missing.
    ///
    /// - Parameter known: the topics that exist.
    /// - Returns: the topics that `takeOver` has to correct.
    /// - Throws: `topicUnsafe` if the journal has unsafe settings, and errors of the log.
    func create(_ known: [Topic: Int32]) async throws -> [Topic] {
        let missing = wanted.filter { known[$0.topic] == nil }
        if !missing.isEmpty { try await create(missing) }
        let found = try await blocking()
        if let finding = found.first(where: { $0.topic == .journal }) {
            throw LogError.topicUnsafe(log: log.url, finding)
        }
        return found.map(\.topic)
    }

    /// Gives these topics the right settings, and their records the times of the log.
    func takeOver(_ unusable: [Topic]) async throws {
        // They keep their replicas, so they must not demand more of them.
        let foreign = wanted.filter { unusable.contains($0.topic) }
            .map { TopicSettings($0.topic, partitions: $0.partitions, cleanup: $0.cleanup) }
        if foreign.isEmpty { return }
        // A later run sees no need for it once the settings are right, so this comes first too.
        try await renewRecords(of: foreign)
        try await log.takeOver(foreign)
        try await renewRecords(of: foreign)
        if let finding = try await blocking().first {
            throw LogError.topicUnsafe(log: log.url, finding)
        }
    }

    /// Another client may be faster. The other topics are created nevertheless.
    private func create(_ missing: [TopicSettings]) async throws {
        do {
            try await log.createTopics(missing)
        } catch {
            let known = try await log.partitionCounts()
            guard missing.contains(where: { $0.topic != .journal && known[$0.topic] != nil }) else {
                throw error
            }
            let rest = missing.filter { known[$0.topic] == nil }
            if !rest.isEmpty { try await log.createTopics(rest) }
        }
    }

    /// Appends the facts again, and deletes all earlier inputs. Heartbeats come again by themselves, and
    /// nobody can tell whether a request is still valid.
    private func renewRecords(of topics: [TopicSettings]) async throws {
        var spans: [(place: TopicPartition, range: Range<Offset>)] = []
        for topic in topics.map(\.topic) where topic.isInput {
            for number in try await log.partitions(of: topic) {
                let place = TopicPartition(topic, number)
                spans.append((place, try await log.range(of: place)))
            }
        }
        for (place, range) in spans where !range.isEmpty {
            if place.topic == .events { try await appendAgain(range, of: place) }
            try await log.deleteRecords(before: Position(place, range.upperBound))
        }
    }

    private func appendAgain(_ range: Range<Offset>, of place: TopicPartition) async throws {
        let count = UInt32(clamping: try await log.partitions(of: place.topic).count)
        try await log.eachBatch(of: place, in: range) { batch in
            for index in batch.indices where batch[index].offset < range.upperBound {
                let record = batch.record(at: index)
                let number = record.key.map { Partitioner.partition(ofKey: $0, count: count) }
                _ = try await log.append(
                    NewRecord(
                        TopicPartition(place.topic, number ?? place.partition), key: record.key,
                        headers: record.headers, value: record.value))
            }
        }
    }

    private func blocking() async throws -> [LogReport.Finding] {
        try await log.checkedTopics().findings.filter { $0.severity == .blocking }
    }
}
