internal import MusterModel

extension LocalNode {
    /// The cluster, for findings and all other requests; nil if standalone. `run` closes it at its end.
    public var cluster: Cluster? { feed.map { Cluster($0) } }

    /// The status of all nodes. A standalone node is its only member.
    public func membership() async throws -> Membership {
        guard let feed else { return Membership(alone: node, in: id) }
        return try await ClientError.translating {
            try await ViewFollower<AnyNodeRecord>(feed).membership
        }
    }

    /// Asks to add another node, which has to be up. Its data may be overwritten.
    ///
    /// Without a role, the node gets the one that it has announced.
    public func add(
        _ name: String, as role: NodeRole? = nil, because reason: String = "",
        waitingUpTo limit: Duration = .seconds(30)
    ) async throws -> Answer {
        let announced = try await membership().node(name)?.role
        return try await ask(.add(name, as: role ?? announced ?? .voter), reason, limit)
    }

    /// Asks to remove a node.
    public func remove(
        _ name: String, because reason: String = "", waitingUpTo limit: Duration = .seconds(30)
    ) async throws -> Answer {
        try await ask(.remove(name), reason, limit)
    }

    private func ask(_ wish: MembershipChange, _ reason: String, _ limit: Duration) async throws
        -> Answer
    {
        if let cluster {
            return try await cluster.ask(wish, because: reason, as: node.name, waitingUpTo: limit)
        }
        var answer = Answer(id: "")
        answer.outcome = .completed
        return answer
    }
}
