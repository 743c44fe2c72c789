package import MusterValues

/// The partitions, cleanup and replication of a topic.
package struct TopicSettings: Hashable, Sendable {
    package var topic: Topic
    /// The number of partitions, at least 1.
    package var partitions: Int32
    package var cleanup: Cleanup
    /// The number of brokers that store each record, if the topic is created; nil: three,
    /// if there are so many brokers. `describeTopics` does not return it, but `inspect` does.
    package var replication: Int32?

    /// The records that the log deletes by itself. The offsets of other records do not change.
    package enum Cleanup: Hashable, Sendable {
        /// Deletes records that are older than the retention, by append time; nil: never.
        case delete(retention: Duration?)
        /// Deletes records if a later record has the same key, and tombstones some time after their
        /// append.
        case compact
    }

    package init(
        _ topic: Topic, partitions: Int32, cleanup: Cleanup, replication: Int32? = nil
    ) {
        self.topic = topic
        self.partitions = partitions
        self.cleanup = cleanup
        self.replication = replication
    }

    /// The eight topics with the settings that Muster needs, in the order of `Topic`. The journal
    /// keeps its records forever, inputs and quarantine 90 days, commands 7 days, heartbeats one
    /// hour. Views and snapshots are compacted.
    package static func standard(
        partitions: Int32, replication: Int32? = nil
    ) -> [TopicSettings] {
        Topic.allCases.map { topic in
            TopicSettings(
                topic, partitions: partitions, cleanup: standardCleanup(of: topic),
                replication: replication)
        }
    }

    private static func standardCleanup(of topic: Topic) -> Cleanup {
        let day = Duration.seconds(24 * 60 * 60)
        switch topic {
        case .events, .requests, .quarantine: return .delete(retention: day * 90)
        case .heartbeats: return .delete(retention: .seconds(60 * 60))
        case .journal: return .delete(retention: nil)
        case .commands: return .delete(retention: day * 7)
        case .members, .snapshots: return .compact
        }
    }
}

extension TopicSettings.Cleanup: CustomStringConvertible {
    package var description: String {
        switch self {
        case .delete(nil): "kept for ever"
        case .delete(let retention?): "deleted after \(retention.components.seconds) s"
        case .compact: "compacted"
        }
    }
}

extension [TopicSettings] {
    /// Checks that topics with these settings can be created if the topics `present` exist. The
    /// number of partitions and the kind of cleanup cannot change.
    ///
    /// - Throws: `topicDiffers`.
    package func check(against present: [TopicSettings], url: String) throws(LogError) {
        for wanted in self {
            guard let found = present.first(where: { $0.topic == wanted.topic }) else { continue }
            if found.partitions != wanted.partitions {
                throw .topicDiffers(
                    log: url, wanted.topic, found: "\(found.partitions) partitions",
                    wanted: "\(wanted.partitions)")
            }
            if (found.cleanup == .compact) != (wanted.cleanup == .compact) {
                throw .topicDiffers(
                    log: url, wanted.topic, found: "the cleanup \"\(found.cleanup)\"",
                    wanted: "\"\(wanted.cleanup)\"")
            }
        }
    }
}
