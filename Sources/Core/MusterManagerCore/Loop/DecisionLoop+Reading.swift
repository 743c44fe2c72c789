internal import MusterChain
internal import MusterFormat
internal import MusterLog
internal import MusterValues

// Passes each batch of records to its component: heartbeats to the `StateMachine` of their cluster,
// and checkpoints to the `Checkpointer`.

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

    /// Reads checkpoints of other managers: they have receipts, and say where to resume after a
    /// takeover. Managers write to this topic regularly, so its records also show the time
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
                    value, headers: batch.headers(at: index), reader: json)
            else { continue }
            if owned[checkpoint.partition] == nil {
                checkpointer.adopt(checkpoint)
            } else {
                checkpointer.compare(checkpoint)
            }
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
        let holder = reader.journalPartition(of: partition)
        for index in batch.indices {
            let record = batch[index]
            if record.offset < cursor.position { continue }
            let isRepeated = record.offset < cursor.reached
            if record.appended != lastAppended {
                noteGap(before: record.appended, in: partition)
                lastAppended = record.appended
            }
            let isLive = record.offset >= cursor.end
            // A manager's record does not set the clock: its broker may date no heartbeats.
            if batch.isProbe(at: index) {
                if isLive { answerProbe(batch, index) }
                continue
            }
            if batch.isForwarding(at: index) {
                // Only an own partition has answers for this manager, so no answer contains another.
                if isLive, owned[holder] != nil { readForwarded(batch, index) }
                continue
            }
            // The first new record of a batch has the largest lag.
            if isLive && isFirst {
                blindnessDetector.noteRead(appendedAt: record.appended, logTime: clock.time(now))
            }
            if isLive { isFirst = false }
            clock.note(record.appended, isLive: isLive, from: .heartbeats, now: now)
            readHeartbeat(batch, index, isRepeated: isRepeated)
        }
        heartbeats.advance(partition, to: batch.next)
        forwarder.advance(partition, to: batch.next)
        noteProbesRead(in: partition)
        for (number, worker) in owned where worker.inputBarrier.isWaiting {
            resumeIfInputBarrierIsReached(of: number)
        }
        if wasBehind { finishHistoryIfRead() }
    }

    private mutating func readHeartbeat(_ batch: RecordBatch, _ index: Int, isRepeated: Bool) {
        let position = Position(batch.partition, batch[index].offset)
        let heard = Heard(position: position, appended: batch[index].appended)
        do {
            let (signal, cluster) = try inputs.signal(batch, index) {
                reader.index(of: $0).map(ahead)
            }
            guard let home = reader.partition(of: cluster) else { return }
            let holder = reader.journalPartition(of: batch.partition)
            if home != holder { forwarder.forward(batch, index, from: holder, to: home, &effects) }
            guard owned.place(holding: home) != nil, admits(cluster) else { return }
            addToEvidence(signal, of: cluster, heard, isRepeated: isRepeated)
        } catch {
            // Other managers may read this record too, and only the owner of its partition quarantines it.
            guard let worker = owned[reader.journalPartition(of: batch.partition)],
                !isRepeated || worker.isReadingHistory
            else { return }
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
        if topic.topic == .snapshots {
            let from = position.offset < kept.lowerBound ? kept.lowerBound : kept.upperBound
            effects.append(.read(topic, from: from))
        } else if topic.topic == .journal {
            restart(
                "journal partition \(topic.partition) does not contain offset \(position.offset), "
                    + "only \(kept.lowerBound) to \(kept.upperBound)")
        } else {
            handleInputOffsetOutOfRange(position, kept)
        }
    }

    private mutating func handleInputOffsetOutOfRange(_ missing: Position, _ kept: Range<Offset>) {
        let (place, holder) = (missing.partition, reader.journalPartition(of: missing.partition))
        // A late batch has moved the loop ahead of the reader.
        guard position(in: place) == missing.offset else { return readAgain(place) }
        if let next = owned[holder]?.positions[place],
            let lost = LostInputs(place, kept, passed: nil, resume: next)
        {
            effects.append(.stopReading(place))
            self.lost[holder] = [lost]
            haltIfInputsAreLost()
        } else if missing.offset > kept.upperBound {
            restart("\(place) ends at \(kept.upperBound), but was read up to \(missing.offset)")
        } else {
            // The owner of the partition knows whether the deleted inputs were considered.
            for partition in owned.keys {
                advance(partition) { $0.advance(place, to: kept.lowerBound) }
            }
            readAgain(place)
        }
    }

    private mutating func handleHeartbeatOffsetOutOfRange(
        _ position: Position, _ kept: Range<Offset>
    ) {
        let partition = position.partition
        guard let next = heartbeats.cursors[partition]?.position else { return }
        // A late batch has moved the loop ahead of the reader.
        guard next == position.offset else { return readAgain(partition) }
        let wasBehind = heartbeats.isBehind
        heartbeats.skipToRetainedRecords(in: partition, kept: kept)
        forwarder.endFeeds(of: reader.journalPartition(of: partition))
        readAgain(partition)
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
