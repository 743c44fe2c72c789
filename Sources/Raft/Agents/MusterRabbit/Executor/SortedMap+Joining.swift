package import MusterModel
internal import MusterWire

// Which broker a new one joins. Another broker that is alone and has no queue may be new itself.

extension MemberRecord {
    /// Whether it certainly is in the cluster that new brokers join.
    var hasQueue: Bool { groups.contains { $0.role != nil } }
}

extension SortedMap<NodeID, MemberRecord> {
    /// The brokers in the cluster besides this one. Those with queues are first. One that is being removed
    /// may still lead a queue.
    func others(than own: NodeID) -> [MemberRecord] {
        let others = filter { ($1.membership == .member || $1.hasQueue) && $0 != own }.map(\.value)
        return others.filter(\.hasQueue) + others.filter { !$0.hasQueue }
    }

    /// Asks the other members until one is certainly in the cluster.
    ///
    /// - Parameter look: what a broker says; nil if it does not answer.
    /// - Returns: nil if there is no other member.
    package func brokerToJoin(
        from own: NodeID, look: (NodeID) async -> BrokerSight?
    ) async throws(ErlangProblem) -> (node: NodeID, sight: BrokerSight)? {
        let others = others(than: own)
        if others.isEmpty { return nil }
        var single: (NodeID, BrokerSight)?
        for other in others {
            guard let sight = await look(other.node) else { continue }
            if sight.nodes.count > 1 || !sight.queues.isEmpty { return (other.node, sight) }
            single = single ?? (other.node, sight)
        }
        // If there are no queues, it may be the whole cluster.
        if let single, !others.contains(where: \.hasQueue) { return single }
        throw .absent("no other broker of the cluster answers")
    }
}
