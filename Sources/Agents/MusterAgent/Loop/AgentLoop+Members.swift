internal import MusterModel
internal import MusterRuntime
internal import MusterWire

// Reads the members view: who else there is, and what the cluster knows of this node.

extension AgentLoop {
    /// Publishes the inventory of the node if the members view has another one.
    mutating func publishInventory(_ seen: NodeObservation) {
        guard seen.id != nil || seen.protected != nil, let record = ownRecord,
            let news = inventory.news(
                in: seen, on: identity.store, after: record.inventory, now: now)
        else { return }
        outbox.removeAll { $0.meaning == .inventory && $0.token == nil }
        var report = GroupsReport(observer: identity, groups: [])
        report.inventory = news
        post(.groupObserved(report), .inventory)
    }

    /// What an executor may need of the members view.
    var surroundings: Surroundings {
        var ids = SortedMap<NodeID, [Inventory.MemberID]>()
        for (node, record) in roster { ids[node] = record.inventory?.ids }
        let removed = roster.filter { $0.value.membership == .removed }.map(\.key)
        var serving = SortedMap<NodeID, StoreID>()
        for (node, record) in roster
        where record.liveness == .up && !record.problems.contains(where: \.code.isAgainstServer) {
            serving[node] = record.store
        }
        return Surroundings(
            own: identity, members: addresses(of: nil), ids: ids, removed: removed, serving: serving
        )
    }

    /// Reads the members view: the addresses of other nodes, and whether a newer process of this
    /// node is running.
    mutating func hear(_ record: MemberRecord) {
        guard record.cluster == settings.cluster else { return }
        if let known = roster[record.node], known.sequence > record.sequence { return }
        let asked = roster[record.node]?.question
        roster[record.node] = record
        guard record.node == identity.node else { return }
        if record.question != nil, record.question != asked { observationDue = now }
        laterStart.hear(record, now: now)
        if wasCurrent, isBehind { return giveWay(to: record) }
        // Decisions before the announcement of this store are about the one that it replaces.
        if record.store != identity.store, let announced, record.at >= announced {
            return hear(record, ofOtherDisk: announced)
        }
        guard record.store == identity.store, record.start == identity.start else { return }
        wasNameInUse = true
        noteIfCurrent(record)
        repeater.follow(record.listener)
        sayOnce(
            "refusal", .warning,
            record.refusal.map { "the cluster does not accept this node: \($0.sentence)" } ?? "")
        // The cluster forgets its leaders when it accepts other data, and learns of no groups then. The
        // report that named this node may also be on its way.
        let known = record.groups.count { $0.leader && told[$0.group]?.state == .leader }
        if known < told.values.count(where: { $0.state == .leader }) {
            tellAgainAt = tellAgainAt ?? now + Self.lateMax
        }
        if record.refusal?.code == .foreign { isRefused = true }
        if record.refusal == nil, isRefused || seen?.isForeign == true, let engine = seen?.engine {
            isRefused = false
            seen?.isForeign = false
            // Nobody has received the earlier reports about groups.
            told = SortedMap()
            effects.append(.bindAnew(engine.cluster))
        }
    }

    /// Whether the cluster knows a later start of this disk. It does not listen to this one.
    var isBehind: Bool {
        roster[identity.node].map { $0.store == identity.store && $0.start > identity.start }
            ?? false
    }

    /// Rule 1.3: begins a start after the one that the cluster knows, if the disk was set back.
    mutating func followLaterStart() {
        guard let record = roster[identity.node], record.store == identity.store else { return }
        // The record may have been read before the announcement was acknowledged.
        noteIfCurrent(record)
        let hasTwin =
            record.start == identity.start && !wasCurrent && record.isDown
            && record.refusal?.code == .identityConflict
        guard isBehind || hasTwin else { return }
        if case .stopping = phase { return }
        switch laterStart.verdict(on: record, now: now) {
        case .open: break
        case .heard where settings.waitsForLaterStart:
            sayOnce(
                "later start", .warning,
                "the cluster knows start \(record.start) of \(identity.node), and this is start "
                    + "\(identity.start): the disk was set back, or a copy of it is in use; the "
                    + "agent waits until the cluster has missed the other start")
        case .heard, .overlapped: if isBehind { giveWay(to: record) }
        case .ended:
            startToPass = record.start
            halt(
                .begunAnew(
                    "the disk was set back: the cluster knows start \(record.start), which has ended"
                ))
        }
    }

    /// A disk that was set back counts the same starts a second time, so earlier records say nothing.
    private mutating func noteIfCurrent(_ record: MemberRecord) {
        guard record.start == identity.start, let announced, record.livenessSince >= announced,
            !record.isSuspect, !record.isDown
        else { return }
        wasCurrent = true
    }

    private mutating func giveWay(to record: MemberRecord) {
        halt(
            .halted(
                "a newer process of \(identity.node) \(record.isDown ? "was" : "is") up (start "
                    + "\(record.start), this is start \(identity.start)), so this process stops"))
    }

    /// Whether the cluster has given the name of this node to another disk, which is down. It does not
    /// listen to this start any more.
    var hasLostNameToSilentDisk: Bool {
        guard let record = roster[identity.node], let announced else { return false }
        return record.store != identity.store && record.at >= announced && record.isDown
    }

    /// The cluster knows another disk with the name of this node.
    ///
    /// If that disk was lost shortly before this agent started, the cluster could not know yet that it
    /// is gone. This agent then begins again as soon as the cluster knows. A disk that was in use
    /// beside this one keeps the name, because nobody but a person knows which one is right.
    private mutating func hear(_ record: MemberRecord, ofOtherDisk announced: Timestamp) {
        sayOnce(
            "store \(record.store)", .warning,
            "the cluster knows \(identity.node) with disk \(record.store), but this disk is "
                + "\(identity.store): another machine uses this name (a wrong --node), "
                + "or the disk was replaced; see "
                + "`\(CommandText("node", identity.node.text, of: settings.cluster))`, and stop the "
                + "wrong agent")
        if !record.isDown {
            otherSuspected = record.isSuspect ? record.livenessSince : nil
            wasNameInUse = true
        } else if record.refusal?.code != .identityConflict {
            let wasTooEarly = record.livenessSince >= announced
            guard phase == .working, wasNameInUse || wasTooEarly else { return }
            // The two never ran side by side. Its announcement has reached the log after this one.
            beginAnew("the disk that has taken the place of this one is silent")
        } else if phase == .working, let suspected = otherSuspected {
            otherSuspected = nil
            let (first, last) = (Policy.suspectLeases, Policy.downLeases)
            let lease = (record.livenessSince - suspected) / (last - first)
            if suspected - lease * first <= announced {
                beginAnew("the earlier disk of the node is silent since this one was announced")
            }
        }
    }
}
