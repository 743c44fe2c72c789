package import MusterModel
package import MusterWire

/// How the agent of a Kafka controller reaches it.
package struct KraftOptions: Sendable {
    /// The listener of the node's own controller.
    package var controller: KafkaAddress
    /// A listener of its broker, if the server is both and its partitions are protected.
    package var broker: KafkaAddress?
    package var security = KafkaSecurity()
    /// The nodes that the members view has at this moment.
    package var roster: @Sendable () async throws -> SortedMap<NodeID, MemberRecord>
    /// The time limit of one connection.
    package var limit: Duration = .seconds(5)
    /// How long a controller may take to answer after its start.
    package var startLimit: Duration = .seconds(90)

    package init(
        controller: KafkaAddress,
        roster: @escaping @Sendable () async throws -> SortedMap<NodeID, MemberRecord>
    ) {
        self.controller = controller
        self.roster = roster
    }

    /// The name of the controllers' Raft group.
    package static let group = GroupID(unchecked: "controllers")

    /// Any running controller reads the log without being added, so there may be many learners. A
    /// voter that is removed is no learner afterwards, even while it runs.
    static let capabilities = Capabilities(
        seed: .raft, learnersMax: 16, demote: false, transfer: false,
        configurationVersion: .readPoint, removesLeader: true)
}
