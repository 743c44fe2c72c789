internal import MusterLog
internal import MusterModel
internal import MusterRuntime
internal import MusterWire

// Publishes the agent's messages: facts until they are acknowledged, evidence once.

extension AgentLoop {
    mutating func post(_ fact: Fact, _ meaning: Meaning, causation: String? = nil) {
        outbox.append(Letter(fact: fact, meaning: meaning, causation: causation))
    }

    /// Sends the waiting messages. The announcement of the node must be acknowledged first, and its
    /// groups before it.
    mutating func flush() {
        if now < retryAt { return }
        for index in outbox.indices where mayGo(outbox[index]) {
            let token = token()
            outbox[index].token = token
            outbox[index].sent = now
            effects.append(
                .append(
                    token: token, InputMessage(settings.cluster, .fact(outbox[index].fact)),
                    causation: outbox[index].causation))
        }
    }

    /// Whether the message may be sent now, or must wait for the announcement.
    func mayGo(_ letter: Letter) -> Bool {
        if letter.token != nil { return false }
        switch letter.meaning {
        case .groups, .problems: return true
        case .announcement: return !outbox.contains { $0.meaning == .groups }
        // A manager ignores reports about groups that the node does not list.
        case .observation where outbox.contains(where: \.isAnnouncement): return false
        default: return phase != .looking && phase != .announcing
        }
    }

    mutating func acknowledge(_ token: UInt64, _ moment: Timestamp) {
        sayOnce("log", .warning, "")
        if let (sent, mark) = soft[token] {
            soft[token] = nil
            if let mark { repeater.acknowledge(mark) }
            clock.note(moment, sent: sent)
            return
        }
        guard let index = outbox.firstIndex(where: { $0.token == token }) else { return }
        let letter = outbox.remove(at: index)
        clock.note(moment, sent: letter.sent)
        failures = 0
        retryAt = .zero
        if letter.isAnnouncement { listed = max(listed, moment) }
        switch letter.meaning {
        case .announcement:
            if announced == nil { announced = moment }
            if phase == .announcing { phase = .working }
        case .observation(let state):
            for (group, entry) in state { told[group] = entry }
            outdate(Set(state.keys), before: index)
        case .report(let id): reported(id)
        case .groups, .problems, .space, .inventory, .farewell, .other: break
        }
    }

    /// Removes these groups from older reports in the outbox. Acknowledgements may arrive in
    /// another order than the reports were written.
    mutating func outdate(_ groups: Set<GroupID>, before end: Int) {
        for index in 0..<end {
            guard case .observation(var state) = outbox[index].meaning else { continue }
            if outbox[index].token != nil, groups.contains(where: { state[$0] != nil }) {
                tellAgainAt = now + Self.lateMax
            }
            for group in groups { state[group] = nil }
            outbox[index].meaning = .observation(state)
        }
        outbox.removeAll { $0.token == nil && $0.meaning == .observation(SortedMap()) }
    }

    mutating func fail(_ token: UInt64, _ error: LogError) {
        let isSoft = soft[token] != nil
        soft[token] = nil
        let index = outbox.firstIndex { $0.token == token }
        if let index, outbox[index].isAnnouncement { isListInDoubt = true }
        switch error {
        case .unreadable where isSoft:
            sayOnce("left out", .error, "a report was not published: \(error)")
        case .tooLarge, .unreadable:
            if let index {
                let kind = outbox.remove(at: index).fact.kind
                sayOnce("left out \(kind)", .error, "a fact was not published, \(kind): \(error)")
            }
        case _ where error.isTransient:
            sayOnce("log", .warning, "the log does not answer; the agent tries again: \(error)")
            if let index, case .observation = outbox[index].meaning {
                tellAgainAt = now + Self.lateMax
            }
            if let index, outbox[index].meaning == .observation(SortedMap()) {
                outbox.remove(at: index)
            } else if let index, isAnnouncedAgain, outbox[index].isAnnouncement {
                // Its log positions become outdated. The next observation announces the start.
                outbox.remove(at: index)
                removeAnnouncements()
                announced = .zero
            } else if let index {
                outbox[index].token = nil
            }
        // Nothing can be appended until a person helps.
        default: return halt(.log(error))
        }
        if isSoft || index == nil { return }
        let pause = Duration.milliseconds(100) * (1 << min(failures, 6))
        failures += 1
        retryAt = now + min(pause, .seconds(5))
        // If an announcement was in progress during the observation, it is outdated too.
        if phase == .announcing || phase == .looking { lookAgain() }
    }

    /// While the announcement waits, its log positions become outdated, and the disk would seem to
    /// have lost entries. The next attempt therefore uses a new observation.
    private mutating func lookAgain() {
        removeAnnouncements()
        groupsVersion += 1
        phase = .looking
        observationDue = retryAt
    }

    /// So many snapshots fit into a heartbeat, whatever their names are.
    private static let snapshotsMax = 64

    /// Sends a heartbeat. Heartbeats may still be sent when there are too many reports.
    mutating func beat() {
        heartbeatDue = now + settings.heartbeatInterval
        let snapshots = (seen?.copies ?? []).filter { each in
            !self.copies.values.contains { $0.group == each.group }
        }
        let copies = (self.copies.values + snapshots.prefix(Self.snapshotsMax)).sorted {
            $0.group < $1.group
        }
        guard soft.count < 2 * Self.reportsUnderWayMax, !isBehind else { return }
        var heartbeat = Heartbeat(identity: identity, boot: boot, copies: copies)
        heartbeat.serverStart = seen?.serverStart
        heartbeat.answersQuestions = true
        // The manager has to know what the same observation has shown about protected groups.
        if !outbox.contains(where: { $0.meaning == .inventory }) {
            heartbeat.answer = answers.answer(now: now)
        }
        sendSoftly([.heartbeat(heartbeat)])
    }

    /// If so many messages are in progress, the log does not answer, and no more reports are sent.
    private static let reportsUnderWayMax = 16

    /// Sends messages that are not sent again if they fail.
    private mutating func sendSoftly(_ contents: [InputMessage.Content]) {
        for content in contents {
            let token = token()
            let mark = if case .report(let report) = content { report.mark } else { UInt64?.none }
            soft[token] = (now, mark)
            effects.append(
                .append(token: token, InputMessage(settings.cluster, content), causation: nil))
        }
    }

    // MARK: Observations

    mutating func observed(_ observation: NodeObservation) {
        isObserving = false
        // An observation from before the end of the pause would be outdated.
        if phase == .looking, now < retryAt || isBehind { return }
        sayOnce("observation", .warning, "")
        sayOnce("remarks", .notice, observation.remarks.joined(separator: "; "))
        sayOnce(
            "problems", .warning,
            observation.problems.present.limited.map(\.sentence).joined(separator: "; "))
        let before = seen
        sayOfViews(observation, after: before)
        if let new = observation.engine {
            // The announced identity is wrong now. A new start must announce the current one.
            if phase != .looking, expectsNoData {
                return halt(.begunAnew("the disk has got data of the cluster \(new.cluster)"))
            }
            if phase != .looking, let engine, engine != new {
                return halt(
                    .begunAnew(
                        "the servers of the node have data of another cluster, \(new.cluster)"))
            }
            engine = new
        }
        seen = observation
        if phase == .looking {
            phase = .announcing
            expectsNoData = observation.isOfDisk && observation.engine == nil
            announce()
        } else if isUnknown {
            // The announcement contains what was just observed.
            announced = nil
            groupsVersion += 1
            announce()
        } else if let before {
            noteGroups(observation, after: before)
        }
        // It follows the announcement at once, because moves to a new node may begin then.
        publishSpace(observation)
        if phase == .looking || phase == .announcing { return }
        publish(observation.problems)
        publishInventory(observation)
        listAgain(observation)
        repeatLeaderships(observation)
        if !observation.groups.isEmpty { publish(observation.groups) }
    }

    /// Warns of groups that this node leads and reports without a view. A single report may lack it,
    /// because the members were changing.
    private mutating func sayOfViews(_ observation: NodeObservation, after last: NodeObservation?) {
        func withoutView(_ seen: NodeObservation?) -> [GroupID] {
            seen?.groups.filter { $0.state == .leader && $0.view == nil }.map(\.group) ?? []
        }
        let earlier = withoutView(last)
        let names = withoutView(observation).filter(earlier.contains).map(\.text)
        sayOnce(
            "views", .warning,
            names.isEmpty
                ? ""
                : "this node leads \(names.joined(separator: " ")) but reports no `view`, so Muster "
                    + "does not know who is healthy there, and changes nothing")
    }

    /// Publishes the problems of the node if the members view has others.
    mutating func publish(_ problems: [NodeProblem]) {
        let record = roster[identity.node].flatMap { $0.store == identity.store ? $0 : nil }
        // Only the server of a member should run.
        let isMember = record.map { $0.membership == .member } ?? true
        self.problems.note(
            isMember ? problems : problems.filter { $0.code != .serverDown }, now: now)
        guard let news = self.problems.news(after: record?.problems ?? [], now: now) else { return }
        outbox.removeAll { $0.meaning == .problems && $0.token == nil }
        let report = GroupsReport(observer: identity, groups: [], problems: news)
        post(.groupObserved(report), .problems)
    }

    /// Whether an announcement is in progress because the cluster did not know this start.
    private var isAnnouncedAgain: Bool { phase == .working && announced == nil }

    /// Whether the cluster still knows an earlier start, long after this one was announced: a late
    /// announcement of the earlier start was considered after it.
    private var isUnknown: Bool {
        guard phase == .working, let record = roster[identity.node],
            record.store == identity.store, record.start < identity.start,
            let announced, let time = clock.latest(now)
        else { return false }
        return time - announced > .seconds(10)
    }

    private mutating func announce() {
        guard let facts = announcement?.facts else { return }
        removeAnnouncements()
        (isListInDoubt, isListRevised) = (false, false)
        for fact in facts.dropLast() { post(fact, .groups) }
        post(facts[facts.count - 1], .announcement)
    }

    /// Removes the parts of an announcement that were not sent.
    private mutating func removeAnnouncements() {
        outbox.removeAll { $0.isAnnouncement && $0.token == nil }
    }

    private var announcement: NodeUp? {
        guard let seen else { return nil }
        var up = NodeUp(
            identity: identity, boot: boot, role: settings.role, blank: seen.blank,
            engine: seen.engine, address: settings.address, zone: settings.zone,
            groupsVersion: groupsVersion, groups: seen.list)
        up.problems = seen.problems.filter(\.preventsStart).limited
        return up
    }

    /// Announces a changed list of groups again. Of a long list, the difference is enough.
    mutating func announceChange(of old: [NodeGroup]) {
        guard let announcement else { return }
        let added = announcement.groups.filter {
            old.entry($0.group)?.capabilities != $0.capabilities
        }
        let gone = old.filter { announcement.groups.entry($0.group) == nil }
        let isLong = announcement.groups.count >= RepeatedReport.groupsMin
        // Differences have no order of their own, so none may overtake a message about its groups.
        let changed = Set((added + gone).map(\.group))
        let isInOrder = !isListInDoubt && !outbox.contains { $0.lists(anyOf: changed) }
        let isUnderstood = gone.isEmpty || repeater.listener != nil
        let revises =
            isListRevised || !gone.isEmpty || added.contains { old.entry($0.group) != nil }
        if isLong && isUnderstood && (isInOrder || !revises) {
            isListRevised = revises
            for fact in announcement.facts(adding: added) + announcement.facts(removing: gone) {
                post(fact, .groups)
            }
            return
        }
        groupsVersion += 1
        announce()
    }

    /// How long a report that was not acknowledged may still take to reach the log.
    static let lateMax: Duration = .seconds(10)

    /// Reports groups as facts if the leader, the term or the configuration differs from the last
    /// fact, and otherwise as evidence. Large reports are split because the size of an input is
    /// limited.
    private mutating func publish(_ groups: [GroupReport]) {
        if let due = tellAgainAt, due <= now, !outbox.contains(where: \.isObservation) {
            tellAgainAt = nil
            told = SortedMap()
        }
        var known = toldLast
        if groups.contains(where: { known[$0.group] != Told($0) }) {
            // The waiting reports are outdated. An attempt that failed may still have reached the
            // log, so the groups in them are reported in any case.
            var uncertain: [GroupID] = []
            outbox.removeAll { letter in
                guard case .observation(let state) = letter.meaning, letter.token == nil else {
                    return false
                }
                uncertain += state.keys
                return true
            }
            known = toldLast
            for group in uncertain { known[group] = nil }
        }
        let isNews = groups.map { known[$0.group] != Told($0) }
        // A decision contains its input, so a fact has no other groups.
        let news = zip(groups, isNews).filter(\.1).map(\.0)
        for report in GroupsReport.parts(of: news, by: identity) {
            var state = SortedMap<GroupID, Told>()
            for entry in report.groups { state[entry.group] = Told(entry) }
            post(.groupObserved(report), .observation(state))
        }
        let rest = zip(groups, isNews).filter { !$0.1 }.map(\.0)
        guard soft.count < Self.reportsUnderWayMax else { return }
        sendSoftly(repeater.reports(about: rest, by: identity, now: now).map { .report($0) })
    }

    /// The last fact about each group, acknowledged or in progress.
    private var toldLast: SortedMap<GroupID, Told> {
        var last = told
        for case .observation(let state) in outbox.map(\.meaning) {
            for (group, entry) in state { last[group] = entry }
        }
        return last
    }

}

extension AgentLoop.Letter {
    /// Whether it is a part of the node's announcement.
    var isAnnouncement: Bool { meaning == .announcement || meaning == .groups }

    /// Whether it says that the node has one of these groups, or that it has not.
    fileprivate func lists(anyOf groups: Set<GroupID>) -> Bool {
        guard case .nodeGroups(_, _, let listed) = fact else { return isAnnouncement }
        return !groups.isDisjoint(with: listed.groups.map(\.group) + listed.gone)
    }

    fileprivate var isObservation: Bool { if case .observation = meaning { true } else { false } }
}

extension AgentLoop.Told {
    fileprivate init(_ report: GroupReport) {
        state = report.state
        leader = report.leader
        term = report.term
        members = report.view?.members.map(\.member) ?? []
        pending = report.view?.pending ?? false
        replicas = report.replicas
        isAtMost = report.isAtMost
        incarnation = report.incarnation
        provesIncarnation = report.incarnation != nil && report.view?.confirmed == true
    }
}

extension Fact {
    /// The kind of fact, for log lines.
    fileprivate var kind: String {
        "\(self)".prefix { $0 != "(" }.description
    }
}
