import Dispatch
package import MusterLog
package import MusterModel
import Synchronization

/// The connection of one process to a log. It can fail.
package final class FaultyLog: WrappedLog {
    package let base: any EventLog
    private let state = Mutex(State())
    private let queue = DispatchQueue(label: "muster.faulty-log")

    private struct State {
        /// The error of every read; nil: reading works.
        var readFailure: LogError?
        /// Only readers of this topic fail; nil: all readers.
        var failingTopic: Topic?
        var readFailures = 0
        /// How many of the next reads return nothing.
        var lateReads = 0
        /// The error of every append; nil: appending works.
        var appendFailure: LogError?
        var runs = AppendRuns()
    }

    package init(_ base: any EventLog) { self.base = base }

    /// Makes all readers of this connection fail with the error; nil: they work again.
    ///
    /// - Parameter topic: only readers of this topic fail; nil: all readers.
    package func failReads(with error: LogError?, of topic: Topic? = nil) {
        state.withLock { ($0.readFailure, $0.failingTopic) = (error, topic) }
    }

    /// Makes the next reads return nothing, as if a broker were slow.
    package func delayReads(_ count: Int) { state.withLock { $0.lateReads = count } }

    fileprivate func isLate() -> Bool {
        state.withLock { state in
            defer { state.lateReads = max(0, state.lateReads - 1) }
            return state.lateReads > 0
        }
    }

    /// Makes all appends to this connection fail with the error; nil: they work again.
    package func failAppends(with error: LogError?) {
        state.withLock { $0.appendFailure = error }
    }

    /// The number of failed reads.
    package var readFailures: Int { state.withLock { $0.readFailures } }

    /// Throws the current error if a reader of these topics must fail.
    fileprivate func checkReading(_ topics: Set<Topic>) throws(LogError) {
        try state.withLock { state throws(LogError) in
            guard let failure = state.readFailure,
                state.failingTopic.map(topics.contains) ?? true
            else { return }
            state.readFailures += 1
            throw failure
        }
    }

    package func submit(_ record: NewRecord, completion: @escaping AppendCompletion) {
        let failure = state.withLock { state in
            let failure = state.appendFailure ?? state.runs.refusal(of: record)
            if let failure { state.runs.noteFailure(of: record, failure) }
            return failure
        }
        if let failure { return queue.async { completion(.failure(failure)) } }
        base.submit(record, completion: completion)
    }

    package func makeReader() async throws(LogError) -> any LogReader {
        FaultyReader(try await base.makeReader(), of: self)
    }
}

private final class FaultyReader: LogReader {
    private let base: any LogReader
    private let log: FaultyLog
    private let topics = Mutex<Set<Topic>>([])

    init(_ base: any LogReader, of log: FaultyLog) {
        self.base = base
        self.log = log
    }

    func assign(_ partition: TopicPartition, from offset: Offset) {
        topics.withLock { _ = $0.insert(partition.topic) }
        base.assign(partition, from: offset)
    }

    func unassign(_ partition: TopicPartition) { base.unassign(partition) }

    func next(max: Int, waitingUpTo limit: Duration) async throws(LogError) -> [RecordBatch] {
        try log.checkReading(topics.withLock { $0 })
        if log.isLate() { return [] }
        return try await base.next(max: max, waitingUpTo: limit)
    }

    func close() async { await base.close() }
}
