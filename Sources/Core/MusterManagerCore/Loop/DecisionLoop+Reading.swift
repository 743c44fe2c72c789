internal import MusterChain
internal import MusterFormat
internal import MusterLog
internal import MusterValues

// Passes each batch of records to its component: facts and requests to the `InputLedger` of their
// cluster, heartbeats to its `StateMachine`, and checkpoints to the `Checkpointer`.

extension DecisionLoop {
    mutating func read(_ batch: RecordBatch) {
        let partition = batch.partition
        switch partition.topic {
        case .journal: readJournal(batch)
        case .snapshots: readCheckpoints(batch)
        case .heartbeats: readHeartbeats(batch)
        case .events, .requests: readInputs(batch, nil)
        case .commands, .members, .quarantine: break
        }
    }

    /// Reads checkpoints of other managers: they say where to resume when this manager takes over
    /// their partitions. Managers write to this topic regularly, so its records also show the time
    /// of the log when no node is heard.
    private mutating func readCheckpoints(_ batch: RecordBatch) {
        for index in batch.indices {
            let record = batch[index]
            clock.note(record.appended, isLive: true, from: .managers, now: now)
            guard let key = record.key, key.starts(with: "p/".utf8), let value = record.value else {
                continue
            }
            // If a checkpoint cannot be read, an older checkpoint is used. This costs time only.
            guard
                let checkpoint = try? Checkpoint(
                    value, headers: batch.headers(at: index), reader: json),
                owned[checkpoint.partition] == nil
            else { continue }
            checkpointer.adopt(checkpoint)
        }
    }

    // MARK: Facts and requests

    /// - Parameter decoded: nil if the driver has left that to the loop.
    mutating func readInputs(_ batch: RecordBatch, _ decoded: DecodedInputs<Decoder>?) {
        let partition = batch.partition
        let journalPartition = reader.journalPartition(of: partition)
        // Ignore a late batch of an earlier `read` that starts after the position: taking that
        // batch would skip records.
        guard let ownership = owned[journalPartition], !isStopping,
            let position = ownership.positions[partition], batch.start <= position
        else { return }
        // The records are read again when fewer inputs wait.
        if isReadingPaused { return }
        let records = (decoded ?? DecodedInputs(batch, inputs)).records
        guard followsClusters(of: records, from: journalPartition) else { return }
        let backlogEnd = ownership.backlog[partition]
        var isFirst = true
        for index in batch.indices {
            let record = batch[index]
            if record.offset < position { continue }
            let isLive = backlogEnd.map { record.offset >= $0 } ?? true
            // The first new record of a batch has the largest lag.
            if isLive && isFirst {
                blindnessDetector.noteRead(appendedAt: record.appended, logTime: clock.time(now))
            }
            if isLive { isFirst = false }
            clock.note(record.appended, isLive: isLive, from: .others, now: now)
            take(records[index], batch, index)
        }
        owned.update(journalPartition) { $0.advance(past: batch) }
        if !ownership.inputBarrier.isReached { resumeIfInputBarrierIsReached(of: journalPartition) }
        if !ownership.isCaughtUp { beginEvaluatingIfCaughtUp([journalPartition]) }
    }

    private mutating func take(
        _ decoded: DecodedInputs<Decoder>.Record, _ batch: RecordBatch, _ index: Int
    ) {
        let (position, appended) = (
            Position(batch.partition, batch[index].offset), batch[index].appended
        )
        do throws(JSONReadError) {
            guard let (input, cluster, event) = try decoded.get() else { return }
            guard admits(cluster) else {
                throw JSONReadError(
                    sentence:
                        "the log has its limit of \(settings.clustersMax) clusters; forget one, or use another log"
                )
            }
            guard let pipeline = pipeline(of: cluster) else { return }
            var entry = InputLedger.Entry(
                position: position, appended: appended, input: input, event: event)
            if inputs.mayObject(to: input, in: ahead(pipeline)) {
                entry.original = batch.record(at: index)
            }
            enqueue(entry, of: cluster, pipeline)
        } catch {
            quarantine(error, batch.record(at: index))
        }
    }

    private mutating func enqueue(
        _ entry: InputLedger<Machine.Input>.Entry, of cluster: ClusterID, _ index: Int
    ) {
        let position = entry.position
        if reader.clusters.span[index].partition != reader.journalPartition(of: position.partition)
        {
            countInputInWrongPartition(position, cluster)
        }
        if reader.clusters.span[index].stopped != nil {
            return pipelines[index].ledger.leaveToOtherManager(position)
        }
        pipelines[index].ledger.enqueue(entry)
        counts.queued += 1
        agenda.add(index)
    }

    /// Clients may choose their own partition. The first such input is logged, then the tenth, the
    /// hundredth and so on.
    private mutating func countInputInWrongPartition(_ position: Position, _ cluster: ClusterID) {
        counts.misplaced += 1
        var count = counts.misplaced
        while count.isMultiple(of: 10) { count /= 10 }
        guard count == 1 else { return }
        effects.log(
            .notice,
            "inputs in a wrong partition: \(counts.misplaced), the last at "
                + "\(position.partition.topic.name) \(position.partition.partition) offset "
                + "\(position.offset); they are processed nevertheless", cluster)
    }

    /// Pauses reading while too many inputs are queued, until half of the limit is reached.
    mutating func applyBackpressure() {
        let isTooMuch = counts.queued > settings.queueMax
        if isStopping || (isReadingPaused ? counts.queued > settings.queueMax / 2 : !isTooMuch) {
            return
        }
        isReadingPaused.toggle()
        guard isReadingPaused else { return readInputsAgain() }
        for (_, ownership) in owned {
            for topic in ownership.positions.keys { effects.append(.stopReading(topic)) }
        }
    }

    mutating func expectInputs(upTo ends: SortedMap<TopicPartition, Offset>, asked: Int32?) {
        for partition in owned.keys {
            let ownEnds = ends.filter { reader.journalPartition(of: $0.key) == partition }
            owned[partition]?.inputBarrier.expect(
                ownEnds.map { ($0.key, $0.value) }, isAnswer: partition == asked)
            resumeIfInputBarrierIsReached(of: partition)
        }
    }

    private mutating func resumeIfInputBarrierIsReached(of partition: Int32) {
        guard let positions = owned.look(partition, { $0.positions }),
            owned[partition]?.inputBarrier.advance(to: positions, now: now) == true
        else { return }
        for index in pipelines.indices where reader.clusters.span[index].partition == partition {
            pipelines[index].schedule.request(.timed)
            agenda.add(index)
        }
    }

    // MARK: Heartbeats and reports

    private mutating func readHeartbeats(_ batch: RecordBatch) {
        let partition = batch.partition
        // Ignore a late batch of an earlier `read` that starts after the position: taking that
        // batch would skip records.
        guard !isStopping, let cursor = heartbeats.cursors[partition],
            batch.start <= cursor.position
        else { return }
        let wasBehind = heartbeats.isBehind
        var isFirst = true
        var lastAppended: Timestamp?
        for index in batch.indices {
            let record = batch[index]
            if record.offset < cursor.position { continue }
            let isRepeated = record.offset < cursor.reached
            if record.appended != lastAppended {
                noteGap(before: record.appended, in: partition)
                lastAppended = record.appended
            }
            // A probe does not set the clock: its partition may be on a broker that dates no heartbeats.
            if batch.isProbe(at: index) { continue }
            let isLive = record.offset >= cursor.end
            // The first new record of a batch has the largest lag.
            if isLive && isFirst {
                blindnessDetector.noteRead(appendedAt: record.appended, logTime: clock.time(now))
            }
            if isLive { isFirst = false }
            clock.note(record.appended, isLive: isLive, from: .heartbeats, now: now)
            readHeartbeat(batch, index, isRepeated: isRepeated)
        }
        heartbeats.advance(partition, to: batch.next)
        noteProbesRead(in: partition)
        if wasBehind { finishHistoryIfRead() }
    }

    private mutating func readHeartbeat(_ batch: RecordBatch, _ index: Int, isRepeated: Bool) {
        let position = Position(batch.partition, batch[index].offset)
        let heard = Heard(position: position, appended: batch[index].appended)
        do {
            let (signal, cluster) = try inputs.signal(batch, index) {
                reader.index(of: $0).map(ahead)
            }
            guard admits(cluster) else { return }
            addToEvidence(signal, of: cluster, heard, isRepeated: isRepeated)
        } catch {
            // All managers read this record, and only the owner of its partition quarantines it.
            guard !isRepeated, owned[reader.journalPartition(of: batch.partition)] != nil else {
                return
            }
            quarantine(error, batch.record(at: index))
        }
    }

    private mutating func addToEvidence(
        _ signal: Machine.Signal, of cluster: ClusterID, _ heard: Heard, isRepeated: Bool
    ) {
        guard let index = pipeline(of: cluster),
            let isReadingHistory = owned.look(
                reader.clusters.span[index].partition, { $0.isReadingHistory })
        else { return }
        let hearing = Hearing(
            isNew: isReadingHistory || !isRepeated, isHistoryRead: !isReadingHistory,
            hasDecisionsInFlight: !pipelines[index].window.inFlight.isEmpty,
            confirmedHead: reader.clusters.span[index].fold.head.hash)
        guard let urge = pipelines[index].machine.hear(signal, heard, in: ahead(index), hearing)
        else { return }
        pipelines[index].schedule.request(urge)
        counts.heard += 1
        // The first message after a takeover ends the grace period.
        if pipelines[index].schedule.gracePeriodEnd != nil {
            pipelines[index].schedule.requestFullEvaluation()
        }
        if pipelines[index].schedule.isRequested { agenda.add(index) }
    }

    mutating func expectHeartbeats(upTo ends: SortedMap<TopicPartition, Offset>?) {
        let wasBehind = heartbeats.isBehind
        heartbeats.expect(ends, now: now)
        if wasBehind { finishHistoryIfRead() }
    }

    // MARK: Missing and malformed records

    mutating func handleOffsetOutOfRange(_ position: Position, _ kept: Range<Offset>) {
        let topic = position.partition
        if topic.topic == .heartbeats { return handleHeartbeatOffsetOutOfRange(position, kept) }
        if let next = owned[reader.journalPartition(of: topic)]?.positions[topic],
            next != position.offset
        {
            // A late batch has moved the loop ahead of the reader.
            if !isReadingPaused { effects.append(.read(topic, from: next)) }
            return
        }
        if topic.topic == .snapshots {
            let from = position.offset < kept.lowerBound ? kept.lowerBound : kept.upperBound
            effects.append(.read(topic, from: from))
        } else if topic.topic == .journal {
            restart(
                "journal partition \(topic.partition) does not contain offset \(position.offset), "
                    + "only \(kept.lowerBound) to \(kept.upperBound)")
        } else if owned[reader.journalPartition(of: topic)]?.positions[topic] == position.offset,
            let lost = LostInputs(topic, kept, passed: nil, resume: position.offset)
        {
            effects.append(.stopReading(topic))
            self.lost[reader.journalPartition(of: topic)] = [lost]
            haltIfInputsAreLost()
        }
    }

    private mutating func handleHeartbeatOffsetOutOfRange(
        _ position: Position, _ kept: Range<Offset>
    ) {
        let partition = position.partition
        guard let next = heartbeats.cursors[partition]?.position else { return }
        // A late batch has moved the loop ahead of the reader.
        guard next == position.offset else { return effects.append(.read(partition, from: next)) }
        let wasBehind = heartbeats.isBehind
        effects.append(
            .read(partition, from: heartbeats.skipToRetainedRecords(in: partition, kept: kept)))
        noteProbesRead(in: partition)
        for index in pipelines.indices
        where pipelines[index].schedule.unreadEvidence?.partition == partition {
            pipelines[index].schedule.unreadEvidence = nil
        }
        if wasBehind { finishHistoryIfRead() }
    }

    mutating func quarantine(_ error: JSONReadError, _ record: LogRecord) {
        let position = record.position
        let ownership = owned[reader.journalPartition(of: position.partition)]
        if ownership?.quarantined.contains(position, value: record.value) == true { return }
        effects.log(
            .warning,
            "\(position.partition.topic.name) \(position.partition.partition) offset "
                + "\(position.offset) is in quarantine: \(error.sentence)")
        quarantine(error, position, key: record.key, headers: record.headers, value: record.value)
    }

    /// Publishes an input to the topic `quarantine`, together with the error.
    mutating func quarantine(
        _ error: JSONReadError, _ position: Position, key: [UInt8]? = nil, headers: [Header] = [],
        value: [UInt8]? = nil
    ) {
        let record = QuarantineRecord(
            error, at: position, key: key, headers: headers, value: value,
            sha256: SHA256.hash(of: value ?? []))
        counts.quarantined += 1
        publish(
            .quarantine(
                position,
                NewRecord(record.outgoing(), reader.journalPartition(of: position.partition))))
    }
}
