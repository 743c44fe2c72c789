package import MusterModel

// Rules 1.11 and 2.8: the beginning and the end of a group's history. Terms and log indexes can be
// compared only within one history, so everything that rests on them ends with it.

extension ClusterState {
    /// Creates the group, unless it exists.
    mutating func createGroupIfMissing(_ group: GroupID) {
        if groups.place(holding: group) != nil { return }
        groups[group] = GroupState()
        // Members of an earlier group with this name may have reported since its end.
        if breaks.contains(where: { $0.group == group && $0.at < at }) { noteBreak(group) }
    }

    /// Removes the group, and everything that is known about its members.
    package mutating func forget(_ group: GroupID) {
        leaveHistory(of: group, ended: groups[group]?.incarnation)
        for member in groups[group]?.configuration?.members ?? [] {
            nodes.update(member.node) { $0.wasInDeletedGroup = true }
        }
        groups[group] = nil
        seats.removeAll(in: group)
        forgetOldSteps(in: group)
        nodes.updateAll { known in
            known.removedFrom.removeAll { $0 == group }
            if let place = known.groups.firstIndex(where: { $0.group == group }) {
                (known.groups[place].applied, known.groups[place].last) = (nil, nil)
            }
        }
        membershipVersion = membershipVersion.next
    }

    /// Removes what rests on the terms and log indexes of the group so far.
    mutating func leaveHistory(of group: GroupID, ended: GroupIncarnation? = nil) {
        noteBreak(group, ended: ended)
        groups.update(group) { ($0.disputed, $0.closedAt) = (nil, nil) }
        nodes.updateAll { known in
            known.notes.removeAll { $0.match.group == group }
            known.strays.removeAll { $0.group == group }
            known.overruledIn.removeAll { $0 == group }
            known.sync[group] = nil
            if known.regressed?.group == group { known.regressed = nil }
            if known.refused?.group == group { known.refused = nil }
            if known.conflict?.group == group { (known.conflict, known.conflictStart) = (nil, nil) }
        }
    }

    /// Whether a command is about a history of its group that has ended. It cannot change the present one.
    package func isFromEarlierHistory(_ outstanding: Outstanding) -> Bool {
        if let engineSince, outstanding.issued <= engineSince { return true }
        return breaks.contains {
            $0.group == outstanding.command.group && outstanding.issued <= $0.at
        }
    }

    private mutating func noteBreak(_ group: GroupID, ended: GroupIncarnation? = nil) {
        breaks.removeAll { $0.group == group && $0.ended == nil }
        if breaks.count == Self.breaksMax { breaks.removeFirst() }
        breaks.append(GroupBreak(group: group, at: at, ended: ended))
    }
}
