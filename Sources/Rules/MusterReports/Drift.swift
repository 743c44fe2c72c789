package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 2.5: which changes of a group's members has Muster not caused?
///
/// Muster never undoes what somebody has changed with the engine's own tools. It reports the change as
/// *drift*, and wants the result from then on.
package struct Drift: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The events that report and adopt the differences which no command explains.
    package func events(
        in group: GroupID, _ known: GroupState, from old: [Member], to new: [Member]
    )
        -> [Event]
    {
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
        guard cluster.learnsGroupSizes else { return events }
        events += appeared.filter(wasOnlyReportedAsRemoved).map {
            .group(.removalWithdrawn(group, $0.node))
        }
        // The wanted number of voters follows changes that were made by hand.
        let voters = new.filter { $0.role == .voter }.map(\.node)
        let staying = UInt32(cluster.stayingVoters(voters, of: group))
        let unreplaced = UInt32(cluster.unreplacedVoters(voters, of: group))
        let hasLostVoter =
            vanished.contains { $0.role == .voter }
            || changed.contains { $0.role == .learner && before($0)?.role == .voter }
        if staying > known.desired {
            events.append(.group(.desiredChanged(group, staying)))
        } else if hasLostVoter && unreplaced < known.desired {
            events.append(.group(.desiredChanged(group, unreplaced)))
        }
        return events
    }

    /// Rule 4.3: the events that raise the wanted number of voters, because a voter that was to leave stays
    /// after all. A group with a command in progress is looked at when the command is done.
    package var raisedGroupSizes: [Event] {
        guard cluster.learnsGroupSizes else { return [] }
        let isOneLarger = groups.hasValue { group in
            (group.configuration?.members.count { $0.role == .voter } ?? 0) > Int(group.desired)
        }
        if !isOneLarger { return [] }
        return groups.compactMap { group, state in
            if seats.of(group).contains(where: { $0.step.hasCommand }) { return nil }
            let staying = cluster.stayingVoters(state.voters, of: group)
            return staying > Int(state.desired)
                ? .group(.desiredChanged(group, UInt32(staying))) : nil
        }
    }

    /// Whether the member's disk counts as removed only by the word of a leader, and its server was not stopped.
    private func wasOnlyReportedAsRemoved(_ member: Member) -> Bool {
        guard let store = nodes[member.node]?.identity.store, member.store == store,
            let tombstone = tombstones[store], changes[member.node] == nil
        else { return false }
        return tombstone.reason == .external && !tombstone.stopped
    }

    /// Whether Muster caused the change of a member. With another disk it is another member: one
    /// has vanished and one has appeared.
    private func isExplained(_ member: Member, _ group: GroupID, after before: Member) -> Bool {
        if let old = before.store, let new = member.store, old != new {
            return isExplained(before, group, .vanished) && isExplained(member, group, .appeared)
        }
        return before.role == member.role || isExplained(member, group, .changed)
    }

    private enum Difference { case appeared, vanished, changed }

    /// Whether a command for the member's seat may have caused the difference, or its disk was removed before.
    private func isExplained(_ member: Member, _ group: GroupID, _ difference: Difference) -> Bool {
        if difference == .vanished, let store = member.store, tombstones[store] != nil,
            changes[member.node]?.kind != .join
        {
            return true
        }
        // If the member is on another disk than its seat names, the seat explains only that it has left.
        guard let seat = seats[member.node, group],
            member.isOn(seat.store) || difference == .vanished
        else { return false }
        // Once a replacement has taken the old member out, it decides what becomes of both its nodes.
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
