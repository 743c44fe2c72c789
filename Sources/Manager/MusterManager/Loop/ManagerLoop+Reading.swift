internal import MusterCore
internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterWire

// Reads the journal, inputs, heartbeats and checkpoints.

extension ManagerLoop {
    mutating func read(_ batch: RecordBatch) {
        let partition = batch.partition
        switch partition.topic {
        case .journal: readJournal(batch)
        case .snapshots: readSnapshots(batch)
        case .events, .requests, .heartbeats: readInputs(batch)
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
        if isHolding && partition.topic != .heartbeats { return }
        let backlogEnd = part.backlog[partition]
        let source: LogClock.Source = partition.topic == .heartbeats ? .heartbeats : .others
        var isFirst = true
        for index in batch.indices {
            let view = batch[index]
            if view.offset < position { continue }
            let isLive = backlogEnd.map { view.offset >= $0 } ?? true
            // The records after it were written later.
            if isLive && isFirst { noteLag(of: view.appended) }
            if isLive { isFirst = false }
            clock.note(view.appended, isLive: isLive, from: source, now: now)
            readInput(batch, index, Position(partition, view.offset), view.appended)
        }
        owned.update(own) { part in
            part.positions[partition] = max(position, batch.next)
            if let end = part.backlog[partition], batch.next >= end {
                part.backlog[partition] = nil
            }
            if partition.topic != .heartbeats, part.marks[partition] == nil, batch.count > 0 {
                let last = batch.record(at: batch.count - 1)
                part.marks[partition] = RecordMark(
                    offset: last.position.offset, hash: last.contentHash)
            }
        }
        if !part.isLive { lookAroundIfLive(own) }
    }

    private mutating func readInput(
        _ batch: RecordBatch, _ index: Int, _ position: Position, _ appended: Timestamp
    ) {
        let heard = Evidence.Heard(position: position, appended: appended)
        if let sign = inputs.signOfLife(batch, index) { return hear(sign, heard, batch, index) }
        do {
            let incoming = try inputs.read(batch, index)
            guard let content = incoming.message.content.decided else {
                return hear(incoming.message, heard, batch, index)
            }
            // As the journal stores it.
            let event = batch[index].value.map { incoming.event.structuredForm(value: $0) } ?? []
            take(incoming, content, position, appended, event)
        } catch {
            quarantine(error, batch, index, position)
        }
    }

    private mutating func hear(
        _ message: InputMessage, _ heard: Evidence.Heard, _ batch: RecordBatch, _ index: Int
    ) {
        switch message.content {
        case .heartbeat(let heartbeat):
            hear(heartbeat, of: message.cluster, heard, batch, index)
        case .report(let report): hear(report, of: message.cluster, heard, batch, index)
        case .fact, .request: return
        }
    }

    /// Adds a heartbeat to the evidence.
    private mutating func hear(
        _ heartbeat: Heartbeat, of cluster: ClusterID, _ heard: Evidence.Heard,
        _ batch: RecordBatch, _ index: Int
    ) {
        guard let place = listener(cluster, heard, batch, index) else { return }
        noteGap(before: heard, place)
        // The state is large: it is accessed without a copy.
        let lease = lease(place)
        let counts = pipelines[place].evidence.hear(heartbeat, heard, lease: lease)
        if !counts, look(ahead: place, { $0.nodes }).isCurrent(heartbeat.identity) {
            pipelines[place].evidence.hear(heartbeat, heard, lease: lease, isCurrent: true)
        }
        if mayMatter(heartbeat.identity, place) { pipelines[place].look = .everything }
        touchIfLooked(place)
    }

    /// Rule 3.3: notes a gap that ends with the first sign of life after a takeover. The heartbeats
    /// before it are not read, so the evidence alone does not show it.
    mutating func noteGap(before heard: Evidence.Heard, _ place: Int) {
        guard let since = pipelines[place].unheardSince else { return }
        pipelines[place].unheardSince = nil
        if heard.appended - since > lease(place) {
            pipelines[place].evidence.gap = Evidence.Gap(from: since, to: heard.appended)
        }
    }

    /// Whether a heartbeat may lead to events. In a cluster without changes, one of a node that is
    /// up does not. The state is read field by field, because a copy would take longer.
    private func mayMatter(_ identity: NodeIdentity, _ place: Int) -> Bool {
        let clusters = reader.clusters.span
        if !pipelines.span[place].inFlight.isEmpty || clusters[place].state.freeze != nil
            || !clusters[place].state.changes.isEmpty
        {
            return true
        }
        let tombstones = clusters[place].state.tombstones
        if !tombstones.isEmpty, tombstones[identity.store]?.stopped == false { return true }
        return !clusters[place].state.nodes.isUp(identity)
    }

    /// Adds a report about groups to the evidence.
    private mutating func hear(
        _ report: GroupsReport, of cluster: ClusterID, _ heard: Evidence.Heard,
        _ batch: RecordBatch, _ index: Int
    ) {
        guard let place = listener(cluster, heard, batch, index) else { return }
        let report = pipelines[place].evidence.marked.complete(report, at: heard.appended)
        let credible =
            pipelines[place].inFlight.isEmpty
            ? reader.clusters.span[place].state.credible(report, said: heard.appended)
            : ahead(place).credible(report, said: heard.appended)
        guard let credible else { return }
        let lease = lease(place)
        pipelines[place].evidence.hear(credible, heard, lease: lease)
        if !isResting(place) { pipelines[place].look(at: report) }
        touchIfLooked(place)
    }

    /// The cluster that the evidence belongs to. It must be in the partition of the cluster, so
    /// that the owner of the partition reads all of it.
    private mutating func listener(
        _ cluster: ClusterID, _ heard: Evidence.Heard, _ batch: RecordBatch, _ index: Int
    ) -> Int? {
        guard let place = pipeline(of: cluster) else { return nil }
        let home = reader.clusters.span[place].partition
        if home == journalPartition(of: heard.position.partition) {
            counts.heard += 1
            // After a takeover, the first heartbeat ends the wait.
            if pipelines.span[place].firstLease != nil { pipelines[place].look = .everything }
            return place
        }
        let error = JSONReadError(
            sentence: "a heartbeat of cluster \(JSONExcerpt.quoted(cluster.text)) belongs in "
                + "partition \(home), not in \(heard.position.partition.partition); use the "
                + "partitioner murmur2 over the cluster's name")
        quarantine(error, batch, index, heard.position)
        return nil
    }

    /// Whether no report about groups can lead to a decision, so that only the clock matters.
    private func isResting(_ place: Int) -> Bool {
        pipelines[place].inFlight.isEmpty
            && pipelines[place].restingAt == reader.clusters.span[place].state.head.hash
    }

    private mutating func touchIfLooked(_ place: Int) {
        if case .nothing = pipelines[place].look { return }
        touch(place)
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

    private mutating func quarantine(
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

    /// Evaluates everything once the existing records of the partition have been read.
    mutating func lookAroundIfLive(_ partition: Int32) {
        guard let part = owned[partition], part.isLive else { return }
        for index in pipelines.indices where reader.clusters.span[index].partition == partition {
            let lease = lease(index)
            pipelines[index].firstLease = ClusterPipeline.FirstLease(
                heard: pipelines[index].evidence.newest?.position, end: now + lease)
            pipelines[index].look = .everything
            touch(index)
        }
    }
}
