package import MusterModel

// Adds heartbeats and reports to the evidence. Their time is the time at which the log appended
// them. Outdated records, and records from a node's earlier processes, are ignored.

extension Evidence {
    /// Adds a heartbeat to the evidence.
    ///
    /// - Parameters:
    ///   - lease: how long a heartbeat is valid. If all nodes are silent for longer, a gap is
    ///     recorded.
    ///   - isCurrent: whether the state has the sender as the node's current process. If so, the
    ///     heartbeat replaces those of other processes.
    /// - Returns: false if the heartbeat was ignored in favour of another disk or a later process.
    ///   If the sender is the current process, call again with `isCurrent`.
    @discardableResult
    package mutating func ingest(
        _ heartbeat: Heartbeat, _ heard: Heard, lease: Duration, isCurrent: Bool = false
    ) -> Bool {
        trackLogClock(heard, lease: lease)
        let node = heartbeat.identity.node
        let isAccepted: Bool? = nodes.update(node) { old in
            old.ingest(heartbeat, heard, isCurrent: isCurrent)
        }
        if !heartbeat.copies.isEmpty, nodes.look(node, { $0.heard }) == heard {
            recordCopyProgress(heartbeat, heard)
        }
        if let isAccepted { return isAccepted }
        nodes[node] = NodeEvidence(
            identity: heartbeat.identity, boot: heartbeat.boot, heard: heard,
            copies: heartbeat.copies.map {
                NodeEvidence.Copy(progress: $0, moved: heard.appended)
            })
        nodes.update(node) { $0.recordServerState(heartbeat, heard) }
        return true
    }

    /// Rule 6.6: records the progress of snapshot transfers. Only a new maximum of bytes is
    /// progress, so that a transfer which keeps restarting times out.
    private mutating func recordCopyProgress(_ heartbeat: Heartbeat, _ heard: Heard) {
        for copy in heartbeat.copies {
            groups.update(copy.group) { group in
                group.members.update(heartbeat.identity.node) { member in
                    if copy.bytes > member.bytesMost {
                        (member.bytesMost, member.progressed) = (copy.bytes, heard.appended)
                    }
                }
            }
        }
    }

    /// Adds an agent's report about its groups to the evidence.
    ///
    /// - Returns: the groups whose confirmed view does not count, because a later term was heard.
    @discardableResult
    package mutating func ingest(_ report: GroupsReport, _ heard: Heard, lease: Duration)
        -> [GroupID]
    {
        if let nodeEvidence = nodes[report.observer.node],
            nodeEvidence.identity.store == report.observer.store,
            report.observer.start < nodeEvidence.identity.start
        {
            return []
        }
        // Use a span to avoid copies: the entries are large, and there are many reports.
        let groupReports = report.groups.span
        var next = 0
        var groupsWithLaterTerm: [GroupID] = []
        for index in groupReports.indices {
            groups.update(groupReports[index].group, next: &next, default: GroupEvidence()) {
                $0.ingest(groupReports[index], by: report.observer, heard, lease: lease)
                if groupReports[index].term < $0.termMax, groupReports[index].isConfirmed {
                    groupsWithLaterTerm.append(groupReports[index].group)
                }
            }
        }
        return groupsWithLaterTerm
    }

    /// Discards outdated evidence about groups that were deleted, recreated or recovered by force.
    /// Terms from before such a reset cannot be compared with later terms.
    ///
    /// Call this after every decision, whichever manager has made it.
    ///
    /// - Parameter engineSince: when the cluster last adopted other data. All older evidence about
    ///   groups is discarded.
    package mutating func discardOutdated(after breaks: [HistoryReset], engineSince: Timestamp?) {
        if engineSince != engineApplied {
            engineApplied = engineSince
            for (group, groupEvidence) in groups
            where groupEvidence.oldest ?? .zero <= engineSince ?? .zero {
                groups[group] = nil
            }
            unheeded.removeAll { $0.since <= engineSince ?? .zero }
        }
        guard let newest = breaks.last else { return }
        for reset in breaks.reversed() {
            if reset.at < breaksApplied { break }
            let oldest = groups.look(reset.group) { $0.oldest } ?? nil
            if let oldest, oldest <= reset.at { groups[reset.group] = nil }
            unheeded.removeAll { $0.report.group == reset.group && $0.since <= reset.at }
        }
        breaksApplied = newest.at
    }

    /// Discards the evidence about the nodes that a decision takes out of the state.
    package mutating func discardNodes(forgottenBy decision: Decision) {
        for case .node(.forgotten(let node)) in decision.events {
            nodes[node] = nil
            groups.updateAll { $0.members[node] = nil }
        }
    }

    /// Adds a node's announcement of its start to the evidence, as if it were a heartbeat.
    ///
    /// - Parameter isCurrent: whether the sender is the node's current process. If so, the evidence
    ///   from the node's other disks is replaced.
    package mutating func ingest(
        _ up: NodeUp, _ heard: Heard, lease: Duration, isCurrent: Bool = false
    ) {
        if isCurrent, let old = nodes[up.identity.node], old.identity.store != up.identity.store {
            nodes[up.identity.node] = nil
        }
        let heartbeat = Heartbeat(identity: up.identity, boot: up.boot, copies: [])
        ingest(heartbeat, heard, lease: lease, isCurrent: isCurrent)
    }

    /// Updates the newest append time. Records a gap if that time advances by more than a lease,
    /// and records a heartbeat that shows that the log's clock went back by more than a lease.
    private mutating func trackLogClock(_ heard: Heard, lease: Duration) {
        let isHeartbeat = heard.position.partition.topic == .heartbeats
        let isFirstHeartbeat = isHeartbeat && !hasHeartbeat
        if isHeartbeat { hasHeartbeat = true }
        guard let last = newest else {
            newest = heard
            return
        }
        // Records from different partitions, and records that are read again, can be out of order.
        // They do not show that the log's clock went back.
        let isOutOfOrder =
            last.position.partition.topic == .heartbeats
            && (last.position.partition != heard.position.partition
                || heard.position.offset < last.position.offset)
        if isHeartbeat, !isOutOfOrder || heard.appended >= last.appended {
            let isEarlier = heard.appended < last.appended
            let previous = behind ?? last
            behind = isEarlier && last.appended - heard.appended > lease ? heard : nil
            if behind != nil, heard.appended < previous.appended {
                groups.updateAll { $0.discardDerivedContacts(after: heard.appended) }
            }
        }
        if heard.appended <= last.appended { return }
        if heard.appended - last.appended > lease && !isFirstHeartbeat {
            gap = Gap(from: last.appended, to: heard.appended)
        }
        newest = heard
    }
}

extension NodeEvidence {
    /// Applies a heartbeat. A heartbeat from another disk or an older process is only noted as a
    /// possible conflict, unless `isCurrent` says that its sender is the node's current process.
    ///
    /// - Returns: false if the heartbeat was ignored because of its disk or the age of its process.
    fileprivate mutating func ingest(
        _ heartbeat: Heartbeat, _ new: Evidence.Heard, isCurrent: Bool
    ) -> Bool {
        let isSameDisk = heartbeat.identity.store == identity.store
        let start = heartbeat.identity.start
        let isSecondProcess = isSameDisk && start == identity.start && heartbeat.boot != boot
        let isOtherDiskOrOlderStart = !isSameDisk || start < identity.start
        if isOtherDiskOrOlderStart && !isCurrent || isSecondProcess {
            recordConflictingProcess(heartbeat, new)
            return !isOtherDiskOrOlderStart
        }
        if isOtherDiskOrOlderStart {
            // The sender is the node's current process, so it no longer counts as a conflicting
            // process.
            rival = nil
        } else if new.appended < heard.appended {
            return true
        }
        if heartbeat.identity != identity {
            (copies, answer) = ([], nil)
            identity = heartbeat.identity
        }
        boot = heartbeat.boot
        recordServerState(heartbeat, new)
        if heartbeat.copies.isEmpty {
            if !copies.isEmpty { copies = [] }
            return true
        }
        copies = heartbeat.copies.map { progress in
            let before = copies.first { $0.progress.group == progress.group }
            let isStuck = before.map { progress.bytes <= $0.progress.bytes } ?? false
            return Copy(
                progress: progress, moved: isStuck ? before?.moved ?? new.appended : new.appended)
        }
        return true
    }

    /// Stores the append time of a heartbeat, and what the heartbeat says about the node's server.
    fileprivate mutating func recordServerState(_ heartbeat: Heartbeat, _ new: Evidence.Heard) {
        if let reported = heartbeat.serverStart { serverStart = reported }
        if new.position.partition.topic == .heartbeats {
            (answersQuestions, answer) = (heartbeat.answersQuestions, heartbeat.answer)
        } else if answer != nil {
            // The time of the last `StopAnswer` is computed as `heard` minus the answer's age. An
            // announcement advances `heard`, but brings no new answer. Raise the age by the same
            // amount, so that the old answer does not look newer than it is.
            let pause = new.appended - heard.appended
            answer?.age += pause
        }
        heard = new
    }

    private mutating func recordConflictingProcess(_ heartbeat: Heartbeat, _ new: Evidence.Heard) {
        if let rival, new.appended < rival.heard.appended { return }
        rival = Rival(
            store: heartbeat.identity.store, start: heartbeat.identity.start,
            boot: heartbeat.boot, heard: new)
    }
}

extension GroupEvidence {
    fileprivate mutating func ingest(
        _ groupReport: borrowing GroupReport, by observer: NodeIdentity, _ heard: Evidence.Heard,
        lease: Duration
    ) {
        // Start afresh when the report is about another incarnation of the group, because the old
        // terms would make the new terms look outdated. Term 0 marks a report that is not credible.
        if groupReport.term > Term(0), let reported = groupReport.incarnation,
            reported != incarnation
        {
            if incarnation != nil { self = GroupEvidence() }
            incarnation = reported
        }
        oldest = min(oldest ?? heard.appended, heard.appended)
        if groupReport.term > termMax {
            (termMax, termMaxSource) = (groupReport.term, observer.node)
        } else if groupReport.term == Term(0), groupReport.state != .stopped,
            termMaxSource == observer.node
        {
            // The server that reported the highest term is no longer credible. Fall back to the
            // term of the last leader's view.
            (termMax, termMaxSource) = (view?.term ?? Term(0), nil)
        }
        members.update(observer.node, default: MemberEvidence()) { member in
            if let selfReport = member.own, selfReport.heard.appended > heard.appended { return }
            member.own = MemberEvidence.OwnReport(
                identity: observer, state: groupReport.state, applied: groupReport.applied,
                heard: heard)
            member.allegiance = groupReport.acceptedLeader(of: observer.node)
        }
        guard groupReport.state == .leader, var new = groupReport.view else { return }
        if let old = view,
            groupReport.term < old.term || heard.appended < old.heard.appended
                || heard.position == old.heard.position
        {
            return
        }
        let before = view.flatMap { $0.term == groupReport.term ? $0 : nil }
        var commit = before.flatMap { $0.view.confirmed ? $0.view.commit : $0.commitBefore }
        if !new.missing.isEmpty {
            fillMissingViewFields(&new, &commit, leader: observer.node, at: heard.appended)
        }
        if new.confirmed { trackMembersAcrossViews(new, commit, heard, lease: lease) }
        view = Observation(
            heard: heard, leader: observer, term: groupReport.term, view: new, commitBefore: commit)
    }

    /// Forgets the contacts that rest on reports from before the log's clock went back to this moment.
    ///
    /// Those reports would look new until the clock has caught up. An engine that knows contacts checks them again
    /// before a change, but here nothing else would show that a member has died meanwhile.
    fileprivate mutating func discardDerivedContacts(after moment: Timestamp) {
        guard let known = view?.view, known.missing[.contactAge] else { return }
        for position in known.members.indices { view?.view.members[position].contactAge = nil }
        members.updateAll { member in
            if member.own?.heard.appended ?? moment > moment { member.own = nil }
        }
    }

    /// Rule 2.9: some engines do not tell the leader's agent how far each follower is. This fills
    /// in those fields from the followers' own reports.
    ///
    /// - Parameter commit: the log index that a member needs to count as caught up.
    private mutating func fillMissingViewFields(
        _ new: inout LeaderView, _ commit: inout LogIndex?, leader: NodeID, at moment: Timestamp
    ) {
        // Compare with the commit index of two views ago, because a member's own report may be
        // slightly older than the previous view.
        if new.missing[.match], new.confirmed {
            (commit, commitEarlier) = (commit.map { min($0, commitEarlier ?? $0) }, commit)
        }
        for position in new.members.indices {
            let member = new.members[position].member
            if new.missing[.progress] { new.members[position].isCurrent = true }
            guard new.missing[.contactAge], let memberEvidence = members[member.node],
                let selfReport = memberEvidence.own,
                member.isOn(selfReport.identity.store), selfReport.state != .stopped,
                selfReport.state != .candidate,
                member.node == leader
                    || memberEvidence.allegiance?.leader ?? leader == leader
                        && selfReport.state != .leader
            else { continue }
            new.members[position].contactAge = max(.zero, moment - selfReport.heard.appended)
        }
    }

    /// Updates two times for each member: when it caught up, and when the leader lost contact with
    /// it. Both are reset if two confirmed views are more than a lease apart.
    ///
    /// - Parameter commit: the commit index of the previous confirmed view of the term.
    private mutating func trackMembersAcrossViews(
        _ new: LeaderView, _ commit: LogIndex?, _ heard: Evidence.Heard, lease: Duration
    ) {
        let last = until
        let isContinuous = last.map { heard.appended - $0 <= lease } ?? false
        until = heard.appended
        if isContinuous, let last, since != nil {
            gapMax = max(gapMax, heard.appended - last)
        } else {
            since = heard.appended
            gapMax = .zero
        }
        let old = view?.view.members ?? []
        var next = 0
        for (position, member) in new.members.enumerated() {
            let node = member.member.node
            // Usually the members and their order are the same as before.
            let isAtSamePosition = position < old.count && old[position].member.node == node
            let before = isAtSamePosition ? old[position] : old.first { $0.member.node == node }
            members.update(node, next: &next, default: MemberEvidence()) {
                $0.trackProgressAndContact(
                    member, before: before, commit: commit, heard, lease: lease,
                    isContinuous: isContinuous)
            }
        }
    }
}

extension MemberEvidence {
    fileprivate mutating func trackProgressAndContact(
        _ member: MemberView, before: MemberView?, commit: LogIndex?, _ heard: Evidence.Heard,
        lease: Duration, isContinuous: Bool
    ) {
        let store = member.member.store
        let wasListedWithSameDisk =
            before.map { $0.member.store == store || $0.member.store == nil } ?? false
        if !wasListedWithSameDisk {
            // The member is new or has a new disk, so the progress recorded under its name does not
            // apply.
            (caughtUpSince, behindSince) = (nil, nil)
            (progressed, trend) = (nil, LagTrend())
        }
        // A new leader starts the snapshot transfer again, so reset the count of bytes.
        if !wasListedWithSameDisk || commit == nil { bytesMost = 0 }
        let inContact = member.contactAge.map { $0 <= lease } ?? false
        if inContact {
            outOfContactSince = nil
        } else if outOfContactSince == nil || !isContinuous || before == nil {
            outOfContactSince = heard.appended
        }
        let selfReportedIndex = own.flatMap {
            store == nil || $0.identity.store == store ? $0.applied : nil
        }
        let match = member.match ?? selfReportedIndex
        let hasEntries = if let match, let commit { match >= commit } else { false }
        if member.isCurrent.map({ $0 && inContact && commit != nil }) ?? hasEntries {
            if caughtUpSince == nil || !isContinuous { caughtUpSince = heard.appended }
        } else {
            caughtUpSince = nil
        }
        behindSince = caughtUpSince == nil ? behindSince ?? heard.appended : nil
        let isReached = member.contactAge == nil ? member.match != nil : inContact
        if caughtUpSince != nil || !isReached { trend = LagTrend() }
        guard let match, before?.match.map({ match > $0 }) ?? true, member.match != nil || inContact
        else { return }
        // Rule 6.6: the member has received new entries, but that does not count as progress if the
        // group writes faster than the member receives.
        if let commit, match < commit, !trend.isProgress(commit.value - match.value) { return }
        progressed = heard.appended
    }
}

extension GroupReport {
    /// The leader and term that the reporting server accepts; nil if it has no leader. A server
    /// that leads names itself only while a majority confirms it.
    fileprivate func acceptedLeader(of observer: NodeID) -> AcceptedLeader? {
        switch state {
        case .follower, .learner: AcceptedLeader(leader: leader, term: term)
        case .leader where view?.confirmed ?? (leader != nil):
            AcceptedLeader(leader: observer, term: term)
        case .leader, .candidate, .stopped: nil
        }
    }
}
