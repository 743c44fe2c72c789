internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterState
internal import MusterWire

// Passes each batch of records to its component: facts and requests to the `InputLedger` of their
// cluster, heartbeats to its `EvidenceCollector`, and checkpoints to the `Checkpointer`.

extension ManagerLoop {
    mutating func read(_ batch: RecordBatch) {
        let partition = batch.partition
        switch partition.topic {
        case .journal: readJournal(batch)
        case .snapshots: readCheckpoints(batch)
        case .heartbeats: readHeartbeats(batch)
        case .events, .requests: readInputs(batch)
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

    private mutating func readInputs(_ batch: RecordBatch) {
        let partition = batch.partition
        let journalPartition = reader.journalPartition(of: partition)
        // Ignore a late batch of an earlier `read` that starts after the position: taking that
        // batch would skip records.
        guard let ownership = owned[journalPartition], !isStopping,
            let position = ownership.positions[partition], batch.start <= position
        else { return }
        // The records are read again when fewer inputs wait.
        if isReadingPaused { return }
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
            readInput(batch, index, Position(partition, record.offset), record.appended)
        }
        owned.update(journalPartition) { $0.advance(past: batch) }
        if !ownership.inputBarrier.isReached { resumeIfInputBarrierIsReached(of: journalPartition) }
        if !ownership.isCaughtUp { beginEvaluatingIfCaughtUp([journalPartition]) }
    }

    private mutating func readInput(
        _ batch: RecordBatch, _ index: Int, _ position: Position, _ appended: Timestamp
    ) {
        do {
            let incoming = try inputs.read(batch, index)
            guard let input = incoming.input(at: position, appended: appended) else { return }
            // Such an input is quarantined and also queued: an earlier request in the queue may
            // still turn the cluster into a member list, which then accepts the input.
            if let objection = incoming.errorUnlessMemberList, !hasMemberList(input.cluster) {
                quarantine(objection, batch, index, position)
            }
            // The journal stores the input as a structured CloudEvent.
            let event = batch[index].value.map { incoming.event.structuredForm(value: $0) } ?? []
            enqueue(input, position, appended, event)
        } catch {
            quarantine(error, batch, index, position)
        }
    }

    private func hasMemberList(_ cluster: ClusterID) -> Bool {
        reader.index(of: cluster).map { ahead($0).hasMemberList } ?? false
    }

    private mutating func enqueue(
        _ input: Input, _ position: Position, _ appended: Timestamp, _ event: [UInt8]
    ) {
        let cluster = input.cluster
        guard let index = pipeline(of: cluster) else { return }
        if reader.clusters.span[index].partition != reader.journalPartition(of: position.partition)
        {
            countInputInWrongPartition(position, cluster)
        }
        if reader.clusters.span[index].stopped != nil {
            return pipelines[index].ledger.leaveToOtherManager(position)
        }
        pipelines[index].ledger.enqueue(
            InputLedger.Entry(
                position: position, appended: appended, input: input, event: event))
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
        for (_, ownership) in owned {
            for (topic, position) in ownership.positions {
                effects.append(isReadingPaused ? .stopReading(topic) : .read(topic, from: position))
            }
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
            pipelines[index].schedule.requestFullEvaluation()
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
        for index in batch.indices {
            let record = batch[index]
            if record.offset < cursor.position { continue }
            let isLive = record.offset >= cursor.end
            // The first new record of a batch has the largest lag.
            if isLive && isFirst {
                blindnessDetector.noteRead(appendedAt: record.appended, logTime: clock.time(now))
            }
            if isLive { isFirst = false }
            clock.note(record.appended, isLive: isLive, from: .heartbeats, now: now)
            readHeartbeat(batch, index, isRepeated: record.offset < cursor.reached)
        }
        heartbeats.advance(partition, to: batch.next)
        if wasBehind { finishHistoryIfRead() }
    }

    private mutating func readHeartbeat(_ batch: RecordBatch, _ index: Int, isRepeated: Bool) {
        let position = Position(batch.partition, batch[index].offset)
        let heard = Evidence.Heard(position: position, appended: batch[index].appended)
        if let message = inputs.signOfLife(batch, index),
            !message.needsMemberList || hasMemberList(message.cluster)
        {
            return addToEvidence(message, heard, isRepeated: isRepeated)
        }
        do throws(JSONReadError) {
            let incoming = try inputs.read(batch, index)
            if let objection = incoming.errorUnlessMemberList,
                !hasMemberList(incoming.message.cluster)
            {
                throw objection
            }
            addToEvidence(incoming.message, heard, isRepeated: isRepeated)
        } catch {
            // All managers read this record, and only the owner of its partition quarantines it.
            guard !isRepeated, owned[reader.journalPartition(of: batch.partition)] != nil else {
                return
            }
            quarantine(error, batch, index, position)
        }
    }

    private mutating func addToEvidence(
        _ message: InputMessage, _ heard: Evidence.Heard, isRepeated: Bool
    ) {
        guard let index = pipeline(of: message.cluster),
            let isReadingHistory = owned.look(
                reader.clusters.span[index].partition, { $0.isReadingHistory })
        else { return }
        let isNewToCluster = isReadingHistory || !isRepeated
        switch message.content {
        case .heartbeat(let stated):
            guard let heartbeat = ahead(index).admitting(stated),
                isNewToCluster
                    || pipelines[index].collector.nodesToSearch.contains(heartbeat.identity)
            else { return }
            pipelines[index].add(
                heartbeat, heard, ahead: ahead(index), lease: lease(index),
                isHistoryRead: !isReadingHistory)
        case .report(let report) where isNewToCluster:
            let head = reader.clusters.span[index].state.head.hash
            pipelines[index].add(report, heard, ahead: ahead(index), confirmedHead: head)
        case .report, .fact, .request: return
        }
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
        for index in pipelines.indices
        where pipelines[index].schedule.unreadEvidence?.partition == partition {
            pipelines[index].schedule.unreadEvidence = nil
        }
        if wasBehind { finishHistoryIfRead() }
    }

    private mutating func quarantine(
        _ error: JSONReadError, _ batch: RecordBatch, _ index: Int, _ position: Position
    ) {
        effects.log(
            .warning,
            "\(position.partition.topic.name) \(position.partition.partition) offset "
                + "\(position.offset) is in quarantine: \(error.sentence)")
        let record = batch.record(at: index)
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
