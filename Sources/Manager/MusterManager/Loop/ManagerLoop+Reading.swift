internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterWire

// Reads facts and requests, and passes other records on.

extension ManagerLoop {
    mutating func read(_ batch: RecordBatch) {
        let partition = batch.partition
        switch partition.topic {
        case .journal: readJournal(batch)
        case .snapshots: readSnapshots(batch)
        case .heartbeats: readHeartbeats(batch)
        case .events, .requests: readInputs(batch)
        case .commands, .members, .quarantine: break
        }
    }

    private mutating func readInputs(_ batch: RecordBatch) {
        let partition = batch.partition
        let own = journalPartition(of: partition)
        // A batch of an earlier `read` may come late: what lies before it would be skipped.
        guard let part = owned[own], !isStopping,
            let position = part.positions[partition], batch.start <= position
        else { return }
        // The records are read again when fewer inputs wait.
        if isHolding { return }
        let backlogEnd = part.backlog[partition]
        var isFirst = true
        for index in batch.indices {
            let view = batch[index]
            if view.offset < position { continue }
            let isLive = backlogEnd.map { view.offset >= $0 } ?? true
            // The records after it were written later.
            if isLive && isFirst { noteLag(of: view.appended) }
            if isLive { isFirst = false }
            clock.note(view.appended, isLive: isLive, from: .others, now: now)
            readInput(batch, index, Position(partition, view.offset), view.appended)
        }
        owned.update(own) { part in
            part.positions[partition] = max(position, batch.next)
            if let end = part.backlog[partition], batch.next >= end {
                part.backlog[partition] = nil
            }
            if part.marks[partition] == nil, batch.count > 0 {
                let last = batch.record(at: batch.count - 1)
                part.marks[partition] = RecordMark(
                    offset: last.position.offset, hash: last.contentHash)
            }
        }
        if !part.sight.isClear { goOnIfInputsAreRead(of: own) }
        if !part.isLive { lookAroundIfLive([own]) }
    }

    private mutating func readInput(
        _ batch: RecordBatch, _ index: Int, _ position: Position, _ appended: Timestamp
    ) {
        do {
            let incoming = try inputs.read(batch, index)
            guard let content = incoming.message.content.decided else { return }
            // As the journal stores it.
            let event = batch[index].value.map { incoming.event.structuredForm(value: $0) } ?? []
            take(incoming, content, position, appended, event)
        } catch {
            quarantine(error, batch, index, position)
        }
    }

    private mutating func take(
        _ incoming: InputReader.Incoming, _ content: Input.Content, _ position: Position,
        _ appended: Timestamp, _ event: [UInt8]
    ) {
        let cluster = incoming.message.cluster
        guard let place = pipeline(of: cluster) else { return }
        if reader.clusters.span[place].partition != journalPartition(of: position.partition) {
            noteMisplaced(position, cluster)
        }
        if reader.clusters.span[place].stopped != nil {
            return pipelines[place].hold(position)
        }
        let input = Input(
            cluster: cluster, source: .record(position, appended: appended), content: content,
            correlation: incoming.correlation)
        pipelines[place].queue.append(
            ClusterPipeline.Waiting(
                position: position, appended: appended, input: input, event: event))
        counts.queued += 1
        touch(place)
    }

    /// Clients may choose their own partition. This is logged for the first record, the tenth, the
    /// hundredth and so on.
    private mutating func noteMisplaced(_ position: Position, _ cluster: ClusterID) {
        counts.misplaced += 1
        var count = counts.misplaced
        while count.isMultiple(of: 10) { count /= 10 }
        guard count == 1 else { return }
        say(
            .notice,
            "inputs in a wrong partition: \(counts.misplaced), the last at "
                + "\(position.partition.topic.name) \(position.partition.partition) offset "
                + "\(position.offset); they are processed nevertheless", cluster)
    }

    mutating func quarantine(
        _ error: JSONReadError, _ batch: RecordBatch, _ index: Int, _ position: Position
    ) {
        say(
            .warning,
            "\(position.partition.topic.name) \(position.partition.partition) offset "
                + "\(position.offset) is in quarantine: \(error.sentence)")
        let record = batch.record(at: index)
        quarantine(error, position, key: record.key, headers: record.headers, value: record.value)
    }

    /// Publishes an input with what is wrong with it.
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
                position, NewRecord(record.outgoing(), journalPartition(of: position.partition))))
    }

    /// Evaluates everything once the existing records of these partitions have been read.
    mutating func lookAroundIfLive(_ partitions: [Int32]) {
        let chosen = Set(partitions)
        for index in pipelines.indices
        where chosen.contains(reader.clusters.span[index].partition) && isLive(index) {
            let lease = lease(index)
            pipelines[index].firstLease = ClusterPipeline.FirstLease(
                heard: pipelines[index].evidence.newest?.position, end: now + lease)
            pipelines[index].look = .everything
            touch(index)
        }
    }
}
