package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Section 1 of the rules: what does a fact about a node change in the state?
///
/// A node has a name, a disk (its *store*), and the number of its present start. A fact counts only if it
/// comes from the current start on the current disk. So facts may be repeated or come late without harm.
///
/// | an announcement comes from | result |
/// |---|---|
/// | an earlier start, or a disk that was replaced | it is ignored |
/// | a later start on the same disk | the node has restarted |
/// | another disk, while the known one is silent | the node has a new disk |
/// | another disk or process, while the known one is heard | a conflict: two use the same name |
package struct NodeReports: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    // MARK: Starts and stops

    /// The events that follow from the announcement of a node.
    ///
    /// - Parameter said: when the announcement was appended. It may be decided much later.
    package func events(for up: NodeUp, said: Timestamp) -> [Event] {
        let node = up.identity.node
        guard let known = nodes[node] else { return start(up, replacing: nil, said: said) }
        if known.identity.store == up.identity.store {
            if up.identity.start > known.identity.start {
                return start(up, replacing: nil, said: said)
            }
            if up.identity.start < known.identity.start { return [] }
            if up.boot != known.boot { return IdentityConflicts.record(known, with: up.boot) }
            if up.groupsVersion <= known.groupsVersion { return [] }
            return [.node(.groupsChanged(node, version: up.groupsVersion, groups: up.groups))]
        }
        if isOnReplacedDisk(up.identity, said: said) { return [] }
        let heard = evidence.node(node).flatMap {
            $0.identity.store == known.identity.store ? $0.heard.appended : nil
        }
        // An announcement counts as a heartbeat. Compare append times: both announcements may have
        // waited for the same manager.
        let isAnnounced = said >= known.started && said - known.started <= policy.lease
        if isAnnounced || heard.map({ now - $0 <= policy.lease }) ?? false, !known.stopAnnounced,
            seats[node, nil]?.step.name != .clear
        {
            return IdentityConflicts.record(known, with: up.identity.store)
        }
        return start(up, replacing: known.identity.store, said: said)
    }

    /// The event if the agent says that it stops.
    package func events(forStopOf identity: NodeIdentity) -> [Event] {
        guard let known = nodes.current(identity), !known.stopAnnounced else { return [] }
        return [.node(.stopAnnounced(identity.node))]
    }

    /// The event if the node says that it leaves the cluster for good.
    package func events(forLeaveOf identity: NodeIdentity, reason: String) -> [Event] {
        guard let known = nodes.current(identity), !known.leaving else { return [] }
        return [.node(.leaveAnnounced(identity.node, reason: reason))]
    }

    /// Whether the disk was replaced, or is being replaced and has already left a group. Muster accepts such a disk
    /// again only if it is announced after the node went down on its present disk.
    private func isOnReplacedDisk(_ identity: NodeIdentity, said: Timestamp) -> Bool {
        let known = nodes[identity.node]
        let isAlone = known.map { $0.liveness == .down && said > $0.livenessSince } ?? false
        if tombstones[identity.store]?.reason == .replaced { return !isAlone }
        guard let change = changes[identity.node], change.kind == .replace, change.isInPlace,
            change.store == identity.store
        else { return false }
        return !isAlone && seats.of(.change(change.node)).contains(where: \.step.removed)
    }

    /// - Parameter replaced: the disk that the node had before; nil if it is the same.
    private func start(_ up: NodeUp, replacing replaced: StoreID?, said: Timestamp) -> [Event] {
        let node = up.identity.node
        var up = up
        up.role = cluster.roleBeforeSilence(of: node) ?? up.role
        var events: [Event] = [.node(.started(up, replaced: replaced))]
        if let known = nodes[node], known.removal != nil {
            events.append(.removal(.cancelled(node, why: .heard)))
        }
        if replaced != nil {
            events +=
                LastCopyGuard(situation, of: node)?.events(afterStartOn: up.identity.store) ?? []
        }
        if !up.problems.isEmpty {
            let before = replaced == nil ? nodes[node]?.problems ?? [] : []
            let problems = up.problems.limited.begun(at: min(said, now), after: before)
            events.append(.node(.problemsChanged(node, problems)))
        }
        let foreign = cluster.refusalIfForeignData(NodeState(up, at: now))
        let stated = up.groups + cluster.announced(by: up.identity, version: up.groupsVersion)
        let sameDisk = replaced == nil ? nodes[node] : nil
        let lostEntries = sameDisk.flatMap {
            cluster.refusalIfEntriesAreLost(up.identity, stated, $0, said: said)
        }
        if let refusal = foreign ?? cluster.refusalIfMemberOnOtherDisk(up.identity) ?? lostEntries {
            events.append(.node(.refused(node, store: up.identity.store, refusal: refusal)))
        } else if cluster.engine == nil, let own = up.engine, !up.blank {
            events.append(.cluster(.identified(own)))
        }
        return events
    }

    // MARK: The groups of a node

    /// The event for a part of a long list of groups. The part belongs to the node's last announcement, or
    /// to one that follows. Entries that the state already has are left out.
    package func events(for listed: ListedGroups, of identity: NodeIdentity, version: UInt64)
        -> [Event]
    {
        if let newest = cluster.announced[identity.node]?.identity,
            newest.store == identity.store, identity.start < newest.start
        {
            return []
        }
        var known = cluster.announced(by: identity, version: version)
        if let node = nodes[identity.node], node.identity.store == identity.store {
            if identity.start < node.identity.start { return [] }
            if identity == node.identity {
                if version < node.groupsVersion { return [] }
                if version == node.groupsVersion { known = node.groups }
            }
        }
        var news = listed
        news.groups = zip(listed.groups, listed.entries).compactMap { entry, group in
            known.entry(entry.group) == group ? nil : entry
        }
        news.gone.removeAll { known.entry($0) == nil }
        if news.groups.isEmpty && news.gone.isEmpty { return [] }
        return [.node(.groupsAdded(identity, version: version, news))]
    }

    /// The event if the copy of a group's data to the node has begun or succeeded.
    package func events(forCopyOf group: GroupID, to identity: NodeIdentity, _ status: SyncStatus)
        -> [Event]
    {
        guard let known = nodes.current(identity), known.sync[group] != status else { return [] }
        if case .syncing(let source, _) = status, case .syncing(source, _)? = known.sync[group] {
            return []
        }
        return [.node(.syncChanged(identity.node, group, status))]
    }

    /// How often the group's data was copied to the node, including an attempt that has just failed.
    package func copyAttempts(of group: GroupID, to node: NodeID) -> UInt32 {
        if let step = cluster.step(node, group), step.name == .seed { return step.attempt }
        if case .failed(_, let before)? = nodes[node]?.sync[group] { return before &+ 1 }
        return 1
    }

    // MARK: What a report says about its own node

    /// The event if the agent's list of problems differs from the known one. A later start may report
    /// its problems before its announcement.
    package func newProblems(in report: GroupsReport, said: Timestamp) -> [Event] {
        let (node, store) = (report.observer.node, report.observer.store)
        guard let problems = report.problems?.limited, let known = nodes[node],
            known.identity.store == store, known.identity.start <= report.observer.start,
            !problems.areSame(as: known.problems)
        else { return [] }
        return [
            .node(.problemsChanged(node, problems.begun(at: min(said, now), after: known.problems)))
        ]
    }

    /// Rule 8.8: the events for the space of the disk and the sizes of groups. Only larger changes are recorded.
    package func newSizes(in report: GroupsReport) -> [Event] {
        guard report.space != nil || !report.sizes.isEmpty, cluster.listens(to: report.observer),
            let known = nodes.current(report.observer)
        else { return [] }
        let node = report.observer.node
        var events: [Event] = []
        if let stated = report.space {
            let space = stated.isPossible ? stated : nil
            let isNews =
                if let space, let old = known.space { space.isNews(after: old) } else {
                    space != known.space
                }
            if isNews { events.append(.node(.spaceObserved(node, space))) }
        }
        for var size in report.sizes {
            if size.bytes > DiskSpace.bytesMax { size.bytes = 0 }
            let isNews = groups.look(size.group) {
                $0.leader == node && size.isNews(after: $0.bytes)
            }
            if isNews == true { events.append(.group(.sizeObserved(size.group, size.bytes))) }
        }
        return events
    }

    /// Rule 1.12: the event if the engine's ids of the node, or its protected groups, have changed.
    package func newInventory(in report: GroupsReport) -> [Event] {
        guard var stated = report.inventory, cluster.listens(to: report.observer),
            let known = nodes.current(report.observer)
        else { return [] }
        let (before, store) = (cluster.inventory(of: known) ?? Inventory(), known.identity.store)
        // If two disks of the node have the same id, it means the earlier disk until that has left its groups.
        // So the earlier disks come first.
        stated.ids =
            before.ids.filter { $0.store != store }
            + stated.ids.filter { $0.store == store }.prefix(1)
        return stated == before ? [] : [.node(.inventoryChanged(known.identity.node, stated))]
    }
}
