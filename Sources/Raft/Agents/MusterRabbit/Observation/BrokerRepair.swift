package import MusterModel

/// A change of RabbitMQ's cluster that completes a removal. It begins when the journal has its announcement.
package struct BrokerRepair: Hashable, Sendable {
    package var action: Action
    package var announcement: NodeProblem

    /// What the agent does.
    package enum Action: Hashable, Sendable {
        /// Takes a removed broker out of its streams and out of RabbitMQ's cluster.
        case dismiss(NodeID, accepting: AcceptedRisks)
        /// Gives the streams that have lost a replica another one on these brokers.
        case replaceReplicas(on: [NodeID])
    }
}
