import Dispatch
package import MusterValues
import Synchronization

/// A log in memory. Each object represents one user of a `MemoryStore`.
package final class MemoryLog: EventLog {
    package let url: String
    package let store: MemoryStore
    private let handle = Mutex(Handle())

    private struct Handle {
        var isClosed = false
        var runs = AppendRuns()
        var readers: [MemoryReader] = []
        var streams: [AsyncStream<Set<Int32>>.Continuation] = []
    }

    package init(_ store: MemoryStore, url: String = "memory:") {
        self.store = store
        self.url = url
    }

    package func submit(_ record: NewRecord, completion: @escaping AppendCompletion) {
        handle.withLock { handle in
            let refusal: LogError? =
                handle.isClosed ? .closed(log: url) : handle.runs.refusal(of: record)
            let result: Result<Appended, LogError> =
                refusal.map { .failure($0) } ?? store.append(record, url: url)
            if case .failure(let error) = result { handle.runs.noteFailure(of: record, error) }
            store.completions.async { completion(result) }
        }
    }

    package func makeReader() async throws(LogError) -> any LogReader {
        let reader = MemoryReader(store, url: url)
        let isClosed = handle.withLock { handle in
            if !handle.isClosed { handle.readers.append(reader) }
            return handle.isClosed
        }
        if isClosed { throw .closed(log: url) }
        return reader
    }

    package func readOne(_ position: Position) async throws(LogError) -> LogRecord? {
        try look(at: position.partition) { records in
            records.range.contains(position.offset) ? records[Int(position.offset.value)] : nil
        }
    }

    package func range(of partition: TopicPartition) async throws(LogError) -> Range<Offset> {
        try look(at: partition) { $0.range }
    }

    package func offset(of partition: TopicPartition, since moment: Timestamp)
        async throws(LogError) -> Offset?
    {
        try look(at: partition) { records in
            records.first { $0.appended >= moment }?.position.offset
        }
    }

    package var library: String { "memory" }

    package func createTopics(_ topics: [TopicSettings]) async throws(LogError) {
        try checkOpen()
        try store.create(topics, url: url)
    }

    package func describeTopics() async throws(LogError) -> [TopicSettings] {
        try checkOpen()
        return store.state.withLock { $0.topics }
    }

    package func assignments(group: String, member: String) -> AsyncStream<Set<Int32>> {
        let (stream, continuation) = AsyncStream.makeStream(of: Set<Int32>.self)
        handle.withLock { handle in
            if handle.isClosed { return continuation.finish() }
            let id = store.join(group: group, name: member, continuation)
            continuation.onTermination = { [store] _ in store.leave(id) }
            handle.streams.append(continuation)
        }
        return stream
    }

    package func close() async {
        let before = handle.withLock { handle in
            defer { handle = Handle(isClosed: true) }
            return handle
        }
        for reader in before.readers { await reader.close() }
        for stream in before.streams { stream.finish() }
        await withCheckedContinuation { waiting in
            store.completions.async { waiting.resume() }
        }
    }

    private func checkOpen() throws(LogError) {
        if handle.withLock({ $0.isClosed }) { throw .closed(log: url) }
    }

    private func look<Answer: Sendable>(
        at partition: TopicPartition, _ body: @Sendable ([LogRecord]) -> Answer
    ) throws(LogError) -> Answer {
        try checkOpen()
        let answer = store.state.withLock { $0.partitions[partition].map(body) }
        guard let answer else { throw .topicMissing(log: url, partition) }
        return answer
    }
}
