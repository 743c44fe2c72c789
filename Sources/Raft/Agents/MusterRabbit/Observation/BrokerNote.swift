/// Something that agents keep in RabbitMQ for each other. It changes no queue and no member.
package enum BrokerNote: Hashable, Sendable {
    case disks([DiskRecords.Edit])
    /// The same for a new disk of the own broker. It is written only if no queue has a member there.
    case newDisk([DiskRecords.Edit])
    /// Streams that are whole again lose the mark of their loss.
    case endOfLosses
}
