import MusterLog
import MusterRuntime
import MusterValues
import Synchronization

/// A reader with its own connection and thread.
///
/// The thread reads the next batches while the caller uses the previous ones. If a reader has
/// caught up, the writing thread of this process reads for it, directly after the commit. This
/// saves waking a thread, and the pages are still in the cache.
final class SQLiteReader: LogReader {
    private let file: LogFile
    private let readers: ReaderList
    private let state = Mutex(ReaderState())
    private let bell = WakePipe()
    private let ended = Latch()

    init(_ file: LogFile, readers: ReaderList) {
        self.file = file
        self.readers = readers
    }

    /// Opens the file and starts the thread.
    func start() async throws(LogError) {
        let result: Result<Void, LogError> = await withCheckedContinuation { waiting in
            BlockingThread.start { [self] in
                do throws(LogError) {
                    let table = try LogTable.withHeartbeats(file.openForReading())
                    waiting.resume(returning: .success(()))
                    run(ReaderScan(table), ChangeWatch(bell, walPath: table.database.walPath))
                } catch {
                    waiting.resume(returning: .failure(error))
                }
                end()
            }
        }
        try result.get()
    }

    func assign(_ partition: TopicPartition, from offset: Offset) {
        state.withLock { $0.assign(partition, from: offset) }
        bell.ring()
    }

    func unassign(_ partition: TopicPartition) {
        state.withLock { $0.unassign(partition) }
    }

    func next(max: Int, waitingUpTo limit: Duration) async throws(LogError) -> [RecordBatch] {
        let deadline = ContinuousClock.now + limit
        let result = await withTaskCancellationHandler {
            await withCheckedContinuation { waiting in
                ask(ReaderState.Request(max: max, deadline: deadline, waiting: waiting))
            }
        } onCancel: {
            answer(.success([]))
        }
        return try result.get()
    }

    func close() async {
        readers.remove(self)
        state.withLock { state in
            state.positions.isClosed = true
            state.ready = []
        }
        bell.ring()
        await ended.wait()
    }

    /// Called after a commit of this process.
    func ring() {
        if state.withLock({ $0.request != nil }) { bell.ring() }
    }

    /// Answers the request with the available batches, or stores it until there are some.
    private func ask(_ request: ReaderState.Request) {
        let isMoreWanted = state.withLock { state in
            if state.positions.isClosed {
                request.waiting.resume(returning: .failure(.closed(log: file.url)))
                return false
            }
            precondition(state.request == nil, "two tasks use one reader")
            let ready = state.takeReady(request.max)
            // If the task was cancelled before, nobody would answer a stored request.
            if ready.isEmpty, !Task.isCancelled {
                state.request = request
                return true
            }
            request.waiting.resume(returning: .success(ready))
            return !state.isCaughtUp
        }
        if isMoreWanted { bell.ring() }
    }

    /// Answers the waiting request, if there is one.
    private func answer(_ result: Result<[RecordBatch], LogError>) {
        state.withLock { $0.request.take() }?.waiting.resume(returning: result)
    }

    private func end() {
        state.withLock { $0.positions.isClosed = true }
        answer(.failure(.closed(log: file.url)))
        ended.open()
    }
}

extension SQLiteReader {
    private func run(_ scan: ReaderScan, _ watch: ChangeWatch) {
        var scan = scan
        while true {
            switch state.withLock({ $0.step() }) {
            case .end: return
            case .idle: bell.wait(atMost: nil)
            case .scan(let look):
                let result = Result { () throws(LogError) in
                    try scan.next(look.positions, generation: look.generation, max: look.max)
                }
                if deliver(result, of: look) { continue }
                watch.wait(for: look.positions, atMost: look.deadline - ContinuousClock.now)
            }
        }
    }

    /// Delivers the result of a search. Returns false if nothing was found and a request still
    /// waits.
    private func deliver(_ result: Result<[RecordBatch], LogError>, of look: ReaderState.Look)
        -> Bool
    {
        let (answered, goesOn) = state.withLock { $0.deliver(result, of: look) }
        answered?.waiting.resume(returning: result)
        return goesOn
    }

    /// Reads new records for this reader. The writing thread calls this after a commit.
    ///
    /// - Parameters:
    ///   - table: the writer's connection.
    ///   - ends: the partitions of the commit, and their new ends.
    func serve(from table: LogTable, _ ends: [TopicPartition: Int64]) {
        guard let look = state.withLock({ $0.lookToServe(ends) }) else { return ring() }
        if look.positions.isEmpty { return }
        do throws(LogError) {
            var batches: [RecordBatch] = []
            for position in look.positions {
                if let batch = try table.read(position, max: look.max, bytes: 64 << 10) {
                    batches.append(batch)
                }
            }
            if batches.isEmpty || !deliver(.success(batches), of: look) { return bell.ring() }
            let isWhole = batches.allSatisfy { batch in
                ends[batch.partition].map { Int64(batch.next.value) >= $0 } ?? false
            }
            if isWhole { state.withLock { $0.isCaughtUp = true } }
        } catch {
            // The reader's own thread meets the same error and reports it.
            bell.ring()
        }
    }
}
