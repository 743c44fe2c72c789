internal import MusterModel

// Rules 2.1, 2.4 and 2.5: what an agent's report changes in the state of a group.

extension Decider {
    func decideReport(_ report: GroupsReport, said: Timestamp) -> [Event] {
        guard cluster.listens(to: report.observer),
            let start = nodes[report.observer.node]?.identity.start,
            start <= report.observer.start
        else { return [] }
        var events: [Event] = []
        var next = 0
        let speaker = cluster.speaker(report.observer)
        for entry in report.groups {
            let (group, node) = (entry.group, report.observer.node)
            switch cluster.standing(of: entry, by: speaker, said, next: &next) {
            case .hearsay, .overruled, .otherIncarnation: continue
            case .stray where isOfAnother(entry, by: node): continue
            case .stray: events += noteStray(entry, by: report.observer)
            case .successor where MemberPoll(self, group, at: said).leader(beside: node) != nil:
                continue
            case .successor:
                events += end(of: group, by: .recreated(group))
                events += observed(entry, GroupState(), by: node, said)
            case .unvouched
            where entry.state != .leader || !MemberPoll(self, group).hasFollower(of: node):
                continue
            case .counts, .unvouched:
                if let news = groups.look(group, { observed(entry, $0, by: node, said) }) {
                    if events.isEmpty { events = news } else { events += news }
                } else if let observer = nodes[node], mayFound(entry, observer) {
                    events += observed(entry, GroupState(), by: node, said)
                }
            }
        }
        return events
    }

    /// A group that its own observer does not list was deleted, or comes from a damaged record. But the
    /// deletion of an earlier incarnation may have overtaken the list.
    ///
    /// Somebody has to be able to say later that the group is deleted, so a view must contain its observer.
    private func mayFound(_ entry: GroupReport, _ observer: NodeState) -> Bool {
        if entry.view != nil, !groups.isEmpty, !entry.hasInView(observer.identity.node) {
            return false
        }
        return observer.groups.isEmpty || observer.listed(entry.group) != nil
            || entry.incarnation != nil && entry.isConfirmed
    }

    private func observed(
        _ entry: GroupReport, _ known: GroupState, by node: NodeID, _ said: Timestamp
    ) -> [Event] {
        let election = leader(entry, known, by: node).map { [$0] } ?? []
        guard entry.state == .leader, let view = entry.view else { return election }
        let changes = changes(in: view, entry, known)
        if changes.isEmpty || known.configuration == nil { return election + changes }
        // Rule 2.11: the view stays in the evidence, and is recorded when the members agree.
        let poll = MemberPoll(self, entry.group, at: said)
        let isDrift = changes.contains {
            if case .group(.driftDetected) = $0 { true } else { false }
        }
        let isDeferred =
            poll.contradicts(entry, by: node) || isDrift && poll.nobodyFollows(entry, by: node)
        return isDeferred ? election : election + changes
    }

    /// What a leader's view changes in the members and the settings of its group.
    private func changes(in view: LeaderView, _ entry: GroupReport, _ known: GroupState) -> [Event]
    {
        var events = configuration(view, entry.group, known)
        if view.confirmed, entry.replicas != known.ownReplicas || entry.isAtMost != known.isAtMost {
            events.append(
                .group(.replicasAsked(entry.group, entry.replicas, isAtMost: entry.isAtMost)))
        }
        if known.incarnation == nil, let stated = entry.incarnation,
            view.confirmed || known.configuration == nil
        {
            events.append(.group(.incarnationObserved(entry.group, stated)))
        }
        return events
    }

    private func leader(_ entry: GroupReport, _ known: GroupState, by observer: NodeID) -> Event? {
        // A follower may still name the earlier leader in a new term. So a node that can speak for
        // itself leads only by its own claim.
        let told = entry.leader.flatMap { nodes.place(holding: $0) == nil ? $0 : nil }
        guard entry.term >= known.term, let claimed = entry.state == .leader ? observer : told,
            !isOfAnother(entry, by: observer)
        else { return nil }
        guard entry.term == known.term, let leader = known.leader else {
            return .group(.leaderObserved(entry.group, leader: claimed, term: entry.term))
        }
        if entry.state == .leader && leader != observer {
            // A leader that nobody knows comes from a damaged record. An agent that watched the server
            // of another node has claimed the leadership for its own: its node has no vote, or it knows
            // better now. Nobody else can lead in the same term.
            if nodes[leader] == nil
                || !known.voters.contains(leader) && known.voters.contains(observer)
                || evidence.group(entry.group).own(leader).map({ $0.state != .leader }) ?? false
            {
                return .group(.leaderObserved(entry.group, leader: observer, term: entry.term))
            }
            let refusal = Refusal.twoLeaders(in: entry.group, [leader, observer], entry.term)
            if nodes[observer]?.conflict == refusal { return nil }
            return .node(.identityConflict(observer, refusal))
        }
        return nil
    }

    /// Whether a report comes from the server of another node: it leads, and names that node as the
    /// leader. The observer then has the wrong address. That node may not be announced yet.
    private func isOfAnother(_ entry: GroupReport, by observer: NodeID) -> Bool {
        guard entry.state == .leader, let named = entry.leader, named != observer
        else { return false }
        let members = entry.view?.members.map(\.member.node) ?? []
        return nodes[named] != nil || members.contains(named) && members.contains(observer)
    }

    /// Rule 2.4: a newer version ends a dispute. If only the version is new, no agent reports it as a
    /// fact, so the view comes from the evidence.
    func verdict(onDisputeIn group: GroupID) -> Verdict {
        guard let disputed = groups.look(group, { $0.disputed }) ?? nil, let known = groups[group]
        else {
            return .settled
        }
        let context = GroupContext(self, group, mover: nil)
        if let seen = context.observation, seen.term >= context.term, context.leader != nil,
            seen.view.confirmed, seen.view.version > disputed,
            MemberPoll(self, group).leader(beside: seen.leader.node) == nil,
            let events = Events(configuration(seen.view, group, known))
        {
            return .act(events)
        }
        let refusal = Refusal.disputed(in: group, "\(disputed)")
        // A read point moves on with every write. An index needs another term or another change.
        return capabilities(of: group).configurationVersion == .readPoint
            ? .wait(wait(for: refusal, since: known.disputedSince ?? cluster.at))
            : .wait(Wait(.refusal(refusal), until: .person))
    }

    private func configuration(_ view: LeaderView, _ group: GroupID, _ known: GroupState) -> [Event]
    {
        let members = view.members.map(\.member).sorted { $0.node < $1.node }
        // A Raft group always has a voter. A view without one is not a configuration.
        guard members.contains(where: { $0.role == .voter }) else { return [] }
        let observed = Event.group(
            .configurationObserved(
                group, version: view.version, members: members, pending: view.pending))
        guard let old = known.configuration else {
            let voters = members.filter { $0.role == .voter }
            return [observed, .group(.desiredChanged(group, UInt32(voters.count)))]
        }
        if view.version < old.version { return [] }
        if view.version == old.version && !old.agrees(with: members) {
            if known.disputed == view.version { return [] }
            return [.group(.configurationDisputed(group, version: view.version, members: members))]
        }
        let isNewer = view.version > old.version
        if known.disputed != nil && !isNewer { return [] }
        // A view without stores does not replace a view with stores.
        if old.agrees(with: members) && known.disputed == nil && old.pending == view.pending
            && !members.contains(where: { $0.store != nil && !old.members.contains($0) })
        {
            return []
        }
        return [observed] + drift(group, known, from: old.members, to: members)
    }

    /// Rule 2.5: differences that no command explains are adopted and reported.
    func drift(
        _ group: GroupID, _ known: GroupState, from old: [Member], to new: [Member]
    ) -> [Event] {
        func before(_ member: Member) -> Member? { old.first { $0.node == member.node } }
        let appeared = new.filter { before($0) == nil && !isExplained($0, group, .appeared) }
        let vanished = old.filter { member in
            !new.contains { $0.node == member.node } && !isExplained(member, group, .vanished)
        }
        let changed = new.filter { member in
            before(member).map { !isExplained(member, group, after: $0) } ?? false
        }
        if appeared.isEmpty && vanished.isEmpty && changed.isEmpty { return [] }
        var events: [Event] = [
            .group(
                .driftDetected(
                    group, appeared: appeared.map(\.node), vanished: vanished.map(\.node),
                    changed: changed.map(\.node)))
        ]
        if cluster.isPlaced { return events }
        events += appeared.filter(wasOnlyReportedAsRemoved).map {
            .group(.removalWithdrawn(group, $0.node))
        }
        // The wanted number of voters follows changes that were made by hand.
        let voters = new.filter { $0.role == .voter }.map(\.node)
        let staying = UInt32(cluster.stayingVoters(voters, of: group))
        let lasting = UInt32(cluster.lastingVoters(voters, of: group))
        let isLess =
            vanished.contains { $0.role == .voter }
            || changed.contains { $0.role == .learner && before($0)?.role == .voter }
        if staying > known.desired {
            events.append(.group(.desiredChanged(group, staying)))
        } else if isLess && lasting < known.desired {
            events.append(.group(.desiredChanged(group, lasting)))
        }
        return events
    }

    /// Whether the member's disk counts as removed by the word of a leader, and its server was not stopped for that.
    private func wasOnlyReportedAsRemoved(_ member: Member) -> Bool {
        guard let store = nodes[member.node]?.identity.store, member.store == store,
            let tombstone = tombstones[store], changes[member.node] == nil
        else { return false }
        return tombstone.reason == .external && !tombstone.stopped
    }

    /// Whether Muster caused the change of a member. With another disk it is another member: one
    /// vanished and one appeared.
    private func isExplained(_ member: Member, _ group: GroupID, after before: Member) -> Bool {
        if let old = before.store, let new = member.store, old != new {
            return isExplained(before, group, .vanished) && isExplained(member, group, .appeared)
        }
        return before.role == member.role || isExplained(member, group, .changed)
    }

    private enum Difference { case appeared, vanished, changed }

    /// Whether a command for its seat may have caused the difference, or the store was removed before.
    private func isExplained(_ member: Member, _ group: GroupID, _ difference: Difference) -> Bool {
        if difference == .vanished, let store = member.store, tombstones[store] != nil,
            changes[member.node]?.kind != .join
        {
            return true
        }
        // A member on another disk than the seat's only leaves.
        guard let seat = seats[member.node, group],
            member.isOn(seat.store) || difference == .vanished
        else { return false }
        // A replacement that has emptied a place decides what becomes of its two nodes.
        if let other = seat.instead, seat.step.removed || seats[other, group]?.step.removed == true
        {
            return true
        }
        let step = seat.step
        let isCommanded = step.hasCommand || step.attempt > 1
        switch difference {
        case .appeared: return step.added && !seat.isDone
        case .vanished: return isCommanded && [.remove, .takeBack].contains(step.name)
        case .changed: return isCommanded && [.promote, .demote].contains(step.name)
        }
    }
}
