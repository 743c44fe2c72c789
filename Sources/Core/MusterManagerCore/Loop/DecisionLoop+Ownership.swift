internal import MusterChain
internal import MusterFormat
internal import MusterLog
internal import MusterValues

// Taking partitions over, releasing them, and shutting down. `OwnedPartition` explains a takeover.

extension DecisionLoop {
    mutating func assign(_ partitions: Set<Int32>) {
        for partition in owned.keys where !partitions.contains(partition) {
            release(partition)
            effects.log(.notice, "another manager takes over partition \(partition)")
        }
        if isStopping { return }
        followed.assign(partitions)
        followNeededPartitions()
        var resumed = SortedMap<TopicPartition, Offset>()
        for (place, offset) in checkpointer.newest.flatMap(\.value.positions) {
            resumed[place] = offset
        }
        for partition in partitions.sorted()
        where owned[partition] == nil && followed.isFollowed(partition) {
            let token = effects.nextToken()
            let clusters = reader.clusters.filter { $0.partition == partition }.map(\.fold)
            let history = NeededHeartbeats(
                for: clusters, given: checkpointer.newest[partition], Machine.self)
            owned[partition] = OwnedPartition(
                partition, of: shareCount, beginToken: token, checkpointOffsets: resumed,
                decidedOffsets: reader.decidedInputOffsets(of: partition))
            let takeover = Takeover(
                ask: token, partition: partition, since: history.since, lookBack: history.lookBack,
                resumed: resumed)
            effects.append(.begin(takeover))
            effects.log(.notice, "this manager works on partition \(partition)")
        }
    }

    /// Stops working on the partition and discards its evidence.
    private mutating func release(_ partition: Int32) {
        if owned.count == 1 {
            stopReadingInputs()
            (heartbeats, probes, gaps) = (HeartbeatCursors(), LogProbes(), LogGaps())
        }
        owned[partition] = nil
        forwarder.endFeeds(of: partition)
        renewSubscription()
        lost[partition] = nil
        checkpointer.release(partition)
        // The next owner publishes all views.
        publisher.updateGate(of: partition) { _ = $0.takeWaitingViews() }
        for index in pipelines.indices where reader.clusters.span[index].partition == partition {
            counts.queued -= pipelines[index].ledger.queue.count
            pipelines[index].ledger.release()
            pipelines[index].machine.release()
            pipelines[index].schedule.deadline = nil
            pipelines[index].schedule.postpone()
            noteNeedOfProof(index)
        }
    }

    /// A manager that is called more than a lease late has missed heartbeats, for example because
    /// its machine was suspended. The manager takes its own partitions over again, so that it reads
    /// these heartbeats before it evaluates any deadline.
    ///
    /// - Parameter time: the monotonic time of this call.
    mutating func recoverIfProcessWasPaused(at time: Duration) {
        guard !isStopping, let due = wakeUp else { return }
        let pause = time - max(due, now)
        // The first condition is cheap, and spares most calls the search through all clusters.
        guard pause > settings.processPauseMin,
            pause > leasesOfCaughtUpClusters.max() ?? DefaultTimes.lease
        else { return }
        effects.log(
            .warning,
            "the manager did not run for \(pause.milliseconds) ms; it reads the missed "
                + "heartbeats first")
        for partition in owned.keys { release(partition) }
        assign(followed.assigned)
    }

    mutating func beginReading(_ beginning: TakeoverOffsets) {
        let partition = beginning.partition
        guard var ownership = owned[partition], ownership.beginToken == beginning.ask, !isStopping
        else { return }
        let gone = ownership.lostInputs(given: beginning)
        defer { haltIfInputsAreLost() }
        if !gone.isEmpty {
            lost[partition] = gone
            return
        }
        ownership.beginReading(beginning)
        let earlier = ownership.positions.filter { place, start in
            position(in: place).map { start < $0 } ?? true
        }
        owned[partition] = ownership
        renewSubscription()
        for (place, _) in earlier { readAgain(place) }
        for (topic, kept) in beginning.kept where topic.topic == .heartbeats {
            let from = max(kept.lowerBound, beginning.heartbeats[topic] ?? .zero)
            if heartbeats.ensureReading(topic, from: from, kept: kept, now: now) {
                effects.append(.read(topic, from: from))
                beginProving(topic, since: beginning.heardFrom)
            }
        }
        for index in pipelines.indices where reader.clusters[index].partition == partition {
            for (place, start) in ownership.startOffsets {
                pipelines[index].ledger.start(place, at: start)
            }
            let decided = reader.clusters[index].fold.at
            pipelines[index].machine.beginHistory(
                from: beginning.heardFrom, lastDecisionAt: decided)
            noteNeedOfProof(index)
        }
        if !owned.hasValue({ $0.journalEnd == nil }) { finishHistoryIfRead() }
        startPublishing(partition)
    }

    /// Once the journal is read to its end at the takeover, publishes everything that the previous
    /// owner may have left unpublished.
    mutating func startPublishing(_ partition: Int32) {
        guard let ownership = owned[partition], !ownership.publishes,
            let end = ownership.journalEnd,
            (reader.positions[partition] ?? .zero) >= end
        else { return }
        let listener = settings.identity.id.low &+ effects.nextToken()
        owned.update(partition) { $0.beginPublishing(listener: listener) }
        publisher.updateGate(of: partition) { [now] in $0.noteCaughtUp(now: now) }
        addMissingPipelines()
        for index in pipelines.indices where reader.clusters.span[index].partition == partition {
            pipelines[index].machine.beginPublishing()
            publisher.republishEverything(of: index, publisherContext, &effects)
        }
        beginEvaluatingIfCaughtUp([partition])
    }

    /// Ends the reading of old heartbeats, unless the last heartbeat of a node must be searched
    /// further back. See `HeartbeatListener`.
    mutating func finishHistoryIfRead() {
        if heartbeats.isBehind { return }
        var isSearching = false
        for index in pipelines.indices {
            let ownership = owned[reader.clusters.span[index].partition]
            let isNew = ownership.map { $0.isReadingHistory && $0.journalEnd != nil } ?? false
            guard isNew || pipelines[index].machine.isSearching else { continue }
            pipelines[index].machine.searchForUnheardNodes(
                in: reader.clusters[index].fold, at: clock.time(now))
            if pipelines[index].machine.isSearching { isSearching = true }
        }
        owned.updateAll { $0.finishHistory() }
        var summaries = SortedMap<Int32, SortedMap<ClusterID, Machine.Summary>>()
        for (partition, checkpoint) in checkpointer.newest {
            summaries[partition] = Machine.summaries(in: checkpoint)
        }
        for index in pipelines.indices where isHistoryRead(index) {
            let cluster = reader.clusters[index]
            pipelines[index].machine.finishHistory(
                in: cluster.fold, summary: summaries[cluster.partition]?[cluster.fold.id])
        }
        let earlier = isSearching ? heartbeats.rewindFurther() : []
        for position in earlier { effects.append(.read(position.partition, from: position.offset)) }
        guard earlier.isEmpty else { return }
        for index in pipelines.indices {
            pipelines[index].machine.searchForUnheardNodes(in: ahead(index), at: nil)
        }
        if settings.driverReportsPartitionEnds, let shortest = pipelines.indices.map(lease).min() {
            heartbeats.awaitEnds(ifSlowerThan: shortest, now: now)
        }
        beginEvaluatingIfCaughtUp(owned.keys)
    }

    mutating func beginEvaluatingIfCaughtUp(_ partitions: [Int32]) {
        let chosen = Set(partitions)
        for index in pipelines.indices
        where chosen.contains(reader.clusters.span[index].partition) && isCaughtUp(index) {
            let newest = pipelines[index].machine.newestHeard(in: ahead(index))
            pipelines[index].schedule.beginGracePeriod(
                until: now + lease(index), newestEvidence: newest)
            agenda.add(index)
        }
    }

    /// Waits with the halt until the log has answered for all owned partitions, so that the error
    /// names all lost inputs.
    mutating func haltIfInputsAreLost() {
        guard !lost.isEmpty,
            owned.allSatisfy({ $0.value.journalEnd != nil || lost[$0.key] != nil })
        else { return }
        halt(LostInputs.advice(lost.values.flatMap { $0 }))
    }

    // MARK: Shutdown

    /// Stops reading and considering inputs, and evaluating deadlines. The next manager takes over
    /// everything that waits.
    mutating func stop() {
        if isStopping { return }
        isStopping = true
        stopReadingInputs()
        let waiting = counts.queued
        for index in pipelines.indices { leaveQueueToNextManager(index) }
        if waiting > 0 {
            effects.log(.info, "the next manager must process \(counted(waiting, "input"))")
        }
    }

    private mutating func stopReadingInputs() {
        for place in decidedPartitions + heartbeats.cursors.keys {
            effects.append(.stopReading(place))
        }
    }

    mutating func leaveQueueToNextManager(_ index: Int) {
        counts.queued -= pipelines[index].ledger.queue.count
        pipelines[index].ledger.leaveQueueToOtherManager()
        pipelines[index].window.abandonReset()
    }

    var hasNoDecisionInFlight: Bool { pipelines.allSatisfy { $0.window.inFlight.isEmpty } }

    /// Ends when everything in flight was read back and the last checkpoint is written.
    mutating func endIfDone() {
        let isWritten = owned.isEmpty || checkpointer.hasFinalCheckpoint || !hasPositions
        guard hasNoDecisionInFlight, isWritten, publisher.isIdle else { return }
        hasEnded = true
        effects.append(.ended)
    }

    private var hasPositions: Bool { owned.contains { !$0.value.positions.isEmpty } }
}
