internal import MusterChain
internal import MusterFormat
internal import MusterLog
package import MusterValues

// Connects the `Forwarder` and the `Subscriber` to the reader.

extension DecisionLoop {
    // MARK: As the owner of a partition

    /// Serves the subscription in a probe that is new in an own partition.
    mutating func answerProbe(_ batch: RecordBatch, _ index: Int) {
        let source = reader.journalPartition(of: batch.partition)
        // Anybody may have written it. One that cannot be read asks for nothing.
        guard let ownership = owned[source], ownership.journalEnd != nil,
            let value = batch[index].value,
            let subscription = (try? json.read(value, .input, ProbeRecord.init(reading:)))?
                .subscription,
            subscription.partitions.allSatisfy({ (0..<shareCount).contains($0) })
        else { return }
        let positions = inputPartitions(of: source).compactMap { place -> Position? in
            if place == batch.partition { return Position(place, batch[index].offset) }
            let next = heartbeats.cursors[place]?.reached ?? ownership.positions[place]
            return next.map { Position(place, $0) }
        }
        forwarder.subscribe(
            subscription, by: batch.record(at: index), to: source, at: positions, now: now)
    }

    // MARK: As the owner of a cluster

    /// Follows each change of the partitions that the manager reads inputs for.
    mutating func renewSubscription() {
        let begun = owned.compactMap { $0.value.journalEnd == nil ? nil : $0.key }
        let hasAll = followed.assigned.count >= shareCount
        for source in subscriber.renew(for: hasAll ? [] : begun) { readHere(source) }
    }

    /// Takes the records in an answer as if they were read from their partitions.
    mutating func readForwarded(_ batch: RecordBatch, _ index: Int) {
        // An answer that cannot be read counts as lost.
        guard let value = batch[index].value, let secret = subscriber.subscription?.secret,
            let answer = try? json.read(value, .input, ForwardedRecords.init(reading:)),
            answer.secret == secret, let first = answer.stretches.first
        else { return }
        let source = reader.journalPartition(of: first.partition)
        guard owned[source] == nil, joinsOn(answer.stretches, of: source) else {
            return distrust(source)
        }
        if subscriber.rely(on: source, now: now) {
            for stretch in answer.stretches { effects.append(.stopReading(stretch.partition)) }
        }
        guard subscriber.forwarded.contains(source) else { return }
        for stretch in answer.stretches {
            let records = stretch.copies.map {
                LogRecord(
                    position: Position(stretch.partition, $0.offset), appended: $0.appended,
                    key: $0.key, headers: $0.headers, value: $0.value)
            }
            let copies = RecordBatch.copying(
                records, of: stretch.partition, start: stretch.start, next: stretch.next)
            withExtendedLifetime(copies) { read(copies) }
        }
    }

    /// An owner that does not pass a probe back may have stopped.
    mutating func distrustSilentForwarders(lease: Duration) {
        if subscriber.forwarded.isEmpty { return }
        for place in probes.overduePartitions(lease: lease, now: now) {
            distrust(reader.journalPartition(of: place))
        }
    }

    /// Reads a partition from where the loop stands, unless it is forwarded or has to wait.
    mutating func readAgain(_ place: TopicPartition) {
        guard !isStopping, !isReadingPaused || place.topic == .heartbeats,
            !subscriber.forwarded.contains(reader.journalPartition(of: place)),
            let next = position(in: place)
        else { return }
        effects.append(.read(place, from: next))
    }

    /// Where reading continues in an input partition; nil if the manager does not read it.
    package func position(in place: TopicPartition) -> Offset? {
        if place.topic == .heartbeats { return heartbeats.cursors[place]?.position }
        return owned.lazy.compactMap { $0.value.positions[place] }.min()
    }

    /// The partitions of facts and requests that the manager needs.
    var decidedPartitions: [TopicPartition] {
        Set(owned.flatMap(\.value.positions.keys)).sorted()
    }

    /// The number of partitions of the journal.
    var shareCount: Int32 { Int32(clamping: reader.header?.partitions ?? 1) }

    private func inputPartitions(of source: Int32) -> [TopicPartition] {
        (decidedPartitions + heartbeats.cursors.keys).filter {
            reader.journalPartition(of: $0) == source
        }
    }

    /// Old heartbeats are never forwarded.
    private func joinsOn(_ stretches: [ForwardedRecords.Stretch], of source: Int32) -> Bool {
        !heartbeats.isBehind && stretches.map(\.partition) == inputPartitions(of: source)
            && stretches.allSatisfy { $0.start <= position(in: $0.partition) ?? .zero }
    }

    private mutating func distrust(_ source: Int32) {
        if subscriber.distrust(source, now: now) { readHere(source) }
    }

    private mutating func readHere(_ source: Int32) {
        for place in inputPartitions(of: source) { readAgain(place) }
    }
}
