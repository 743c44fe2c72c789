/// The topics that have a partition on the disks of a broker.
///
/// Kafka silently leaves a topic out of its metadata if the user may not describe that topic. This list has
/// all topics, and needs only the permission to describe the cluster.
struct StoredTopics {
    let names: Set<String>

    init(asking connection: KafkaConnection) throws(KafkaProblem) {
        try connection.abilities.require(.describeLogDirs)
        var answer = try connection.call(.describeLogDirs) { request in
            // All topics.
            request.length(nil)
            request.end()
        }
        let head: (throttle: Int32, error: Int16) = try (answer.number(), answer.number())
        if head.error != KafkaError.none { throw KafkaError.problem(head.error, nil) }
        names = Set(try answer.list(Self.readDirectory).joined())
    }

    /// A directory with an error lists no topics. Its replicas are offline, so no partition relies on them.
    private static func readDirectory(_ entry: inout AnswerBytes) throws(KafkaProblem) -> [String] {
        let _: (error: Int16, path: String?) = try (entry.number(), entry.text())
        let topics = try entry.list(readTopic)
        try entry.end()
        return topics
    }

    private static func readTopic(_ entry: inout AnswerBytes) throws(KafkaProblem) -> String {
        let name = try entry.text()
        _ = try entry.list { partition throws(KafkaProblem) in
            let _: (index: Int32, size: Int64, lag: Int64, isFuture: Bool) = try (
                partition.number(), partition.number(), partition.number(), partition.bool()
            )
            try partition.end()
        }
        try entry.end()
        return name ?? ""
    }
}
