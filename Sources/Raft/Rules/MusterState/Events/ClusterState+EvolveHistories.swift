package import MusterModel

// Rules 1.11 and 2.8: a group's history is reset when the group is deleted, recreated or recovered
// by force. Terms and log indexes from before a reset cannot be compared with later values, so they
// are discarded.

extension ClusterState {
    /// Creates the group, unless it exists.
    mutating func createGroupIfMissing(_ group: GroupID) {
        if groups.place(holding: group) != nil { return }
        groups[group] = GroupState()
        // If a group with this name was deleted earlier, its members may have gone on reporting.
        // Record another reset, so that those reports are discarded.
        if breaks.contains(where: { $0.group == group && $0.at < at }) { recordHistoryReset(group) }
    }

    /// Removes the group, and everything that is known about its members.
    package mutating func removeGroup(_ group: GroupID) {
        discardTermsAndIndexes(of: group, ended: groups[group]?.incarnation)
        for member in groups[group]?.configuration?.members ?? [] {
            nodes.update(member.node) { $0.wasInDeletedGroup = true }
        }
        groups[group] = nil
        seats.removeAll(in: group)
        removeLegacySteps(in: group)
        nodes.updateAll { nodeState in
            nodeState.removedFrom.removeAll { $0 == group }
            if let position = nodeState.groups.firstIndex(where: { $0.group == group }) {
                (nodeState.groups[position].applied, nodeState.groups[position].last) = (nil, nil)
            }
        }
        membershipVersion = membershipVersion.next
    }

    /// Records a reset of the group's history, and discards all state that depends on its earlier
    /// terms and log indexes.
    mutating func discardTermsAndIndexes(of group: GroupID, ended: GroupIncarnation? = nil) {
        recordHistoryReset(group, ended: ended)
        groups.update(group) { ($0.disputed, $0.closedAt) = (nil, nil) }
        nodes.updateAll { nodeState in
            nodeState.notes.removeAll { $0.match.group == group }
            nodeState.strays.removeAll { $0.group == group }
            nodeState.overruledIn.removeAll { $0 == group }
            nodeState.sync[group] = nil
            if nodeState.regressed?.group == group { nodeState.regressed = nil }
            if nodeState.refused?.group == group { nodeState.refused = nil }
            if nodeState.conflict?.group == group {
                (nodeState.conflict, nodeState.conflictStart) = (nil, nil)
            }
        }
    }

    /// Whether the command was issued before its group was recreated, recovered or restored. Such a
    /// command cannot affect the present group.
    package func predatesHistoryReset(_ outstanding: IssuedCommand) -> Bool {
        if let engineSince, outstanding.issued <= engineSince { return true }
        return breaks.contains {
            $0.group == outstanding.command.group && outstanding.issued <= $0.at
        }
    }

    private mutating func recordHistoryReset(_ group: GroupID, ended: GroupIncarnation? = nil) {
        breaks.removeAll { $0.group == group && $0.ended == nil }
        if breaks.count == Self.breaksMax { breaks.removeFirst() }
        breaks.append(HistoryReset(group: group, at: at, ended: ended))
    }
}
