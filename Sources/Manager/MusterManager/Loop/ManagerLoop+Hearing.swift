internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterState
internal import MusterWire

// Reads heartbeats and reports, which become evidence. They count in any partition.

extension ManagerLoop {
    mutating func readHeartbeats(_ batch: RecordBatch) {
        let place = batch.partition
        // A batch of an earlier `read` may come late: what lies before it would be skipped.
        guard !isStopping, let track = heartbeats.all[place], batch.start <= track.position
        else { return }
        let wasBehind = heartbeats.isBehind
        var isFirst = true
        for index in batch.indices {
            let view = batch[index]
            if view.offset < track.position { continue }
            let isLive = view.offset >= track.end
            // The records after it were written later.
            if isLive && isFirst { noteLag(of: view.appended) }
            if isLive { isFirst = false }
            clock.note(view.appended, isLive: isLive, from: .heartbeats, now: now)
            readHeartbeat(batch, index, isRepeated: view.offset < track.reached)
        }
        heartbeats.advance(place, to: batch.next)
        if wasBehind { finishPastIfRead() }
    }

    private mutating func readHeartbeat(_ batch: RecordBatch, _ index: Int, isRepeated: Bool) {
        let position = Position(batch.partition, batch[index].offset)
        let heard = Evidence.Heard(position: position, appended: batch[index].appended)
        if let sign = inputs.signOfLife(batch, index) {
            return hear(sign, heard, isRepeated: isRepeated)
        }
        do {
            hear(try inputs.read(batch, index).message, heard, isRepeated: isRepeated)
        } catch {
            // The manager that works on the partition does this.
            guard !isRepeated, owned[journalPartition(of: batch.partition)] != nil else { return }
            quarantine(error, batch, index, position)
        }
    }

    private mutating func hear(_ message: InputMessage, _ heard: Evidence.Heard, isRepeated: Bool) {
        guard let place = pipeline(of: message.cluster),
            let lacksPast = owned.look(reader.clusters.span[place].partition, { $0.lacksPast })
        else { return }
        let isNews = lacksPast || !isRepeated
        switch message.content {
        case .heartbeat(let heartbeat):
            guard isNews || pipelines[place].sought.contains(heartbeat.identity) else { return }
            hear(heartbeat, heard, place)
        case .report(let report) where isNews: hear(report, heard, place)
        case .report, .fact, .request: return
        }
        counts.heard += 1
        // After a takeover, the first heartbeat ends the wait.
        if pipelines.span[place].firstLease != nil { pipelines[place].look = .everything }
        if case .nothing = pipelines[place].look { return }
        touch(place)
    }

    /// Adds a heartbeat to the evidence.
    private mutating func hear(_ heartbeat: Heartbeat, _ heard: Evidence.Heard, _ place: Int) {
        let lease = lease(place)
        let counts = pipelines[place].evidence.hear(heartbeat, heard, lease: lease)
        if !counts, ahead(place).nodes.isCurrent(heartbeat.identity) {
            pipelines[place].evidence.hear(heartbeat, heard, lease: lease, isCurrent: true)
        }
        noteInPast(heard, place)
        if mayMatter(heartbeat.identity, place) { pipelines[place].look = .everything }
    }

    /// Notes a sign of life for the gaps around a takeover.
    mutating func noteInPast(_ heard: Evidence.Heard, _ place: Int) {
        if pipelines.span[place].past == nil { return }
        let lease = lease(place)
        pipelines[place].past?.note(heard.appended, lease: lease)
        findGapInPast(place)
    }

    /// Rule 3.3: the evidence alone shows neither the gap before the first heartbeat that is read, nor
    /// the gaps of heartbeats that come in another order.
    private mutating func findGapInPast(_ place: Int) {
        guard owned.look(reader.clusters.span[place].partition, { $0.lacksPast }) == false,
            let past = pipelines[place].past, !past.isEmpty
        else { return }
        pipelines[place].evidence.gap = past.newestGap(lease: lease(place))
        pipelines[place].past = nil
    }

    /// Whether a heartbeat may lead to events. In a cluster without changes, one of a node that is
    /// up does not.
    private func mayMatter(_ identity: NodeIdentity, _ place: Int) -> Bool {
        let state = ahead(place)
        if !pipelines.span[place].inFlight.isEmpty || state.freeze != nil || !state.changes.isEmpty
        {
            return true
        }
        if !state.waiting.isEmpty || state.nodes.look(identity.node, { $0.hasPermit }) == true {
            return true
        }
        return state.tombstones[identity.store]?.stopped == false || !state.nodes.isUp(identity)
    }

    /// Adds a report about groups to the evidence.
    private mutating func hear(_ report: GroupsReport, _ heard: Evidence.Heard, _ place: Int) {
        let report = pipelines[place].evidence.marked.complete(report, at: heard.appended)
        let isUnheeded = ahead(place).hear(
            report, heard, said: heard.appended, isFact: false, into: &pipelines[place].evidence)
        if isUnheeded || mayEndDissent(report, place) {
            pipelines[place].look = .everything
        } else if !isResting(place) {
            pipelines[place].look(at: report)
        }
    }

    /// Whether the report may let a deferred view count, or end the overruling of its node.
    private func mayEndDissent(_ report: GroupsReport, _ place: Int) -> Bool {
        pipelines.span[place].evidence.unheeded.contains { $0.isDeferred }
            || ahead(place).nodes.look(report.observer.node) { !$0.overruledIn.isEmpty } == true
    }

    /// Whether no report about groups can lead to a decision, so that only the clock matters.
    private func isResting(_ place: Int) -> Bool {
        pipelines[place].inFlight.isEmpty
            && pipelines[place].restingAt == reader.clusters.span[place].state.head.hash
    }

    // MARK: The heartbeats before a takeover

    /// Continues with all clusters when these are read. A node that has died while no manager ran is
    /// not among the recent ones, so its last heartbeat is searched first.
    mutating func finishPastIfRead() {
        if heartbeats.isBehind { return }
        var isSearching = false
        for index in pipelines.indices {
            let part = owned[reader.clusters.span[index].partition]
            let isNew = part.map { $0.lacksPast && $0.journalEnd != nil } ?? false
            guard isNew || !pipelines[index].sought.isEmpty else { continue }
            pipelines[index].sought = unheardNodes(index)
            if !pipelines[index].sought.isEmpty { isSearching = true }
        }
        owned.updateAll { if $0.journalEnd != nil { $0.lacksPast = false } }
        for index in pipelines.indices { findGapInPast(index) }
        let earlier = isSearching ? heartbeats.goBack() : []
        for position in earlier { effects.append(.read(position.partition, from: position.offset)) }
        guard earlier.isEmpty else { return }
        for index in pipelines.indices where !pipelines[index].sought.isEmpty {
            pipelines[index].sought = []
        }
        if settings.getsEnds, let shortest = pipelines.indices.map(lease).min() {
            heartbeats.awaitEnds(ifSlowerThan: shortest, now: now)
        }
        lookAroundIfLive(owned.keys)
    }

    mutating func expectHeartbeats(upTo ends: SortedMap<TopicPartition, Offset>?) {
        let wasBehind = heartbeats.isBehind
        heartbeats.expect(ends, now: now)
        if wasBehind { finishPastIfRead() }
    }

    /// The nodes that count as up, and that have been silent for longer than the heartbeats show.
    private func unheardNodes(_ index: Int) -> [NodeIdentity] {
        guard let time = clock.time(now) else { return [] }
        let (evidence, since) = (pipelines[index].evidence, time - lease(index))
        return reader.clusters.span[index].state.nodes.compactMap { node, known in
            let isUnheard = evidence.nodes[node] == nil && known.lastHeard(evidence) < since
            return known.liveness == .up && isUnheard ? known.identity : nil
        }
    }

    /// Handles a gap: the log does not hold the next heartbeat.
    mutating func rescueHeartbeats(_ position: Position, _ kept: Range<Offset>) {
        let place = position.partition
        guard let next = heartbeats.all[place]?.position else { return }
        // A late batch has moved the loop ahead of the reader.
        guard next == position.offset else { return effects.append(.read(place, from: next)) }
        let wasBehind = heartbeats.isBehind
        effects.append(.read(place, from: heartbeats.leap(in: place, kept: kept)))
        for index in pipelines.indices where pipelines[index].unread?.partition == place {
            pipelines[index].unread = nil
        }
        if wasBehind { finishPastIfRead() }
    }

    mutating func stopHearing() {
        for place in heartbeats.all.keys { effects.append(.stopReading(place)) }
    }
}
