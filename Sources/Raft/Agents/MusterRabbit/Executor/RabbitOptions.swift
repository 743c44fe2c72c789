package import MusterModel
package import MusterWire

/// How the agent of a broker reaches it.
package struct RabbitOptions: Sendable {
    /// The Erlang name of the broker, which is also the name of its node.
    package var node: NodeID
    package var cookie: ErlangCookie
    package var disk: RabbitDisk
    /// The port at which the broker listens for other brokers; nil: `epmd` knows it.
    package var port: UInt16?
    /// The file with the TLS options of connections between brokers; nil without TLS.
    package var security: String?
    /// The nodes that the members view has at this moment.
    package var roster: @Sendable () async throws -> SortedMap<NodeID, MemberRecord>
    /// How long a broker may take to answer after its start.
    package var startLimit: Duration = .seconds(120)

    package init(
        node: NodeID, cookie: ErlangCookie, disk: RabbitDisk,
        roster: @escaping @Sendable () async throws -> SortedMap<NodeID, MemberRecord>
    ) {
        self.node = node
        self.cookie = cookie
        self.disk = disk
        self.roster = roster
    }

    /// A queue keeps learners until somebody promotes them. RabbitMQ 3.10 has none.
    static func capabilities(hasLearners: Bool, reconciles: Bool) -> Capabilities {
        var capabilities = Capabilities(
            seed: .raft, learnersMax: hasLearners ? 16 : 0, demote: hasLearners, transfer: true,
            sharesServer: true)
        capabilities.reconciles = reconciles
        return capabilities
    }
}
