package import MusterCommandLine
package import MusterJournal
package import MusterLog
package import MusterLogChoice
package import MusterModel
package import MusterReading
package import MusterRuntime
import MusterState
import MusterWire
import Synchronization

/// A log that all clients of a server share. It is read once and then followed.
///
/// Commands that run inside the server use this projection and this evidence instead of reading the
/// log themselves.
package actor SharedLog {
    /// The shared log for the request of the current task; nil outside a server.
    @TaskLocal package static var current: SharedLog?

    /// The credential that the server has checked for that request; nil if it serves no log.
    @TaskLocal package static var credential: String?

    /// Whether the projection is up to date.
    package enum Condition: Sendable {
        case loading(done: UInt64, total: UInt64)
        /// The journal was read. The newest heartbeats and facts are still being read.
        case listening
        /// The log answers, and the projection is up to date.
        case following
        /// The log does not answer, or it is still empty.
        case failing(CommandError, since: Timestamp)
    }

    private let open: @Sendable () async throws -> any EventLog
    /// Nil until the log exists.
    private let opened = Mutex<(any EventLog)?>(nil)
    private let takesRequests: Bool
    private let logger: Logger
    let feed: DecisionFeed
    /// The number of events that were decided since the server began, by name.
    let counts = Mutex<[String: UInt64]>([:])
    private let state = Mutex(Condition.loading(done: 0, total: 0))

    private var follower: JournalFollower?
    private var checkpoints = SortedMap<Int32, Checkpoint>()
    private var evidence: [ClusterID: Evidence] = [:]
    /// Whether the evidence contains all inputs that the log had when reading last began.
    private var hasHeard = false
    /// The cause of the last failure, if it was one of Kafka.
    private var lastCause: BrokerFault.Cause?
    private let inputs = InputReader()
    package nonisolated let survey = HealthSurvey()

    package init(_ log: any EventLog, takesRequests: Bool = false, logger: Logger) {
        self.init(takesRequests: takesRequests, logger: logger) { log }
    }

    /// - Parameter open: opens the log. If it fails, it is called again later.
    package init(
        takesRequests: Bool, logger: Logger,
        open: @escaping @Sendable () async throws -> any EventLog
    ) {
        self.open = open
        self.takesRequests = takesRequests
        self.logger = logger
        feed = DecisionFeed()
    }

    package nonisolated var condition: Condition { state.withLock { $0 } }

    nonisolated var faults: [BrokerFault] { opened.withLock { $0 }?.faults ?? [] }

    private static var now: Timestamp { Timestamp(milliseconds: SystemClock.wallMilliseconds()) }

    // MARK: Queries

    /// Returns the open log, if the server allows this access.
    package nonisolated func log(for access: LogChoice.Access) throws(CommandError) -> any EventLog
    {
        guard access == .read || takesRequests else {
            throw CommandError(.notPermitted, "this server takes no requests")
        }
        if let log = opened.withLock({ $0 }) { return log }
        if case .failing(let error, _) = condition { throw error }
        throw CommandError(
            .unreachable, "the log is still being opened", advice: "try again in a moment")
    }

    /// Opens the log before `run()`, to find errors that waiting does not end. A log that does not
    /// exist yet or does not answer is none: `run()` waits for it.
    package func openNow() async throws {
        do {
            try await openLog()
        } catch let error as LogError where error.isTransient {
            note(error)
        } catch let error as LogError {
            guard case .missing = error else { throw error }
            note(error)
        }
    }

    private func openLog() async throws {
        if opened.withLock({ $0 }) != nil { return }
        let log = try await open()
        opened.withLock { $0 = log }
    }

    /// Closes the log, if it was opened. Called after `run()`.
    package func close() async { await opened.withLock { $0 }?.close() }

    /// Returns the current projection.
    package func projection() throws -> sending Projection {
        func notYet(_ what: EscapedText) -> CommandError {
            CommandError(
                .unreachable, what + " still being read", advice: "try again in a moment")
        }
        guard let known = follower?.projection else {
            if case .failing(let error, _) = condition { throw error }
            throw notYet("the journal is")
        }
        // Without heartbeats, every node would seem to be silent.
        guard hasHeard else { throw notYet("the newest heartbeats are") }
        var projection = Projection()
        projection.reader = known.reader.copy()
        projection.checkpoints = checkpoints.values
        projection.newest = known.newest
        projection.recordCount = known.recordCount
        projection.snapshotCount = known.snapshotCount
        return projection
    }

    /// Returns the evidence that a manager would have about the clusters at this time.
    package func evidence(of clusters: [ClusterID]) -> [ClusterID: Evidence] {
        clusters.reduce(into: [:]) { $0[$1] = evidence[$1] }
    }

    /// Gives a query the evidence in memory, so that the query need not read it from the log.
    package nonisolated var keptEvidence: Query.KeptEvidence {
        { await self.evidence(of: $0) }
    }

    /// Calls a command, which uses this log instead of opening one.
    nonisolated func results(
        of input: CommandInput, rows: RowWindow = .all, by program: Program
    ) async throws -> (code: ExitCode, values: [ResultValue]) {
        try await Self.$current.withValue(self) {
            try await program.results(of: input, rows: rows)
        }
    }

    /// Whether a cluster has a decision with this number. If `cluster` is nil, the only cluster is
    /// used.
    func hasDecision(_ number: UInt64, of cluster: ClusterID?) -> Bool {
        let state =
            cluster.map { follower?.state(of: $0) }
            ?? follower?.projection.keptClusters.first
        return state.map { $0.head.sequence.value >= number } ?? false
    }

    /// Returns a text that changes with every decision about the cluster; with every decision about
    /// any cluster if `cluster` is nil.
    func version(of cluster: ClusterID?) -> String {
        guard let follower else { return "" }
        if let cluster { return follower.state(of: cluster).map { "\($0.head.hash)" } ?? "" }
        return "\(follower.projection.reader.acceptedCount)"
    }

    // MARK: Following

    /// Reads the log until the task is cancelled. If the log fails, the current state is kept and
    /// reading is retried.
    package func run() async {
        var pause = Duration.milliseconds(100)
        while !Task.isCancelled {
            do {
                try await load()
                pause = .milliseconds(100)
                try await follow()
            } catch is CancellationError {
                break
            } catch {
                note(error)
            }
            // A cancellation ends the wait, and the condition of the loop sees it.
            try? await Task.sleep(for: pause)
            pause = min(pause * 2, .seconds(5))
        }
        feed.close()
    }

    private func note(_ error: any Error) {
        let failure =
            CommandError.of(error) as? CommandError
            ?? CommandError(.unreachable, "\(String(describing: error))")
        let isNew = state.withLock { state in
            if case .failing(_, let since) = state {
                state = .failing(failure, since: since)
                return false
            }
            state = .failing(failure, since: Self.now)
            return true
        }
        let cause =
            if case LogError.brokers(_, let fault) = error { fault.cause } else { lastCause }
        if exchange(&lastCause, with: cause) != cause || isNew {
            logger.warning(
                "the log cannot be read, and is tried again: \(failure.message.text)")
        }
    }

    private func load() async throws {
        try await openLog()
        let log = try log(for: .read)
        var loader = ProjectionLoader()
        loader.onProgress = { [self] done, total in
            state.withLock { state in
                if case .loading = state { state = .loading(done: done, total: total) }
            }
        }
        let projection = try await loader.load(log)
        let follower = JournalFollower(projection, try await log.makeReader(), withEvents: true)
        await self.follower?.close()
        self.follower = follower
        checkpoints = SortedMap()
        for checkpoint in projection.checkpoints { checkpoints[checkpoint.partition] = checkpoint }
        feed.begin(at: projection.reader)
        state.withLock { state in
            if case .loading = state { state = .listening }
        }
    }

    /// Records that all inputs up to the end of the log were read.
    private func noteArrival() {
        if !hasHeard { addSilenceSummaries() }
        hasHeard = true
        let wasFailing = state.withLock { state in
            defer { state = .following }
            if case .failing = state { return true }
            return false
        }
        if wasFailing { logger.notice("the log can be read again") }
    }

    private func addSilenceSummaries() {
        // The reading began where these checkpoints said. Newer ones may be ahead of it.
        for summary in follower?.projection.checkpoints.flatMap(\.silences.values) ?? [] {
            guard let state = follower?.state(of: summary.cluster) else { continue }
            summary.extend(&evidence[state.id, default: Evidence()], of: state)
        }
    }

    private func follow() async throws {
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            defer { tasks.cancelAll() }
            tasks.addTask { try await self.followJournal() }
            tasks.addTask { try await self.followInputs() }
            try await tasks.next()
        }
    }

    private func followJournal() async throws {
        guard let follower else { return }
        let log = try log(for: .read)
        while !Task.isCancelled {
            let entries = try await follower.next(waitingUpTo: .seconds(5))
            // If no broker answers, a reader returns nothing and throws no error.
            if entries.isEmpty { _ = try await log.partitionCounts() }
            guard !entries.isEmpty else { continue }
            counts.withLock { counts in
                for event in entries.flatMap(\.decision.events) {
                    counts["\(event.kind)", default: 0] += 1
                }
            }
            for entry in entries {
                evidence[entry.cluster]?.discardNodes(forgottenBy: entry.decision)
            }
            feed.publish(entries, inputs)
        }
        throw CancellationError()
    }

    // MARK: Inputs

    /// Follows heartbeats, facts and checkpoints. They are read outside the actor, because
    /// thousands may arrive at once, and queries must not wait for them.
    @concurrent
    private nonisolated func followInputs() async throws {
        do {
            let log = try log(for: .read)
            try await log.withReader { reader in
                var open = try await assign(reader, log)
                let inputs = HeardInputs()
                while !Task.isCancelled {
                    if open.isEmpty { await noteArrival() }
                    // A partition may end with offsets that contain no record. Its end is then
                    // never reached.
                    let limit: Duration = open.isEmpty ? .seconds(5) : .seconds(1)
                    let batches = try await reader.next(max: 1024, waitingUpTo: limit)
                    if batches.isEmpty { open = [:] }
                    for batch in batches {
                        for part in inputs.read(batch) { await take(part) }
                        if let end = open[batch.partition], batch.next >= end {
                            open[batch.partition] = nil
                        }
                    }
                }
            }
        } catch LogError.offsetOutOfRange {
            // Old heartbeats were deleted before they were read. Reading starts again.
            return
        }
        throw CancellationError()
    }

    /// - Returns: the ends of the partitions that contain unread records.
    private func assign(
        _ reader: any LogReader, _ log: any EventLog
    ) async throws -> [TopicPartition: Offset] {
        let now = max(Self.now, follower?.projection.newest ?? .zero)
        let states = follower?.projection.keptClusters ?? []
        let summaries = checkpoints.values.silenceSummaries
        let begin =
            states.map { $0.evidenceBegin(now, given: summaries[$0.id]) - $0.reportLookBack }
            .min() ?? now
        (evidence, hasHeard) = ([:], false)
        var open: [TopicPartition: Offset] = [:]
        for topic in [Topic.events, .heartbeats, .snapshots] {
            for number in try await log.partitions(of: topic) {
                let place = TopicPartition(topic, number)
                let end = try await log.range(of: place).upperBound
                let start =
                    topic == .snapshots ? nil : try await log.offset(of: place, since: begin)
                reader.assign(place, from: start ?? end)
                if let start, start < end { open[place] = end }
            }
        }
        return open
    }

    private func take(_ part: [HeardInputs.Input]) {
        for input in part {
            switch input {
            case .checkpoint(let checkpoint): checkpoints[checkpoint.partition] = checkpoint
            case .message(let message, let heard):
                guard let state = follower?.state(of: message.cluster) else { continue }
                state.ingest(message, heard, &evidence[message.cluster, default: Evidence()])
            }
        }
    }
}

/// Reads heartbeats, facts and checkpoints from the records of a log.
struct HeardInputs {
    enum Input: Sendable {
        case message(InputMessage, Evidence.Heard)
        case checkpoint(Checkpoint)
    }

    private let inputs = InputReader()
    private let json = JSONReader()
    /// The maximum number of inputs that are passed to the actor at a time.
    private static let partCount = 64

    /// Returns the inputs in the records, in order and in parts. Invalid records are ignored,
    /// because the manager puts them into quarantine.
    func read(_ batch: RecordBatch) -> [[Input]] {
        withExtendedLifetime(batch) {
            let found = batch.indices.compactMap { input(batch, $0) }
            return stride(from: 0, to: found.count, by: Self.partCount).map { start in
                Array(found[start..<min(start + Self.partCount, found.count)])
            }
        }
    }

    private func input(_ batch: RecordBatch, _ index: Int) -> Input? {
        let view = batch[index]
        if batch.partition.topic == .snapshots {
            return ChainLoader<AnyCluster>.checkpoint(in: batch, index, json).map {
                .checkpoint($0)
            }
        }
        let heard = Evidence.Heard(
            position: Position(batch.partition, view.offset), appended: view.appended)
        // A record that cannot be read is no evidence.
        let message = inputs.signOfLife(batch, index) ?? (try? inputs.read(batch, index))?.message
        return message.map { .message($0, heard) }
    }
}
