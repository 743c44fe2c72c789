internal import MusterCore
internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterState
internal import MusterWire

// Which partitions this manager works on. Safety does not depend on this; it only avoids double
// work. Every manager reads the whole journal, so a takeover consists of reading to the end and
// publishing.

extension ManagerLoop {
    /// The journal partition that an input partition belongs to: the one with the same number. If
    /// there are more input partitions, they are distributed in turn.
    func journalPartition(of input: TopicPartition) -> Int32 {
        input.partition % journalPartitionCount
    }

    private var journalPartitionCount: Int32 { Int32(clamping: reader.header?.partitions ?? .max) }

    mutating func assign(_ partitions: Set<Int32>) {
        for partition in owned.keys where !partitions.contains(partition) {
            release(partition)
            say(.info, "another manager takes over partition \(partition)")
        }
        if isStopping { return }
        for partition in partitions.sorted() where owned[partition] == nil {
            let ask = token()
            owned[partition] = OwnedPartition(
                ask: ask, resume: checkpoints[partition]?.positions, passed: passed(partition))
            effects.append(
                .begin(
                    ask: ask, partition: partition, since: oldestDeadline(partition),
                    lookBack: longestLease(partition) * (Policy.downLeases + 1)
                        + reportLookBack(partition)))
            say(.info, "this manager works on partition \(partition)")
        }
    }

    /// Stops working on the partition and discards its evidence.
    mutating func release(_ partition: Int32) {
        for topic in owned[partition]?.positions.keys ?? [] {
            effects.append(.stopReading(topic))
        }
        owned[partition] = nil
        if owned.isEmpty {
            stopHearing()
            heartbeats = HeartbeatTracks()
        }
        lost[partition] = nil
        checkpointing?.positions[partition] = nil
        let all = journalPartitionCount
        for index in pipelines.indices {
            let count = pipelines[index].queue.count
            pipelines[index].queue.removeAll { $0.position.partition.partition % all == partition }
            counts.queued -= count - pipelines[index].queue.count
            pipelines[index].waiting.removeAll {
                $0.position.partition.partition % all == partition
            }
            for topic in pipelines[index].held.keys where journalPartition(of: topic) == partition {
                pipelines[index].held[topic] = nil
            }
            // An input counts as considered only if a checkpoint has passed it. Otherwise nobody
            // here would consider it again on a newer state.
            for topic in pipelines[index].considered.keys
            where journalPartition(of: topic) == partition {
                pipelines[index].considered[topic] = pipelines[index].settled[topic]
            }
            if reader.clusters.span[index].partition == partition {
                pipelines[index].evidence = Evidence()
                pipelines[index].past = nil
                pipelines[index].sought = []
                pipelines[index].due = nil
                pipelines[index].look = .nothing
            }
        }
    }

    private func reportLookBack(_ partition: Int32) -> Duration {
        reader.clusters.lazy.filter { $0.partition == partition }.map(\.state.reportLookBack).max()
            ?? .zero
    }

    /// From when heartbeats are needed: the start of the oldest running deadline.
    private func oldestDeadline(_ partition: Int32) -> Timestamp? {
        var oldest: Timestamp?
        for cluster in reader.clusters where cluster.partition == partition {
            let lease = cluster.state.lease
            for node in cluster.state.nodes.values {
                guard let removal = node.removal else { continue }
                let since =
                    removal.since - lease * (Policy.downLeases + 1) - cluster.state.reportLookBack
                oldest = min(oldest ?? since, since)
            }
        }
        return oldest
    }

    /// Up to where the inputs of each topic of the partition were decided, for any cluster.
    private func passed(_ partition: Int32) -> SortedMap<TopicPartition, Offset> {
        var passed = SortedMap<TopicPartition, Offset>()
        for cluster in reader.clusters {
            for (place, next) in cluster.state.next where journalPartition(of: place) == partition {
                passed[place] = max(passed[place] ?? .zero, next)
            }
        }
        return passed
    }

    private func longestLease(_ partition: Int32) -> Duration {
        reader.clusters.filter { $0.partition == partition }
            .compactMap { $0.state.policy?.lease }.max() ?? Policy().lease
    }

    mutating func begin(_ beginning: Beginning) {
        let partition = beginning.partition
        guard var part = owned[partition], part.ask == beginning.ask, !isStopping else { return }
        part.journalEnd = beginning.journalEnd
        // Inputs that were deleted before they were considered. A person must resolve this.
        let gone = beginning.kept.compactMap { topic, kept in
            topic.topic == .heartbeats
                ? nil
                : LostInputs(
                    topic, kept, passed: part.passed[topic], resume: part.resume?[topic])
        }
        defer { haltIfLost() }
        if !gone.isEmpty {
            lost[partition] = gone
            return
        }
        for (topic, kept) in beginning.kept where topic.topic != .heartbeats {
            let from = part.resume?[topic] ?? kept.lowerBound
            part.positions[topic] = from
            if from < kept.upperBound { part.backlog[topic] = kept.upperBound }
            settle(topic, below: from)
            if !isHolding { effects.append(.read(topic, from: from)) }
        }
        for (topic, kept) in beginning.kept where topic.topic == .heartbeats {
            let from = max(kept.lowerBound, beginning.heartbeats[topic] ?? .zero)
            if heartbeats.need(topic, from: from, kept: kept, now: now) {
                effects.append(.read(topic, from: from))
            }
        }
        owned[partition] = part
        for index in pipelines.indices where reader.clusters.span[index].partition == partition {
            let decided = reader.clusters.span[index].state.at
            pipelines[index].past = beginning.heardFrom.map {
                HeardTimes(from: $0, decided: decided)
            }
        }
        if !owned.hasValue({ $0.journalEnd == nil }) { finishPastIfRead() }
        startPublishing(partition)
    }

    /// Inputs before the offset were considered for every cluster, by whichever manager. Decisions
    /// of this manager may say so.
    private mutating func settle(_ topic: TopicPartition, below offset: Offset) {
        resumed[topic] = offset
        for index in pipelines.indices {
            let settled = max(pipelines[index].settled[topic] ?? .zero, offset)
            pipelines[index].settled[topic] = settled
            if pipelines[index].considered[topic] ?? .zero < settled {
                pipelines[index].considered[topic] = settled
            }
        }
    }

    /// Ends the loop when all its partitions have reported what they lack, so that the error names
    /// everything.
    private mutating func haltIfLost() {
        guard !lost.isEmpty,
            owned.allSatisfy({ $0.value.journalEnd != nil || lost[$0.key] != nil })
        else { return }
        halt(LostInputs.advice(lost.values.flatMap { $0 }))
    }

    /// Handles a gap: the log does not hold the next input.
    mutating func rescue(_ position: Position, _ kept: Range<Offset>) {
        let topic = position.partition
        if topic.topic == .heartbeats { return rescueHeartbeats(position, kept) }
        if let next = owned[journalPartition(of: topic)]?.positions[topic], next != position.offset
        {
            // A late batch has moved the loop ahead of the reader.
            if !isHolding { effects.append(.read(topic, from: next)) }
            return
        }
        if topic.topic == .snapshots {
            let from = position.offset < kept.lowerBound ? kept.lowerBound : kept.upperBound
            effects.append(.read(topic, from: from))
        } else if topic.topic == .journal {
            restart(
                "journal partition \(topic.partition) does not contain offset \(position.offset), "
                    + "only \(kept.lowerBound) to \(kept.upperBound)")
        } else if owned[journalPartition(of: topic)]?.positions[topic] == position.offset,
            let lost = LostInputs(topic, kept, passed: nil, resume: position.offset)
        {
            effects.append(.stopReading(topic))
            self.lost[journalPartition(of: topic)] = [lost]
            haltIfLost()
        }
    }

    // MARK: Reading less

    /// Stops reading inputs if too many wait, until half of them are considered.
    mutating func holdOrGoOnReading() {
        let isTooMuch = counts.queued > settings.queueMax
        if isStopping || (isHolding ? counts.queued > settings.queueMax / 2 : !isTooMuch) { return }
        isHolding.toggle()
        for (_, part) in owned {
            for (topic, position) in part.positions {
                effects.append(isHolding ? .stopReading(topic) : .read(topic, from: position))
            }
        }
    }

    // MARK: The end

    /// Stops reading and considering inputs, and evaluating deadlines. The next manager takes over
    /// everything that waits.
    mutating func stop() {
        if isStopping { return }
        isStopping = true
        stopHearing()
        for (_, part) in owned {
            for topic in part.positions.keys { effects.append(.stopReading(topic)) }
        }
        let waiting = counts.queued
        for index in pipelines.indices { leaveQueue(index) }
        if waiting > 0 { say(.info, "the next manager must process \(counted(waiting, "input"))") }
    }

    /// At a stop, no checkpoint passes the waiting inputs.
    mutating func leaveQueue(_ index: Int) {
        let queue = pipelines[index].queue
        pipelines[index].queue = InputQueue()
        counts.queued -= queue.count
        for entry in queue.all { pipelines[index].hold(entry.position) }
        pipelines[index].reset = .none
    }

    /// Whether nothing is in flight.
    var isQuiet: Bool { pipelines.allSatisfy { $0.inFlight.isEmpty } }

    /// Ends when everything in flight was read back and the last checkpoint is written.
    mutating func endIfDone() {
        let isWritten = owned.isEmpty || hasFinalCheckpoint || !hasPositions
        guard isQuiet, isWritten, publications.isEmpty, unpublished.isEmpty, changedViews.due == nil
        else { return }
        hasEnded = true
        effects.append(.ended)
    }

    private var hasPositions: Bool { owned.contains { !$0.value.positions.isEmpty } }
}
