package import MusterModel

/// Something that agents keep in RabbitMQ for each other. It changes no queue and no member.
package enum BrokerNote: Hashable, Sendable {
    case disks([DiskRecords.Edit])
    /// The same for a new disk of the own broker. It is written only if no queue has a member there.
    case newDisk([DiskRecords.Edit])
    /// Streams that are whole again lose the mark of their loss.
    case endOfLosses
}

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
