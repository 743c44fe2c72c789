internal import MusterModel

// The partitions of a server that is controller and broker. It keeps them when it loses its vote.
extension KafkaConnection {
    private static let inSyncMin = "min.insync.replicas"
    private static let unclean = "unclean.leader.election.enable"

    /// The partitions with a replica on a broker, as any broker of its cluster knows them.
    func partitions(on broker: Int32, of cluster: String) throws(KafkaProblem) -> [KafkaPartition] {
        let own = try allPartitions(of: cluster).filter { $0.replicas.contains(broker) }
        if own.isEmpty { return [] }
        let topics = Dictionary(grouping: own, by: \.topic)
        let keys = [Self.inSyncMin, Self.unclean]
        var found: [KafkaPartition] = []
        for topic in try settings(keys, of: .topic, named: topics.keys.sorted()) {
            // It was deleted a moment ago.
            if topic.code == KafkaError.unknownTopic { continue }
            let rules = try Self.rules(in: topic)
            for var partition in topics[topic.name] ?? [] {
                partition.settings = rules
                found.append(partition)
            }
        }
        return found
    }

    /// The topics on this broker that the user may not describe.
    func hiddenTopics(of cluster: String) throws(KafkaProblem) -> Set<String> {
        let stored = try StoredTopics(asking: self).names
        let unlisted = stored.subtracting(try allPartitions(of: cluster).map(\.topic))
        if unlisted.isEmpty { return [] }
        // A topic may have been deleted between the two answers.
        return unlisted.intersection(try StoredTopics(asking: self).names)
    }

    /// Nil if the user may not read them.
    private static func rules(in topic: DescribedSettings) throws(KafkaProblem)
        -> KafkaPartition.TopicRules?
    {
        if topic.code == KafkaError.topicNotAuthorized { return nil }
        if topic.code != KafkaError.none { throw KafkaError.problem(topic.code, topic.message) }
        guard let count = topic.values[inSyncMin].flatMap({ Int($0) }) else {
            throw .failed("it tells no \(inSyncMin) of the topic \(topic.name)")
        }
        return KafkaPartition.TopicRules(
            inSyncMin: count, electsUncleanLeaders: topic.values[unclean] == "true")
    }

    private func allPartitions(of cluster: String) throws(KafkaProblem) -> [KafkaPartition] {
        try abilities.require(.metadata)
        var answer = try call(.metadata) { request in
            // All topics. None is created, and no permissions are listed.
            request.length(nil)
            request.bool(false)
            request.bool(false)
            request.end()
        }
        let _: Int32 = try answer.number()
        _ = try answer.list { entry throws(KafkaProblem) in
            let _: (id: Int32, host: String?, port: Int32, rack: String?) = try (
                entry.number(), entry.text(), entry.number(), entry.text()
            )
            try entry.end()
        }
        guard try answer.text() == cluster else {
            throw .failed("it belongs to another Kafka cluster")
        }
        let _: Int32 = try answer.number()
        return Array(try answer.list(Self.readTopic).joined())
    }

    private static func readTopic(_ entry: inout AnswerBytes) throws(KafkaProblem)
        -> [KafkaPartition]
    {
        let head: (error: Int16, name: String?, id: StoreID, isInternal: Bool) = try (
            entry.number(), entry.text(), entry.directory(), entry.bool()
        )
        let partitions = try entry.list { part throws(KafkaProblem) in
            try partition(&part, of: head.name ?? "")
        }
        let _: Int32 = try entry.number()
        try entry.end()
        return partitions
    }

    private static func partition(_ entry: inout AnswerBytes, of topic: String) throws(KafkaProblem)
        -> KafkaPartition
    {
        func nodes() throws(KafkaProblem) -> [Int32] {
            try entry.list { id throws(KafkaProblem) in try id.number() }
        }
        let head: (error: Int16, index: Int32, leader: Int32, epoch: Int32) = try (
            entry.number(), entry.number(), entry.number(), entry.number()
        )
        let (replicas, inSync, _) = try (nodes(), nodes(), nodes())
        try entry.end()
        return KafkaPartition(topic: topic, index: head.index, replicas: replicas, inSync: inSync)
    }
}
