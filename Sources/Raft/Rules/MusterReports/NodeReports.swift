package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Section 1 of the rules: what does a fact about a node change in the state?
///
/// A node has a name, a disk (its *store*), and the number of its present start. A fact counts only
/// if it comes from the current start on the current disk. So facts may be repeated or come late
/// without harm.
///
/// | an announcement comes from | result |
/// |---|---|
/// | an earlier start, or a disk that was replaced | it is ignored |
/// | a later start on the same disk | the node has restarted |
/// | another disk, while the known one is silent | the node has a new disk |
/// | another disk or process, while the known one is heard | a conflict: two use the same name |
///
/// For example, n2 announces its start number 7, and a delayed announcement of start 6 arrives
/// afterwards. Only start 7 is recorded.
package struct NodeReports: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    // MARK: Starts and stops

    /// The events that follow from the announcement of a node.
    ///
    /// - Parameter appendedAt: when the announcement was appended. It may be decided much later.
    package func events(for up: NodeUp, appendedAt: Timestamp) -> [Event] {
        let node = up.identity.node
        guard let nodeState = nodes[node] else {
            return eventsForStart(up, replacing: nil, appendedAt: appendedAt)
        }
        if nodeState.identity.store == up.identity.store {
            if up.identity.start > nodeState.identity.start {
                return eventsForStart(up, replacing: nil, appendedAt: appendedAt)
            }
            if up.identity.start < nodeState.identity.start { return [] }
            if up.boot != nodeState.boot {
                return IdentityConflicts.eventsRecordingConflict(nodeState, with: up.boot)
            }
            if up.groupsVersion <= nodeState.groupsVersion { return [] }
            return [.node(.groupsChanged(node, version: up.groupsVersion, groups: up.groups))]
        }
        if isOnReplacedDisk(up.identity, appendedAt: appendedAt) { return [] }
        let heard = evidence.node(node).flatMap {
            $0.identity.store == nodeState.identity.store ? $0.heard.appended : nil
        }
        // Record a conflict if the recorded disk is still in use: it has sent a heartbeat within
        // the last lease, or was announced at most a lease before this disk. Compare the append
        // times of the two announcements, because the manager may read both late.
        let wasJustAnnounced =
            appendedAt >= nodeState.started && appendedAt - nodeState.started <= policy.lease
        if wasJustAnnounced || heard.map({ now - $0 <= policy.lease }) ?? false,
            !nodeState.stopAnnounced,
            seats[node, nil]?.step.name != .clear
        {
            return IdentityConflicts.eventsRecordingConflict(nodeState, with: up.identity.store)
        }
        return eventsForStart(up, replacing: nodeState.identity.store, appendedAt: appendedAt)
    }

    /// The event if the agent says that it stops.
    package func events(forStopOf identity: NodeIdentity) -> [Event] {
        guard let nodeState = nodes.stateIfCurrent(identity), !nodeState.stopAnnounced else {
            return []
        }
        return [.node(.stopAnnounced(identity.node))]
    }

    /// The event if the node says that it leaves the cluster permanently.
    package func events(forLeaveOf identity: NodeIdentity, reason: String) -> [Event] {
        guard let nodeState = nodes.stateIfCurrent(identity), !nodeState.leaving else { return [] }
        return [.node(.leaveAnnounced(identity.node, reason: reason))]
    }

    /// Whether to ignore an announcement because its disk was replaced, or is being replaced and
    /// has left a group. Such a disk is accepted again only after the node has gone down on its new
    /// disk.
    private func isOnReplacedDisk(_ identity: NodeIdentity, appendedAt: Timestamp) -> Bool {
        let nodeState = nodes[identity.node]
        let isDownOnPresentDisk =
            nodeState.map { $0.agent == .down && appendedAt > $0.livenessSince } ?? false
        if tombstones[identity.store]?.reason == .replaced { return !isDownOnPresentDisk }
        guard let change = changes[identity.node], change.kind == .replace, change.isInPlace,
            change.store == identity.store
        else { return false }
        return !isDownOnPresentDisk
            && seats.of(.change(change.node)).contains(where: \.step.removed)
    }

    /// The events that record the start of a node, and any problem with its data.
    ///
    /// - Parameter replaced: the node's previous disk; nil if the disk has not changed.
    private func eventsForStart(_ up: NodeUp, replacing replaced: StoreID?, appendedAt: Timestamp)
        -> [Event]
    {
        let node = up.identity.node
        var up = up
        up.role = cluster.roleBeforeRemovalForSilence(of: node) ?? up.role
        var events: [Event] = [.node(.started(up, replaced: replaced))]
        // Rule 1.7: a removed disk that starts again may run its server again. Only the start of a known
        // node marks that, so a forgotten node gets two events: the first one makes it known.
        if nodes[node] == nil, tombstones[up.identity.store]?.stopped == true {
            events.append(.node(.started(up, replaced: nil)))
        }
        if let nodeState = nodes[node], nodeState.removal != nil {
            events.append(.removal(.cancelled(node, why: .heard)))
        }
        if replaced != nil {
            events +=
                LastCopyGuard(situation, of: node)?.events(afterStartOn: up.identity.store) ?? []
        }
        if !up.settings.isEmpty {
            events.append(.node(.settingsChanged(node, up.settings.limited)))
        }
        if !up.problems.isEmpty {
            let before = replaced == nil ? nodes[node]?.problems ?? [] : []
            let problems = up.problems.limited.begun(at: min(appendedAt, now), after: before)
            events.append(.node(.problemsChanged(node, problems)))
        }
        let foreign = cluster.refusalIfForeignData(NodeState(up, at: now))
        let reported =
            up.groups
            + cluster.groupsSentAheadOfAnnouncement(of: up.identity, version: up.groupsVersion)
        let stateOnSameDisk = replaced == nil ? nodes[node] : nil
        let lostEntries = stateOnSameDisk.flatMap {
            cluster.refusalIfEntriesAreLost(up.identity, reported, $0, appendedAt: appendedAt)
        }
        if let refusal = foreign ?? cluster.refusalIfMemberOnOtherDisk(up.identity) ?? lostEntries {
            events.append(.node(.refused(node, store: up.identity.store, refusal: refusal)))
        } else if cluster.engine == nil, let dataIdentity = up.engine, !up.blank {
            events.append(.cluster(.identified(dataIdentity)))
        }
        return events
    }

    // MARK: The groups of a node

    /// The event that records one part of a node's list of groups, without the entries that the
    /// state already has. A node with many groups sends its list in such parts.
    package func events(for listed: ListedGroups, of identity: NodeIdentity, version: UInt64)
        -> [Event]
    {
        if let newest = cluster.announced[identity.node]?.identity,
            newest.store == identity.store, identity.start < newest.start
        {
            return []
        }
        var recordedGroups = cluster.groupsSentAheadOfAnnouncement(of: identity, version: version)
        if let node = nodes[identity.node], node.identity.store == identity.store {
            if identity.start < node.identity.start { return [] }
            if identity == node.identity {
                if version < node.groupsVersion { return [] }
                if version == node.groupsVersion { recordedGroups = node.groups }
            }
        }
        var unrecorded = listed
        unrecorded.groups = zip(listed.groups, listed.entries).compactMap { listedGroup, group in
            recordedGroups.entry(listedGroup.group) == group ? nil : listedGroup
        }
        unrecorded.gone.removeAll { recordedGroups.entry($0) == nil }
        if unrecorded.groups.isEmpty && unrecorded.gone.isEmpty { return [] }
        return [.node(.groupsAdded(identity, version: version, unrecorded))]
    }

    /// The event that records a new status of the copy of a group's data to the node; empty if the
    /// status is unchanged.
    package func events(forCopyOf group: GroupID, to identity: NodeIdentity, _ status: SyncStatus)
        -> [Event]
    {
        guard let nodeState = nodes.stateIfCurrent(identity), nodeState.sync[group] != status else {
            return []
        }
        if case .syncing(let source, _) = status, case .syncing(source, _)? = nodeState.sync[group]
        {
            return []
        }
        return [.node(.syncChanged(identity.node, group, status))]
    }

    /// The number of attempts to copy the group's data to the node, including the attempt that has
    /// just failed.
    package func copyAttempts(of group: GroupID, to node: NodeID) -> UInt32 {
        if let step = cluster.step(node, group), step.name == .seed { return step.attempt }
        if case .failed(_, let before)? = nodes[node]?.sync[group] { return before &+ 1 }
        return 1
    }

    // MARK: What a report says about its own node

    /// The event that records the problems which an agent reports, if they have changed. A
    /// restarted agent's report is accepted even before its announcement has arrived.
    package func eventsForChangedProblems(in report: GroupsReport, appendedAt: Timestamp) -> [Event]
    {
        let (node, store) = (report.observer.node, report.observer.store)
        guard let problems = report.problems?.limited, let nodeState = nodes[node],
            nodeState.identity.store == store, nodeState.identity.start <= report.observer.start,
            !problems.areSame(as: nodeState.problems)
        else { return [] }
        return [
            .node(
                .problemsChanged(
                    node, problems.begun(at: min(appendedAt, now), after: nodeState.problems)))
        ]
    }

    /// Rule 8.8: the events that record the node's free disk space and the sizes of its groups.
    /// Small changes and impossible values of space are not recorded.
    ///
    /// - Parameter earlier: the other events of this report, which may record that its sender leads.
    package func eventsForChangedSizes(in report: GroupsReport, after earlier: [Event] = [])
        -> [Event]
    {
        guard report.space != nil || !report.sizes.isEmpty,
            cluster.acceptsReports(from: report.observer),
            let nodeState = nodes.stateIfCurrent(report.observer)
        else { return [] }
        let node = report.observer.node
        var events: [Event] = []
        if let space = report.space, space.isPossible {
            let hasChanged = nodeState.space.map(space.isNews(after:)) ?? true
            // The first report after a move shows what that move has done to the space.
            let isAwaited =
                nodeState.arrivedBytes > 0 || (nodeState.vacatedSpace?.unreportedBytes ?? 0) > 0
            if hasChanged || isAwaited { events.append(.node(.spaceObserved(node, space))) }
        }
        var newLeaders = SortedMap<GroupID, NodeID>()
        for case .group(.leaderObserved(let group, let leader, _)) in earlier {
            newLeaders[group] = leader
        }
        for var size in report.sizes {
            if size.bytes > DiskSpace.bytesMax { size.bytes = 0 }
            let known = groups.look(size.group) { (leader: $0.leader, bytes: $0.bytes) }
            let leader = newLeaders[size.group] ?? known?.leader
            if leader == node, size.isNews(after: known?.bytes ?? 0) {
                events.append(.group(.sizeObserved(size.group, size.bytes)))
            }
        }
        return events
    }

    /// Rule 1.12: the event if the engine's ids of the node, or its protected groups, have changed.
    package func eventsForChangedInventory(in report: GroupsReport) -> [Event] {
        guard var reported = report.inventory, cluster.acceptsReports(from: report.observer),
            let nodeState = nodes.stateIfCurrent(report.observer)
        else { return [] }
        let (before, store) = (
            cluster.inventory(of: nodeState) ?? Inventory(), nodeState.identity.store
        )
        // List the ids of former disks first. The engine may use one id for both the old and the
        // new disk. A lookup takes the first match, and must find the old disk while a group lists
        // it.
        reported.ids =
            before.ids.filter { $0.store != store }
            + reported.ids.filter { $0.store == store }.prefix(1)
        return reported == before
            ? [] : [.node(.inventoryChanged(nodeState.identity.node, reported))]
    }

    /// Rule 1.14: the event if the settings of the node have changed.
    package func eventsForChangedSettings(in report: GroupsReport) -> [Event] {
        guard let reported = report.settings?.limited,
            let nodeState = nodes.stateIfCurrent(report.observer), reported != nodeState.settings
        else { return [] }
        return [.node(.settingsChanged(report.observer.node, reported))]
    }
}
