package import MusterHTTP
import MusterJournal
package import MusterLog
import MusterModel
package import MusterRemote
import MusterRuntime
import Synchronization

/// Serves a log over HTTPS, while it has a whole journal. At other times, clients are told to wait.
package final class LogEndpoint: Sendable {
    package let admission: ClientAdmission
    private let open: @Sendable () throws -> any EventLog
    private let state = Mutex(State())

    private struct State {
        var source: LogSource?
        /// Why the last look at the log has failed; nil if it has not.
        var trouble: String? = "the server is starting"
    }

    /// - Parameter open: returns the log, or throws why it is not open yet.
    package init(_ admission: ClientAdmission, open: @escaping @Sendable () throws -> any EventLog)
    {
        self.admission = admission
        self.open = open
    }

    /// The settings for many lasting connections with small requests. The library clears all the memory
    /// of a connection after each request.
    package static func adjusted(_ settings: HTTPSettings) -> HTTPSettings {
        var settings = settings
        settings.connectionsMax = 16_384
        settings.expectsClaims = true
        // The library reads a request into one half, and copies its cookies into the other.
        settings.connectionMemory = 48 << 10
        settings.bodyMax = LogQuestion.bytesMax
        return settings
    }

    /// Why clients have to wait; nil if they need not.
    package var trouble: String? { state.withLock { $0.trouble } }

    /// Answers a client of `RemoteLog`.
    package func reply(to operation: LogQuestion.Operation, _ grant: Grant) -> HTTPServer.Reply {
        guard let source = state.withLock({ $0.source }) else { return away }
        return source.reply(to: operation, grant) { [admission] cost throws(HTTPResponse) in
            try admission.charge(grant, cost)
        }
    }

    /// Answers a request with CloudEvents.
    package func publish(as grant: Grant) -> HTTPServer.Reply {
        guard let source = state.withLock({ $0.source }) else { return away }
        return .direct { [admission] request, respond in
            do throws(HTTPResponse) {
                try admission.charge(grant, Allowance.cost(ofBytes: request.body.count))
                let content = try ContentCoding.content(of: request, upTo: LogQuestion.bytesMax) {
                    count throws(HTTPResponse) in
                    try admission.charge(grant, Allowance.cost(ofBytes: count))
                }
                let events = try PostedEvents(request, content: content)
                try admission.charge(grant, events.all.count)
                try events.publish(as: grant, to: source, respond)
            } catch {
                respond(error)
            }
        }
    }

    private var away: HTTPServer.Reply {
        let reason = trouble ?? "the topics have changed"
        return .prompt(.problem(503, reason).with("Retry-After", "1"))
    }

    // MARK: The log

    /// Serves one generation of the log after the other, until the task is cancelled.
    package func run() async {
        var pause = Duration.milliseconds(50)
        while !Task.isCancelled {
            do {
                let log = try open()
                let facts = try await Self.facts(of: log)
                // This fails for a journal that is half restored, or has lost a partition.
                _ = try await JournalHeaders(of: log)
                await serve(LogSource(log, facts))
            } catch {
                state.withLock { $0.trouble = Self.sentence(error) }
                // A cancellation ends the wait, and the condition of the loop sees it.
                try? await Task.sleep(for: pause)
                pause = min(pause * 2, .seconds(1))
            }
        }
    }

    private func serve(_ source: LogSource) async {
        await withDiscardingTaskGroup { tasks in
            tasks.addTask { await source.run() }
            state.withLock { $0 = State(source: source, trouble: nil) }
            while await lasts(source) { await source.archive.closeReaders(idleFor: .seconds(30)) }
            state.withLock { $0.source = nil }
            tasks.cancelAll()
        }
    }

    /// Waits for some seconds, and returns whether the log is still the same.
    private func lasts(_ source: LogSource) async -> Bool {
        do {
            try await Task.sleep(for: .seconds(3))
            let facts = try await Self.facts(of: source.log)
            state.withLock { $0.trouble = nil }
            source.silence.withLock { $0 = nil }
            return facts == source.facts
        } catch {
            state.withLock { $0.trouble = Self.sentence(error) }
            source.silence.withLock { $0 = error as? LogError }
            // Other partitions may work meanwhile.
            return (error as? LogError)?.isTransient ?? false
        }
    }

    /// A restored journal begins with the same record, but at another time.
    private static func facts(of log: any EventLog) async throws -> LogFacts {
        let (counts, place) = (try await log.partitionCounts(), TopicPartition(.journal, 0))
        for topic in [Topic.journal, .events, .heartbeats, .commands, .members]
        where counts[topic] == nil {
            throw LogError.topicMissing(log: log.url, TopicPartition(topic, 0))
        }
        guard let first = try await log.journalHeader(of: 0, in: log.range(of: place)),
            let partitions = try await log.journalPartitionCount()
        else { throw ProjectionError.empty(log: log.url) }
        let name = "\(first.contentHash) \(first.appended.milliseconds)"
        return LogFacts(
            generation: SHA256.hash(of: Array(name.utf8)), journalPartitions: partitions,
            counts: counts)
    }

    private static func sentence(_ error: any Error) -> String {
        error is CancellationError ? "the server stops" : "its server reports: \(error)"
    }
}
