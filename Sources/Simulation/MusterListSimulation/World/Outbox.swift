internal import MusterModel

/// The events of a service on their way to the log. They keep their order, also across an outage.
struct Outbox {
    struct Entry {
        let event: ListInput
        let node: String
        /// Nil if the event says nothing new about the life of the node.
        var signal: NodeHistory.Signal?
        var takesOtherPartition = false
    }

    private(set) var waiting: [Entry] = []
    private(set) var sent: [(at: Timestamp, entry: Entry)] = []

    mutating func add(_ entry: Entry) { waiting.append(entry) }

    /// Appends all that waits, unless the log is away.
    mutating func flush(to stage: ListStage, _ history: inout ClusterHistory) throws {
        if stage.isLogAway { return }
        for entry in waiting {
            try stage.append(entry.event, toOtherPartition: entry.takesOtherPartition)
            if let signal = entry.signal { history[entry.node].signals.append((stage.now, signal)) }
            sent.append((stage.now, entry))
        }
        waiting = []
    }
}
