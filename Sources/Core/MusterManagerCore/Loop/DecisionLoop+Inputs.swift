internal import MusterChain
internal import MusterFormat
internal import MusterLog
internal import MusterValues

// Passes each fact and request to the `InputLedger` of its cluster, or to the manager that has that cluster.

extension DecisionLoop {
    /// - Parameter decoded: nil if the driver has left that to the loop.
    mutating func readInputs(_ batch: RecordBatch, _ decoded: DecodedInputs<Decoder>?) {
        // While reading is paused, the records are left in the log. An empty stretch has to count, or the next
        // one would not join on, and a busy manager would read the partitions of all others.
        guard !isStopping, !isReadingPaused || batch.count == 0 else { return }
        let (place, holder) = (batch.partition, reader.journalPartition(of: batch.partition))
        // A late batch of an earlier `read` can start after a worker's position. Taking it would skip records.
        var starts = SortedMap<Int32, Offset>()
        for (partition, worker) in owned {
            guard let next = worker.positions[place], batch.start <= next, next < batch.next else {
                continue
            }
            starts[partition] = next
        }
        guard let firstNew = starts.lazy.map(\.value).min() else { return }
        noteTimes(of: batch, from: firstNew)
        let records = (decoded ?? DecodedInputs(batch, inputs)).records
        let ownStart = starts[holder] ?? batch.next
        for index in batch.indices {
            let offset = batch[index].offset
            do {
                guard let read = try records[index].get(),
                    let home = reader.partition(of: read.cluster)
                else { continue }
                if home != holder, offset >= ownStart {
                    passOn(batch, index, of: read.cluster, to: home)
                }
                if offset >= starts[home] ?? batch.next { take(read, batch, index, for: home) }
            } catch {
                if offset >= ownStart { quarantine(error, batch.record(at: index)) }
            }
        }
        if starts[holder] != nil { forwarder.advance(place, to: batch.next) }
        for partition in starts.keys { advance(partition) { $0.advance(past: batch) } }
    }

    /// Moves a worker on, and resumes what has waited for that.
    mutating func advance(_ partition: Int32, _ move: (inout OwnedPartition) -> Void) {
        let wasCaughtUp = owned.look(partition) { $0.isCaughtUp }
        owned.update(partition, move)
        if owned.look(partition, { $0.inputBarrier.isWaiting }) == true {
            resumeIfInputBarrierIsReached(of: partition)
        }
        if owned.look(partition, { $0.isCaughtUp }) != wasCaughtUp {
            beginEvaluatingIfCaughtUp([partition])
        }
    }

    private mutating func noteTimes(of batch: RecordBatch, from firstNew: Offset) {
        let backlogEnd = owned.lazy.compactMap { $0.value.backlog[batch.partition] }.max()
        var isFirst = true
        for index in batch.indices where batch[index].offset >= firstNew {
            let record = batch[index]
            let isLive = backlogEnd.map { record.offset >= $0 } ?? true
            // The first new record of a batch has the largest lag.
            if isLive && isFirst {
                blindnessDetector.noteRead(appendedAt: record.appended, logTime: clock.time(now))
            }
            if isLive { isFirst = false }
            clock.note(record.appended, isLive: isLive, from: .others, now: now)
        }
    }

    private mutating func take(
        _ read: (input: Machine.Input, cluster: ClusterID, event: [UInt8]), _ batch: RecordBatch,
        _ index: Int, for home: Int32
    ) {
        let position = Position(batch.partition, batch[index].offset)
        if home != reader.journalPartition(of: batch.partition) {
            let next = Position(batch.partition, position.offset.next)
            owned.update(home) { $0.misplaced.oweReceipt(upTo: next) }
        }
        guard admits(read.cluster) else {
            let sentence =
                "the log has its limit of \(settings.clustersMax) clusters; forget one, or use another log"
            return quarantine(JSONReadError(sentence: sentence), batch.record(at: index))
        }
        guard let pipeline = pipeline(of: read.cluster) else { return }
        if reader.clusters.span[pipeline].stopped != nil {
            return pipelines[pipeline].ledger.leaveToOtherManager(position)
        }
        var entry = InputLedger.Entry(
            position: position, appended: batch[index].appended, input: read.input,
            event: read.event)
        if inputs.mayObject(to: read.input, in: ahead(pipeline)) {
            entry.original = batch.record(at: index)
        }
        pipelines[pipeline].ledger.enqueue(entry)
        counts.queued += 1
        agenda.add(pipeline)
    }

    /// Clients may choose their own partition. The first such input is logged, then the tenth, the
    /// hundredth and so on.
    private mutating func passOn(
        _ batch: RecordBatch, _ index: Int, of cluster: ClusterID, to home: Int32
    ) {
        let position = Position(batch.partition, batch[index].offset)
        let holder = reader.journalPartition(of: batch.partition)
        owned.update(holder) { $0.misplaced.awaitReceipt(for: position, from: home) }
        forwarder.forward(batch, index, from: holder, to: home, &effects)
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
        for place in decidedPartitions {
            if isReadingPaused { effects.append(.stopReading(place)) } else { readAgain(place) }
        }
    }

    // MARK: The barrier

    mutating func expectInputs(upTo ends: SortedMap<TopicPartition, Offset>, asked: Int32?) {
        for (partition, worker) in owned {
            owned[partition]?.inputBarrier.expect(
                ends, isAnswer: partition == asked, isOwn: worker.isOwn)
            resumeIfInputBarrierIsReached(of: partition)
        }
        // Without a probe, the owner of a partition says nothing about records that are not for this manager.
        for (place, end) in ends where position(in: place) ?? end < end {
            let source = reader.journalPartition(of: place)
            guard subscriber.forwarded.contains(source) else { continue }
            probes.hurry(TopicPartition(.heartbeats, source))
        }
    }

    mutating func resumeIfInputBarrierIsReached(of partition: Int32) {
        guard let positions = owned.look(partition, { $0.positions }) else { return }
        let cursors = heartbeats.cursors
        let hasEnded = owned[partition]?.inputBarrier.advance(now: now) {
            positions[$0] ?? cursors[$0]?.reached
        }
        guard hasEnded == true else { return }
        for index in pipelines.indices where reader.clusters.span[index].partition == partition {
            pipelines[index].schedule.request(.timed)
            agenda.add(index)
        }
    }
}
