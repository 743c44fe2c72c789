internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterWire

// Reads the journal back. Only accepted records have an effect.

extension ManagerLoop {
    mutating func readJournal(_ batch: RecordBatch) {
        let partition = batch.partition.partition
        let end = owned.look(partition) { $0.journalEnd } ?? nil
        for index in batch.indices {
            let view = batch[index]
            if let position = reader.positions[partition], view.offset < position { continue }
            let isLive = end.map { view.offset >= $0 } ?? false
            clock.note(view.appended, isLive: isLive, from: .managers, now: now)
            do {
                try readJournal(view, partition)
            } catch {
                return halt("\(error)")
            }
        }
        reader.finish(batch)
        publishChangedViews()
        finishCheckpointIfRead()
        startPublishing(partition)
    }

    private mutating func readJournal(
        _ view: RecordView, _ partition: Int32
    ) throws(JournalReader.Failure) {
        switch try reader.read(view.value, at: view.offset, of: partition) {
        case .header, .void(nil):
            break
        case .void(let index?):
            addPipelines()
            noteVoid(index, at: view.offset)
        case .stopped(let cluster, let error):
            addPipelines()
            stop(cluster, error)
        case .accepted(let accepted):
            addPipelines()
            if case .manager(.skipped(let sequence, _, _)) = accepted.decision.cause {
                // The inputs of the cluster are before the positions of this manager.
                let cluster = reader.clusters.span[accepted.index].state.id
                return restart("cluster \(cluster) continues after damaged decision \(sequence)")
            }
            confirm(accepted)
            publish(accepted, partition)
            if case .manager(.inputsLost(let place, _, _, _)) = accepted.decision.cause {
                // The state of the partition is out of date.
                restart("inputs of \(place.topic.name) \(place.partition) were given up by request")
            }
        }
    }

    private mutating func confirm(_ accepted: JournalReader.Accepted) {
        let index = accepted.index
        if let front = pipelines[index].inFlight.first, front.hash == accepted.hash {
            appends[front.token] = nil
            pipelines[index].inFlight.removeFirst()
            pipelines[index].failures = 0
            if pipelines[index].inFlight.isEmpty {
                pipelines[index].isYielding = false
            }
        } else {
            // Somebody else has decided. The manager's own decisions were evaluated when they were
            // made.
            if !pipelines[index].inFlight.isEmpty || !pipelines[index].waiting.isEmpty {
                reset(index)
            }
            if let newest = accepted.decision.evidence?.newest {
                pipelines[index].unread = newest.position
            }
            applyBreaks(index)
            pipelines[index].look = .everything
        }
        let next = reader.clusters.span[index].state.next
        pipelines[index].waiting.removeAll {
            $0.position.offset < next[$0.position.partition] ?? .zero
        }
        touch(index)
    }

    /// A record of the cluster is void. If this manager wrote it, everything that depends on it
    /// starts again. If another manager wrote it, that manager was late: this one appends nothing
    /// new until its decisions in flight are read back, so that the other one gets its turn.
    private mutating func noteVoid(_ index: Int, at offset: Offset) {
        if pipelines[index].inFlight.contains(where: { $0.offset == offset }) {
            reset(index)
        } else if !pipelines[index].inFlight.isEmpty {
            pipelines[index].isYielding = true
        }
    }

    // MARK: Appends

    mutating func acknowledge(_ token: UInt64, _ place: Appended) {
        if let publication = publications.removeValue(forKey: token) {
            return notePublished(publication)
        }
        clock.note(place.appended, isLive: true, from: .managers, now: now)
        guard let index = appends[token],
            let at = pipelines[index].inFlight.firstIndex(where: { $0.token == token })
        else { return }
        pipelines[index].inFlight[at].offset = place.offset
        let partition = reader.clusters.span[index].partition
        // Already read, and not accepted at that time: the record is void.
        if let position = reader.positions[partition], place.offset < position { reset(index) }
    }

    mutating func fail(_ token: UInt64, _ error: LogError) {
        if let publication = publications.removeValue(forKey: token) {
            return failPublishing(publication, error)
        }
        guard let index = appends[token] else { return }
        let delay = Self.delay(afterFailures: pipelines[index].failures)
        pipelines[index].failures += 1
        pipelines[index].notBefore = now + delay
        say(.warning, "a decision was not written: \(error)", reader.clusters.span[index].state.id)
        if !DeliberateBug.lostAppendIgnored.isOn { reset(index) }
    }

    /// How long to wait before the next attempt.
    static func delay(afterFailures count: Int) -> Duration {
        .milliseconds(min(5000, 50 << min(count, 7)))
    }

    // MARK: Reset

    /// Stops waiting for the decisions in flight.
    private mutating func forgetInFlight(_ index: Int) {
        for entry in pipelines[index].inFlight { appends[entry.token] = nil }
        reader.forgetOwn(index)
    }

    /// Discards the state ahead. All inputs that are not covered yet, including those without a
    /// decision, are considered again in order, before newer ones, once the journal was read to its
    /// current end.
    mutating func reset(_ index: Int) {
        counts.resets += 1
        forgetInFlight(index)
        pipelines[index].inFlight = []
        pipelines[index].isYielding = false
        pipelines[index].considered = pipelines[index].settled
        let again = pipelines[index].waiting.filter {
            !DeliberateBug.undecidedInputsForgotten.isOn || $0.own != nil
        }
        pipelines[index].waiting = []
        pipelines[index].queue.prepend(again)
        counts.queued += again.count
        if isStopping { return leaveQueue(index) }
        let ask = token()
        pipelines[index].reset = .asking(ask)
        asks[ask] = .reset(pipeline: index)
        effects.append(
            .askJournalEnd(ask: ask, partition: reader.clusters.span[index].partition))
        touch(index)
    }

    /// - Returns: whether the cluster may continue.
    mutating func finishReset(_ index: Int) -> Bool {
        let position = reader.positions[reader.clusters.span[index].partition] ?? .zero
        guard case .reading(let end) = pipelines[index].reset, position >= end else { return false }
        pipelines[index].reset = .none
        pipelines[index].look = .everything
        return true
    }

    mutating func answer(_ ask: UInt64, _ end: Offset) {
        switch asks.removeValue(forKey: ask) {
        case .reset(let index):
            guard case .asking(ask) = pipelines[index].reset else { return }
            pipelines[index].reset = .reading(to: end)
            touch(index)
        case .checkpoint(let partition, let read):
            checkpointing?.ends[partition] = end
            if end < read {
                return restart(
                    "journal partition \(partition) ends at \(end), but was read up to \(read): "
                        + "the log lost its tail")
            }
            finishCheckpointIfRead()
        case nil:
            break
        }
    }

    // MARK: A cluster that stands still

    /// Other managers may decide the inputs of the cluster: no checkpoint passes them.
    private mutating func stop(_ cluster: ClusterID, _ error: DecisionError) {
        guard let index = reader.index(of: cluster) else { return }
        counts.queued -= pipelines[index].queue.count
        forgetInFlight(index)
        let before = pipelines[index]
        pipelines[index] = ClusterPipeline()
        pipelines[index].held = before.held
        pipelines[index].snapshot = before.snapshot
        pipelines[index].isOnAgenda = before.isOnAgenda
        for entry in before.waiting + before.queue.all { pipelines[index].hold(entry.position) }
        sayStopped(cluster, error)
    }

    /// Logs why no decisions are made for a cluster.
    mutating func sayStopped(_ cluster: ClusterID, _ error: DecisionError) {
        say(.error, "no decisions are made for the cluster: the next record \(error)", cluster)
    }
}
