internal import MusterJournal
package import MusterModel
internal import MusterState
internal import MusterWire

/// Reconstructs inputs from the journal, which is kept forever. Topics keep heartbeats for an hour
/// only.
///
/// A node that was not suspected was heard within every lease, and the decision that suspects a
/// node says when it was last heard. The heartbeats are therefore known except for their exact
/// times. Less is known about the observations of leaders: the journal has the leader and the
/// members, contact follows from the heartbeats (a silent node is unreachable unless a decision
/// says otherwise), and a learner has caught up when the recorded decision says so. Other inputs
/// are taken from the decisions that answer them. Inputs without a decision are lost.
package struct RecordedWorld {
    /// A period in which a process was heard.
    private struct Presence {
        let identity: NodeIdentity
        let boot: BootID
        let from: Timestamp
        var to: Timestamp?
    }

    /// A learner and its data.
    private struct CatchUp {
        let joined: Timestamp
        /// nil: it never caught up.
        var since: Timestamp?
    }

    private let step: Duration
    private let until: Timestamp
    private var presences: [NodeID: [Presence]] = [:]
    /// The newest process of each node.
    private var processes: [NodeID: (identity: NodeIdentity, boot: BootID)] = [:]
    /// When leaders reached a node whose agent was silent.
    private var contacts: [NodeID: [Range<Timestamp>]] = [:]
    private var catchUps: [NodeID: [GroupID: [CatchUp]]] = [:]
    /// When leaders report in addition to every step, because a learner was promoted then.
    private var looks: ArraySlice<Timestamp> = []
    /// The state of the cluster at the time of the last record.
    private var state: ClusterState
    /// The decisions after that.
    private var decisions: ArraySlice<HistoryEntry>
    private var inputs: ArraySlice<RecordedInput> = []
    /// How long a learner must stay caught up, by the policy at that time.
    private var stabilization: Duration
    private var tick: Timestamp
    /// Offsets begin anew with each restore. A replayed manager needs rising ones.
    private var shift: UInt64 = 0
    private var queue: [RecordedInput] = []

    /// - Parameters:
    ///   - since: when heartbeats start; not after the start of the recording.
    ///   - until: when reconstructed heartbeats end, because real ones exist.
    ///   - step: the time between two heartbeats.
    ///   - kept: what is available of each input partition. Earlier inputs come from decisions.
    package init(
        _ recording: Backtest.Recording, since: Timestamp, until: Timestamp, step: Duration,
        kept: SortedMap<TopicPartition, Range<Offset>>
    ) {
        state = recording.state
        decisions = recording.decisions[...]
        tick = since
        self.step = max(step, .milliseconds(10))
        self.until = until
        stabilization = (recording.state.policy ?? Policy()).stabilization
        for (node, known) in recording.state.nodes {
            processes[node] = (known.identity, known.boot)
            if known.liveness == .up || recording.state.policy == nil { open(node, since) }
        }
        let reader = InputReader()
        for each in recording.decisions {
            for event in each.decision.events { note(event, each.decision.at) }
            noteInput(each, kept, reader)
        }
        inputs.sort { $0.appended < $1.appended }
        looks.sort()
    }

    // MARK: The past

    private mutating func note(_ event: Event, _ at: Timestamp) {
        switch event {
        case .cluster(.policyConfigured(let policy)): stabilization = policy.stabilization
        case .node(.started(let up, _)), .list(.cameUp(let up)):
            endContact(up.identity.node, at)
            processes[up.identity.node] = (up.identity, up.boot)
            close(up.identity.node, at)
            open(up.identity.node, at)
        case .node(.suspected(let node, let heard, by: nil)): close(node, heard)
        case .list(.wentDown(let node, _)): close(node, at)
        case .node(.returned(let node, _)):
            endContact(node, at)
            open(node, at)
        case .cluster(.timeGap(let from, let to, _)):
            for node in presences.keys where presences[node]?.last?.to == nil {
                close(node, from)
                open(node, to)
            }
        case .removal(.blocked(let node, let refusal, _)) where refusal.code == .stillInContact:
            // Records after the requested end are cut off there.
            let from = min(presences[node]?.last?.to ?? at, until)
            contacts[node, default: []].append(from..<until)
        case .removal(.rescheduled(let node, _, why: .evidence)), .node(.removed(let node, _, _)):
            endContact(node, at)
        case .step(.done(let node, let group?, .learner, _)):
            catchUps[node, default: [:]][group, default: []].append(CatchUp(joined: at))
        case .step(.done(let node, let group?, .catchUp, _)):
            let since = at - stabilization - .milliseconds(1)
            var known = catchUps[node]?[group] ?? []
            if known.isEmpty { known.append(CatchUp(joined: since)) }
            known[known.count - 1].since = since
            catchUps[node, default: [:]][group] = known
            looks += [since, at]
        default: break
        }
    }

    /// The silent node is heard again, or its removal begins.
    private mutating func endContact(_ node: NodeID, _ at: Timestamp) {
        guard let last = contacts[node]?.popLast() else { return }
        let end = min(at, last.upperBound)
        contacts[node]?.append(last.lowerBound..<max(last.lowerBound, end))
    }

    private mutating func open(_ node: NodeID, _ at: Timestamp) {
        guard let (identity, boot) = processes[node],
            presences[node]?.last?.to != nil || presences[node] == nil
        else { return }
        presences[node, default: []].append(Presence(identity: identity, boot: boot, from: at))
    }

    private mutating func close(_ node: NodeID, _ at: Timestamp) {
        guard let last = presences[node]?.indices.last, presences[node]?[last].to == nil else {
            return
        }
        presences[node]?[last].to = at
    }

    /// Adds an input that its topic does not hold.
    private mutating func noteInput(
        _ each: HistoryEntry, _ kept: SortedMap<TopicPartition, Range<Offset>>,
        _ reader: InputReader
    ) {
        if each.decision.isRestore { shift += 1 << 48 }
        guard case .input(var position, let appended, let bytes) = each.decision.cause,
            position.offset < kept[position.partition]?.lowerBound ?? Offset(.max),
            // An input that this version cannot read cannot be applied either.
            let incoming = try? reader.read(position.partition.topic, causeEvent: bytes)
        else { return }
        position.offset = Offset(position.offset.value &+ shift)
        inputs.append(RecordedInput(incoming, at: position, appended: appended))
    }

    // MARK: Telling it

    /// The next record, in the order of time; nil at the end.
    package mutating func next() -> RecordedInput? {
        while queue.isEmpty, tick < until {
            speak(at: tick)
            tick = tick + step
        }
        guard let input = inputs.first else { return queue.isEmpty ? nil : queue.removeFirst() }
        if let heard = queue.first, heard.appended < input.appended {
            return queue.removeFirst()
        }
        inputs.removeFirst()
        return input
    }

    /// Creates the heartbeats of all running nodes and the reports of the leaders for one step.
    private mutating func speak(at moment: Timestamp) {
        for node in presences.keys.sorted() {
            for presence in presences[node] ?? [] where presence.from < moment + step {
                if let end = presence.to, end < moment { continue }
                let heard = max(moment, presence.from)
                let heartbeat = Heartbeat(
                    identity: presence.identity, boot: presence.boot, copies: [])
                say(.heartbeat(heartbeat), at: heard)
                if let end = presence.to, end > heard, end < moment + step {
                    say(.heartbeat(heartbeat), at: end)
                }
            }
        }
        report(at: moment)
        while let look = looks.first, look < moment + step {
            if look > moment { report(at: look) }
            looks.removeFirst()
        }
        queue.sort { $0.appended < $1.appended }
    }

    /// Creates the reports of all agents about their groups.
    private mutating func report(at moment: Timestamp) {
        while let next = decisions.first, next.decision.at <= moment {
            state.evolve(next.decision, hash: next.hash)
            decisions.removeFirst()
        }
        let present = presences.compactMapValues { all in
            all.last { $0.from <= moment && $0.to.map { moment <= $0 } ?? true }
        }
        for node in present.keys.sorted() {
            guard let presence = present[node] else { continue }
            let groups = state.groups.compactMap { group, register in
                report(group, register, presence, present, moment)
            }
            if groups.isEmpty { continue }
            say(
                .report(GroupsReport(observer: presence.identity, groups: groups)), at: moment)
        }
    }

    /// Whether a learner lacks entries.
    private func isBehind(_ node: NodeID, _ group: GroupID, _ moment: Timestamp) -> Bool {
        let all = catchUps[node]?[group] ?? []
        let known = all.last { $0.joined <= moment } ?? all.first
        return known?.since.map { moment < $0 } ?? true
    }

    private mutating func say(_ content: InputMessage.Content, at moment: Timestamp) {
        if moment >= until { return }
        queue.append(
            RecordedInput(
                InputMessage(state.id, content),
                EventOrigin(id: "recorded/\(moment)", source: "/muster/back-test"),
                at: Position(TopicPartition(.heartbeats, 0), .zero), appended: moment))
    }

    /// The lowest possible commit index, so that members in a later real report have reached it. And
    /// members that keep up have every entry that an earlier real report calls committed.
    private func report(
        _ group: GroupID, _ register: GroupState, _ presence: Presence,
        _ present: [NodeID: Presence], _ moment: Timestamp
    ) -> GroupReport? {
        let node = presence.identity.node
        guard let configuration = register.configuration,
            let member = configuration.members.first(where: { $0.node == node }),
            member.isOn(presence.identity.store)
        else { return nil }
        guard register.leader == node else {
            return GroupReport(
                group: group, state: member.role == .voter ? .follower : .learner,
                term: register.term, leader: register.leader, applied: nil, view: nil)
        }
        let members = configuration.members.map { member in
            let isThere =
                present[member.node].map { member.isOn($0.identity.store) } ?? false
                || contacts[member.node]?.contains { $0.contains(moment) } ?? false
            let isBehind = member.role == .learner && isBehind(member.node, group, moment)
            return MemberView(
                member: member, match: isThere ? LogIndex(isBehind ? 0 : 1 << 62) : nil,
                contactAge: isThere ? .zero : nil)
        }
        return GroupReport(
            group: group, state: .leader, term: register.term, leader: node,
            applied: LogIndex(1),
            view: LeaderView(
                confirmed: true, changePermitted: true, pending: configuration.pending,
                version: configuration.version, commit: LogIndex(1), firstIndex: nil,
                members: members))
    }
}
