internal import MusterChain
internal import MusterLog
internal import MusterRuntime
internal import MusterValues
internal import Synchronization

/// One session of a manager, from loading the state to the end or a restart: performs the effects
/// of a `DecisionLoop` and returns the results to it. It has its own mailbox and reader, so results
/// of an earlier session cannot reach it.
final class ManagerSession: Sendable {
    private let log: any EventLog
    private let options: ManagerOptions
    private let logger: Logger
    private let reader: any LogReader
    private let presence: ManagerPresence
    private let finder: InputFinder
    private let appender: Appender
    private let healthMonitor: LogHealthMonitor
    private let mailbox = Mailbox<Message>()
    /// Opened to hand the partitions over and to shut the loop down gracefully.
    let shutdownRequested = Latch()
    /// Operations that failed and have not succeeded since.
    private let failingOperations = Mutex<Set<String>>([])
    /// The number of partitions of each input topic when the work on a partition began.
    private let inputPartitionCounts = Mutex<[Topic: Int32]>([:])

    /// Whether `ReadingPace` suits all clusters, and no decision has to be read back.
    private let mayPauseReader = Atomic(false)
    /// Ends a pause of the reader.
    private let readerWakeUps = Mailbox<Void>()

    /// Tells the reader that the loop has taken its last records.
    private let takenReads = Mailbox<Void>()

    /// An event for the loop.
    private enum Message: Sendable {
        case input(LoopInput)
        /// The state must be rebuilt from the log.
        case restart(String)
        indirect case failed(LogError)
        /// The session is stopping, and ends without its last records.
        case abandon

        var hasRecords: Bool {
            switch self {
            case .input(.records), .input(.inputs): true
            case .input, .restart, .failed, .abandon: false
            }
        }
    }

    /// Gives the `LoadedJournal` of some partitions.
    typealias Loader = @Sendable (Set<Int32>) async throws -> any Sendable

    /// How the session ended.
    enum Outcome {
        case ended
        /// With the newest records that the session had read, which the journal may have lost.
        case restart([RecordTrace])
    }

    /// - Parameter journalPartitionCount: the number of partitions in the journal's header.
    init(
        of manager: ManagerSetup, _ reader: any LogReader, _ presence: ManagerPresence,
        journalPartitionCount: Int32
    ) {
        finder = InputFinder(log: manager.log, journalPartitionCount: journalPartitionCount)
        log = manager.log
        options = manager.options
        logger = manager.logger
        self.reader = reader
        self.presence = presence
        appender = Appender(manager.log) { [mailbox] in mailbox.send(Self.message($0, $1)) }
        healthMonitor = LogHealthMonitor(of: manager, finder, presence) { [mailbox] in
            mailbox.send(.input($0))
        }
    }

    static var now: Duration { .nanoseconds(SystemClock.bootNanoseconds()) }

    func work<Decoder>(_ loop: DecisionLoop<Decoder>, as member: String, load: @escaping Loader)
        async throws -> Outcome
    {
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            defer {
                shutdownRequested.open()
                tasks.cancelAll()
            }
            tasks.addTask { await self.read(Decoder.self) }
            tasks.addTask { await self.followAssignments(member) }
            tasks.addTask { await self.followReplacements() }
            tasks.addTask { await self.watchTopics() }
            tasks.addTask { await self.watchHeartbeats() }
            tasks.addTask { await self.watchMembers() }
            tasks.addTask { await self.healthMonitor.run() }
            tasks.addTask { await self.healthMonitor.logFaults() }
            tasks.addTask { await self.presence.run() }
            let outcome = try await drive(loop, load)
            await appender.drain()
            await reader.close()
            return outcome
        }
    }

    // MARK: Inputs of the loop

    /// Facts and requests are decoded here, while the loop decides the earlier ones.
    private func read<Decoder: InputDecoder>(_: Decoder.Type) async {
        let decoder = Decoder()
        func input(_ batch: RecordBatch) -> LoopInput {
            guard [.events, .requests].contains(batch.partition.topic) else {
                return .records(batch)
            }
            return .inputs(batch, decoded: DecodedInputs(batch, decoder))
        }
        var pace = ReadingPace()
        let start = ContinuousClock.now
        var pause = Duration.milliseconds(50)
        while !Task.isCancelled {
            do {
                let isCollecting = pace.isCollecting && mayPauseReader.load(ordering: .relaxed)
                let batches = try await reader.next(
                    max: 2048, waitingUpTo: isCollecting ? .zero : .seconds(1))
                mailbox.send(contentsOf: batches.map { .input(input($0)) })
                // Otherwise the loop would decide a long backlog before it reads any decision back.
                if !batches.isEmpty { _ = await takenReads.next() }
                let heartbeats = batches.filter { $0.partition.topic == .heartbeats }
                pace.note(heartbeats: heartbeats.reduce(0) { $0 + $1.count }, at: .now - start)
                if isCollecting, batches.isEmpty {
                    _ = await readerWakeUps.next(until: .now + ReadingPace.pause)
                }
                noteSuccess("reading")
                pause = .milliseconds(50)
            } catch LogError.offsetOutOfRange(let position, let kept) {
                mailbox.send(.input(.outOfRange(position, kept: kept)))
                // The reader repeats this error until the loop has assigned another offset.
                try? await Task.sleep(for: .milliseconds(20))
            } catch LogError.closed {
                return
            } catch {
                guard await backOffIfTransient("reading", after: error, &pause) else { return }
            }
        }
    }

    /// Works on the partitions that the group assigns, until another manager must take them over.
    /// Then the loop ends in order.
    private func followAssignments(_ member: String) async {
        await withTaskGroup(of: Void.self) { tasks in
            tasks.addTask { [self] in
                await HandOver(length: HandOver.usualLength) { [healthMonitor] in
                    healthMonitor.assign($0)
                }
                .follow(log.assignments(group: options.group, member: member))
            }
            tasks.addTask { [self] in await shutdownRequested.wait() }
            await tasks.next()
            tasks.cancelAll()
        }
        // This task is cancelled at the end of the session, when the mailbox is not read.
        try? await Task.sleep(for: HandOver.usualLength)
        mailbox.send(.input(.stop))
        if await StopObstacle.wait(in: log) != nil { mailbox.send(.abandon) }
    }

    private func followReplacements() async {
        for await _ in log.producerReplacements { mailbox.send(.input(.producerReplaced)) }
    }

    /// Handles a failed operation: waits if it may be repeated, and reports other errors of the log
    /// to the loop.
    private func backOffIfTransient(
        _ what: String, after error: any Error, _ pause: inout Duration
    ) async -> Bool {
        guard let error = error as? LogError else { return false }
        guard Self.mayBeTransient(error) else {
            mailbox.send(.failed(error))
            return false
        }
        warn(what, error)
        // A cancellation ends the caller's loop.
        try? await Task.sleep(for: pause)
        pause = min(pause * 2, .seconds(5))
        return true
    }

    /// Whether the error may be temporary. A broker that has just started may report that every
    /// topic is missing; `watchTopics` decides whether a topic is really gone.
    private static func mayBeTransient(_ error: LogError) -> Bool {
        if case .topicMissing = error { return true }
        return error.isTransient
    }

    /// Logs the first failure only, until everything works again. `watchTopics` logs missing
    /// topics.
    private func warn(_ what: String, _ error: LogError) {
        if case .topicMissing = error { return }
        let isFirst = failingOperations.withLock { failingOperations in
            defer { failingOperations.insert(what) }
            return failingOperations.isEmpty
        }
        if isFirst { logger.warning("\(what) failed and will be repeated: \(error)") }
    }

    private func noteSuccess(_ what: String) {
        let isOver = failingOperations.withLock { $0.remove(what) != nil && $0.isEmpty }
        if isOver { logger.notice("the log is available again") }
    }

    /// How many checks in a row must miss a topic before it counts as deleted.
    private static let missesUntilTopicIsDeleted = 3

    /// Regularly checks that the log answers, that the topics exist, and that no input topic has
    /// new partitions. Without this check, an idle manager would not notice a deleted topic.
    private func watchTopics() async {
        var known: [Topic: Int32] = [:]
        var missed: [Topic: Int] = [:]
        while !Task.isCancelled {
            // A cancellation ends the loop.
            try? await Task.sleep(for: .seconds(5))
            let counts: [Topic: Int32]
            do throws(LogError) {
                counts = try await log.partitionCounts()
            } catch {
                if error.isTransient { warn("reading the list of topics", error) }
                continue
            }
            noteSuccess("reading the list of topics")
            let countsAtTakeover = inputPartitionCounts.withLock { $0 }
            if let topic = countsAtTakeover.keys.first(where: {
                counts[$0] ?? 0 > countsAtTakeover[$0] ?? 0
            }) {
                return mailbox.send(.restart("the topic \(topic.name) has more partitions"))
            }
            for topic in Topic.allCases {
                let count = counts[topic] ?? 0
                if count >= max(1, known[topic] ?? 0) {
                    known[topic] = count
                    missed[topic] = nil
                    continue
                }
                missed[topic, default: 0] += 1
                if missed[topic] == 1 {
                    logger.warning("the topic \(topic.name) does not exist; checking again")
                }
                if missed[topic] == Self.missesUntilTopicIsDeleted {
                    let place = TopicPartition(topic, count)
                    mailbox.send(.failed(.topicMissing(log: log.url, place)))
                    return
                }
            }
        }
    }

    /// Regularly tells the loop where the heartbeats end. Otherwise an unreadable partition would
    /// look like a partition without new heartbeats.
    private func watchHeartbeats() async {
        let pause = Duration.seconds(5)
        // A cancellation ends the loop.
        while (try? await Task.sleep(for: pause)) != nil {
            let recently = Timestamp(milliseconds: SystemClock.wallMilliseconds()) - pause
            // The loop counts a failure as heartbeats that it cannot see.
            mailbox.send(
                .input(.heartbeatEnds(try? await finder.heartbeatEnds(hiddenSince: recently))))
        }
    }

    /// Regularly tells the loop where the topic `members` ends. Otherwise it would not notice that an idle
    /// cluster's views are gone.
    private func watchMembers() async {
        // A cancellation ends the loop.
        while (try? await Task.sleep(for: .seconds(3))) != nil {
            // `watchTopics` reports a topic that cannot be reached.
            guard let ranges = try? await log.ranges(of: [.members]) else { continue }
            var ends = SortedMap<TopicPartition, Offset>()
            for (place, range) in ranges { ends[place] = range.upperBound }
            mailbox.send(.input(.memberEnds(ends)))
        }
    }

    // MARK: The loop

    private func drive(_ start: DecisionLoop<some InputDecoder>, _ load: @escaping Loader)
        async throws -> Outcome
    {
        var loop = start
        var outcome: Outcome?
        var (nextPaceCheck, allClustersAllowPauses) = (Self.now, false)
        try await withThrowingDiscardingTaskGroup { tasks in
            while outcome == nil {
                let deadline = loop.wakeUp.map {
                    ContinuousClock.now + max(.milliseconds(1), $0 - Self.now)
                }
                var inputs: [LoopInput] = []
                let messages = await mailbox.next(until: deadline)
                if messages.contains(where: \.hasRecords) { takenReads.send(()) }
                for message in messages {
                    switch message {
                    case .input(let input):
                        inputs.append(input)
                        // What is decided from one batch is appended before the next is considered.
                        guard message.hasRecords else { continue }
                        try perform(loop.handle(inputs, now: Self.now), load, &tasks, &outcome)
                        inputs = []
                    case .restart(let reason):
                        try perform([.restart(reason: reason)], load, &tasks, &outcome)
                    case .failed(let error): throw ManagerError.log(error)
                    case .abandon: outcome = .ended
                    }
                }
                try perform(loop.handle(inputs, now: Self.now), load, &tasks, &outcome)
                options.onTurn(loop.counts, loop.partitionCount)
                options.onStates?(loop.reader.fold(of:))
                if Self.now >= nextPaceCheck {
                    nextPaceCheck = Self.now + .milliseconds(500)
                    allClustersAllowPauses = loop.reader.clusters.allSatisfy {
                        $0.fold.limits.map(ReadingPace.suits) ?? true
                    }
                }
                let mayPause =
                    allClustersAllowPauses && loop.pipelinesByDecisionToken.isEmpty
                    && loop.leaseToProve.map(ReadingPace.suits(lease:)) ?? true
                mayPauseReader.store(mayPause, ordering: .relaxed)
                if !mayPause, readerWakeUps.count == 0 { readerWakeUps.send(()) }
            }
            tasks.cancelAll()
        }
        if case .restart = outcome { return .restart(loop.reader.traces) }
        return .ended
    }

    private func perform(
        _ effects: [LoopEffect], _ load: @escaping Loader,
        _ tasks: inout ThrowingDiscardingTaskGroup<any Error>,
        _ outcome: inout Outcome?
    ) throws {
        var requests: [Takeover] = []
        var appends: [Appender.Append] = []
        for effect in effects {
            switch effect {
            case .append(let token, let record): appends.append((token, record))
            case .askJournalEnd(let ask, let partition):
                tasks.addTask { await self.fetchJournalEnd(ask, partition) }
            case .askInputEnds(let partition): tasks.addTask { await self.askInputEnds(partition) }
            case .load(let partitions): tasks.addTask { await self.load(partitions, with: load) }
            case .begin(let takeover): requests.append(takeover)
            case .read(let partition, let offset): reader.assign(partition, from: offset)
            case .stopReading(let partition): reader.unassign(partition)
            case .check(let position, let hash):
                tasks.addTask { await self.restartIfRecordChanged(position, hash) }
            case .writeLogLine(let line): write(line)
            case .restart(let reason):
                logger.warning("the journal is read again", ["reason": .text(reason)])
                outcome = .restart([])
            case .halt(let reason): throw ManagerError.halted(reason)
            case .ended: outcome = outcome ?? .ended
            }
        }
        if !appends.isEmpty { appender.submit(appends) }
        if !requests.isEmpty { tasks.addTask { [requests] in await self.begin(requests) } }
    }

    private func write(_ line: ManagerLogLine) {
        let values: Logger.Values = line.cluster.map { ["cluster": .text($0.text)] } ?? [:]
        switch line.level {
        case .info: logger.info(line.text, values)
        case .notice: logger.notice(line.text, values)
        case .warning: logger.warning(line.text, values)
        case .error: logger.error(line.text, values)
        }
    }

    // MARK: Effects of the loop

    private static func message(_ token: UInt64, _ result: Result<Appended, LogError>) -> Message {
        switch result {
        case .success(let place): .input(.appended(token: token, place))
        // A damaged partition can never be written again, so retrying is useless.
        case .failure(let error):
            if case .damaged = error {
                .failed(error)
            } else {
                .input(.appendFailed(token: token, error))
            }
        }
    }

    /// Repeats a request until the log answers.
    private func retryingUntilAnswered<Answer: Sendable>(
        _ what: String, _ ask: () async throws -> Answer
    ) async -> Answer? {
        var pause = Duration.milliseconds(20)
        while !Task.isCancelled {
            do {
                let answer = try await ask()
                noteSuccess(what)
                return answer
            } catch {
                guard await backOffIfTransient(what, after: error, &pause) else { return nil }
            }
        }
        return nil
    }

    private func fetchJournalEnd(_ ask: UInt64, _ partition: Int32) async {
        let range = await retryingUntilAnswered("reading the end of the journal") {
            try await log.range(of: TopicPartition(.journal, partition))
        }
        if let range { mailbox.send(.input(.journalEnd(ask: ask, range.upperBound))) }
    }

    private func askInputEnds(_ partition: Int32) async {
        let ends = await retryingUntilAnswered("reading the end of the inputs") {
            try await finder.inputEnds()
        }
        if let ends { mailbox.send(.input(.inputEnds(ends, asked: partition))) }
    }

    private func restartIfRecordChanged(_ position: Position, _ hash: Hash) async {
        let record = await retryingUntilAnswered("reading the journal again") {
            try await log.readOne(position)
        }
        guard let record else { return }
        let found = record.map { SHA256.hash(of: $0.value ?? []) }
        if found != hash {
            mailbox.send(
                .restart("the record at offset \(position.offset) of the journal has changed"))
        }
    }

    private func load(_ partitions: Set<Int32>, with loader: Loader) async {
        let answer = await retryingUntilAnswered("reading the journal") { () -> Message in
            do {
                return .input(.loaded(try await loader(partitions)))
            } catch let error as LogError {
                throw error
            } catch {
                // A new session meets the error again, and reports it as at the start.
                return .restart("\(error)")
            }
        }
        if let answer { mailbox.send(answer) }
    }

    private func begin(_ requests: [Takeover]) async {
        let beginnings = await retryingUntilAnswered("finding the start of the inputs") {
            () -> [TakeoverOffsets] in
            let counts = try await log.partitionCounts().filter { $0.key.isInput }
            let found = try await finder.beginnings(requests, counts)
            inputPartitionCounts.withLock { $0.merge(counts, uniquingKeysWith: min) }
            return found
        }
        mailbox.send(contentsOf: (beginnings ?? []).map { .input(.began($0)) })
    }
}
