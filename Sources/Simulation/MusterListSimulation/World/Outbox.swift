internal import MusterModel
internal import MusterTesting

/// The events of a service on their way to the log. They reach it in their order, also across an outage.
///
/// Events about one node take any partition, so a manager can read them in another order. An event about
/// another node waits until such events are decided, because no rule orders the events of different nodes.
struct Outbox {
    struct Entry {
        let event: ListInput
        let process: Int
        /// Empty if the event says nothing new about the life of the process.
        var signals: [ProcessHistory.Signal] = []
    }

    private struct Sent {
        let at: Timestamp
        let event: ListInput
        let node: String
        let isOnOtherPartition: Bool
    }

    /// How many events change the partition, in thousandths.
    var partitionChanges = 0
    private var waiting: [Entry] = []
    private var sent: [Sent] = []
    /// So many of the sent events are decided.
    private var decidedCount = 0
    private var dice: SeededGenerator

    init(seed: UInt64) { dice = SeededGenerator(seed: seed) }

    var isEmpty: Bool { waiting.isEmpty }

    mutating func add(_ entry: Entry) { waiting.append(entry) }

    /// Notes that the managers have decided all events so far.
    mutating func noteDecided() { decidedCount = sent.count }

    /// Appends what may go now.
    mutating func flush(to stage: ListStage, _ history: inout ClusterHistory) throws {
        if stage.isLogAway || waiting.isEmpty { return }
        while let entry = waiting.first {
            let node = history.processes[entry.process].name
            // Until a cluster is a list, nothing remembers an event that has overtaken its `nodeUp`.
            let isList = !history.published.nodeRecords.isEmpty
            guard let isOnOtherPartition = isList ? partition(forEventAbout: node) : false else {
                return
            }
            // Only the time orders events on different partitions.
            if let last = sent.last, last.isOnOtherPartition != isOnOtherPartition,
                last.at == stage.now
            {
                try stage.wait(.milliseconds(1))
            }
            try stage.append(entry.event, toOtherPartition: isOnOtherPartition)
            history.processes[entry.process].signals += entry.signals.map { (stage.now, $0) }
            sent.append(
                Sent(
                    at: stage.now, event: entry.event, node: node,
                    isOnOtherPartition: isOnOtherPartition))
            waiting.removeFirst()
        }
    }

    /// Sends an earlier event again, with its id. It changes the partition only if its original is decided.
    mutating func repeatEvent(on stage: ListStage) throws {
        if stage.isLogAway || sent.isEmpty { return }
        let place = dice.pick(sent.count)
        let changes = place < decidedCount && dice.happens(perMille: 500)
        try stage.append(
            sent[place].event, toOtherPartition: sent[place].isOnOtherPartition != changes)
    }

    /// - Returns: whether the event takes the other partition; nil if it has to wait.
    private mutating func partition(forEventAbout node: String) -> Bool? {
        let open = sent[decidedCount...]
        guard let last = open.last else { return dice.happens(perMille: partitionChanges) }
        if open.allSatisfy({ $0.node == node }) {
            return last.isOnOtherPartition != dice.happens(perMille: partitionChanges)
        }
        let isOrdered = open.allSatisfy { $0.isOnOtherPartition == last.isOnOtherPartition }
        return isOrdered ? last.isOnOtherPartition : nil
    }
}
