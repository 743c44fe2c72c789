internal import MusterChain
internal import MusterFormat
internal import MusterLog
internal import MusterValues

// What follows from the journal: an accepted record confirms a decision or causes a reset, and
// reaching the journal's end completes a checkpoint. A record is *void* if it does not extend the
// last accepted record of its cluster.

extension DecisionLoop {
    mutating func readJournal(_ batch: RecordBatch) {
        let partition = batch.partition.partition
        guard followed.isFollowed(partition) else { return }
        let end = owned.look(partition) { $0.journalEnd } ?? nil
        for index in batch.indices {
            let record = batch[index]
            if let position = reader.positions[partition], record.offset < position { continue }
            let isLive = end.map { record.offset >= $0 } ?? false
            clock.note(record.appended, isLive: isLive, from: .managers, now: now)
            do {
                try readJournal(record, partition)
            } catch {
                return halt("\(error)")
            }
        }
        reader.finish(batch)
        openViewGateIfJournalIsRead(partition)
        publisher.publishChangedViews(publisherContext, &effects)
        finishCheckpointIfRead()
        startPublishing(partition)
    }

    private mutating func readJournal(
        _ record: RecordView, _ partition: Int32
    ) throws(JournalFailure) {
        switch try reader.read(record.value, at: record.offset, of: partition) {
        case .header, .void(nil):
            break
        case .void(let index?):
            addMissingPipelines()
            handleVoidRecord(index, at: record.offset)
        case .stopped(let cluster, let error):
            addMissingPipelines()
            stop(cluster, error)
        case .accepted(let accepted):
            addMissingPipelines()
            let cause = accepted.decisions.first?.decision.managerCause
            if case .skipped(let sequence, _, _)? = cause {
                // The manager has read past the inputs of the stopped cluster, and must read them
                // again.
                let cluster = reader.clusters.span[accepted.index].fold.id
                return restart("cluster \(cluster) continues after damaged decision \(sequence)")
            }
            confirm(accepted)
            if owned.look(partition, { $0.publishes }) == true {
                publisher.publishResults(of: accepted, publisherContext, &effects)
            }
            if case .inputsLost(let place, _, _, _)? = cause {
                // The offsets from which this manager reads inputs are out of date.
                restart("inputs of \(place.topic.name) \(place.partition) were given up by request")
            }
        }
    }

    private mutating func confirm(_ accepted: Reader.Accepted) {
        let index = accepted.index
        if let token = pipelines[index].window.confirm(accepted.hash) {
            pipelinesByDecisionToken[token] = nil
            let cluster = reader.clusters.span[index].fold.id
            effects.logChangedMembers(in: accepted, of: cluster)
        } else {
            publisher.updateGate(of: reader.clusters.span[index].partition) { [now] in
                $0.noteDecisionOfOtherManager(now: now)
            }
            // Another manager has decided, so this manager's answers rest on an outdated state.
            if !pipelines[index].window.inFlight.isEmpty || !pipelines[index].ledger.waiting.isEmpty
            {
                reset(index)
            }
            for decision in accepted.decisions.lazy.map(\.decision) {
                if let newest = decision.newestEvidence {
                    pipelines[index].schedule.unreadEvidence = newest
                }
                pipelines[index].machine.dropOutdatedEvidence(after: decision, in: ahead(index))
            }
            pipelines[index].schedule.requestFullEvaluation()
        }
        let next = reader.clusters.span[index].fold.next
        pipelines[index].ledger.forgetInputs(coveredByJournal: next)
        agenda.add(index)
    }

    /// A void record has lost a race. Its writer resets, and the winner yields.
    private mutating func handleVoidRecord(_ index: Int, at offset: Offset) {
        if pipelines[index].window.inFlight.contains(where: { $0.offset == offset }) {
            reset(index)
        } else {
            pipelines[index].window.yieldToOtherManager()
        }
    }

    // MARK: Appends

    mutating func handleAcknowledgement(_ token: UInt64, _ place: Appended) {
        if let publication = publisher.acknowledge(token) {
            if let index = publication.viewPipeline {
                noteViewAppended(of: index, at: place.offset)
            }
            return
        }
        if acknowledgeProbe(token, at: place.offset) || forwarder.takeResult(token) { return }
        clock.note(place.appended, isLive: true, from: .managers, now: now)
        guard let index = pipelinesByDecisionToken[token],
            pipelines[index].window.acknowledge(token, at: place.offset)
        else { return }
        let partition = reader.clusters.span[index].partition
        // The reader has passed this offset without accepting the decision, so the record is void.
        if let position = reader.positions[partition], place.offset < position { reset(index) }
    }

    mutating func handleFailedAppend(_ token: UInt64, _ error: LogError) {
        if probes.fail(token, error, &effects) || forwarder.takeResult(token) { return }
        if let publication = publisher.fail(token, error, now: now, &effects) {
            if case .snapshot(let index, _) = publication { snapshots.noteFailure(of: index) }
            if let index = publication.viewPipeline {
                publisher.updateGate(of: reader.clusters.span[index].partition) { $0.doubt() }
            }
            return
        }
        guard let index = pipelinesByDecisionToken[token] else { return }
        pipelines[index].window.backOff(now: now)
        effects.log(
            .warning, "a decision was not written: \(error)", reader.clusters.span[index].fold.id)
        reset(index)
    }

    // MARK: Reset

    mutating func discardDecisionsInFlight(_ index: Int) {
        for entry in pipelines[index].window.inFlight {
            pipelinesByDecisionToken[entry.token] = nil
        }
        pipelines[index].window.discardAll()
        reader.forgetOwn(index)
    }

    /// Discards the state ahead. Once the journal is read to its end, all inputs that are not
    /// covered are considered again. See `DecisionWindow` and `InputLedger`.
    mutating func reset(_ index: Int) {
        counts.resets += 1
        discardDecisionsInFlight(index)
        counts.queued += pipelines[index].ledger.requeueWaiting()
        if isStopping { return leaveQueueToNextManager(index) }
        let token = effects.nextToken()
        pipelines[index].window.beginReset(token: token)
        pipelinesByResetToken[token] = index
        effects.append(.askJournalEnd(ask: token, partition: reader.clusters.span[index].partition))
        agenda.add(index)
    }

    mutating func handleJournalEnd(_ end: Offset, token: UInt64) {
        if let index = pipelinesByResetToken.removeValue(forKey: token) {
            if pipelines[index].window.noteJournalEnd(end, token: token) { agenda.add(index) }
        } else if let (partition, read) = checkpointer.noteJournalEnd(end, token: token) {
            if end < read {
                return restart(
                    "journal partition \(partition) ends at \(end), but was read up to \(read): "
                        + "the log lost its tail")
            }
            finishCheckpointIfRead()
        } else {
            for partition in owned.keys {
                publisher.updateGate(of: partition) { $0.noteJournalEnd(end, token: token) }
                openViewGateIfJournalIsRead(partition)
            }
        }
    }

    // MARK: Checkpoints

    mutating func beginCheckpointIfDue() {
        let isFinal = isStopping && hasNoDecisionInFlight
        guard !owned.isEmpty, !hasEnded, checkpointer.isDue(isFinal: isFinal, now: now) else {
            return
        }
        let queued = inputsByPartition { $0.ledger.queue.all.map(\.position) }
        checkpointer.begin(
            owned, queuedInputs: { queued[$0] ?? [] }, reader, isFinal: isFinal, now: now, &effects)
    }

    mutating func finishCheckpointIfRead() {
        guard checkpointer.canFinish(reader) else { return }
        let unfinished = inputsByPartition { $0.ledger.unfinishedInputs(given: $0.window) }
        let rejected = publisher.inputsAwaitingQuarantine
        let considered = checkpointer.finish { rejected + (unfinished[$0] ?? []) }
        for index in pipelines.indices where !pipelines[index].ledger.waiting.isEmpty {
            guard let offsets = considered[reader.clusters.span[index].partition] else { continue }
            pipelines[index].ledger.forgetInputs(coveredByCheckpoint: offsets)
        }
        var receipts = SortedMap<Int32, Checkpointer.InputOffsets>()
        for (partition, checkpoint) in checkpointer.newest {
            receipts[partition] = checkpoint.receipts
        }
        for (partition, offsets) in considered {
            receipts[partition] = owned[partition]?.misplaced.receipts(for: offsets)
        }
        for (partition, offsets) in considered {
            var own = offsets
            for place in offsets.keys where reader.journalPartition(of: place) != partition {
                own[place] = nil
            }
            owned.update(partition) { $0.misplaced.holdBack(&own) { receipts[$0] } }
            writeCheckpoint(of: partition, at: own, receipts: receipts[partition] ?? SortedMap())
            notePublishedCommands(of: partition)
        }
    }

    /// Collects inputs by the partition of their cluster.
    private func inputsByPartition(_ inputs: (ClusterPipeline<Machine>) -> [Position]) -> [Int32:
        [Position]]
    {
        var found: [Int32: [Position]] = [:]
        for index in pipelines.indices {
            found[reader.clusters.span[index].partition, default: []] += inputs(pipelines[index])
        }
        return found
    }

    /// A state machine may keep commands that nobody answers until it knows that the log has them.
    private mutating func notePublishedCommands(of partition: Int32) {
        guard owned[partition]?.publishes == true else { return }
        let unacknowledged = publisher.unacknowledgedCommands
        for index in pipelines.indices where reader.clusters.span[index].partition == partition {
            let urge = pipelines[index].machine.notePublished(
                in: reader.clusters[index].fold, except: unacknowledged)
            if urge == .none { continue }
            pipelines[index].schedule.request(urge)
            agenda.add(index)
        }
    }

    private mutating func writeCheckpoint(
        of partition: Int32, at offsets: Checkpointer.InputOffsets,
        receipts: Checkpointer.InputOffsets
    ) {
        for due in snapshots.makeDueSnapshots(of: partition, reader, isStopping: isStopping) {
            guard let record = due.record else {
                effects.log(
                    .warning,
                    "the state is too large for a snapshot, so queries and starts will slow down",
                    reader.clusters.span[due.index].fold.id)
                continue
            }
            publish(.snapshot(pipeline: due.index, record))
        }
        let marks = owned[partition]?.takeMarks(before: offsets) ?? SortedMap()
        let coverage = snapshots.coverage(of: partition, reader)
        if checkpointer.update(
            partition, to: offsets, receipts: receipts, inputMarks: marks, snapshots: coverage,
            summaries: summaries(of: partition),
            gapsCountedUntil: gapsCountedUntil(in: partition), reader)
        {
            publish(.checkpoint(partition))
        }
        if let last = reader.last[partition] {
            effects.append(
                .check(Position(TopicPartition(.journal, partition), last.offset), last.hash))
        }
    }

    /// A summary is renewed only from evidence that is complete.
    private func summaries(of partition: Int32) -> [UInt8]? {
        let previous = checkpointer.newest[partition]
        guard let time = clock.time(now), !isStopping else { return previous?.summaries }
        var summaries = previous.map(Machine.summaries) ?? SortedMap()
        for index in pipelines.indices
        where reader.clusters.span[index].partition == partition && isCaughtUp(index) {
            let state = reader.clusters.span[index].fold
            summaries[state.id] = pipelines[index].machine.summary(
                of: state, at: time, after: summaries[state.id])
        }
        return Machine.bytes(of: summaries)
    }

    // MARK: Stopped clusters

    /// Stops deciding for a cluster whose next record this manager cannot apply. Another manager
    /// may be able to, so no checkpoint passes the cluster's inputs.
    private mutating func stop(_ cluster: ClusterID, _ error: DecisionError) {
        guard let index = reader.index(of: cluster) else { return }
        counts.queued -= pipelines[index].ledger.queue.count
        discardDecisionsInFlight(index)
        pipelines[index].ledger.leaveEverythingToOtherManager()
        pipelines[index] = ClusterPipeline(ledger: pipelines[index].ledger)
        noteNeedOfProof(index)
        logStoppedCluster(cluster, error)
    }

    /// Logs why no decisions are made for a cluster.
    mutating func logStoppedCluster(_ cluster: ClusterID, _ error: DecisionError) {
        effects.log(
            .error, "no decisions are made for the cluster: the next record \(error)", cluster)
    }
}
