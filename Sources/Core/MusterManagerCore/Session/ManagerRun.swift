internal import MusterChain
internal import MusterFormat
package import MusterLog
package import MusterRuntime
internal import MusterValues

/// The life of a manager: it creates the journal, loads the projection, and starts one session after another
/// until it is told to stop.
package struct ManagerRun<Decoder: InputDecoder>: Sendable {
    private typealias State = Decoder.Machine.State

    private let setup: ManagerSetup
    private var log: any EventLog { setup.log }
    private var options: ManagerOptions { setup.options }
    private var logger: Logger { setup.logger }

    package init(log: any EventLog, options: ManagerOptions, logger: Logger) {
        setup = ManagerSetup(log: log, options: options, logger: logger)
    }

    /// Works until it is asked to stop, and closes the log.
    ///
    /// - Parameter onSession: called whenever the journal is read, and work begins.
    package func work(onSession: () -> Void, until request: StopRequest) async throws {
        do {
            let creator = JournalCreator(
                log: log, partitions: options.partitions, replication: options.replication)
            let findings = try await retryingTransientErrors("creating the journal", request) {
                try await creator.createIfMissing()
            }
            for sentence in LogReport.sentences(findings ?? []) { logger.warning(sentence) }
            let identity = ManagerIdentity(
                id: Identifier(high: .random(in: 0 ... .max), low: .random(in: 0 ... .max)),
                version: options.version)
            var traces: [RecordTrace] = []
            while case .restart(let read) = try await session(
                identity, request, after: traces, onSession)
            {
                traces = read
            }
        } catch {
            await log.close()
            throw error
        }
        await log.close()
    }

    /// Tests the permission to write with a harmless record, so that a manager without that
    /// permission fails at its start.
    ///
    /// - Returns: the time of the log; nil if the manager is to stop.
    /// - Throws: the error with which the log refuses the record.
    private func testWrite(
        _ identity: ManagerIdentity, _ request: StopRequest
    ) async throws -> Timestamp? {
        do {
            let record = NewRecord(ManagerRecord.outgoing(ended: identity.id), 0)
            return try await retryingTransientErrors("writing to the log", request) {
                try await log.append(record)
            }?.appended
        } catch let error as LogError {
            throw ManagerError.log(error)
        }
    }

    /// Repeats an operation while the log does not answer. The log could be opened, so the failure
    /// is temporary.
    ///
    /// - Returns: nil if the manager is to stop.
    private func retryingTransientErrors<Result>(
        _ what: String, _ request: StopRequest, _ body: () async throws -> Result
    ) async throws -> Result? {
        var pause = Duration.milliseconds(100)
        while request.cause == nil {
            do {
                return try await body()
            } catch let error as LogError where error.isTransient {
                logger.warning("\(what) failed and will be repeated: \(error)")
            }
            // Nobody cancels this task.
            try await Task.sleep(for: pause)
            pause = min(pause * 2, .seconds(5))
        }
        return nil
    }

    /// Loads the projection and works on it until the end, or until it must be loaded again.
    ///
    /// - Parameter traces: the newest records that the previous session had read.
    private func session(
        _ identity: ManagerIdentity, _ request: StopRequest, after traces: [RecordTrace],
        _ onSession: () -> Void
    ) async throws -> ManagerSession.Outcome {
        let loaded = try await retryingTransientErrors("reading the journal", request) {
            try await ChainProjection<State>.forManager(of: log)
        }
        // The test write comes second, so that nothing is written to a log that cannot be read.
        guard let projection = loaded, let now = try await testWrite(identity, request) else {
            return .ended
        }
        let recorder = LossRecorder<State>(log: log, identity: identity, logger: logger)
        try await retryingTransientErrors("recording a loss of records", request) {
            try await recorder.record(traces + projection.misplacedRecords, now: now)
        }
        var settings = ManagerSettings(identity: identity)
        settings.allowsShortRemovalDelay = options.allowsShortRemovalDelay
        settings.driverReportsPartitionEnds = true
        settings.driverLoadsPartitions = true
        settings.forwardingSecret = .random(in: 0 ... .max)
        settings.publishesSyncState = true
        settings.checkpointInterval = options.checkpointInterval
        let loop = DecisionLoop<Decoder>(
            settings: settings, reader: projection.reader, checkpoints: projection.checkpoints,
            newest: projection.newest, now: ManagerSession.now)
        logger.info(
            "the journal is read",
            [
                "clusters": .number(Int64(projection.reader.clusters.count)),
                "records": .number(Int64(projection.recordCount)),
                "snapshots": .number(Int64(projection.snapshotCount)),
            ])
        let reader = try await log.makeReader()
        for (partition, position) in projection.reader.positions.sorted(by: { $0.key < $1.key }) {
            reader.assign(TopicPartition(.journal, partition), from: position)
            let snapshots = TopicPartition(.snapshots, partition)
            let range = try await retryingTransientErrors(
                "reading the end of the snapshots", request
            ) {
                try await log.range(of: snapshots)
            }
            guard let range else { break }
            reader.assign(snapshots, from: range.upperBound)
        }
        let warning = projection.reader.header.flatMap { options.warning($0.log) }
        if let warning { logger.warning(warning) }
        let session = ManagerSession(
            of: setup, reader,
            ManagerPresence(log, identity, group: options.group, problem: options.problem) {
                [passing = options.currentWarning] in
                [warning, passing()].compactMap { $0 }.joined(separator: "; ")
            },
            journalPartitionCount: Int32(clamping: projection.reader.header?.partitions ?? 1))
        request.observe { [shutdownRequested = session.shutdownRequested] _ in
            shutdownRequested.open()
        }
        if request.cause == nil { options.onReady() }
        onSession()
        return try await session.work(loop, as: "\(identity.id)") { try await load($0, identity) }
    }

    /// Loads partitions that a session has dropped, with the same checks as at its start.
    private func load(_ partitions: Set<Int32>, _ identity: ManagerIdentity) async throws
        -> LoadedJournal<State>
    {
        let projection = try await ChainProjection<State>.forManager(
            of: log, partitions: partitions)
        let recorder = LossRecorder<State>(log: log, identity: identity, logger: logger)
        try await recorder.record(projection.misplacedRecords, now: projection.newest ?? .zero)
        return LoadedJournal(projection)
    }
}

/// What all parts of a running manager share.
struct ManagerSetup: Sendable {
    let log: any EventLog
    let options: ManagerOptions
    let logger: Logger
}
