import MusterCommandLine
import MusterHTTP

/// A cache of answers to queries. Clients that send the same query at the same time share one
/// answer.
/// An answer is reused until its cluster has a new decision, but only for a short time, because
/// information from heartbeats changes without decisions. Only one answer at a time is produced for
/// each query. Clients that arrive in the meantime wait for it, and get a newer one if it is
/// outdated by then.
actor AnswerCache {
    private struct Entry {
        let answer: HTTPResponse
        let version: String
        let made: ContinuousClock.Instant

        var size: Int { if case .whole(let body) = answer.content { body.count } else { 0 } }
    }

    private let program: Program
    private let log: SharedLog
    private var entries: [APICall: Entry] = [:]
    private var bytes = 0
    private var running: [APICall: Task<HTTPResponse, Never>] = [:]

    private static let ageMax: Duration = .milliseconds(900)
    private static let bytesMax = 64 << 20
    /// The maximum number of different queries that are answered at the same time.
    private static let runningMax = 64

    init(_ program: Program, _ log: SharedLog) {
        self.program = program
        self.log = log
    }

    /// - Returns: nil if too many other queries are being answered.
    func answer(_ call: APICall) async -> HTTPResponse? {
        if let answer = await kept(call) { return answer }
        if let task = running[call] {
            _ = await task.value
            if let answer = await kept(call) { return answer }
        }
        // This task began after the query arrived, so its answer is new enough.
        if let task = running[call] { return await task.value }
        guard running.count < Self.runningMax else { return nil }
        let task = Task { await make(call) }
        running[call] = task
        return await task.value
    }

    private func make(_ call: APICall) async -> HTTPResponse {
        let version = await log.version(of: call.cluster)
        let answer = await call.answer(by: program, on: log)
        running[call] = nil
        // Server errors are not kept, because the next attempt may succeed.
        if answer.status < 500 {
            keep(Entry(answer: answer, version: version, made: .now), for: call)
        }
        return answer
    }

    private func kept(_ call: APICall) async -> HTTPResponse? {
        let version = await log.version(of: call.cluster)
        guard let entry = entries[call] else { return nil }
        if call.isSettled, entry.answer.status == 200 { return entry.answer }
        return entry.version == version && .now - entry.made < Self.ageMax ? entry.answer : nil
    }

    private func keep(_ entry: Entry, for call: APICall) {
        let old = entries.updateValue(entry, forKey: call)
        bytes += entry.size - (old?.size ?? 0)
        guard bytes > Self.bytesMax || entries.count > 4096 else { return }
        entries = entries.filter { .now - $0.value.made < Self.ageMax }
        bytes = entries.values.reduce(0) { $0 + $1.size }
    }
}
