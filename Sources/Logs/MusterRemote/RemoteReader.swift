import MusterFormat
import MusterLog
import MusterRuntime
import MusterValues
import Synchronization

/// Reads with requests that wait at the server. Each names its positions, so any server can answer it.
///
/// At the end of its partitions, a request outlasts the call of `next` that began it. So an idle reader
/// asks only six times a minute, whatever its caller's time limit is.
final class RemoteReader: LogReader {
    private let servers: LogServers
    /// Wakes `next`.
    private let bell = Mailbox<Void>()
    private let state: Mutex<State>

    private struct State {
        var positions = ReaderPositions()
        /// The log that the positions belong to; nil before its first answer.
        var generation: Hash?
        /// Counts the changes of the assignment. Answers from before a change are dropped.
        var assignment = 0
        var request: Task<Void, Never>?
        var answer: Result<LogAnswer, LogError>?
        var isFollowing = false
        /// The wait of the last request. It grows, so that a short-lived reader leaves no long one.
        var wait = Duration.zero
    }

    init(_ servers: LogServers) {
        self.servers = servers
        state = Mutex(State(generation: servers.generation))
    }

    var isClosed: Bool { state.withLock { $0.positions.isClosed } }

    func assign(_ partition: TopicPartition, from offset: Offset) {
        change { $0.assign(partition, from: offset) }
    }

    func unassign(_ partition: TopicPartition) { change { $0.unassign(partition) } }

    func close() async { change { $0.isClosed = true } }

    private func change(_ body: (inout ReaderPositions) -> Void) {
        let request = state.withLock { state in
            // A reader without partitions is as good as a new one.
            if state.positions.all.isEmpty { state.generation = servers.generation }
            body(&state.positions)
            state.assignment += 1
            (state.answer, state.isFollowing, state.wait) = (nil, false, .zero)
            return state.request.take()
        }
        request?.cancel()
        bell.send(())
    }

    func next(max: Int, waitingUpTo limit: Duration) async throws(LogError) -> [RecordBatch] {
        let deadline = ContinuousClock.now + limit
        while true {
            if let batches = try take(), !batches.isEmpty || .now >= deadline { return batches }
            if Task.isCancelled { return [] }
            let isBehind = ask(max: max, wait: deadline - .now)
            // Callers take an empty result for the end, so a slow network must not cause one.
            if !isBehind && .now >= deadline { return [] }
            _ = await bell.next(until: isBehind ? nil : deadline)
        }
    }

    /// The batches of the answer that has arrived; nil if none has.
    private func take() throws(LogError) -> [RecordBatch]? {
        try state.withLock { state throws(LogError) in
            if state.positions.isClosed { throw .closed(log: servers.url) }
            guard let result = state.answer.take() else { return nil }
            state.request = nil
            let answer = try result.get()
            (state.generation, state.isFollowing) = (answer.generation, answer.isAtEnd)
            let starts = state.positions.all
            return answer.batches.compactMap { batch in
                let (partition, next) = (batch.next.partition, batch.next.offset)
                state.positions.advance(partition, to: next)
                return starts.first { $0.partition == partition }.map {
                    .copying(batch.records, of: partition, start: $0.offset, next: next)
                }
            }
        }
    }

    /// Begins a request, unless one is in progress.
    ///
    /// - Returns: whether the log may have records that were not read.
    private func ask(max: Int, wait: Duration) -> Bool {
        state.withLock { state in
            if state.positions.all.isEmpty || state.positions.isClosed { return false }
            if state.request != nil { return !state.isFollowing }
            let grown = state.isFollowing ? state.wait * 2 : .zero
            state.wait = min(LogQuestion.waitMax, Swift.max(wait + .milliseconds(1), grown))
            var question = LogQuestion.zero
            (question.positions, question.generation) = (state.positions.inTurn(), state.generation)
            (question.max, question.wait) = (UInt32(clamping: max), state.wait)
            question.isFollowing = state.isFollowing
            state.request = Task.detached { [question, assignment = state.assignment] in
                await self.fetch(question, assignment)
            }
            return !state.isFollowing
        }
    }

    private func fetch(_ question: LogQuestion, _ assignment: Int) async {
        let answer: Result<LogAnswer, LogError>
        do {
            answer = .success(try await servers.ask(.fetch, question))
        } catch {
            answer = .failure(error)
        }
        state.withLock { if $0.assignment == assignment { $0.answer = answer } }
        bell.send(())
    }
}
