import MusterFormat
import MusterLog
import Synchronization

/// Appends in order: one request at a time, with the records that were submitted meanwhile.
final class RemoteAppender: Sendable {
    private let servers: LogServers
    private let state = Mutex(State())

    private struct State {
        var waiting: [Submission] = []
        /// Sends what waits; nil if nothing does.
        var sender: Task<Void, Never>?
        var isClosed = false
    }

    /// So many bytes fit into a request, however many of them are escaped.
    private static let bytesMax = LogQuestion.bytesMax / 8

    init(_ servers: LogServers) { self.servers = servers }

    func submit(_ submission: Submission) {
        state.withLock { state in
            if state.isClosed {
                Task.detached { submission.completion(.failure(.closed(log: self.servers.url))) }
                return
            }
            state.waiting.append(submission)
            if state.sender == nil { state.sender = Task.detached { await self.sendAll() } }
        }
    }

    /// Returns when all submitted appends are completed.
    func close() async {
        let sender = state.withLock { state in
            state.isClosed = true
            return state.sender
        }
        await sender?.value
    }

    private func sendAll() async {
        while let some = next() {
            var question = LogQuestion.zero
            question.records = some.map(\.record)
            do throws(LogError) {
                let receipts = try await servers.ask(.append, question).receipts
                guard receipts.count == some.count else {
                    throw .unavailable(log: servers.url, reason: "its answer is incomplete")
                }
                for (submission, receipt) in zip(some, receipts) {
                    submission.completion(receipt.result(of: servers.url))
                }
            } catch {
                // Records that have waited for an absent server would arrive as news much later.
                let late =
                    error.isTransient ? state.withLock { exchange(&$0.waiting, with: []) } : []
                for submission in some + late { submission.completion(.failure(error)) }
            }
        }
    }

    /// The records of the next request; nil if the sender ends.
    private func next() -> [Submission]? {
        state.withLock { state in
            var (count, bytes) = (0, 0)
            for submission in state.waiting.prefix(LogQuestion.recordsMax) {
                bytes += submission.record.bytes
                if count > 0 && bytes > Self.bytesMax { break }
                count += 1
            }
            if count == 0 { state.sender = nil }
            defer { state.waiting.removeFirst(count) }
            return count == 0 ? nil : Array(state.waiting[..<count])
        }
    }
}
