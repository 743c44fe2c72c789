internal import MusterCore
internal import MusterFleet
internal import MusterJournal
internal import MusterLog
internal import MusterManager
internal import MusterModel
internal import MusterState
internal import MusterTesting
internal import MusterWire

// Promises of managers and agents that the journal does not show. The names are those of docs/internals/spec.

extension World {
    /// EveryCommandIsPublished, checked at every step: the manager that publishes for the cluster
    /// has published each command that is outstanding in the state it has read, or is publishing
    /// it.
    func unpublishedCommand(by loop: ManagerLoop) -> Breach? {
        guard loop.publishes(reference.home),
            let state = loop.reader.state(of: Self.cluster)
        else { return nil }
        let open = state.outstandingCommands.map(\.id).filter { reference.published[$0] == nil }
        if open.isEmpty { return nil }
        let saying = loop.unacknowledgedCommands.compactMap { record in
            // The manager has just written it, so it can be read.
            try? CommandRecord(headers: record.headers, value: record.value, reader: decoder).id
        }
        guard let id = open.first(where: { !saying.contains($0) }) else { return nil }
        return Breach(
            .everyCommandIsPublished, "it publishes, and \(id) is outstanding and is not said")
    }

    /// Notes how far the manager has read the inputs when it makes a decision because of the clock.
    /// It must have considered all of them before.
    mutating func noteWhatIsKnown(_ index: Int, _ record: NewRecord) {
        guard record.partition.partition == reference.home, let value = record.value else { return }
        var read = SortedMap<TopicPartition, Offset>()
        for (place, offset) in managers[index].reads where InputBook.topics.contains(place.topic) {
            read[place] = offset
        }
        reference.noteWhatIsKnown(read, value)
    }

    /// After the faults have stopped, no decision stays in flight.
    mutating func stuck(_ index: Int, _ loop: ManagerLoop) -> Breach? {
        guard isCalm, let text = loop.busyClusters.first else {
            managers[index].stuck = nil
            return nil
        }
        if let (before, since) = managers[index].stuck, before == text {
            return now - since < .seconds(30) ? nil : Breach(.nobodyWaitsForNothing, text)
        }
        managers[index].stuck = (text, now)
        return nil
    }

    /// Whether the remaining work may wait for a node that failed too often.
    var waitsForDamping: Bool {
        sinceLastDecision >= .seconds(6) && isOneDamped
    }

    var isOneDamped: Bool {
        reference.state.nodes.keys.contains { reference.state.isFlapping($0, at: logNow) }
    }

    /// At the end, commands begun by a dead agent process also have a result.
    var unanswered: Breach? {
        for node in nodes where node.process != nil {
            let lost = node.begun.filter { $0.value != node.epoch }.keys.sorted()
            for id in lost where !reference.book.answered.contains(id) {
                let text = "\(node.identity.node) began \(id), and never said how it ended"
                return Breach(.everyCommandIsAnswered, text)
            }
        }
        return nil
    }

    /// Whether reading the batch may force the manager to discard its decisions, because something
    /// else was accepted or its own record is void.
    func mayReset(_ index: Int, _ batch: RecordBatch) -> Bool {
        guard let flying = managers[index].loop?.hashesOfDecisionsInFlight(of: Self.cluster) else {
            return true
        }
        return batch.indices.contains { place in
            let offset = batch[place].offset
            guard reference.voidOffsets.contains(offset) else { return true }
            let value = log.record(at: Position(batch.partition, offset))?.value ?? []
            return flying.contains(SHA256.hash(of: value))
        }
    }
}
