internal import MusterModel
internal import MusterWire

// Groups that end, and groups that take the name of an earlier one (rule 1.11). The cluster forgets
// all about a deleted group, so the agent must not take anything about its successor as already said.

extension AgentLoop {
    /// The groups that this node leads, and of which the members view says something else.
    struct LeadershipDoubt: Sendable {
        /// For each of them, in how many comparisons in a row.
        var rounds = SortedMap<GroupID, Int>()
        /// When to compare again.
        var due: Duration = .zero
    }

    /// Publishes deletions, and the list of groups if it has changed.
    mutating func noteGroups(_ observation: NodeObservation, after before: NodeObservation) {
        let ended = Self.ended(observation, after: before)
        for group in ended { told[group] = nil }
        if !ended.isEmpty { outdate(ended, before: outbox.count) }
        for group in observation.deleted where phase != .announcing {
            let incarnation = before.groups.first { $0.group == group }?.incarnation
            post(.groupDeleted(identity, group: group, incarnation: incarnation), .other)
        }
        let renewed = ended.filter { observation.list.entry($0) != nil }
        if !renewed.isEmpty || before.list.map(\.group) != observation.list.map(\.group)
            || before.list.map(\.capabilities) != observation.list.map(\.capabilities)
        {
            announceChange(of: before.list.filter { !renewed.contains($0.group) })
        }
    }

    /// The groups that were deleted, have another incarnation now, or are gone from this node.
    private static func ended(
        _ observation: NodeObservation, after before: NodeObservation
    ) -> Set<GroupID> {
        var ended = Set(observation.deleted)
        var present = SortedMap<GroupID, GroupIncarnation>()
        for entry in observation.groups {
            if let incarnation = entry.incarnation { present[entry.group] = incarnation }
        }
        for entry in before.groups {
            guard let old = entry.incarnation, let new = present[entry.group] else { continue }
            if old != new { ended.insert(entry.group) }
        }
        for entry in before.list where observation.list.entry(entry.group) == nil {
            ended.insert(entry.group)
        }
        return ended
    }

    /// Lists the groups again that the cluster has taken from this node's list. The deletion of a
    /// group does that for all nodes, also for those that have seen only its successor.
    mutating func listAgain(_ observation: NodeObservation) {
        guard let record = ownRecord, record.at > listed,
            !outbox.contains(where: \.isAnnouncement)
        else { return }
        let unlisted = Set(record.groups.lazy.filter(\.isUnlisted).map(\.group))
        guard unlisted.contains(where: { observation.list.entry($0) != nil }) else { return }
        announceChange(of: observation.list.filter { !unlisted.contains($0.group) })
    }

    /// The members view of this start of the node.
    var ownRecord: MemberRecord? {
        roster[identity.node].flatMap {
            $0.store == identity.store && $0.start == identity.start ? $0 : nil
        }
    }

    /// Reports a group again if a majority confirms this node as its leader, and the cluster still knows
    /// another leader, term, incarnation or members. A late deletion or a late report may have displaced
    /// its report. The pauses double, because the cluster may have a reason.
    mutating func repeatLeaderships(_ observation: NodeObservation) {
        guard now >= doubt.due, let record = ownRecord else { return }
        let known = Dictionary(record.groups.map { ($0.group, $0) }) { first, _ in first }
        let members = knownMembers(ofGroupsLedIn: observation)
        let earlier = doubt.rounds
        doubt = LeadershipDoubt(due: now + Self.lateMax)
        for entry in observation.groups
        where entry.state == .leader && entry.view?.confirmed == true {
            if known[entry.group]?.isLeadership(of: entry) == true,
                agrees(entry.view?.members.map(\.member) ?? [], with: members[entry.group] ?? [])
            {
                continue
            }
            doubt.rounds[entry.group] = (earlier[entry.group] ?? 0) + 1
        }
        let due = doubt.rounds.filter { $0.value > 1 && $0.value.nonzeroBitCount == 1 }.map(\.key)
        for group in due { told[group] = nil }
        let unlisted = Set(due).subtracting(record.groups.map(\.group))
        if !unlisted.isEmpty {
            announceChange(of: observation.list.filter { !unlisted.contains($0.group) })
        }
    }

    /// The members that the members view has for each group that this node leads.
    private func knownMembers(ofGroupsLedIn observation: NodeObservation) -> [GroupID: [Member]] {
        var members: [GroupID: [Member]] = [:]
        for entry in observation.groups where entry.state == .leader { members[entry.group] = [] }
        if members.isEmpty { return members }
        for (node, record) in roster {
            for entry in record.groups {
                guard let role = entry.role else { continue }
                let store = entry.store ?? record.store
                members[entry.group]?.append(Member(node: node, store: store, role: role))
            }
        }
        return members
    }

    /// Whether a view has the known members. Those that were never announced are in no members view.
    private func agrees(_ seen: [Member], with known: [Member]) -> Bool {
        let announced = seen.filter { roster[$0.node] != nil }
        return announced.count == known.count
            && announced.allSatisfy { member in
                known.contains {
                    $0.node == member.node && $0.role == member.role
                        && (member.store == nil || member.store == $0.store)
                }
            }
    }

    /// Why a command is for another incarnation than that of the node's running server; nil if not.
    func otherIncarnation(_ command: Command) -> String? {
        guard command.incarnation != nil else { return nil }
        let own = seen?.groups.first { $0.group == command.group && $0.state != .stopped }
        return command.otherIncarnation(own?.incarnation)
    }
}

extension MemberRecord.GroupEntry {
    /// Whether the cluster knows the leadership that is reported. Earlier managers state no term.
    fileprivate func isLeadership(of report: GroupReport) -> Bool {
        guard let term else { return leader }
        return term == report.term && (report.incarnation ?? incarnation) == incarnation
    }
}
