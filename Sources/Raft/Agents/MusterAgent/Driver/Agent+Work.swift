internal import MusterLog
internal import MusterModel
internal import MusterRuntime
internal import MusterWire

// Performs the effects of an `AgentLoop` and returns the results to it.

extension Agent {
    private static var now: Duration { .nanoseconds(SystemClock.bootNanoseconds()) }

    /// One start of the node, until the loop has ended.
    ///
    /// - Parameter tokens: as `AgentLoop` has it.
    func work(until request: StopRequest, after tokens: UInt64) async throws {
        if let reason = folder.reasonForNewStore {
            logger.notice("\(reason), so the node starts as a new disk")
        }
        let journal: LocalJournal
        do throws(LocalProblem) {
            journal = try LocalJournal(folder.journalPath)
        } catch {
            throw AgentError.disk("the local journal cannot be used", error)
        }
        if journal.damaged > 0 {
            logger.warning(
                "the local journal contains damaged lines, which are ignored",
                ["lines": .number(Int64(journal.damaged))])
        }
        let leftovers = await HookLeftovers.end(
            in: folder.path,
            ofCommands: Set(journal.memory.unfinishedCommands.map { "\($0)" }).contains)
        if leftovers.found > 0 {
            logger.warning(
                "an earlier agent of this node left running programs, which were ended",
                [
                    "processes": .number(Int64(leftovers.found)),
                    "left": .number(Int64(leftovers.left)),
                ])
        }
        guard let (reader, partition) = try await begin(request) else { return }
        onReady()
        let notes = JournalWriter(journal, telling: mailbox)
        let loop = AgentLoop(
            settings: settings, identity: folder.mark.identity,
            boot: Identifier(high: .random(in: 0 ... .max), low: .random(in: 0 ... .max)),
            memory: journal.memory, now: Self.now, after: tokens)
        let result = await Self.result { try await drive(loop, reader, partition, notes) }
        await notes.end()
        await reader.close()
        try result.get()
    }

    /// Creates a reader for new commands of the cluster and for its complete members view.
    ///
    /// Older commands belong to an earlier start. Reading therefore begins at the current end,
    /// before this start is announced.
    ///
    /// - Returns: nil if the agent is to stop.
    private func begin(_ request: StopRequest) async throws -> (any LogReader, Int32)? {
        var pause = Duration.milliseconds(100)
        var isSaid = false
        // At least once: messages that the service sent before the stop must be published.
        repeat {
            do {
                let journal = try await log.partitions(of: .journal)
                let commands = try await log.partitions(of: .commands)
                let members = try await log.partitions(of: .members)
                if !journal.isEmpty, !commands.isEmpty, !members.isEmpty,
                    let partition = try await log.partition(of: settings.cluster)
                {
                    return (try await read(partition), partition)
                }
                if !isSaid { logger.notice("the log has no topics yet; a manager creates them") }
                isSaid = true
            } catch let error as LogError where error.isTransient {
                logger.warning("the agent tries again: \(error)")
            }
            // Nobody cancels this task.
            try await Task.sleep(for: pause)
            pause = min(pause * 2, .seconds(5))
        } while request.cause == nil
        return nil
    }

    private func read(_ partition: Int32) async throws -> any LogReader {
        let commands = TopicPartition(.commands, partition)
        let members = TopicPartition(.members, partition)
        let end = try await log.range(of: commands).upperBound
        let start = try await log.range(of: members).lowerBound
        let reader = try await log.makeReader()
        reader.assign(commands, from: end)
        reader.assign(members, from: start)
        return reader
    }

    // MARK: The loop

    private func drive(
        _ start: AgentLoop, _ reader: any LogReader, _ partition: Int32, _ notes: JournalWriter
    ) async throws {
        var loop = start
        try await withThrowingDiscardingTaskGroup { tasks in
            defer { tasks.cancelAll() }
            tasks.addTask { await self.hear(reader) }
            while loop.phase != .ended {
                let deadline = loop.wakeUp.map {
                    ContinuousClock.now + max(.milliseconds(1), $0 - Self.now)
                }
                let inputs = await mailbox.next(until: deadline)
                for effect in loop.handle(inputs, now: Self.now) {
                    switch effect {
                    case .append(let token, let message, let causation):
                        let origin = EventOrigin(
                            id: "\(loop.boot)-\(token)", source: "/muster/agent",
                            time: Timestamp(milliseconds: SystemClock.wallMilliseconds()),
                            causation: causation)
                        append(token, NewRecord(message.outgoing(origin), partition))
                    case .note(let token, let note): notes.write(token, note)
                    case .carryOut(let work): tasks.addTask { await self.carryOut(work) }
                    case .observe:
                        executor.learn { loop.surroundings }
                        tasks.addTask { await self.observe() }
                    case .repair(let announced): tasks.addTask { await self.repair(announced) }
                    case .answer(let question): tasks.addTask { await self.answer(question) }
                    case .renewStore(let id): tasks.addTask { await self.renew(id) }
                    case .say(let level, let text): logger.log(level, text)
                    case .rebindStore(let engine):
                        tasks.addTask { await self.rebindStore(to: engine) }
                    case .halt(let error):
                        if let start = loop.startToExceed { folder.skip(to: start) }
                        throw error
                    case .ended: break
                    }
                }
            }
        }
    }

    // MARK: What is done

    private func append(_ token: UInt64, _ record: NewRecord) {
        let limit = CloudEvent.inputBytesMax
        if record.bytes > limit {
            // The log would accept it, but no manager would read it.
            let error = LogError.tooLarge(log: log.url, bytes: record.bytes, limit: limit)
            return mailbox.send(.appendFailed(token: token, error))
        }
        log.submit(record) { [mailbox] result in
            switch result {
            case .success(let place): mailbox.send(.appended(token: token, at: place.appended))
            case .failure(let error): mailbox.send(.appendFailed(token: token, error))
            }
        }
    }

    private func carryOut(_ work: Work) async {
        logger.info(
            "the agent carries out \(work.command.action.name)",
            [
                "command": .of(work.id), "node": .of(work.command.node),
                "group": .text(work.command.group?.text ?? ""),
            ])
        var outcome = await guardingData(against: work.command.action) {
            await executor.carryOut(work) { [mailbox] progress in
                mailbox.send(.progress(work.id, progress))
            }
        }
        if case .prepareNode = work.command.action, case .failed(let failure, _) = outcome,
            failure.code == .unsupported, await isBlank()
        {
            outcome = .succeeded(detail: "the disk was blank already")
        }
        let values: Logger.Values = ["command": .of(work.id), "detail": .text(outcome.detail)]
        switch outcome {
        case .succeeded: logger.info("the agent carried out \(work.command.action.name)", values)
        case .failed: logger.warning("\(work.command.action.name) failed without effect", values)
        case .unknown:
            logger.warning("the outcome of \(work.command.action.name) is unknown", values)
        }
        witness?.ended(work, outcome)
        mailbox.send(.finished(work.id, outcome))
    }

    /// Keeps a command for a blank disk away from data that has just come back.
    private func guardingData(against action: Command.Action, _ run: () async -> CommandOutcome)
        async -> CommandOutcome
    {
        guard executor.isOnlyWitnessOfData, action.isOnOwnNode else { return await run() }
        do {
            if try await BlockingThread.run(dataPresence.awaitsEarlierData) { _ = try await look() }
            try await BlockingThread.run { try dataPresence.beginCommand(action) }
        } catch {
            return .failed(.failed, "not begun: \(error)")
        }
        defer { dataPresence.endCommand() }
        return await run()
    }

    /// Whether there is nothing to clear, so that no program is needed for it.
    private func isBlank() async -> Bool {
        // What cannot be read may hold data.
        if folder.disk != nil, (try? await BlockingThread.run(folder.holdsNoData)) != true {
            return false
        }
        // So may a server that cannot be observed.
        return (try? await executor.observe().blank) ?? false
    }

    private func observe() async {
        do throws(ExecutorProblem) {
            var (mark, seen) = (folder.mark, try await look())
            // A command has cleared the disk meanwhile, so this is about the earlier data.
            while mark != folder.mark { (mark, seen) = (folder.mark, try await look()) }
            if let engine = seen.engine?.cluster, let known = folder.mark.engine, engine != known {
                seen.isForeign = true
                (seen.groups, seen.repairs) = ([], [])
                seen.problems = [strange(engine, known)]
            } else {
                if !seen.blank { try await bind(seen) }
                await executor.annotate()
            }
            let prospect = await startCheck.prospect(of: executor, after: seen)
            seen.settings = prospect.settings ?? seen.settings
            let atStart = prospect.problems
            seen.problems = atStart + seen.problems.filter { !atStart.contains($0.preventingStart) }
            let complete = await BlockingThread.run { [folder, dataWatch, mark, seen] in
                var seen = seen
                seen.store = mark.identity.store
                seen.printedCluster = seen.engine.map { folder.printed(cluster: $0.cluster) }
                // What cannot be read may be data.
                seen.hasLostData =
                    seen.isBasedOnDiskFiles && mark.hasData
                    && (try? NodeFolder.serverData(folder.path, mark, folder.disk))?.isLost == true
                folder.tidy(&seen, of: mark)
                if let problem = dataWatch.problem(of: seen, in: folder) {
                    seen.problems.append(problem)
                }
                if let problem = DiskSpace(of: folder.path)?.problem(in: folder.path) {
                    seen.problems.append(problem)
                }
                return seen
            }
            mailbox.send(.observed(complete))
        } catch {
            switch error {
            case .unavailable(let reason):
                mailbox.send(
                    .notObserved(
                        startCheck.rated(
                            NodeProblem(.unobserved, kind: "observationFailed", reason))))
            case .blocked(let problem): mailbox.send(.notObserved(startCheck.rated(problem)))
            case .replaced(let reason): mailbox.send(.diskReplaced(reason: reason))
            case .foreign(let reason): mailbox.send(.failed(.halted(reason)))
            }
        }
    }

    private func repair(_ announced: [NodeProblem]) async {
        await executor.repair(announced)
        mailbox.send(.repairEnded)
    }

    private func answer(_ question: StopQuestion) async {
        let restart = PlannedOutage(of: folder.mark.identity.node)
        let check = question.needsCheck ? await executor.check(restart) : nil
        mailbox.send(.answered(await BlockingThread.run { MachineFiles().read() }, check))
    }

    private func look() async throws(ExecutorProblem) -> NodeObservation {
        if await BlockingThread.run({ [folder] in folder.isDisplaced }) {
            // It is not created again, because a restore may be about to do that.
            guard LocalFile.exists(folder.path) else {
                throw .blocked(
                    NodeProblem(
                        .unobserved, kind: "dataDirectoryMissing", about: [folder.path],
                        "the data directory \(folder.path) does not exist",
                        advice:
                            "put it back; if its data is lost, restart the agent, which creates it empty"
                    ))
            }
            throw .replaced("the files of the agent in \(folder.path) are gone")
        }
        do throws(ExecutorProblem) {
            let activity = dataPresence.activity
            var seen = try await executor.observe()
            seen.isStated = executor.isOnlyWitnessOfData
            if seen.isStated { try await compareData(in: seen, since: activity) }
            witness?.observed(true)
            return seen
        } catch {
            witness?.observed(false)
            throw error
        }
    }

    private func compareData(in seen: NodeObservation, since activity: DataPresence.Activity)
        async throws(ExecutorProblem)
    {
        let reason: String?
        do throws(LocalProblem) {
            reason = try await BlockingThread.run { () throws(LocalProblem) in
                try dataPresence.reasonForNewStart(after: seen, since: activity)
            }
        } catch {
            // A full disk must not hide the servers that still run on it.
            if !seen.blank { return }
            throw .unavailable(error.description)
        }
        if let reason { throw .replaced(reason) }
    }

    /// It has no advice, because the right step depends on the other members.
    private func strange(_ engine: String, _ known: String) -> NodeProblem {
        NodeProblem(
            .wrongServer, kind: "otherCluster", about: [engine, known],
            "the server of this node belongs to the cluster \(folder.printed(cluster: engine)), but the disk of "
                + "this node is bound to \(folder.printed(cluster: known)), so the agent does not change it"
        )
    }

    /// Binds the store to another cluster of the engine, because Muster's cluster has accepted its
    /// data.
    private func rebindStore(to engine: String) async {
        do throws(LocalProblem) {
            try await BlockingThread.run { [folder] () throws(LocalProblem) in
                try folder.rebindStore(to: engine)
            }
        } catch {
            mailbox.send(.failed(.disk("the disk cannot be bound to the new cluster", error)))
        }
    }

    private func bind(_ seen: NodeObservation) async throws(ExecutorProblem) {
        let (member, engine) = (seen.member, seen.engine?.cluster)
        let mark = folder.mark
        if mark.member == member ?? mark.member, mark.engine == engine ?? mark.engine { return }
        do throws(LocalProblem) {
            try await BlockingThread.run { [folder] () throws(LocalProblem) in
                try folder.bind(member: member, engine: engine, since: mark)
            }
        } catch {
            // A disk with a temporary error says nothing about the owner of the data.
            if error.kind == .identity { throw .foreign(error.description) }
            throw .unavailable(error.description)
        }
    }

    private func renew(_ id: CommandID) async {
        do throws(LocalProblem) {
            // The report of the hook is not enough. In a folder that the store shares with others,
            // only `observe` knows what is data.
            if folder.disk?.stores == nil, try await !BlockingThread.run(folder.holdsNoData),
                await !isBlank()
            {
                throw LocalProblem("\(folder.path) still holds data after prepareNode")
            }
        } catch {
            return mailbox.send(.storeKept(id, reason: error.description))
        }
        do throws(LocalProblem) {
            mailbox.send(.storeRenewed(id, try await BlockingThread.run(folder.renew)))
        } catch {
            mailbox.send(
                .failed(.disk("the disk is empty, and its new identity cannot be written", error)))
        }
    }

    // MARK: What comes in

    private func hear(_ reader: any LogReader) async {
        let events = CloudEventReader()
        var pause = Duration.milliseconds(50)
        while !Task.isCancelled {
            do {
                let batches = try await reader.next(max: 512, waitingUpTo: .seconds(1))
                for batch in batches {
                    let records = batch.indices.map { batch.record(at: $0) }
                    mailbox.send(contentsOf: records.compactMap { read($0, events) })
                }
                pause = .milliseconds(50)
            } catch LogError.closed {
                return
            } catch LogError.offsetOutOfRange(let position, let kept)
                where position.offset <= kept.upperBound
            {
                // Old commands are void, and the members view is written again.
                reader.assign(position.partition, from: max(position.offset, kept.lowerBound))
            } catch LogError.offsetOutOfRange, LogError.replaced {
                // What the agent knows of its cluster may never have happened in this log.
                return mailbox.send(.failed(.needsNewStart("the log was replaced or restored")))
            } catch  where error.isTransient {
                logger.warning("reading failed and will be repeated: \(error)")
                // A cancellation ends the loop.
                try? await Task.sleep(for: pause)
                pause = min(pause * 2, .seconds(5))
            } catch {
                // Sent through the mailbox, because an error of this task would be noticed only at
                // the end.
                return mailbox.send(.failed(.log(error)))
            }
        }
    }

    /// The content of a record for this agent; nil for an unreadable record, and for one of another cluster.
    private func read(_ record: LogRecord, _ events: CloudEventReader) -> AgentInput? {
        // The lists of members in the same log can have many records.
        guard record.key.map({ MemberKey.isKey($0, of: settings.cluster) }) ?? true else {
            return nil
        }
        do throws(JSONReadError) {
            return try AgentInput(record, events)
        } catch {
            logger.warning(
                "a record cannot be read and is skipped: \(error)",
                [
                    "topic": .text(record.position.partition.topic.name),
                    "offset": .of(record.position.offset),
                ])
            return nil
        }
    }
}
