internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterRuntime
internal import MusterWire

// Creates the journal, loads the projection and starts one session after another until the manager
// is told to stop.

extension Manager {
    /// Works until it is asked to stop, and closes the log.
    func work(until request: StopRequest) async throws {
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
            while case .restart(let read) = try await session(identity, request, after: traces) {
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
        _ identity: ManagerIdentity, _ request: StopRequest, after traces: [RecordTrace]
    ) async throws -> ManagerSession.Outcome {
        let loaded = try await retryingTransientErrors("reading the journal", request) {
            try await Projection.forManager(of: log)
        }
        // The test write comes second, so that nothing is written to a log that cannot be read.
        guard let projection = loaded, let now = try await testWrite(identity, request) else {
            return .ended
        }
        let recorder = LossRecorder(log: log, identity: identity, logger: logger)
        try await retryingTransientErrors("recording a loss of records", request) {
            try await recorder.record(traces + projection.misplacedRecords, now: now)
        }
        var settings = ManagerSettings(identity: identity)
        settings.allowsShortRemovalDelay = options.allowsShortRemovalDelay
        settings.driverReportsPartitionEnds = true
        settings.publishesSyncState = true
        settings.checkpointInterval = options.checkpointInterval
        let loop = ManagerLoop(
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
            of: self, reader,
            ManagerPresence(log, identity, group: options.group, problem: options.problem) {
                [log, passing = options.currentWarning] in
                // Readers see too few replicas for themselves, and this record shows that the brokers answer.
                let faults = log.faults.filter { ![.replicas, .unreachable].contains($0.cause) }.map
                { "a manager reports that \($0.sentence)" }
                return ([warning, passing()].compactMap { $0 } + faults).joined(separator: "; ")
            },
            journalPartitionCount: Int32(clamping: projection.reader.header?.partitions ?? 1))
        request.observe { [shutdownRequested = session.shutdownRequested] _ in
            shutdownRequested.open()
        }
        if request.cause == nil { options.onReady() }
        readiness.update { $0 = .success(()) }
        return try await session.work(loop, as: "\(identity.id)")
    }
}
