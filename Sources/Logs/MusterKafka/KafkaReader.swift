import Dispatch
import MusterLog
import MusterRuntime
import MusterValues
import Synchronization

/// A reader with its own consumers. They are used only on the reader's queue. `assign` and
/// `unassign` store the change for that queue and ring the bell.
///
/// `next` reads the message queues until they are empty. Then it sleeps on a pipe. librdkafka
/// writes to the pipe when a queue gets a message.
final class KafkaReader: LogReader {
    private let access: KafkaAccess
    private let purpose: ReaderPurpose
    private let bell = WakePipe()
    private let queue = DispatchQueue(label: "muster.kafka.reader")
    private let consumers: KafkaConsumers
    private let state = Mutex(State())

    private struct State {
        /// Partitions with the offset to read from; nil: stop reading the partition.
        var changes: [(TopicPartition, Offset?)] = []
        var isClosed = false
        var failure: LogError?
    }

    init(_ access: KafkaAccess, for purpose: ReaderPurpose) {
        self.access = access
        self.purpose = purpose
        consumers = KafkaConsumers(access.query, bell: bell, for: purpose)
    }

    var isClosed: Bool { state.withLock { $0.isClosed } }

    func assign(_ partition: TopicPartition, from offset: Offset) { queueChange(partition, offset) }

    func unassign(_ partition: TopicPartition) { queueChange(partition, nil) }

    private func queueChange(_ partition: TopicPartition, _ offset: Offset?) {
        state.withLock { $0.changes.append((partition, offset)) }
        bell.ring()
        // If no `next` runs, the consumers would otherwise continue to fetch records.
        queue.async { [self] in applyChanges() }
    }

    private func applyChanges() {
        let changes = state.withLock { state in
            defer { state.changes = [] }
            return state.isClosed ? [] : state.changes
        }
        for (partition, offset) in changes {
            if let offset {
                consumers.assign(partition, from: offset)
            } else {
                consumers.unassign(partition)
            }
        }
    }

    func next(max: Int, waitingUpTo limit: Duration) async throws(LogError) -> [RecordBatch] {
        let deadline = ContinuousClock.now + limit
        let isCancelled = Latch()
        let result = await withTaskCancellationHandler {
            await queue.answer { [self] in
                Result { () throws(LogError) in try read(max, until: deadline, isCancelled) }
            }
        } onCancel: {
            isCancelled.open()
            bell.ring()
        }
        // A reader of history may try topics that its user may not read. That is no fault of the log.
        if purpose == .following, case .failure(let error) = result {
            access.note(error.fault, in: .reading)
        }
        return try result.get()
    }

    /// Makes the next read fail with this error, even if records are available.
    func fail(_ error: LogError) {
        state.withLock { $0.failure = error }
        bell.ring()
    }

    func close() async {
        state.withLock { $0.isClosed = true }
        bell.ring()
        await queue.answer { [consumers] in consumers.close() }
    }

    private func read(
        _ max: Int, until deadline: ContinuousClock.Instant, _ isCancelled: Latch
    ) throws(LogError) -> [RecordBatch] {
        while !isCancelled.isOpen {
            let current = state.withLock { state in
                defer { state.failure = nil }
                return state
            }
            if current.isClosed { throw .closed(log: access.query.options.url) }
            consumers.move(to: access.query)
            applyChanges()
            if let failure = current.failure { throw failure }
            let batches = try consumers.next(max: max, until: min(deadline, .now + .seconds(1)))
            if !batches.isEmpty || ContinuousClock.now >= deadline { return batches }
        }
        return []
    }
}
