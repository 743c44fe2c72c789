import MusterRuntime
import MusterValues
import Synchronization

/// Reads a `MemoryStore`. Copies its records into batches.
final class MemoryReader: LogReader {
    private let store: MemoryStore
    private let url: String
    /// Wakes `next`.
    private let bell = Mailbox<Void>()
    private let state = Mutex(ReaderPositions())

    init(_ store: MemoryStore, url: String) {
        self.store = store
        self.url = url
        store.state.withLock { $0.bells[ObjectIdentifier(self)] = bell }
    }

    func assign(_ partition: TopicPartition, from offset: Offset) {
        state.withLock { $0.assign(partition, from: offset) }
        bell.send(())
    }

    func unassign(_ partition: TopicPartition) {
        state.withLock { $0.unassign(partition) }
    }

    func next(max: Int, waitingUpTo limit: Duration) async throws(LogError) -> [RecordBatch] {
        let deadline = ContinuousClock.now + limit
        while true {
            let batches = try take(max)
            if !batches.isEmpty || .now >= deadline || Task.isCancelled { return batches }
            _ = await bell.next(until: deadline)
        }
    }

    func close() async {
        state.withLock { $0.isClosed = true }
        store.state.withLock { _ = $0.bells.removeValue(forKey: ObjectIdentifier(self)) }
        bell.send(())
    }

    private func take(_ max: Int) throws(LogError) -> [RecordBatch] {
        try state.withLock { positions throws(LogError) in
            if positions.isClosed { throw .closed(log: url) }
            var batches: [RecordBatch] = []
            var left = max
            for position in positions.inTurn() where left > 0 {
                let partition = store.state.withLock { $0.partitions[position.partition] }
                guard let partition else { throw .topicMissing(log: url, position.partition) }
                if position.offset > partition.range.upperBound {
                    // The positions have not moved, so the records found in earlier partitions are
                    // read again after the error.
                    throw .offsetOutOfRange(position, kept: partition.range)
                }
                let records = partition[Int(position.offset.value)...].prefix(left)
                if records.isEmpty { continue }
                batches.append(
                    .copying(Array(records), of: position.partition, start: position.offset))
                left -= records.count
            }
            for batch in batches { positions.advance(batch.partition, to: batch.next) }
            return batches
        }
    }
}
