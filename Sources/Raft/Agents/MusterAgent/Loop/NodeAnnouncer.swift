package import MusterModel
internal import MusterWire

/// How does the manager learn of this start of the node, and of the groups that the node has?
///
/// An *announcement* is the fact `nodeUp` with the list of the node's groups. A long list is split
/// into several facts. Each complete list has a higher version than the list before.
///
/// Invariant: a difference to the list is sent only if the order of arrival cannot matter, because
/// all differences share one version.
///
/// Example: a node with 1,000 groups gets the group q7, and sends only "q7 added". If q7 is gone
/// again while that fact is in flight, "q7 removed" could overtake it. The node then sends its
/// complete list with the next version.
package struct NodeAnnouncer: Sendable {
    private let settings: AgentSettings
    private let boot: BootID
    /// The append time of the first `nodeUp` of this store; nil until the log has acknowledged that
    /// fact.
    private(set) var announcedAt: Timestamp?
    /// The append time of the newest part of the list.
    private var listedAt = Timestamp.zero
    private var groupsVersion: UInt64 = 1
    /// Whether the append of a part of this version of the list has failed.
    private var mayFailedPartArriveLate = false
    /// Whether a difference has done more to this version of the list than add groups.
    private var hasChangedOrRemovedEntries = false

    package init(settings: AgentSettings, boot: BootID) {
        self.settings = settings
        self.boot = boot
    }

    /// Announces the node with its complete list of groups.
    mutating func announce(
        _ identity: NodeIdentity, _ observation: NodeObservation, _ outbox: inout FactOutbox
    ) {
        let facts = nodeUp(identity, observation).facts
        outbox.removeUnsent(where: \.isPartOfAnnouncement)
        (mayFailedPartArriveLate, hasChangedOrRemovedEntries) = (false, false)
        for fact in facts.dropLast() { outbox.add(fact, .groupList) }
        outbox.add(facts[facts.count - 1], .nodeUp)
    }

    /// Announces the node again, because the manager does not know this start.
    mutating func repeatAnnouncement(
        _ identity: NodeIdentity, _ observation: NodeObservation, _ outbox: inout FactOutbox
    ) {
        announcedAt = nil
        groupsVersion += 1
        announce(identity, observation, &outbox)
    }

    /// Announces a changed list of groups.
    ///
    /// - Parameter old: the list as the manager knows it.
    package mutating func announceChange(
        from old: [NodeGroup], to observation: NodeObservation, of identity: NodeIdentity,
        managerReadsDifferences: Bool, _ outbox: inout FactOutbox
    ) {
        let announcement = nodeUp(identity, observation)
        let added = announcement.groups.filter {
            old.entry($0.group)?.capabilities != $0.capabilities
        }
        let gone = old.filter { announcement.groups.entry($0.group) == nil }
        let isLong = announcement.groups.count >= RepeatedReport.groupsMin
        let changed = Set((added + gone).map(\.group))
        let isInOrder =
            !mayFailedPartArriveLate && !outbox.entries.contains { $0.lists(anyOf: changed) }
        let isUnderstood = gone.isEmpty || managerReadsDifferences
        let revises =
            hasChangedOrRemovedEntries || !gone.isEmpty
            || added.contains { old.entry($0.group) != nil }
        if isLong && isUnderstood && (isInOrder || !revises) {
            hasChangedOrRemovedEntries = revises
            for fact in announcement.facts(adding: added) + announcement.facts(removing: gone) {
                outbox.add(fact, .groupList)
            }
            return
        }
        groupsVersion += 1
        announce(identity, observation, &outbox)
    }

    /// The groups that the manager has taken off the node's list since the last announcement. The
    /// deletion of a group does that on all nodes, even on a node that has seen only a new group of
    /// that name.
    func groupsUnlistedByManager(in record: MemberRecord, _ outbox: FactOutbox) -> Set<GroupID> {
        guard record.at > listedAt, !outbox.containsAnnouncement else { return [] }
        return Set(record.groups.lazy.filter(\.isUnlisted).map(\.group))
    }

    mutating func acknowledgePart(_ kind: FactOutbox.Kind, appendedAt time: Timestamp) {
        listedAt = max(listedAt, time)
        if kind == .nodeUp, announcedAt == nil { announcedAt = time }
    }

    mutating func noteFailedPart() { mayFailedPartArriveLate = true }

    /// Gives the first announcement up after a failure. Its Raft log indexes would be outdated at
    /// the next attempt, and the disk would seem to have lost entries.
    mutating func withdrawFirstAnnouncement(_ outbox: inout FactOutbox) {
        outbox.removeUnsent(where: \.isPartOfAnnouncement)
        groupsVersion += 1
    }

    /// Gives a repeated announcement up after a failure. The node counts as announced long ago, so
    /// that the next observation repeats the announcement with current Raft log indexes.
    mutating func withdrawRepeatedAnnouncement(_ outbox: inout FactOutbox) {
        outbox.removeUnsent(where: \.isPartOfAnnouncement)
        announcedAt = .zero
    }

    mutating func resetForNewStore() {
        announcedAt = nil
        groupsVersion = 1
    }

    private func nodeUp(_ identity: NodeIdentity, _ observation: NodeObservation) -> NodeUp {
        var up = NodeUp(
            identity: identity, boot: boot, role: settings.role, blank: observation.blank,
            engine: observation.engine, address: settings.address, zone: settings.zone,
            groupsVersion: groupsVersion, groups: observation.list)
        up.problems = observation.problems.filter(\.preventsStart).limited
        up.settings = observation.settings?.limited ?? []
        return up
    }
}

extension FactOutbox.Entry {
    /// Whether the fact says that the node has one of these groups, or no longer has it.
    fileprivate func lists(anyOf groups: Set<GroupID>) -> Bool {
        guard case .nodeGroups(_, _, let listed) = fact else { return isPartOfAnnouncement }
        return !groups.isDisjoint(with: listed.groups.map(\.group) + listed.gone)
    }
}
