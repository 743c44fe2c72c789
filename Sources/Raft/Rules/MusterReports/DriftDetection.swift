package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 2.5: has somebody other than Muster changed the members of a group?
///
/// A change that was made with the engine's own tools is called *drift*. Muster records it. Where
/// every node is in every group, Muster also accepts the new members as the wanted ones.
///
/// For example, an operator removes n3 from a group of five voters with `etcdctl`. No command of
/// Muster explains that, so Muster records drift, and lowers the target size to four.
package struct DriftDetection: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The events that record and accept those differences between two member lists that Muster has
    /// not caused.
    package func events(
        in group: GroupID, _ groupState: GroupState, from old: [Member], to new: [Member]
    ) -> [Event] {
        func previousMember(_ member: Member) -> Member? { old.first { $0.node == member.node } }
        let appeared = new.filter {
            previousMember($0) == nil && !isCausedByMuster($0, group, .appeared)
        }
        let vanished = old.filter { member in
            !new.contains { $0.node == member.node } && !isCausedByMuster(member, group, .vanished)
        }
        let changed = new.filter { member in
            previousMember(member).map { !isCausedByMuster(member, group, after: $0) } ?? false
        }
        if appeared.isEmpty && vanished.isEmpty && changed.isEmpty { return [] }
        var events: [Event] = [
            .group(
                .driftDetected(
                    group, appeared: appeared.map(\.node), vanished: vanished.map(\.node),
                    changed: changed.map(\.node)))
        ]
        guard !cluster.isPlaced else { return events }
        events += appeared.filter(wasOnlyReportedAsRemoved).map {
            .group(.removalWithdrawn(group, $0.node))
        }
        // The target size follows changes that were made manually.
        let voters = new.filter { $0.role == .voter && !SecondMembers(cluster).contains($0) }.map(
            \.node)
        let staying = UInt32(cluster.countOfStayingVoters(voters, of: group))
        let unreplaced = UInt32(cluster.countOfUnreplacedVoters(voters, of: group))
        let hasLostVoter =
            vanished.contains { $0.role == .voter }
            || changed.contains { $0.role == .learner && previousMember($0)?.role == .voter }
        if staying > groupState.desired {
            events.append(.group(.desiredChanged(group, staying)))
        } else if hasLostVoter && unreplaced < groupState.desired {
            events.append(.group(.desiredChanged(group, unreplaced)))
        }
        return events
    }

    /// Rule 4.3: the events that raise a group's target size if more voters stay than
    /// expected, for example after a cancelled removal. Groups with a command in progress are
    /// skipped.
    package var eventsRaisingTargetSizes: [Event] {
        guard !cluster.isPlaced else { return [] }
        let isAnyGroupAboveTargetSize = groups.hasValue { group in
            (group.configuration?.members.count { $0.role == .voter } ?? 0) > Int(group.desired)
        }
        if !isAnyGroupAboveTargetSize { return [] }
        return groups.compactMap { group, state in
            if seats.of(group).contains(where: { $0.step.hasCommand }) { return nil }
            let staying = cluster.countOfStayingVoters(state.voters, of: group)
            return staying > Int(state.desired)
                ? .group(.desiredChanged(group, UInt32(staying))) : nil
        }
    }

    /// Whether the member's disk counts as removed only because a leader's report omitted it, and
    /// Muster has not stopped its server yet.
    private func wasOnlyReportedAsRemoved(_ member: Member) -> Bool {
        guard let store = nodes[member.node]?.identity.store, member.store == store,
            let tombstone = tombstones[store], changes[member.node] == nil
        else { return false }
        return tombstone.reason == .external && !tombstone.stopped
    }

    /// Whether Muster caused the difference between `before` and `member`. A change of the disk
    /// counts as one removal plus one addition.
    private func isCausedByMuster(_ member: Member, _ group: GroupID, after before: Member) -> Bool
    {
        if let old = before.store, let new = member.store, old != new {
            return isCausedByMuster(before, group, .vanished)
                && isCausedByMuster(member, group, .appeared)
        }
        return before.role == member.role || isCausedByMuster(member, group, .changed)
    }

    private enum MemberDifference { case appeared, vanished, changed }

    /// Whether a command of Muster may have caused the difference. The disappearance of a disk that
    /// is already recorded as removed also counts.
    private func isCausedByMuster(
        _ member: Member, _ group: GroupID, _ difference: MemberDifference
    ) -> Bool {
        if difference == .vanished, let store = member.store, tombstones[store] != nil,
            changes[member.node]?.kind != .join
        {
            return true
        }
        // A seat for a different disk of this node can explain the member's removal, but not its
        // addition or a new role.
        guard let seat = seats[member.node, group],
            member.isOn(seat.store) || difference == .vanished
        else { return false }
        // Once a replacement has removed the old member, it handles each difference in that member
        // and in its successor. That ends when the successor has its role, although the replacement
        // may still wait for a stop or for copies.
        let isFinishedSuccessor = seat.isDone && seat.want.isEntry
        if let other = seat.instead, !isFinishedSuccessor,
            seat.step.removed || seats[other, group]?.step.removed == true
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
