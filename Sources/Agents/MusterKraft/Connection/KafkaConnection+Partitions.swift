internal import MusterModel

// The partitions of a server that is controller and broker. It keeps them when it loses its vote.
extension KafkaConnection {
    /// The partitions with a replica on a broker, as any broker of its cluster knows them.
    func partitions(on broker: Int32, of cluster: String) throws(KafkaProblem) -> [ProtectedGroups]
    {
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
        return try answer.list(Self.readTopic).joined().filter {
            $0.isOn(KraftSeat.node(of: broker))
        }
    }

    private static func readTopic(_ entry: inout AnswerBytes) throws(KafkaProblem)
        -> [ProtectedGroups]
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
        -> ProtectedGroups
    {
        func nodes() throws(KafkaProblem) -> [NodeID] {
            try entry.list { id throws(KafkaProblem) in KraftSeat.node(of: try id.number()) }
        }
        let head: (error: Int16, index: Int32, leader: Int32, epoch: Int32) = try (
            entry.number(), entry.number(), entry.number(), entry.number()
        )
        let (replicas, inSync, _) = try (nodes(), nodes(), nodes())
        try entry.end()
        // Kafka needs no majority: one of two replicas goes on alone.
        var group = ProtectedGroups(
            "\(topic)-\(head.index)", copies: inSync,
            behind: replicas.filter { !inSync.contains($0) }, needed: replicas.count == 2 ? 1 : nil)
        group.outlivesRemoval = true
        return group
    }
}
