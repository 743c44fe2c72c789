package import MusterModel

// How records change the evidence. Only append times count. Records that are older than the known
// ones, or come from earlier processes, are ignored.

extension Evidence {
    /// Adds a heartbeat to the evidence.
    ///
    /// - Parameters:
    ///   - lease: how long a heartbeat counts; a longer silence of the whole cluster is a gap.
    ///   - isCurrent: whether the node is known by this start now: then it counts also where
    ///     another disk or a later start was heard, which has never announced itself.
    /// - Returns: false where another disk or a later start was heard, so that it does not count:
    ///   if the state has this identity as the current one, call again with `isCurrent`.
    @discardableResult
    package mutating func hear(
        _ heartbeat: Heartbeat, _ heard: Heard, lease: Duration, isCurrent: Bool = false
    ) -> Bool {
        notice(heard, lease: lease)
        let node = heartbeat.identity.node
        let counts: Bool? = nodes.update(node) { old in
            old.hear(heartbeat, heard, isCurrent: isCurrent)
        }
        if !heartbeat.copies.isEmpty, nodes.look(node, { $0.heard }) == heard {
            noteBytes(heartbeat, heard)
        }
        if let counts { return counts }
        nodes[node] = NodeEvidence(
            identity: heartbeat.identity, boot: heartbeat.boot, heard: heard,
            copies: heartbeat.copies.map {
                NodeEvidence.Copy(progress: $0, moved: heard.appended)
            })
        nodes.update(node) { $0.noteServer(heartbeat, heard) }
        return true
    }

    /// Rule 6.6: a snapshot that begins again and again makes no progress, so only new bytes count.
    private mutating func noteBytes(_ heartbeat: Heartbeat, _ heard: Heard) {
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
    package mutating func hear(_ report: GroupsReport, _ heard: Heard, lease: Duration) -> [GroupID]
    {
        if let known = nodes[report.observer.node], known.identity.store == report.observer.store,
            report.observer.start < known.identity.start
        {
            return []
        }
        // Read in place: entries are large, and there are many reports.
        let said = report.groups.span
        var next = 0
        var outranked: [GroupID] = []
        for index in said.indices {
            groups.update(said[index].group, next: &next, default: GroupEvidence()) {
                $0.hear(said[index], by: report.observer, heard, lease: lease)
                if said[index].term < $0.termMax, said[index].isConfirmed {
                    outranked.append(said[index].group)
                }
            }
        }
        return outranked
    }

    /// Drops what was heard about groups before the breaks in their histories.
    ///
    /// Call this whenever the state may have changed, by a decision of any manager.
    ///
    /// - Parameter engineSince: when the cluster last accepted other data, which breaks all histories.
    package mutating func apply(_ breaks: [GroupBreak], engineSince: Timestamp?) {
        if engineSince != engineApplied {
            engineApplied = engineSince
            for (group, seen) in groups where seen.oldest ?? .zero <= engineSince ?? .zero {
                groups[group] = nil
            }
            unheeded.removeAll { $0.since <= engineSince ?? .zero }
        }
        guard let newest = breaks.last, !DeliberateBug.evidenceOutlivesGroup.isOn else { return }
        for cut in breaks.reversed() {
            if cut.at < breaksApplied { break }
            let oldest = groups.look(cut.group) { $0.oldest } ?? nil
            if let oldest, oldest <= cut.at { groups[cut.group] = nil }
            unheeded.removeAll { $0.report.group == cut.group && $0.since <= cut.at }
        }
        breaksApplied = newest.at
    }

    /// An announcement counts like a heartbeat.
    ///
    /// - Parameter isCurrent: whether this is the node's current start. Then it replaces the
    ///   evidence of other disks.
    package mutating func hear(
        _ up: NodeUp, _ heard: Heard, lease: Duration, isCurrent: Bool = false
    ) {
        if isCurrent, let old = nodes[up.identity.node], old.identity.store != up.identity.store {
            nodes[up.identity.node] = nil
        }
        let heartbeat = Heartbeat(identity: up.identity, boot: up.boot, copies: [])
        hear(heartbeat, heard, lease: lease, isCurrent: isCurrent)
    }

    private mutating func notice(_ heard: Heard, lease: Duration) {
        let isHeartbeat = heard.position.partition.topic == .heartbeats
        let isFirst = isHeartbeat && !hasHeartbeat
        if isHeartbeat { hasHeartbeat = true }
        guard let last = newest else {
            newest = heard
            return
        }
        // Records of different partitions, and those that are read again, come in another order.
        let isElsewhere =
            last.position.partition.topic == .heartbeats
            && (last.position.partition != heard.position.partition
                || heard.position.offset < last.position.offset)
        if isHeartbeat, !isElsewhere || heard.appended >= last.appended {
            let isEarlier = heard.appended < last.appended
            behind = isEarlier && last.appended - heard.appended > lease ? heard : nil
        }
        if heard.appended <= last.appended { return }
        if heard.appended - last.appended > lease && !isFirst {
            gap = Gap(from: last.appended, to: heard.appended)
        }
        newest = heard
    }
}

extension NodeEvidence {
    /// A lower start of the same store is void, and so is another store: whoever speaks with a second
    /// disk does not hide when the first one was last heard. Nor does a heartbeat with a start that
    /// nobody announced silence the current one for good.
    ///
    /// - Returns: false if another disk or a later start was heard and this one is not the current
    ///   one.
    fileprivate mutating func hear(
        _ heartbeat: Heartbeat, _ new: Evidence.Heard, isCurrent: Bool
    ) -> Bool {
        let isSameStore = heartbeat.identity.store == identity.store
        let start = heartbeat.identity.start
        let isTwin = isSameStore && start == identity.start && heartbeat.boot != boot
        let isOther = !isSameStore || start < identity.start
        if isOther && !isCurrent || isTwin {
            notice(heartbeat, new)
            return !isOther
        }
        if isOther {
            // It is no rival of itself.
            rival = nil
        } else if new.appended < heard.appended {
            return true
        }
        if heartbeat.identity != identity {
            (copies, answer) = ([], nil)
            identity = heartbeat.identity
        }
        boot = heartbeat.boot
        noteServer(heartbeat, new)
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
    fileprivate mutating func noteServer(_ heartbeat: Heartbeat, _ new: Evidence.Heard) {
        if let stated = heartbeat.serverStart { serverStart = stated }
        if new.position.partition.topic == .heartbeats {
            (answersQuestions, answer) = (heartbeat.answersQuestions, heartbeat.answer)
        } else if answer != nil {
            // An announcement answers nothing, so the last answer gets older.
            let pause = new.appended - heard.appended
            answer?.age += pause
        }
        heard = new
    }

    private mutating func notice(_ heartbeat: Heartbeat, _ new: Evidence.Heard) {
        if let rival, new.appended < rival.heard.appended { return }
        rival = Rival(
            store: heartbeat.identity.store, start: heartbeat.identity.start,
            boot: heartbeat.boot, heard: new)
    }
}

extension GroupEvidence {
    fileprivate mutating func hear(
        _ entry: borrowing GroupReport, by observer: NodeIdentity, _ heard: Evidence.Heard,
        lease: Duration
    ) {
        // A late report about an ended group counts while the manager's state lacks that end. Its terms
        // would hide those of the new group. Reports that do not count have no term.
        if entry.term > Term(0), let stated = entry.incarnation, stated != incarnation {
            if incarnation != nil, !DeliberateBug.incarnationIgnored.isOn { self = GroupEvidence() }
            incarnation = stated
        }
        oldest = min(oldest ?? heard.appended, heard.appended)
        if entry.term > termMax {
            (termMax, termMaxSource) = (entry.term, observer.node)
        } else if entry.term == Term(0), entry.state != .stopped, termMaxSource == observer.node {
            // The term of that server does not count any more. The others report theirs again.
            (termMax, termMaxSource) = (view?.term ?? Term(0), nil)
        }
        members.update(observer.node, default: MemberEvidence()) { member in
            if let own = member.own, own.heard.appended > heard.appended { return }
            member.own = MemberEvidence.OwnReport(
                identity: observer, state: entry.state, applied: entry.applied, heard: heard)
            member.allegiance = entry.allegiance(of: observer.node)
        }
        guard entry.state == .leader, var new = entry.view else { return }
        if let old = view,
            entry.term < old.term || heard.appended < old.heard.appended
                || heard.position == old.heard.position
        {
            return
        }
        let before = view.flatMap { $0.term == entry.term ? $0 : nil }
        var commit = before.flatMap { $0.view.confirmed ? $0.view.commit : $0.commitBefore }
        if !new.missing.isEmpty {
            fillMissingViewFields(&new, &commit, leader: observer.node, at: heard.appended)
        }
        if new.confirmed { trackMembersAcrossViews(new, commit, heard, lease: lease) }
        view = Observation(
            heard: heard, leader: observer, term: entry.term, view: new, commitBefore: commit)
    }

    /// Rule 2.9: fills in what the leader cannot tell, from the reports of the members.
    ///
    /// - Parameter commit: the index with which members are compared.
    private mutating func fillMissingViewFields(
        _ new: inout LeaderView, _ commit: inout LogIndex?, leader: NodeID, at moment: Timestamp
    ) {
        // A member's own report may be a little older than the previous view.
        if new.missing[.match], new.confirmed {
            (commit, commitEarlier) = (commit.map { min($0, commitEarlier ?? $0) }, commit)
        }
        for place in new.members.indices {
            let member = new.members[place].member
            if new.missing[.progress] { new.members[place].isCurrent = true }
            guard new.missing[.contactAge], let known = members[member.node], let own = known.own,
                member.isOn(own.identity.store), own.state != .stopped, own.state != .candidate,
                member.node == leader
                    || known.allegiance?.leader ?? leader == leader && own.state != .leader
            else { continue }
            new.members[place].contactAge = max(.zero, moment - own.heard.appended)
        }
    }

    /// Follows each member through successive confirmed views. The sequence is broken if two of
    /// them are more than a lease apart. A change of leader does not break it.
    ///
    /// - Parameter commit: the commit index of the previous confirmed view of the term.
    private mutating func trackMembersAcrossViews(
        _ new: LeaderView, _ commit: LogIndex?, _ heard: Evidence.Heard, lease: Duration
    ) {
        let last = until
        let unbroken = last.map { heard.appended - $0 <= lease } ?? false
        until = heard.appended
        if unbroken, let last, since != nil {
            gapMax = max(gapMax, heard.appended - last)
        } else {
            since = heard.appended
            gapMax = .zero
        }
        let old = view?.view.members ?? []
        var next = 0
        for (place, member) in new.members.enumerated() {
            let node = member.member.node
            // Usually the members and their order are the same as before.
            let isSame = place < old.count && old[place].member.node == node
            let before = isSame ? old[place] : old.first { $0.member.node == node }
            members.update(node, next: &next, default: MemberEvidence()) {
                $0.trackMembersAcrossViews(
                    member, before: before, commit: commit, heard, lease: lease,
                    unbroken: unbroken)
            }
        }
    }
}

extension MemberEvidence {
    fileprivate mutating func trackMembersAcrossViews(
        _ member: MemberView, before: MemberView?, commit: LogIndex?, _ heard: Evidence.Heard,
        lease: Duration, unbroken: Bool
    ) {
        let store = member.member.store
        let isKnown = before.map { $0.member.store == store || $0.member.store == nil } ?? false
        if !isKnown {
            // Earlier evidence under this name belongs to another member.
            caughtUpSince = nil
            (progressed, trend) = (nil, LagTrend())
        }
        // A new leader sends its own snapshot.
        if !isKnown || commit == nil { bytesMost = 0 }
        let inContact = member.contactAge.map { $0 <= lease } ?? false
        if inContact {
            outOfContactSince = nil
        } else if outOfContactSince == nil || !unbroken || before == nil {
            outOfContactSince = heard.appended
        }
        let ownWord = own.flatMap { store == nil || $0.identity.store == store ? $0.applied : nil }
        let match = member.match ?? ownWord
        let hasEntries = if let match, let commit { match >= commit } else { false }
        if member.isCurrent.map({ $0 && inContact && commit != nil }) ?? hasEntries {
            if caughtUpSince == nil || !unbroken { caughtUpSince = heard.appended }
        } else {
            caughtUpSince = nil
        }
        let isReached = member.contactAge == nil ? member.match != nil : inContact
        if caughtUpSince != nil || !isReached { trend = LagTrend() }
        guard let match, before?.match.map({ match > $0 }) ?? true, member.match != nil || inContact
        else { return }
        // Rule 6.6: new entries are no progress if the group writes faster than the member gets them.
        if let commit, match < commit, !trend.isProgress(commit.value - match.value) { return }
        progressed = heard.appended
    }
}

extension GroupReport {
    /// The leadership that the server accepts. A leader counts only while a majority confirms it. If
    /// its view does not count, the report has kept only its name.
    fileprivate func allegiance(of observer: NodeID) -> Allegiance? {
        switch state {
        case .follower, .learner: Allegiance(leader: leader, term: term)
        case .leader where view?.confirmed ?? (leader != nil):
            Allegiance(leader: observer, term: term)
        case .leader, .candidate, .stopped: nil
        }
    }
}
